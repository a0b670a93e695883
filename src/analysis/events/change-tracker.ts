/**
 * Computes which resources (such as routes and gateways) were added, removed or changed. The cost is
 * proportional to the number of changed rows.
 *
 * The tracker does not detect that a row has moved to a different parent row, but no OVN program makes such a
 * change.
 *
 * Invariant: after `takeDifferences`, `#resourcesByRow` holds the most recently reported resources for each
 * row.
 */
import type { Uuid } from "ovsdb-client-ts";
import { getOrCreate } from "#core/util/maps";
import type { ChangedRowIds, DatabaseId } from "#deployment/state/database-id";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { ResourceDiff } from "./compare.ts";
import { diffResources } from "./compare.ts";
import type { Resource, ResourceKind } from "./resources.ts";
import { findResourceTables, RESOURCE_KINDS } from "./resources.ts";

const NO_RESOURCES: readonly Resource[] = [];

export class ChangeTracker {
  /** Keyed by `tableKey`. */
  readonly #resourcesByRow = new Map<string, Map<Uuid, readonly Resource[]>>();
  readonly #dirtyRows = new Map<string, Set<Uuid>>();
  #nameFingerprint = "";

  /**
   * Creates a tracker.
   * @param deployment the initial state, whose resources are not reported as changes
   */
  constructor(deployment: DeploymentState) {
    this.resetBaseline(deployment);
  }

  /** Makes `deployment` the baseline and discards pending changes. */
  resetBaseline(deployment: DeploymentState): void {
    this.#dirtyRows.clear();
    this.#nameFingerprint = computeNameFingerprint(deployment);
    for (const kind of RESOURCE_KINDS)
      for (const { rows, zone, index } of findResourceTables(kind, deployment)) {
        const resources = [...rows].map(
          (row) => [row._uuid, kind.toResources(row, deployment, zone)] as const,
        );
        this.#resourcesByRow.set(
          tableKey(kind, index),
          new Map(resources.filter(([, { length }]) => length > 0)),
        );
      }
  }

  /** Marks rows as inserted, updated or deleted. */
  markChanged({ database, zone }: DatabaseId, touched: ChangedRowIds): void {
    for (const [table, uuids] of touched) {
      const key = tableKey({ database, table }, zone);
      const all = getOrCreate(this.#dirtyRows, key, () => new Set<Uuid>());
      for (const uuid of uuids) all.add(uuid);
    }
  }

  /** Returns the net differences since the previous call. */
  takeDifferences(deployment: DeploymentState): ResourceDiff[] {
    // Zone and router names are part of resource names. Renaming a zone or router therefore changes resources
    // even if their rows were not modified.
    const names = computeNameFingerprint(deployment);
    const isRenamed = names !== this.#nameFingerprint;
    this.#nameFingerprint = names;
    const differences = RESOURCE_KINDS.flatMap((kind) => this.#diffKind(kind, deployment, isRenamed));
    this.#dirtyRows.clear();
    return differences;
  }

  /**
   * Computes the differences for one kind of resource.
   * @param all whether to compare all rows instead of only the changed rows
   */
  #diffKind(kind: ResourceKind, deployment: DeploymentState, all: boolean): ResourceDiff[] {
    const before: Resource[] = [];
    const now: Resource[] = [];
    for (const { rows, zone, index } of findResourceTables(kind, deployment)) {
      const key = tableKey(kind, index);
      const known = getOrCreate(this.#resourcesByRow, key, () => new Map<Uuid, readonly Resource[]>());
      const everything = all ? [...known.keys(), ...[...rows].map(({ _uuid }) => _uuid)] : [];
      for (const uuid of new Set([...everything, ...this.#findChangedRows(kind, key, index, deployment)])) {
        const row = rows.get(uuid);
        const resources = row === undefined ? NO_RESOURCES : kind.toResources(row, deployment, zone);
        for (const resource of known.get(uuid) ?? NO_RESOURCES) before.push(resource);
        for (const resource of resources) now.push(resource);
        if (resources.length === 0) known.delete(uuid);
        else known.set(uuid, resources);
      }
    }
    return diffResources(kind.name, before, now);
  }

  #findChangedRows(
    { database, children: parts }: ResourceKind,
    key: string,
    index: number | null,
    deployment: DeploymentState,
  ): Set<Uuid> {
    const touched = new Set(this.#dirtyRows.get(key));
    if (parts === undefined) return touched;
    for (const part of this.#dirtyRows.get(tableKey({ database, table: parts.table }, index)) ?? [])
      for (const parent of parts.findParents(part, deployment)) touched.add(parent);
    return touched;
  }
}

function computeNameFingerprint({ ic, zones }: DeploymentState): string {
  const registered = [...ic.icSb.Availability_Zone].map(({ _uuid, name }) => `${_uuid} ${name}`);
  const routers = [...zones.values()].map((zone) => [
    zone.name,
    [...(findView(zone)?.nb.Logical_Router ?? [])].map((router) => `${router._uuid} ${router.name}`).sort(),
  ]);
  return JSON.stringify([registered.sort(), routers]);
}

function tableKey(
  { database, table }: Pick<ResourceKind, "database" | "table">,
  zone: number | null,
): string {
  return `${zone ?? ""}/${database}/${table}`;
}
