import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { isRejectionEnforced } from "#analysis/routing/controller-rules";
import { usesStaticRouting } from "#analysis/routing/static-routing";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { Diagnostic, ReasonCode, RowRef, ZoneView } from "#core/model/index";
import {
  describeRouteTag,
  isDrained,
  isLearnedRoute,
  listAttachedTransitSwitches,
  listStaticRoutes,
  normalizeRouteName,
  routerRef,
  toRowRef,
} from "#core/model/index";
import { isExternalPort } from "#core/model/routing/next-hops";
import { ROUTE_TAG_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import {
  DISCARD_WARNINGS,
  describeUnlearnedRoute,
  findLearnRejection,
  isLearningEnabled,
  listLearningPorts,
} from "#core/sync/reconcilers/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { isForeignRoute, listRowTenantDomains } from "#deployment/domains/tenant-domains";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

export const allRoutesFiltered = defineCheck({
  code: "IC0508",
  name: "all-routes-filtered",
  subject: "tenant",
  severity: "warning",
  degrades: "no-routes",
  confirmedBy: "blocked",
  title: "a filter blocks all routes to a router or from a zone",
  requires: "inferred-ic",
  *findIn(zone, { unadvertised }, deployment) {
    if (isDrained(zone.view)) return;
    for (const router of zone.view.nb.Logical_Router) yield* findFilteredOffers(deployment, zone, router);
    yield* findFilteredAdvertisements(zone, unadvertised, deployment);
  },
});

/** The reasons for which `ic-route-usable-only` withdraws a route that the filters may accept. */
const UNUSABLE_REASONS: ReadonlySet<ReasonCode> = new Set([
  "transit-port-disabled",
  "transit-port-without-gateway",
  "router-disabled",
  "bfd-down",
  "no-output-port",
  "output-port-disabled",
]);

function findFilteredOffers(deployment: DeploymentState, zone: LoadedZone, router: LogicalRouter): Finding[] {
  const { view } = zone;
  if (!isLearningEnabled(view) || listStaticRoutes(view, router).some(isLearnedRoute)) return [];
  const offers = listAttachedTransitSwitches(view, router._uuid)
    .flatMap((name) => view.icSbIndexes.routeBySwitch.find(name))
    .filter((route) => !view.isOwnRow(route) && !isForeignRoute(deployment, router._uuid, route));
  if (offers.length === 0 || usesStaticRouting(view, router)) return [];
  const rejections: Diagnostic[] = [];
  for (const route of offers)
    for (const port of listLearningPorts(view, router, route)) {
      const rejection = findLearnRejection({ view, plan: DISCARD_WARNINGS, port, route, own: [] });
      if (rejection === null || !isRejectionEnforced(zone, rejection.reason)) return [];
      rejections.push(describeUnlearnedRoute(port, route, rejection));
    }
  return reportFilter(zone, rejections, "the router does not learn any routes", routerRef(router));
}

function findFilteredAdvertisements(
  zone: LoadedZone,
  all: readonly Diagnostic[],
  deployment: DeploymentState,
): Finding[] {
  const { view } = zone;
  if (!all.some((rejection) => isFiltered(view, rejection))) return [];
  // Ignore the rejections of uplink networks. Cloud platforms filter them on purpose, and a new router has no
  // other network, so all of its routes would appear to be filtered.
  const internal = all.filter(({ subject }) => {
    const port = view.nb.Logical_Router_Port.get(subject.uuid);
    return port === undefined || !isExternalPort(view, port);
  });
  return [...groupByKeys(internal, ({ subject }) => listRowTenantDomains(deployment, subject))].flatMap(
    ([domain, own]) =>
      [...getDomainRows(deployment, [domain]).listRoutes()].some((route) => view.isOwnRow(route))
        ? []
        : reportFilter(zone, own, "the zone does not advertise any routes in this routing domain"),
  );
}

/** Ignores an allow list that has no valid prefix, because IC0501 reports it. */
function isFiltered(view: ZoneView, { reason, decidedBy }: Diagnostic): boolean {
  if (reason === "allow-list") return view.getPrefixList(decidedBy?.value).prefixes.length > 0;
  return reason === "deny-list" || reason === "tag";
}

function reportFilter(
  { name: zone, view }: LoadedZone,
  rejections: readonly Diagnostic[],
  effect: string,
  router?: RowRef,
): Finding[] {
  const [first, ...others] = rejections
    .filter((rejection) => isFiltered(view, rejection))
    .sort((left, right) => compareNatural(left.text, right.text));
  if (first?.decidedBy === undefined) return [];
  if (rejections.some(({ reason }) => UNUSABLE_REASONS.has(reason))) return [];
  const { reason, decidedBy, subject } = first;
  const example = normalizeRouteName(first.text);
  const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more route")})`;
  const routeTag = ROUTE_TAG_KEY.get(view.icSb.Route.get(subject.uuid)) ?? null;
  const tag = reason === "tag" ? describeRouteTag({ routeTag }) : "";
  // NB_Global belongs to no tenant. For a filter in that table, the finding names the router or the rejected
  // route, so that it counts against the tenant that the filter disconnects.
  const row = router ?? (decidedBy.table === "NB_Global" ? subject : toRowRef(decidedBy));
  return [
    {
      zone,
      text: `${example}${more}: blocked by ${decidedBy.option}=${decidedBy.value}, so ${effect}${tag}`,
      rows: [row],
      key: [row, decidedBy.option ?? reason],
      causedBy: [createFaultId(reason, zone, `${decidedBy.uuid} ${decidedBy.option}`)],
      fix: inspectRouteFixes(zone, decidedBy, example),
    },
  ];
}
