/** Selects the hypervisors whose outdated flows can affect the paths between zones. */

import type { ZoneView } from "#core/model/index";
import type { Chassis, PortBinding } from "#core/schema/sb";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState, ZoneState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";
import { hasTransit } from "./routing-domains.ts";
import { listRowDomains } from "./row-domains.ts";

/** The state of ovn-controller on a late hypervisor. */
export const LATE_HYPERVISOR = {
  state: "not-working",
  cause: "unresponsive",
  text: "has not acknowledged nb_cfg",
} as const;

/** Lists the chassis of a zone that have not acknowledged `nb_cfg` in time, and host a VM of an interconnected domain. */
export function listLateHypervisors(deployment: DeploymentState, zone: ZoneState): Chassis[] {
  if (!isLoaded(zone)) return [];
  const { view, liveness } = zone;
  return (liveness.lateChassis ?? [])
    .flatMap((name) => view.sbIndexes.chassisByName.get(name) ?? [])
    .filter((chassis) => hostsInterconnectedVm(deployment, view, chassis));
}

/** Checks whether a chassis hosts a VM of a routing domain that has a transit switch or a transit router. */
export function hostsInterconnectedVm(
  deployment: DeploymentState,
  view: ZoneView,
  chassis: Chassis,
): boolean {
  const isPathEnd = ({ type, _uuid: uuid, logical_port: name }: PortBinding) =>
    type === "" &&
    listRowDomains(deployment, { database: "sb", table: "Port_Binding", uuid, name }).some(hasTransit);
  return view.sbIndexes.portByChassis.find(chassis._uuid).some(isPathEnd);
}

/** Returns one clause for all late hypervisors. */
export function describeLateHypervisors(names: readonly string[]): string {
  return `ovn-controller on ${summarizeNames("hypervisor", names).join()} ${LATE_HYPERVISOR.text}`;
}
