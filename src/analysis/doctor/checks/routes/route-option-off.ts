import { listZoneRows } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportRejectedRoutes } from "#analysis/doctor/reporting/report-rejected-routes";
import { inspectionFix, setOptionFix, undrainFix, ZONE_OPTION_CONDITION } from "#analysis/fixes/fixes";
import { hasStaticTransitRoute, usesStaticRouting } from "#analysis/routing/static-routing";
import { listTransitRoutes } from "#analysis/routing/transit-routes";
import type { ReasonCode, ZoneView } from "#core/model/index";
import { isDrained, listAttachedTransitSwitches, nbGlobalRef, routerRef } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import type { ZoneOption } from "#core/schema/keys/index";
import {
  ADVERTISE_DEFAULT_OPTION,
  ADVERTISE_LB_OPTION,
  ADVERTISE_OPTION,
  LEARN_DEFAULT_OPTION,
  LEARN_LB_OPTION,
  LEARN_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { listStaticTransitRoutes } from "#deployment/domains/peer-networks";
import { detectController, supportsOption } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone, PeerZone, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";

export const routeOptionOff = defineCheck({
  code: "IC0601",
  name: "route-option-off",
  subject: "interconnection",
  severity: "warning",
  degrades: "no-routes",
  confirmedBy: "not-connected",
  title: "a zone does not advertise or learn routes because an option is disabled",
  requires: "inferred-ic",
  // Write commands compare the paths before and after the change instead.
  inChange: { validation: "skip" },
  *findInUnread(zone, deployment) {
    const port = isPeer(zone) ? findPortWithoutRoutes(zone, deployment) : undefined;
    if (port === undefined) return;
    yield {
      zone: zone.name,
      text: `peer ${zone.name} has a port on ${port.transit_switch}, but advertises no routes there; ${ADVERTISE_OPTION.name} may be disabled`,
      severity: "note",
      rows: listZoneRows(zone),
      fix: [],
    };
  },
  *findIn(zone, dryRun, deployment, check) {
    yield* findDisabledOptions(zone, dryRun, deployment, check);
    for (const { router, to } of listMissingReturnRoutes(zone, deployment))
      yield {
        zone: zone.name,
        text: `router ${router.name} in ${zone.name} has no static route back to ${to}, which uses static routes instead of route exchange`,
        subject: "tenant",
        rows: [routerRef(router)],
        key: [routerRef(router), to],
        fix: [inspectionFix(zone.name, "ovn-nbctl", "lr-route-list", router._uuid)],
      };
  },
});

const findDisabledOptions = reportRejectedRoutes({
  reasons: ["advertising-off", "learning-off", "default-route-not-allowed", "load-balancer-not-allowed"],
  shouldReport: ({ decidedBy }, zone, deployment) => mayBeNeeded(decidedBy?.option, zone, deployment),
  findImpact: ({ reason }, zone, deployment) => {
    const missing = findMissingRoutes(reason, zone, deployment);
    return missing && `router ${missing.router} in ${missing.from} has no route to ${missing.to}`;
  },
  because: ({ reason, decidedBy }, zone) => {
    if (reason === "advertising-off" && isDrained(zone.view)) return "the zone is drained";
    const option = decidedBy?.option ?? "";
    return supportsOption(detectController(zone), option, "NB_Global") === false
      ? `the zone's controller does not support ${option}`
      : `${option} is not enabled`;
  },
  fix: ({ reason, decidedBy }, zone) => {
    if (reason === "advertising-off" && isDrained(zone.view))
      return [{ ...undrainFix(zone.name), condition: "the routes are needed" }];
    const fix = setOptionFix(zone, nbGlobalRef(zone.view), decidedBy?.option ?? "", "true");
    return [{ ...fix, condition: ZONE_OPTION_CONDITION }];
  },
});

/** Checks whether the rest of the configuration suggests that a disabled option should be enabled. */
function mayBeNeeded(option: string | undefined, zone: LoadedZone, deployment: DeploymentState): boolean {
  switch (option) {
    case ADVERTISE_OPTION.name:
      return isDrained(zone.view) || !isReachedByStaticRoutes(zone, deployment);
    case LEARN_OPTION.name:
      return !hasStaticTransitRoute(zone.view);
    case ADVERTISE_DEFAULT_OPTION.name:
      return isLearnedByPeer(LEARN_DEFAULT_OPTION, zone, deployment);
    case ADVERTISE_LB_OPTION.name:
      return isLearnedByPeer(LEARN_LB_OPTION, zone, deployment);
    default:
      return option === LEARN_DEFAULT_OPTION.name || option === LEARN_LB_OPTION.name;
  }
}

/** Checks whether another zone enables both `ic-route-learn` and `option`. */
function isLearnedByPeer(
  option: ZoneOption<boolean>,
  zone: LoadedZone,
  { loadedZones }: DeploymentState,
): boolean {
  return [...loadedZones.values()].some(
    ({ name, view }) => name !== zone.name && LEARN_OPTION.get(view) && option.get(view),
  );
}

/**
 * Checks whether all neighbors of `zone` use static routes. A neighbor is a readable zone that shares a
 * transit switch with `zone`. If there are no neighbors, checks whether `zone` itself uses static routes.
 */
function isReachedByStaticRoutes(zone: LoadedZone, { loadedZones }: DeploymentState): boolean {
  const listSwitches = (view: ZoneView) =>
    [...view.nb.Logical_Router].flatMap(({ _uuid }) => listAttachedTransitSwitches(view, _uuid));
  const own = new Set(listSwitches(zone.view));
  const peers = [...loadedZones.values()]
    .flatMap(({ name, view }) => (name === zone.name ? [] : [view]))
    .filter((view) => listSwitches(view).some((name) => own.has(name)));
  // If `zone` uses static routes, a neighbor with route learning disabled counts even without a static route.
  // It has probably lost that route, and would ignore an advertisement.
  const isStatic = (view: ZoneView) =>
    hasStaticTransitRoute(view) || (!LEARN_OPTION.get(view) && hasStaticTransitRoute(zone.view));
  return (peers.length > 0 ? peers : [zone.view]).every(isStatic);
}

/** Finds a router that has no route to another zone, because `zone` does not advertise or does not learn routes. */
function findMissingRoutes(reason: ReasonCode, zone: LoadedZone, deployment: DeploymentState) {
  const isLearning = reason === "learning-off";
  if (!isLearning && (reason !== "advertising-off" || isDrained(zone.view))) return null;
  const { routeByZone, portByZone } = deployment.ic.icSbIndexes;
  for (const peer of deployment.zones.values()) {
    const [from, to] = isLearning ? [zone, peer] : [peer, zone];
    if (peer.name === zone.name || !isLoaded(from) || to.row === undefined) continue;
    const rows = (isLearning ? routeByZone : portByZone).find(to.row._uuid);
    const routedStatically = listStaticSwitches(from, to);
    const switches = rows.map((row) => row.transit_switch).filter((name) => !routedStatically.has(name));
    const [router] = listRoutersWithoutFallback(from.view, new Set(switches));
    if (router !== undefined) return { router: router.name, from: from.name, to: to.name };
  }
  return null;
}

/** Lists the routers of `zone` that have no route back to a zone that reaches them through static routes. */
function listMissingReturnRoutes(zone: LoadedZone, { loadedZones }: DeploymentState) {
  return [...loadedZones.values()].flatMap((other) =>
    listRoutersWithoutFallback(zone.view, listStaticSwitches(zone, other)).map((router) => ({
      router,
      to: other.name,
    })),
  );
}

/**
 * Lists the transit switches of the routers in `to` that use static routes. The set is empty if `from` learns
 * routes, or if `to` advertises routes or is drained.
 */
function listStaticSwitches(from: LoadedZone, to: ZoneState): Set<string> {
  if (!isLoaded(to) || to.name === from.name) return new Set();
  const { view } = to;
  if (LEARN_OPTION.get(from.view) || ADVERTISE_OPTION.get(view) || isDrained(view)) return new Set();
  const routers = [...view.nb.Logical_Router].filter((router) => usesStaticRouting(view, router));
  return new Set(routers.flatMap(({ _uuid }) => listAttachedTransitSwitches(view, _uuid)));
}

/**
 * Finds a peer's port on a transit switch on which the peer advertises nothing, although a router in a
 * readable zone needs its routes there. A router does not need them in these cases:
 *
 * - The peer advertises routes on another transit switch of the router.
 * - The router has a static route to the peer.
 * - The router uses static routing, and its zone does not learn routes.
 */
function findPortWithoutRoutes(
  { row }: PeerZone,
  { ic, loadedZones }: DeploymentState,
): PortBinding | undefined {
  const { portByZone, routeByZone } = ic.icSbIndexes;
  const peer = row?._uuid ?? "";
  const advertised = new Set(routeByZone.find(peer).map((route) => route.transit_switch));
  const idle = portByZone.find(peer).filter((port) => !advertised.has(port.transit_switch));
  if (idle.length === 0) return undefined;
  const waiting = new Set<string>();
  for (const { view } of loadedZones.values())
    for (const router of view.nb.Logical_Router) {
      const switches = listAttachedTransitSwitches(view, router._uuid);
      const hasRoutes =
        switches.some((name) => advertised.has(name)) ||
        listStaticTransitRoutes(view, router).some(([, port]) => port.availability_zone === peer) ||
        (!LEARN_OPTION.get(view) && usesStaticRouting(view, router));
      if (!hasRoutes) for (const name of switches) waiting.add(name);
    }
  return idle
    .filter((port) => waiting.has(port.transit_switch))
    .sort((left, right) => compareNatural(left.transit_switch, right.transit_switch))[0];
}

/** Lists the routers on the transit switches that have neither static routing nor a learned default route. */
function listRoutersWithoutFallback(view: ZoneView, switches: ReadonlySet<string>): LogicalRouter[] {
  if (switches.size === 0) return [];
  return [...view.nb.Logical_Router].filter(
    (router) =>
      listAttachedTransitSwitches(view, router._uuid).some((name) => switches.has(name)) &&
      !usesStaticRouting(view, router) &&
      ![...listTransitRoutes(view, router)].some(({ prefix }) => prefix.length === 0),
  );
}
