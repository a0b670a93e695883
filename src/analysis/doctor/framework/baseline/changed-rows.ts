/** Finds the row whose change explains a lost path. */

import { isDeepStrictEqual } from "node:util";
import type { AnyRow } from "ovsdb-client-ts";
import type { PathCause } from "#analysis/paths/paths";
import { isFaultCause } from "#analysis/paths/paths";
import type { ComparedStates } from "#analysis/reachability/index";
import { listMissingPorts } from "#analysis/reachability/index";
import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import type { DecidingRow, RowRef } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { ZoneRouter } from "#deployment/domains/domain-rows";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { getRowKey } from "../row-keys.ts";
import type { AttachedPaths } from "./path-rows.ts";
import {
  createRef,
  listAclRows,
  listAttachmentPorts,
  listPolicyRows,
  listRoutingRows,
  listUsedRouters,
} from "./path-rows.ts";

/** A row that has changed since some paths worked. */
export interface ChangedRow {
  /** null for a row of IC-NB. */
  readonly zone: string | null;
  /** Absent if the row was removed. */
  readonly row?: RowRef;
  readonly key: readonly string[];
  /** @example "Transit_Switch ts1 was removed" */
  readonly text: string;
}

/**
 * The columns that are skipped when two versions of a row are compared. The first group does not affect
 * forwarding. The second group refers to child rows of a router or switch, which are compared separately.
 */
const IGNORED_COLUMNS = new Set([
  ...["_uuid", "name", "external_ids", "status", "up"],
  ...["ports", "static_routes", "policies", "nat", "acls", "load_balancer"],
]);

/** Returns undefined if no row that can explain the cause has changed. */
export function findChangedRow(
  states: ComparedStates,
  paths: AttachedPaths,
  cause: PathCause,
): ChangedRow | undefined {
  const [before, after] = states;
  const { zone, row, text } = cause;
  // For a loss with the grade `removed`, the cause already names the removed row.
  if (cause.cause === "no-path" && row) return { zone, key: getRowKey(before, zone, row), text };
  // The row of a filter can be in another zone than the router that lacks the route.
  const [own] =
    row?.database === "nb"
      ? [...new Set([zone ?? "", ...after.loadedZones.keys()])].flatMap((name) =>
          compareRow(states, name, row),
        )
      : [];
  // A missing route is reported on the router's row, although the reason is often another row, such as a
  // deleted route. A changed router is therefore only the fallback, unless the cause names one of its
  // options.
  if (own !== undefined && (row?.table !== "Logical_Router" || "option" in row)) return own;
  const removed = findRemovedPort(after, paths);
  if (removed !== undefined) return removed;
  const changes = states
    .flatMap((state) => listCandidates(state, paths, cause))
    .flatMap(({ zone: name, row: candidate }) =>
      compareRow(states, name, candidate).map((change) => ({
        change,
        rank: rankForMissingPath(candidate, change),
      })),
    );
  if (cause.cause === "no-path") changes.sort((left, right) => left.rank - right.rank);
  return changes[0]?.change ?? own;
}

/**
 * Ranks a changed row as the explanation for a missing path; 0 is the most likely. A path disappears most
 * often with a removed port or VIP at its end, and least often with a route.
 */
function rankForMissingPath({ table }: RowRef, change: ChangedRow): number {
  if (table === "Logical_Router_Static_Route") return 2;
  return change.row === undefined ? 0 : 1;
}

/**
 * Lists the rows whose change can explain why a packet now stops at an obstacle that has not changed itself,
 * the most likely first. For example, a packet reaches an old drop ACL after an allow ACL was deleted.
 */
function listCandidates(deployment: DeploymentState, paths: AttachedPaths, obstacle: PathCause) {
  const { zone, row } = obstacle;
  const routers = listUsedRouters(deployment, paths);
  const local = routers.filter((router) => router.zone === zone);
  const collect = (selected: readonly ZoneRouter[], list: typeof listAclRows) =>
    selected.flatMap((router) => list(router, paths).map((found) => ({ zone: router.zone, row: found })));
  if (row?.table === "ACL") return collect(local, listAclRows);
  if (row?.table === "Logical_Router_Policy") return collect(local, listPolicyRows);
  // These categories name the place where a packet ends, although the change is often in another row.
  if (isFaultCause(obstacle) && !isInCategory(obstacle.cause, "missing-route", "router-address")) return [];
  return [
    ...listAttachmentPorts(deployment, paths),
    ...collect(routers, listRoutingRows),
    ...collect(local, listPolicyRows),
  ];
}

/** Finds a transit switch or a port that the paths used, and that no longer exists. */
function findRemovedPort(after: DeploymentState, { attachments }: AttachedPaths): ChangedRow | undefined {
  const isDeleted = (transit: string) =>
    after.isAvailable("icNb") && !after.ic.icNbIndexes.transitSwitchByName.has(transit);
  for (const { transit, ports } of attachments)
    if (ports[0]?.table === "Logical_Switch_Port" && isDeleted(transit))
      return { zone: null, key: [transit], text: `Transit_Switch ${transit} was removed` };
  for (const attachment of attachments) {
    const { zone } = attachment;
    const [port] = listMissingPorts(after, attachment);
    if (port)
      return { zone, key: [zone, `port=${port.name}`], text: `${port.table} ${port.name} was removed` };
  }
  return undefined;
}

/**
 * Returns an empty list if the row has the same effect in both states, even if it was recreated, or if the zone was read
 * in only one of them.
 */
function compareRow(states: ComparedStates, zone: string, ref: DecidingRow): ChangedRow[] {
  const sides = states.flatMap((state) => {
    const loaded = state.loadedZones.get(zone);
    return loaded ? { state, loaded, row: getTable(loaded.rows.nb, ref.table).get(ref.uuid) } : [];
  });
  const holder = sides.findLast(({ row }) => row !== undefined);
  if (sides.length < states.length || holder === undefined) return [];
  const key = getRowKey(holder.state, zone, ref);
  const [old, now] = sides.map(
    ({ state, loaded, row }) => row ?? indexByNaturalKey(state, loaded, ref.table).get(JSON.stringify(key)),
  );
  if (isDeepStrictEqual(old && listSettings(old, ref), now && listSettings(now, ref))) return [];
  const change = old === undefined ? "added" : now === undefined ? "removed" : "changed";
  const text = `${ref.table} ${ref.name} was ${change}`;
  return [{ zone, key, text, ...(now && { row: createRef(ref.table, now._uuid, ref.name) }) }];
}

/** Returns the option that decides about the traffic, or else all columns that can. */
function listSettings(row: AnyRow, { option }: DecidingRow): unknown[] {
  if (option !== undefined && row.options instanceof Map) return [row.options.get(option)];
  return Object.entries(row).filter(([column]) => !IGNORED_COLUMNS.has(column));
}

const getNaturalKeyIndexes = memoizeByIdentity((_: LoadedZone) => new Map<string, Map<string, AnyRow>>());

function indexByNaturalKey(deployment: DeploymentState, zone: LoadedZone, table: string) {
  const getKey = ({ _uuid, name }: AnyRow) =>
    JSON.stringify(getRowKey(deployment, zone.name, createRef(table, _uuid, String(name))));
  return getOrCreate(
    getNaturalKeyIndexes(zone),
    table,
    () => new Map(Array.from(getTable(zone.rows.nb, table), (row) => [getKey(row), row])),
  );
}
