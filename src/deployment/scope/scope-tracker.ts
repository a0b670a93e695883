/**
 * Keeps the result of a search up to date while rows change.
 *
 * A change that no lookup of the search matches is ignored. A search of a large interconnection takes seconds, so other
 * changes only extend the last result by their own domains. Rows leave it when they are deleted, or with a full search.
 *
 * The result can therefore contain rows that are no longer part of the interconnection. To remove them, a
 * write command requests a full search before each plan, and `monitor` at every sixth probe.
 */

import type { Change } from "ovsdb-client-ts";
import type { ProblemError } from "#core/util/problem";
import { inheritDownGateways } from "../gateways/bypassed-gateways.ts";
import type { DatabaseId } from "../state/database-id.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { uniteSelectors } from "../state/deployment-scope.ts";
import type { AnyRowSource, DeploymentState } from "../state/deployment-state.ts";
import { findRows, getTable } from "../state/deployment-state.ts";
import { ReadSet } from "../state/read-set.ts";
import { selectBypassEvidence } from "./bypass-evidence.ts";
import { RowCollector } from "./row-collector.ts";
import type { PartialRows, TrackedRowChange } from "./scoped-database.ts";
import { isDomainTable } from "./scoped-database.ts";
import { buildScopedState, collectRows, restrictToDomains, selectAttached } from "./select-domains.ts";

/** After more changes, a full search is about as fast. This also limits the memory of an idle session. */
const MAX_CHANGES = 5000;

/** The selected rows, or the databases that lack some of them. */
type SearchResult =
  | { readonly state: DeploymentState; readonly error: ProblemError | null; readonly isFull: boolean }
  | { readonly missing: ReturnType<RowCollector["listDatabases"]> };

export class ScopeTracker {
  /** Whether a row that a search has read has changed since the last full search. */
  hasChanges = false;
  readonly #findFetched: PartialRows["findFetched"];
  readonly #followsChanges: boolean;
  /** The last result, with the lookups of its searches; null if the next search must be a full one. */
  #last: { readonly state: DeploymentState; readonly reads: ReadSet } | null = null;
  readonly #changes = new Map<string, TrackedRowChange>();
  #added: DomainSelector = {};
  /**
   * The routers and switches that any earlier search found attached to the interconnection. Later searches
   * keep selecting them, so that a detached router does not appear to be deleted. A full search drops the deleted rows.
   */
  readonly #attached = new Map<string, NonNullable<DomainSelector["rows"]>[number]>();

  constructor(findFetched: PartialRows["findFetched"], followsChanges: boolean) {
    this.#findFetched = findFetched;
    this.#followsChanges = followsChanges;
  }

  /** Makes the next search a full one. */
  reset(): void {
    this.#last = null;
  }

  /** Records that the selector of the next search has gained these domains. */
  addDomains(selector: DomainSelector): void {
    this.#added = uniteSelectors(this.#added, selector);
  }

