/** Finds the row whose change explains a lost path. */

import type { AnyRow } from "ovsdb-client-ts";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import { isControllerRow } from "#analysis/fixes/undo";
import type { PathCause } from "#analysis/paths/paths";
import { isFaultCause } from "#analysis/paths/paths";
import type { ComparedStates } from "#analysis/reachability/index";
import { findDeletedTransit, listMissingPorts } from "#analysis/reachability/index";
import type { MatchNode } from "#analysis/routing/match-parser";
import { parseMatch } from "#analysis/routing/match-parser";
import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import type { DecidingRow, RowRef } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import { selectDistinct } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { getRowKey } from "../identity/row-keys.ts";
import type { AttachedPaths } from "./path-rows.ts";
import {
  createOverlapTest,
  createRef,
  listAclRows,
  listAttachmentPorts,
  listDropRows,
  listPolicyRows,
  listRoutingRows,
  listUsedRouters,
} from "./path-rows.ts";
import type { ValueChange, ZoneVersions } from "./value-changes.ts";
import { listValueChanges, restoreReferences } from "./value-changes.ts";

/** A row that has changed since some paths worked. */
export interface ChangedRow {
  /** null for a row of IC-NB. */
  readonly zone: string | null;
  /** Absent if the row was removed. */
  readonly row?: RowRef;
  readonly key: readonly string[];
  /** @example "Transit_Switch ts1 was removed" */
  readonly text: string;
  /** The changed values that can explain the loss, or all values of a row that was added or deleted. */
  readonly values?: readonly ValueChange[];
  /** The writes that undo the change. There are none if it cannot be undone in full. */
  readonly undo?: readonly NbWrite[];
  /** The other changes that can explain the loss. If there are any, `undo` is empty. */
  readonly alternatives?: readonly string[];
}

/** Lost paths, one of their obstacles, and the states before and after the loss. */
interface LossContext {
  readonly states: ComparedStates;
  readonly paths: AttachedPaths;
  readonly cause: PathCause;
}

/** Returns undefined if no row that can explain the cause has changed. */
export function findChangedRow(
  states: ComparedStates,
  paths: AttachedPaths,
  cause: PathCause,
): ChangedRow | undefined {
  const [before, after] = states;
  const { zone, row, text } = cause;
  const loss = { states, paths, cause };
  // For a loss with the grade `removed`, the cause already names the removed row.
  if (cause.cause === "no-path" && row)
    return { zone, key: getRowKey(before, zone, row), text, ...explainRemoval(loss, zone, row) };
  // The row of a filter can be in another zone than the router that lacks the route.
  const [own] =
    row?.database === "nb"
      ? [...new Set([zone ?? "", ...after.loadedZones.keys()])].flatMap((name) => compareRow(loss, name, row))
      : [];
  // A missing route is reported on the router's row, although the reason is often another row, such as a
  // deleted route. A changed router is therefore only the fallback, unless the cause names one of its
  // options.
  const isObstacle = own !== undefined && (row?.table !== "Logical_Router" || "option" in row);
  const removed = isObstacle ? undefined : findRemovedPort(loss);
  if (removed !== undefined) return removed;
  const changes = states
    .flatMap((state) => listCandidates(state, paths, cause, own))
    .flatMap(({ zone: name, row: candidate }) =>
      compareRow(loss, name, candidate).map((change) => ({
        change,
        rank: rankForMissingPath(candidate, change),
      })),
    );
  if (cause.cause === "no-path") changes.sort((left, right) => left.rank - right.rank);
  const ranked = [isObstacle ? own : undefined, ...changes.map(({ change }) => change), own].filter(
    (change) => change !== undefined,
  );
  const [first, ...others] = selectDistinct(
    ranked.length === 0 ? [] : [...ranked, ...listChangedDropRules(loss)],
    (change) => change.row?.uuid ?? change.key.join(),
  );
  if (first === undefined || others.length === 0) return first;
  return { ...first, undo: [], alternatives: others.map((other) => `${other.text} in ${other.zone}`) };
}

