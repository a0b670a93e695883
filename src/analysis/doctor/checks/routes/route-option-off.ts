import { defineCheck } from "#analysis/doctor/framework/check";
import { reportRejectedRoutes } from "#analysis/doctor/framework/report-rejected-routes";
import {
  findMissingRoutes,
  findPortWithoutRoutes,
  isReachedByStaticRoutes,
  listMissingReturnRoutes,
} from "#analysis/doctor/shared/route-exchange";
import { listZoneRows } from "#analysis/doctor/shared/zone-liveness";
import { inspectionFix, setOptionFix, undrainFix, ZONE_OPTION_CONDITION } from "#analysis/fixes/fixes";
import { hasStaticTransitRoute } from "#analysis/routing/static-routing";
import { isDrained, nbGlobalRef, routerRef } from "#core/model/index";
import type { ZoneOption } from "#core/schema/keys/index";
import {
  ADVERTISE_DEFAULT_OPTION,
  ADVERTISE_LB_OPTION,
  ADVERTISE_OPTION,
  LEARN_DEFAULT_OPTION,
  LEARN_LB_OPTION,
  LEARN_OPTION,
} from "#core/schema/keys/index";
import { detectController, supportsOption } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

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
