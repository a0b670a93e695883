/** Compares two deployment states in terms of resources, such as routes and gateways, instead of rows. */

import { groupByKeys, IC_DATABASES } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Resource, ResourceKind, ResourceKindName } from "./resources.ts";
import { findResourceTables, RESOURCE_KINDS } from "./resources.ts";

export interface ResourceChange
  extends Pick<Resource, "name" | "tenant" | "tag" | "transitSwitch" | "prefix" | "router"> {
  /**
   * The old and new values. An added resource has no `old` value, and a removed resource has no `new` value.
   */
  readonly old?: string;
  readonly new?: string;
}

/**
 * A group of resources that have the same kind, the same zone and the same type of change (added, removed or
 * changed).
 */
export interface ResourceDiff {
  readonly kind: ResourceKindName;
  readonly zone: string | null;
  readonly change: "added" | "removed" | "changed";
  readonly resources: readonly ResourceChange[];
}

export interface DeploymentComparison {
  readonly differences: readonly ResourceDiff[];
  /** The databases that were not compared because they are missing from one of the states, or from both. */
  readonly unknown: readonly string[];
}

/** @example compareDeployments(new DeploymentState(before), new DeploymentState(now)).differences.length === 0 */
export function compareDeployments(earlier: DeploymentState, later: DeploymentState): DeploymentComparison {
  const before = earlier.withOptionalIc();
  const now = later.withOptionalIc();
  const known = (deployment: DeploymentState, { database }: ResourceKind) =>
    database === "nb" || database === "sb" || deployment.isAvailable(database);
  const zones = [...new Set([...before.zones.keys(), ...now.zones.keys()])];
  const isRead = (deployment: DeploymentState, zone: string) => deployment.loadedZones.has(zone);
  const isIncomplete = (zone: string) =>
    [before, now].some((state) => state.zones.get(zone)?.kind === "unread");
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
      ...IC_DATABASES.filter((database) => !before.isAvailable(database) || !now.isAvailable(database)).map(
        (database) => (database === "icNb" ? "OVN_IC_Northbound" : "OVN_IC_Southbound"),
      ),
      ...zones
        .filter((zone) => isRead(before, zone) !== isRead(now, zone) || isIncomplete(zone))
        .map((zone) => `the databases of zone ${zone}`),
    ],
  };
}

function* listResources(
  kind: ResourceKind,
  deployment: DeploymentState,
  zones: ReadonlySet<string>,
): Generator<Resource> {
  for (const { rows, zone } of findResourceTables(kind, deployment))
    if (zone === null || zones.has(zone.name))
      for (const row of rows) yield* kind.toResources(row, deployment, zone);
}

/** Compares resources of one kind, in order of zone and name. The names do not have to be unique. */
export function diffResources(
  kind: ResourceKindName,
  before: readonly Resource[],
  now: readonly Resource[],
): ResourceDiff[] {
  const old = groupByKeys(before, ({ zone }) => [zone]);
  const current = groupByKeys(now, ({ zone }) => [zone]);
  const zones = [...new Set([...old.keys(), ...current.keys()])].sort((left, right) =>
    compareStrings(left ?? "", right ?? ""),
  );
  return zones.flatMap((zone) => {
    const unequal = pairResources(old.get(zone) ?? [], current.get(zone) ?? [], byNameAndValue);
    const { removed, added, pairs } = pairResources(unequal.removed, unequal.added, byName);
    const all = {
      added: added.map((resource) => toResourceChange(resource, null, resource)),
      removed: removed.map((resource) => toResourceChange(resource, resource, null)),
      changed: pairs.map(([former, resource]) => toResourceChange(resource, former, resource)),
    };
    return (["added", "removed", "changed"] as const).flatMap((change): ResourceDiff[] =>
      all[change].length === 0 ? [] : [{ kind, zone, change, resources: all[change] }],
    );
  });
}

const compareStrings = (left: string, right: string) => (left === right ? 0 : left < right ? -1 : 1);
const byName = (left: Resource, right: Resource) => compareStrings(left.name, right.name);
const byNameAndValue = (left: Resource, right: Resource) =>
  byName(left, right) || compareStrings(left.value, right.value);

/**
 * Matches each old resource with a new resource that is equal according to the comparator `by`. Returns the
 * matched pairs and the unmatched resources, all in sorted order.
 */
function pairResources(before: readonly Resource[], now: readonly Resource[], by: typeof byName) {
  const removed: Resource[] = [];
  const added: Resource[] = [];
  const pairs: [Resource, Resource][] = [];
  const formers = before.toSorted(by);
  let at = 0;
  for (const resource of now.toSorted(by)) {
    let former = formers[at];
    while (former !== undefined && by(former, resource) < 0) {
      removed.push(former);
      at++;
      former = formers[at];
    }
    if (former === undefined || by(former, resource) > 0) added.push(resource);
    else {
      pairs.push([former, resource]);
      at++;
    }
  }
  return { removed: removed.concat(formers.slice(at)), added, pairs };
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
