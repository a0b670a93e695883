/**
 * What is other in one world than in another, told by what follows from it: a zone withdraws routes, a
 * gateway moves.
 */
import { groupByKeys } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { Resource, ResourceKind, ResourceKindName } from "./resources.ts";
import { findResourceTables, RESOURCE_KINDS } from "./resources.ts";

export interface ResourceChange extends Pick<Resource, "name" | "transitSwitch" | "prefix" | "router"> {
  /** What it was, and what it is, as far as it was and is there. */
  readonly old?: string;
  readonly new?: string;
}

/** Things of one kind and zone with which the same has happened. */
export interface ResourceDiff {
  readonly kind: ResourceKindName;
  readonly zone: string | null;
  readonly change: "added" | "removed" | "changed";
  readonly resources: readonly ResourceChange[];
}

export interface FleetComparison {
  readonly differences: readonly ResourceDiff[];
  /** What could be read in one of them only: nothing is said of it. */
  readonly unknown: readonly string[];
}

/** @example compare(new World(before), new World(now)).differences.length === 0 */
export function compareFleets(before: FleetState, now: FleetState): FleetComparison {
  const known = (fleet: FleetState, { database }: ResourceKind) =>
    database === "nb" || database === "sb" || fleet.isAvailable(database);
  const zones = [...new Set([...before.zones.keys(), ...now.zones.keys()])];
  const isRead = (fleet: FleetState, zone: string) => (fleet.zones.get(zone)?.view ?? null) !== null;
  const inBoth = new Set(zones.filter((zone) => isRead(before, zone) && isRead(now, zone)));
  return {
    differences: RESOURCE_KINDS.filter((kind) => known(before, kind) && known(now, kind)).flatMap((kind) =>
      diffResources(
        kind.name,
        [...listResources(kind, before, inBoth)],
        [...listResources(kind, now, inBoth)],
      ),
    ),
    unknown: [
      ...(["icNb", "icSb"] as const)
        .filter((database) => before.isAvailable(database) !== now.isAvailable(database))
        .map((database) => (database === "icNb" ? "OVN_IC_Northbound" : "OVN_IC_Southbound")),
      ...zones
        .filter((zone) => isRead(before, zone) !== isRead(now, zone))
        .map((zone) => `the databases of zone ${zone}`),
    ],
  };
}

function* listResources(
  kind: ResourceKind,
  fleet: FleetState,
  zones: ReadonlySet<string>,
): Generator<Resource> {
  for (const { rows, zone } of findResourceTables(kind, fleet))
    if (zone === null || zones.has(zone.name))
      for (const row of rows) yield* kind.toResources(row, fleet, zone);
}

/**
 * Compares lists of things of one kind, zone by zone; each in the order of names. Several may have one name,
 * as routers may.
 */
export function diffResources(
  kind: ResourceKindName,
  before: readonly Resource[],
  now: readonly Resource[],
): ResourceDiff[] {
  const old = groupByKeys(before, ({ zone }) => [zone]);
  const current = groupByKeys(now, ({ zone }) => [zone]);
  const zones = [...new Set([...old.keys(), ...current.keys()])].sort((a, b) =>
    compareStrings(a ?? "", b ?? ""),
  );
  return zones.flatMap((zone) => {
    const unequal = pairResources(old.get(zone) ?? [], current.get(zone) ?? [], byNameAndValue);
    const { gone, come, pairs } = pairResources(unequal.gone, unequal.come, byName);
    const all = {
      added: come.map((resource) => toResourceChange(resource, null, resource)),
      removed: gone.map((resource) => toResourceChange(resource, resource, null)),
      changed: pairs.map(([former, resource]) => toResourceChange(resource, former, resource)),
    };
    return (["added", "removed", "changed"] as const).flatMap((change): ResourceDiff[] =>
      all[change].length === 0 ? [] : [{ kind, zone, change, resources: all[change] }],
    );
  });
}

const compareStrings = (a: string, b: string) => (a === b ? 0 : a < b ? -1 : 1);
const byName = (a: Resource, b: Resource) => compareStrings(a.name, b.name);
const byNameAndValue = (a: Resource, b: Resource) => byName(a, b) || compareStrings(a.value, b.value);

/** Pairs things that are equal by some order, and says which are left; all in that order. */
function pairResources(before: readonly Resource[], now: readonly Resource[], by: typeof byName) {
  const [gone, come, pairs]: [Resource[], Resource[], [Resource, Resource][]] = [[], [], []];
  const formers = before.toSorted(by);
  let at = 0;
  for (const resource of now.toSorted(by)) {
    let former = formers[at];
    for (; former !== undefined && by(former, resource) < 0; former = formers[++at]) gone.push(former);
    if (former === undefined || by(former, resource) > 0) come.push(resource);
    else {
      pairs.push([former, resource]);
      at++;
    }
  }
  return { gone: gone.concat(formers.slice(at)), come, pairs };
}

function toResourceChange(
  { zone: _zone, value: _value, ...facts }: Resource,
  old: Resource | null,
  now: Resource | null,
): ResourceChange {
  return {
    ...facts,
    ...(old === null ? {} : { old: old.value }),
    ...(now === null ? {} : { new: now.value }),
  };
}
