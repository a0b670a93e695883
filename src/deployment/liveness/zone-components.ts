/** Lists the components of a zone uniformly, and names them in messages. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { ZoneLiveness } from "./liveness.ts";

/** A process of a zone, and its state. */
export interface ZoneComponent {
  readonly zone: string;
  /** Only a trace lists a `hypervisor`. */
  readonly kind: "controller" | "northd" | "gateway" | "hypervisor";
  /** The chassis name of a gateway or hypervisor; null for the other kinds. */
  readonly chassis: string | null;
  readonly liveness: ComponentLiveness;
}

/** Lists the controller, ovn-northd and the gateways of a zone, in this order. */
export function listZoneComponents({
  name: zone,
  liveness: { controller, northd, gateways },
}: {
  readonly name: string;
  readonly liveness: ZoneLiveness;
}): ZoneComponent[] {
  return [
    { zone, kind: "controller", chassis: null, liveness: controller },
    { zone, kind: "northd", chassis: null, liveness: northd },
    ...gateways.map(({ name, liveness }) => ({ zone, kind: "gateway", chassis: name, liveness }) as const),
  ];
}

/** Lists the components of a zone that are known not to work. */
export function listFailedComponents(zone: Parameters<typeof listZoneComponents>[0]): ZoneComponent[] {
  return listZoneComponents(zone).filter(({ liveness }) => liveness.state === "not-working");
}

/** Returns a clause such as `ovn-northd of zone az1 is stopped or paused`. */
export function describeZoneComponent({ zone, kind, chassis, liveness }: ZoneComponent): string {
  const subjects = {
    controller: "the controller",
    northd: "ovn-northd",
    gateway: `ovn-controller on gateway ${chassis}`,
    hypervisor: `ovn-controller on hypervisor ${chassis}`,
  };
  return `${subjects[kind]} of zone ${zone} ${liveness.text}`;
}
