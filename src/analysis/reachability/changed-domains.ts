/** Selects the routing domains whose paths can differ between two states. */

import type { AnyRow } from "ovsdb-client-ts";
import { memoizeByIdentity } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { hasTransit, listRoutingDomains, listTransits } from "#deployment/domains/routing-domains";
import { RowCollector } from "#deployment/scope/row-collector";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findChangedRows } from "./changed-rows.ts";
import type { DomainState } from "./ends/domains.ts";

/** The number of domains that share a search, and with it the cost of the rows that all of them use. */
const DOMAINS_PER_SEARCH = 32;

/** Returns a filter for the domains that depend on a changed row. See `findChangedRows`. */
export function selectChangedDomains(
  before: DeploymentState,
  after: DeploymentState,
  ignoredTable?: string,
): (state: Pick<DomainState, "deployment" | "domain">) => boolean {
  const changed = findChangedRows(before, after, ignoredTable);
  if (changed === null) return () => true;
  if (changed.size === 0) return () => false;
  const getChangedTransits = memoizeByIdentity(
    (deployment: DeploymentState) => new Set(listChangedDomains(deployment, changed).flatMap(listTransits)),
  );
  return ({ deployment, domain }) =>
    listTransits(domain).some((name) => getChangedTransits(deployment).has(name));
}

/**
 * Most changed domains have a changed router, switch or transit row. The others are found by a search that starts at the
 * domains, because a search from the changed rows would miss some. For example, no address set leads to its ACLs.
 */
function listChangedDomains(deployment: DeploymentState, changed: ReadonlySet<AnyRow>): RoutingDomain[] {
  const usesChangedRow = (domains: readonly RoutingDomain[]) =>
    RowCollector.search(deployment, { switches: domains.flatMap(listTransits) })
      .listDatabases()
      .some(({ source }) => source.listSelected().some((row) => changed.has(row)));
  const byMembers = groupByKeys(listRoutingDomains(deployment).filter(hasTransit), (domain) => [
    listMemberRows(deployment, domain).some((row) => row !== undefined && changed.has(row)),
  ]);
  const others = byMembers.get(false) ?? [];
  const batches = Array.from({ length: Math.ceil(others.length / DOMAINS_PER_SEARCH) }, (_, i) =>
    others.slice(i * DOMAINS_PER_SEARCH, (i + 1) * DOMAINS_PER_SEARCH),
  );
  const found = batches
    .filter(usesChangedRow)
    .flatMap((batch) => batch.filter((domain) => usesChangedRow([domain])));
  return [...(byMembers.get(true) ?? []), ...found];
}

function listMemberRows({ ic, loadedZones }: DeploymentState, domain: RoutingDomain): (AnyRow | undefined)[] {
  const getNb = (zone: string) => loadedZones.get(zone)?.view.nb;
  return [
    ...domain.transitSwitches.map((name) => ic.icNbIndexes.transitSwitchByName.get(name)),
    ...domain.transitRouters.map((name) => ic.icNbIndexes.transitRouterByName.get(name)),
    ...domain.routers.map(({ zone, uuid }) => getNb(zone)?.Logical_Router.get(uuid)),
    ...domain.switches.map(({ zone, uuid }) => getNb(zone)?.Logical_Switch.get(uuid)),
  ];
}
