/**
 * Tracks the rows that controllers write because of a change. The forwarding state omits many of them, such as route
 * tags, tunnel keys and discard routes.
 */

import type { ZoneDryRuns } from "#analysis/doctor/index";
import { joinKey, normalizeRouteName, SCHEMAS } from "#core/model/index";
import { CONTROLLER_MODE_KEY } from "#core/schema/keys/index";
import type { ForwardingDiff, ForwardingState } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import { groupByKeys } from "#core/util/group-by";
import type { Problem } from "#core/util/problem";
import { isUnusedTransitSwitch, listAttachedZones } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ControllerWrites } from "./simulated-deployment.ts";

/** A row change that a zone's controller makes. */
export interface ControllerWrite {
  readonly zone: string;
  readonly row: RowDescription;
}

/** The work that remains for the controllers after a change has been committed. */
export interface ControllerWork {
  readonly diff: ForwardingDiff;
  readonly writes: readonly ControllerWrite[];
}

/** The columns that refer to child rows. All tenants share them, and the child rows are tracked anyway. */
const CHILD_COLUMNS = new Set(["ports", "static_routes"]);

/**
 * Returns the controller writes that a change causes. Omits updates that only add or remove child rows.
 *
 * @param unchanged the writes that the controllers would make even without the change
 */
export function subtractWrites(writes: ControllerWrites, unchanged: ControllerWrites): ControllerWrite[] {
  return [...writes].flatMap(([zone, rows]) =>
    [...rows].flatMap(([signature, row]) =>
      unchanged.get(zone)?.has(signature) || listTrackedColumns(row).length === 0 ? [] : { zone, row },
    ),
  );
}

/**
 * Omits the copies of remote ports in the zones that have no port on their transit switch. No traffic uses these
 * copies, so a fault in such a zone must not delay a change. Neither must the next run of a zone that runs from cron,
 * so its copy of the switch itself is omitted too.
 *
 * @param after the state when the controllers have done the work
 */
export function omitUnusedCopies(after: DeploymentState, { diff, writes }: ControllerWork): ControllerWork {
  const isBystander = createBystanderTest(after, diff);
  const isUnused = (zone: string, transit: string) =>
    isUnusedTransitSwitch(after, zone, transit) || isBystander(zone, transit);
  const select = (entries: ForwardingState) =>
    new Map(
      [...entries].filter(([, { kind, zone, name, transitSwitch = "" }]) =>
        kind === "switch"
          ? !isBystander(zone, name)
          : kind !== "remote-port" || !isUnused(zone, transitSwitch),
      ),
    );
  const removedPorts = new Map(
    [...diff.removed.values()].flatMap(({ kind, name, transitSwitch }) =>
      kind === "remote-port" ? [[name, transitSwitch] as const] : [],
    ),
  );
  const isUnusedCopy = ({ zone, row }: ControllerWrite) => {
    if (row.table === "Logical_Switch" || row.table === "Datapath_Binding")
      return isBystander(zone, row.name);
    if (!isZoneRow(row) || (row.table !== "Logical_Switch_Port" && row.table !== "Port_Binding"))
      return false;
    const transit =
      after.ic.icSbIndexes.portByName.get(row.name)?.transit_switch ?? removedPorts.get(row.name);
    return transit !== undefined && isUnused(zone, transit);
  };
  return {
    diff: { added: select(diff.added), removed: select(diff.removed) },
    writes: writes.filter((write) => !isUnusedCopy(write)),
  };
}

/**
 * Returns a function that checks whether a zone runs from cron, and has no port on a transit switch before or after a
 * change. It returns false if no other zone would be left to show that the change has taken effect.
 */
function createBystanderTest(after: DeploymentState, { removed }: ForwardingDiff) {
  const zones = [...after.loadedZones.values()];
  const cronZones = zones.flatMap(({ name, view }) =>
    CONTROLLER_MODE_KEY.get(view.nb.NB_Global.first()) === "cron" ? name : [],
  );
  const removedPorts = groupByKeys([...removed.values()], ({ kind, transitSwitch = "" }) =>
    kind === "port" ? [transitSwitch] : [],
  );
  return (zone: string, transit: string) => {
    if (!cronZones.includes(zone)) return false;
    const users = [
      ...listAttachedZones(after, transit).map(({ name }) => name),
      ...(removedPorts.get(transit) ?? []).map((port) => port.zone),
    ];
    return !users.includes(zone) && (users.length > 0 || cronZones.length < zones.length);
  };
}

/** Checks whether a row is in a zone's NB or SB. */
export function isZoneRow({ database }: RowDescription): boolean {
  return database === SCHEMAS.nb.name || database === SCHEMAS.sb.name;
}

/** Describes the first of the expected writes that each zone's controller still has to make. */
export function findPendingWrites(
  deployment: DeploymentState,
  expected: readonly ControllerWrite[],
  dryRuns: ZoneDryRuns,
): Problem[] {
  const keys = new Set(expected.flatMap(({ zone, row }) => listWriteKeys(zone, row)));
  return [...new Set(expected.map(({ zone }) => zone))].sort().flatMap((zone) => {
    const loaded = deployment.loadedZones.get(zone);
    if (loaded === undefined) return [];
    const row = dryRuns
      .get(loaded)
      .changes.find((change) => listWriteKeys(zone, change).some((key) => keys.has(key)));
    if (row === undefined) return [];
    const verb = { insert: "added", update: "updated", delete: "removed" }[row.action];
    return { zone, text: `${row.table} ${row.name} has not been ${verb}` };
  });
}

type RowChange = Omit<RowDescription, "database">;

/**
 * Returns a key for each written column, with which predicted writes are matched. The keys omit the values,
 * because the real tunnel keys and UUIDs differ from the simulated ones.
 */
function listWriteKeys(zone: string, row: RowChange): string[] {
  const name = normalizeRouteName(row.name);
  return listTrackedColumns(row).map((column) => joinKey(zone, row.table, name, row.action, column));
}

/** An insertion or a deletion has one entry, which stands for the whole row. */
function listTrackedColumns({ action, columns }: RowChange): string[] {
  return action === "update" ? Object.keys(columns).filter((column) => !CHILD_COLUMNS.has(column)) : [""];
}
