/** Building blocks for the monitor conditions of several reconcilers. */
import type { Condition, Uuid } from "ovsdb-client-ts";
import type { RowChange, RowOf, ZoneView } from "#core/model/index";
import { isColumnChanged, isPortLinkChanged, memoizePerPass, oldAndNewRows } from "#core/model/index";
import type { ConditionWatches } from "#core/reconcile/index";
import type { LogicalSwitchPort } from "#core/schema/nb";

/** Rows of a table that have one of some values in a column. */
export function matchAnyOf(column: string, values: Iterable<string>): Condition[] {
  return [...new Set(values)].sort().map((value) => [column, "==", value]);
}

/** Who we are decides about rows that belong to zones. */
export const identityWatches: Pick<ConditionWatches, "nb" | "icSb"> = {
  nb: { NB_Global: (change) => isColumnChanged(change, "name") },
  icSb: { Availability_Zone: () => true },
};

/** Our row in IC-SB; also when it is about to be taken away, with all that hangs on it. */
export function listOwnZoneUuids(view: ZoneView): string[] {
  const uuid = view.zone ?? view.identity.retired;
  return uuid === null ? [] : [uuid];
}

export function isTransitSwitchChanged(change: RowChange<RowOf<"nb", "Logical_Switch">>): boolean {
  const isTransitSwitch = [change.old, change.new].some((row) => row?.other_config.has("interconn-ts"));
  return isTransitSwitch && (isColumnChanged(change, "ports") || isColumnChanged(change, "other_config"));
}

/** Ports to routers come and go with each tenant, and few are on transit switches. */
export function isRelevantPortChange(change: RowChange<LogicalSwitchPort>, view: ZoneView): boolean {
  const counts = ({ type, _uuid }: LogicalSwitchPort) =>
    type !== "router" || view.nbIndexes.switchByPort.has(_uuid);
  return isPortLinkChanged(change) && oldAndNewRows(change).some(counts);
}

interface LocalTransitPort {
  readonly transitSwitch: string;
  readonly uuid: Uuid;
  /** undefined: it has yet to come. */
  readonly row: LogicalSwitchPort | undefined;
}

/** The ports of transit switches that are not known to be another zone's. */
export const listLocalTransitPorts = memoizePerPass((view: ZoneView): readonly LocalTransitPort[] => {
  const ports: LocalTransitPort[] = [];
  const { switchByTransitSwitch } = view.nbIndexes;
  for (const name of switchByTransitSwitch.keys())
    for (const logicalSwitch of switchByTransitSwitch.find(name))
      for (const uuid of logicalSwitch.ports) {
        const row = view.nb.Logical_Switch_Port.get(uuid);
        if (row?.type !== "remote") ports.push({ transitSwitch: String(name), uuid, row });
      }
  return ports;
});

export function* listMonitoredPorts(view: ZoneView): Generator<string, void, void> {
  for (const monitor of view.icSb.Service_Monitor)
    if (monitor.target_availability_zone === view.zoneName) yield monitor.logical_port;
}