/** A packet stops at the first drop rule, which hides the other new rules that would drop it. */
function listChangedDropRules(loss: LossContext): ChangedRow[] {
  const { states, paths, cause } = loss;
  if (cause.row?.table !== "ACL" && cause.row?.table !== "Logical_Router_Policy") return [];
  return listUsedRouters(states[1], paths).flatMap((router) =>
    listDropRows(router, paths).flatMap((row) => compareRow(loss, router.zone, row)),
  );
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
 * Lists the rows whose change can explain why a packet now stops at an obstacle, the most likely first.
 * For example, a packet reaches an old drop ACL after an allow ACL was deleted.
 */
function listCandidates(
  deployment: DeploymentState,
  paths: AttachedPaths,
  obstacle: PathCause,
  own?: ChangedRow,
) {
  const { zone, row } = obstacle;
  const routers = listUsedRouters(deployment, paths);
  const local = routers.filter((router) => router.zone === zone);
  const collect = (selected: readonly ZoneRouter[], list: typeof listAclRows) =>
    selected.flatMap((router) => list(router, paths).map((found) => ({ zone: router.zone, row: found })));
  if (row?.table === "ACL") return collect(local, listAclRows);
  if (row?.table === "Logical_Router_Policy") return collect(local, listPolicyRows);
  // A switch port can have changed together with the route that leads to it.
  if (own?.row?.table === "Logical_Switch_Port") return collect(local, listRoutingRows);
  // These categories name the place where a packet ends, although the change is often in another row.
  if (isFaultCause(obstacle) && !isInCategory(obstacle.cause, "missing-route", "router-address")) return [];
  return [
    ...listAttachmentPorts(deployment, paths),
    ...collect(routers, listRoutingRows),
    ...collect(local, listPolicyRows),
  ];
}

/** Finds a transit or a port that the paths used, and that no longer exists. */
function findRemovedPort(loss: LossContext): ChangedRow | undefined {
  const [, after] = loss.states;
  const { attachments } = loss.paths;
  const [transit] = attachments.flatMap((attachment) => findDeletedTransit(loss.states, attachment) ?? []);
  if (transit !== undefined)
    return { zone: null, key: [transit.name], text: `${transit.table} ${transit.name} was removed` };
  for (const attachment of attachments) {
    const { zone } = attachment;
    const [port] = listMissingPorts(after, attachment);
    if (port === undefined) continue;
    const text = `${port.table} ${port.name} was removed`;
    return { zone, key: [zone, `port=${port.name}`], text, ...explainRemoval(loss, zone, port) };
  }
  return undefined;
}

/** Returns the old values of a deleted row, or the writes that return a detached row to its router. */
function explainRemoval(loss: LossContext, zone: string | null, ref: RowRef): Partial<ChangedRow> {
  const zones = findZoneVersions(loss, zone);
  if (zones === undefined) return {};
  const [old, now] = zones.map(({ rows }) => getTable(rows.nb, ref.table).get(ref.uuid));
  return now
    ? { undo: listUndoWrites(loss, zones, ref) }
    : { values: listValueChanges(zones, ref.table, old, now) };
}

function findZoneVersions({ states }: LossContext, zone: string | null): ZoneVersions | undefined {
  const [before, after] = states.map(({ loadedZones }) => loadedZones.get(zone));
  return before && after && [before, after];
}

/**
 * Returns an empty list if the row has the same effect in both states, even if it was recreated, or if the zone was read
 * in only one of them.
 */
function compareRow(loss: LossContext, zone: string, ref: DecidingRow): ChangedRow[] {
  const zones = findZoneVersions(loss, zone);
  const sides = loss.states.flatMap((state) => {
    const loaded = state.loadedZones.get(zone);
    return loaded ? { state, loaded, row: getTable(loaded.rows.nb, ref.table).get(ref.uuid) } : [];
  });
  const holder = sides.findLast(({ row }) => row !== undefined);
  if (zones === undefined || holder === undefined) return [];
  const key = getRowKey(holder.state, zone, ref);
  const [old, now] = sides.map(
    ({ state, loaded, row }) => row ?? indexByNaturalKey(state, loaded, ref.table).get(JSON.stringify(key)),
  );
  const all = listValueChanges(zones, ref.table, old, now);
  const changes = old && now && selectRelated(loss, ref, all);
  if (changes?.length === 0) return [];
  const change = old === undefined ? "added" : now === undefined ? "removed" : "changed";
  const match = holder.row?.match;
  const isNamedByMatch = typeof match === "string" && match !== "" && ref.name.endsWith(match);
  const text = `${ref.table} ${isNamedByMatch ? JSON.stringify(match) : ref.name} was ${change}`;
  const values = changes ?? all.filter(({ column }) => column !== "match" || !isNamedByMatch);
  const row = now && createRef(ref.table, now._uuid, ref.name);
  return [{ zone, key, text, values, ...(row && { row, undo: listUndoWrites(loss, zones, row, changes) }) }];
}

/** Omits the changes of a row that are known to concern other traffic, so that an undo keeps them. */
function selectRelated({ states, paths, cause }: LossContext, ref: DecidingRow, changes: ValueChange[]) {
  if (ref.option !== undefined) return changes.filter(({ key }) => key === ref.option);
  const overlaps = createOverlapTest(paths);
  if (ref.table === "Load_Balancer")
    return prefer(changes, ({ key }) => {
      const vip = parseVip(key);
      return vip === null || overlaps(formatPrefix(vip));
    });
  if (ref.table !== "Address_Set") return changes;
  // A new member stops traffic if the obstacle matches the members. Otherwise, the set lists the permitted addresses.
  const nb = states[1].loadedZones.get(cause.zone)?.view.nb;
  const rule = nb?.ACL.get(cause.row?.uuid) ?? nb?.Logical_Router_Policy.get(cause.row?.uuid);
  const isDenyList = rule !== undefined && matchesMembers(parseMatch(rule.match).root, ref.name);
  const members = prefer(changes, ({ key }) => overlaps(key));
  return prefer(members, ({ undo }) => undo?.verb === (isDenyList ? "remove" : "add"));
}

/** Checks whether an expression selects the members of an address set, rather than all other addresses. */
function matchesMembers(node: MatchNode, set: string): boolean {
  if ("operands" in node) return node.operands.some((operand) => matchesMembers(operand, set));
  const [term, relation] = node.kind === "not" ? [node.operand, "!="] : [node, "=="];
  return term.relation === relation && term.constants.includes(`$${set}`);
}

/** @param changes undefined if the row itself was added, or was detached from its router */
function listUndoWrites(loss: LossContext, zones: ZoneVersions, ref: RowRef, changes?: ValueChange[]) {
  if (zones.some(({ view }) => isControllerRow(view, ref))) return [];
  if (changes) return changes.every(({ undo }) => undo) ? changes.flatMap(({ undo }) => undo ?? []) : [];
  // A new port belongs with its peer, its VM or a route, which an undo would leave behind.
  if (ref.table === "Logical_Switch_Port" || ref.table === "Logical_Router_Port") return [];
  const routers = listUsedRouters(loss.states[1], loss.paths).map(({ router }) => router._uuid);
  return prefer(restoreReferences(zones, ref.table, ref.uuid), ({ record }) => routers.includes(record));
}

/** Returns the items that pass a test, or all items if none does. */
function prefer<T>(items: T[], test: (item: T) => boolean): T[] {
  return items.some(test) ? items.filter(test) : items;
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
