/** Describes the gateways of a port. All output formats, including the web UI, use the same words. */
import type { PortGateway, TopologyPort } from "./model.ts";

/** The label of a port that is not bound to any chassis. */
export const NO_ACTIVE_GATEWAY = "no active gateway";

/**
 * Checks whether a port is bound to a gateway, and whether the other zones have a gateway to which they can
 * send traffic for the port. A port that every zone has needs neither.
 */
export function isPortBound({ gateway, active, inEveryZone }: TopologyPort): boolean {
  return inEveryZone ?? (gateway !== null && active !== null);
}

/** Formats a gateway's name with its remarks, such as `gw1 (drained)`. */
export function formatPortGateway({ name, drained, published, failed }: PortGateway): string {
  const remarks = [
    ...(failed ? ["not working"] : []),
    ...(drained === true ? ["drained"] : []),
    ...(published ? [] : ["not in IC-SB"]),
  ];
  return remarks.length === 0 ? name : `${name} (${remarks.join(", ")})`;
}

/** Returns a label such as `active gw1`. */
export function describeActiveGateway({ active, inEveryZone }: TopologyPort): string {
  if (inEveryZone) return "in every zone";
  return active === null ? NO_ACTIVE_GATEWAY : `active ${formatPortGateway(active)}`;
}

/** Returns a label such as `standby gw2, gw3`, or `no standby; gw2 (not working)`. */
export function describeStandbyGateways({ standby, inEveryZone }: TopologyPort): string {
  if (inEveryZone) return "needs no gateway";
  if (standby === null) return "standby unknown";
  const usable = standby.filter(({ failed }) => !failed).map(formatPortGateway);
  const others = standby.filter(({ failed }) => failed).map(formatPortGateway);
  return [usable.length === 0 ? "no standby" : `standby ${usable.join(", ")}`, ...others].join("; ");
}
