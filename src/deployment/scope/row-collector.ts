/**
 * Finds the rows on which the analysis of some routing domains depends.
 *
 * The search starts from the rows that a selector names (`starting-rows.ts`) or that have changed (`changed-rows.ts`),
 * follows their links (`link-follower.ts`), and then selects the SB rows (`sb-rows.ts`).
 *
 * Every step is a `RowLookup`. The search therefore also runs on partly read databases, and then reports the
 * lookups that the servers must evaluate next.
 */

import type { LogicalRouter } from "#core/schema/nb";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { DeploymentState } from "../state/deployment-state.ts";
import type { ReadSet } from "../state/read-set.ts";
import { addChangedRows } from "./changed-rows.ts";
import type { ExternalNetwork, ExternalNetworkFinder } from "./external-network.ts";
import { createPrivateFinder, createSharedFinder } from "./external-network.ts";
import { LinkFollower } from "./link-follower.ts";
import { selectForeignDatapaths } from "./sb-rows.ts";
import type { PartialRows } from "./scoped-database.ts";
import { ScopedDatabase } from "./scoped-database.ts";
import type { ScopedDeployment } from "./scoped-deployment.ts";
import { findRouters, listDatabases } from "./scoped-deployment.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { createScopedZone } from "./scoped-zone.ts";
import { addIcRows, addSelectorRows } from "./starting-rows.ts";

/** One search for the rows of the selected routing domains. */
export class RowCollector implements ScopedDeployment {
  readonly icNb: ScopedDatabase<"icNb">;
  readonly icSb: ScopedDatabase<"icSb">;
  readonly zones: readonly ScopedZone[];
  readonly #links: LinkFollower;

  /**
   * Searches for the rows of the routing domains that `selector` names. The databases of the returned
   * collector list the selected rows, and the lookups whose rows have yet to be read.
   *
   * @param partial the rows to search if `deployment` is not complete
   */
  static search(deployment: DeploymentState, selector: DomainSelector, partial?: PartialRows): RowCollector {
    const finder = partial === undefined ? createSharedFinder(deployment) : createPrivateFinder();
    return new RowCollector(deployment, selector, finder, partial);
  }

  /** Like `search`, but records in `reads` the lookups of the search, and later ones in a state that is built from it. */
  static searchTracked(deployment: DeploymentState, selector: DomainSelector, reads: ReadSet): RowCollector {
    const tracked = new DeploymentState(deployment.dumps, reads.track(deployment.rows));
    return new RowCollector(tracked, selector, createSharedFinder(deployment, reads));
  }

  private constructor(
    deployment: DeploymentState,
    selector: DomainSelector,
    findExternalNetwork: ExternalNetworkFinder,
    partial?: PartialRows,
  ) {
    const { rows } = partial ?? deployment;
    const names = new Map(
      [...deployment.zones.keys()].map((name) => [deployment.getConfigIndex(name), name]),
    );
    this.icNb = new ScopedDatabase("icNb", null, rows.icNb, partial);
    this.icSb = new ScopedDatabase("icSb", null, rows.icSb, partial);
    this.zones = rows.zones.map((own, i) => createScopedZone(names.get(i) ?? "", i, own, partial));
    this.#links = new LinkFollower(this, selector, findExternalNetwork);

    const isIncremental = Boolean(partial?.earlier);
    if (isIncremental) addChangedRows(this, this.#links);
    else if (selector.isInterconnection) addIcRows(this, this.#links);
    addSelectorRows(this, this.#links, deployment, selector);
    this.#links.followLinks();
    if (!this.#isComplete) return;
    this.#links.selectSbRows();
    if (this.#isComplete && !isIncremental) for (const zone of this.zones) selectForeignDatapaths(zone);
  }

  /** See `LinkFollower.assertedTransits`. */
  get assertedTransits(): ReadonlySet<string> {
    return this.#links.assertedTransits;
  }

  get #isComplete(): boolean {
    return this.listIncomplete().length === 0;
  }

  /** Lists the databases that lack some rows. */
  listIncomplete() {
    return this.listDatabases().filter(({ source }) => source.missing.length > 0);
  }

  /** Lists all databases. `zone` is an index into `zones`, or null for an IC database. */
  listDatabases() {
    return listDatabases(this);
  }

  /** Lists the selected switches of a zone that are external networks. */
  listExternalNetworks(zone: ScopedZone): ExternalNetwork[] {
    return this.#links.listExternalNetworks(zone);
  }

  /** Finds the routers that match `[ZONE/]ROUTER`. */
  findRouters(text: string): (readonly [ScopedZone, LogicalRouter])[] {
    return findRouters(this.zones, text);
  }
}