  /** Records a change. Returns false if it cannot affect the selected rows. */
  addChange({ database, zone }: DatabaseId, { table, uuid, old, new: row }: Change): boolean {
    if ((table === "NB_Global" && old?.name !== row?.name) || this.#changes.size > MAX_CHANGES) this.reset();
    if (this.#last === null) return true;
    const change = { database, zone, table, uuid, row };
    const key = `${database} ${zone} ${uuid}`;
    // An incremental search keeps the rows of the previous result, even if no lookup matches them anymore.
    // Therefore, also look for the changed row in the result itself.
    const isSelected =
      this.hasChanges && isDomainTable(database, table) && findRow(this.#last.state, change) !== null;
    const isKnown = isSelected || this.#changes.has(key);
    if (!isKnown && this.#last.reads.match(change, table, [old, row]) === null) return false;
    this.#changes.set(key, change);
    this.hasChanges = true;
    return true;
  }

  /** @param deployment the rows that were read so far. They must not change. */
  search(deployment: DeploymentState, selector: DomainSelector): SearchResult {
    const result = this.#extend(deployment) ?? this.#searchAll(deployment, selector);
    if ("missing" in result) return result;
    this.#changes.clear();
    this.#added = {};
    this.hasChanges &&= !result.isFull;
    return result;
  }

  #searchAll(deployment: DeploymentState, selector: DomainSelector): SearchResult {
    this.reset();
    const reads = new ReadSet();
    const partial = {
      rows: this.#followsChanges ? reads.track(deployment.rows) : deployment.rows,
      findFetched: this.#findFetched,
    };
    const seeds = uniteSelectors(selector, { rows: [...this.#attached.values()] });
    const { rows, error } = collectRows(deployment, seeds, partial);
    // A selection that follows changes serves a write command or `watch`, which judge only its own ports.
    const evidence = this.#followsChanges || selector.isInterconnection ? {} : selectBypassEvidence(rows);
    const others = evidence.rows?.length ? RowCollector.search(deployment, evidence, partial) : undefined;
    const [missing = []] = [rows, others]
      .map((own) => own?.listIncomplete() ?? [])
      .filter(({ length }) => length > 0);
    if (missing.length > 0) return { missing };
    const selected = buildScopedState(deployment, selector, rows, { shared: deployment.rows });
    const state = others
      ? inheritDownGateways(selected, buildScopedState(deployment, evidence, others))
      : selected;
    for (const [key, { zone, table, uuid }] of this.#attached) {
      const nb = state.loadedZones.get(zone)?.rows.nb;
      if (nb !== undefined && getTable(nb as AnyRowSource, table).get(uuid) === undefined)
        this.#attached.delete(key);
    }
    if (this.#followsChanges && selector.isInterconnection) this.#keepAttached(state);
    this.#last = { state, reads };
    return { state, error, isFull: true };
  }

  /** Returns null if a full search is needed. */
  #extend(deployment: DeploymentState): SearchResult | null {
    if (!this.#followsChanges || this.#last?.state.scope !== null) return null;
    const { state: earlier, reads } = this.#last;
    const changes = [...this.#changes.values()];
    const repeated = new ReadSet();
    const selector = { ...this.#added, isInterconnection: true };
    const { rows, missing } = collectRows(deployment, selector, {
      rows: reads.track(repeated.track(deployment.rows)),
      findFetched: this.#findFetched,
      earlier: { rows: earlier.rows, changes },
    });
    if (missing.length > 0) return { missing };
    const state = buildScopedState(deployment, selector, rows, { shared: deployment.rows });
    // A changed row can become relevant to a domain that was not searched again, for example by taking the
    // name of one of its ports. Such a row is unselected, and matches a lookup of an earlier search but none
    // of this search. It requires a full search.
    const isUnexamined = (change: TrackedRowChange) => {
      const isLookedUp = (set: ReadSet) => set.match(change, change.table, [change.row]) === "key";
      return findRow(state, change) === null && isLookedUp(reads) && !isLookedUp(repeated);
    };
    if (changes.some(isUnexamined)) return null;
    const transits = [
      ...rows.icNb.listSelectedIn("Transit_Switch"),
      ...rows.icNb.listSelectedIn("Transit_Router"),
    ];
    // Only a router port, or a switch port with a type, can attach a router or switch.
    const isLink = ({ table, row }: TrackedRowChange) =>
      table === "Logical_Router_Port" || Boolean(row?.type);
    if (changes.some(isLink))
      this.#keepAttached(restrictToDomains(state, { switches: transits.map(({ name }) => name) }));
    this.#last = { state, reads };
    return { state, error: null, isFull: false };
  }

  #keepAttached(state: DeploymentState): void {
    for (const row of selectAttached(state).rows ?? []) this.#attached.set(`${row.uuid} ${row.zone}`, row);
  }
}

function findRow(deployment: DeploymentState, change: TrackedRowChange) {
  const rows = findRows(deployment.rows, change);
  return (rows && getTable(rows, change.table).get(change.uuid)) ?? null;
}
