/** Building blocks for the monitor conditions of several reconcilers. */
import type { Condition, Uuid } from "ovsdb-client-ts";
import type { RowChange, RowOf, ZoneView } from "#core/model/index";
import { isColumnChanged, isPortLinkChanged, memoizePerPass, oldAndNewRows } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { ConditionWatches } from "#core/sync/plan/index";

/** Builds conditions that match a column against a list of values. */
export function matchAnyOf(column: string, values: Iterable<string>): Condition[] {
  return [...new Set(values)].sort().map((value) => [column, "==", value]);
}

/** The watches for any monitor condition that depends on the zone's identity. */
export const identityWatches: Pick<ConditionWatches, "nb" | "icSb"> = {
  nb: { NB_Global: (change) => isColumnChanged(change, "name") },
  icSb: { Availability_Zone: () => true },
};

/**
 * Returns a list that contains the UUID of this zone's Availability_Zone row. If the zone has no current row,
 * the list contains the UUID of its former row, which is about to be deleted. If there is no former row
 * either, the list is empty.
 */
export function listOwnZoneUuids(view: ZoneView): string[] {
  const uuid = view.zone ?? view.identity.retired;
  return uuid === null ? [] : [uuid];
}

/** Returns the clause that selects all IC-SB rows with an owner, if the controller needs those rows. */
export function matchOwnedRows(view: ControllerView): Condition[] {
  return view.hasRbac && view.monitorsOwnedRows ? [[OWNER_COLUMN, "!=", ""]] : [];
}

export function isTransitSwitchChanged(change: RowChange<RowOf<"nb", "Logical_Switch">>): boolean {
  const isTransitSwitch = [change.old, change.new].some((row) => TRANSIT_SWITCH_KEY.has(row));
  return isTransitSwitch && (isColumnChanged(change, "ports") || isColumnChanged(change, "other_config"));
}

/**
 * Checks whether a switch port change can affect the monitor conditions. Router-type ports outside transit
 * switches are ignored, because they change whenever a tenant is added or removed.
 */
export function isRelevantPortChange(change: RowChange<LogicalSwitchPort>, view: ZoneView): boolean {
  const counts = ({ type, _uuid }: LogicalSwitchPort) =>
    type !== "router" || view.nbIndexes.switchByPort.has(_uuid);
  return isPortLinkChanged(change) && oldAndNewRows(change).some(counts);
}

interface LocalTransitPort {
  readonly transitSwitch: string;
  readonly uuid: Uuid;
  /** Undefined until the row is replicated. */
  readonly row: LogicalSwitchPort | undefined;
}

/** Returns the ports of transit switches, except those known to be remote. */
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
