/** Assigns each `doctor` check to a `status` stage, and describes the stages that have no problems. */

import { describeCronJob } from "#core/model/cron-job";
import { findRoutersByStaticRoute, isAggregateRoute, isDrained, isLearnedRoute } from "#core/model/index";
import { resolveRouteNexthop } from "#core/model/next-hops";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { findView, isLoaded, isPeer, listPeerZones } from "#deployment/state/deployment-state";
import { usesIpsec } from "#deployment/tunnels";
import type { StatusStage } from "../doctor/index.ts";

export const STATUS_STAGES = ["databases", "controller", "gateways", "ports", "routes"] as const;

/** Whether a zone is meant to carry traffic between zones. A drained or unattached zone can be healthy. */
export type ZoneMode = "active" | "drained" | "unattached" | "peer";

/** Returns a zone's mode. The mode is `active` if the zone's databases cannot be read. */
export function getZoneMode(deployment: DeploymentState, zone: ZoneState): ZoneMode {
  const { ic } = deployment;
  if (listPeerZones(deployment).includes(zone.name)) return "peer";
  if (!isLoaded(zone) || zone.row === undefined) return "active";
  const { row, view } = zone;
  if (isDrained(view)) return "drained";
  return ic.icSbIndexes.portByZone.has(row._uuid) ? "active" : "unattached";
}

/** Describes a stage in which all checks ran and found no problem. */
export function describeStage(deployment: DeploymentState, zone: ZoneState, stage: StatusStage): string {
  const { gatewayByZone, portByZone, routeByZone } = deployment.ic.icSbIndexes;
  const uuid = zone.row?._uuid ?? "";
  switch (stage) {
    case "databases":
      return isPeer(zone) ? "NB and SB not configured" : "NB and SB reachable";
    case "controller":
      return describeController(zone.liveness);
    case "gateways":
      return (
        formatCountedNoun(gatewayByZone.count(uuid), "gateway") +
        (isLoaded(zone) && usesIpsec(zone.view) ? " with IPsec" : "")
      );
    case "ports":
      return formatCountedNoun(portByZone.count(uuid), "port");
    case "routes": {
      const learned = [...(findView(zone)?.nb.Logical_Router_Static_Route ?? [])].filter(
        isLearnedRoute,
      ).length;
      const [advertised, manual] = [routeByZone.count(uuid), countStaticTransitRoutes(zone)];
      if (manual > 0 && advertised + learned === 0) return formatCountedNoun(manual, "static route");
      const aggregates = routeByZone.find(uuid).filter(isAggregateRoute).length;
      const including = aggregates === 0 ? "" : ` (${formatCountedNoun(aggregates, "aggregate")})`;
      const exchanged = `${formatCountedNoun(advertised, "route")} advertised${including}${isPeer(zone) ? "" : `, ${learned} learned`}`;
      return manual === 0 ? exchanged : `${exchanged}, ${manual} static`;
    }
  }
}

/** @internal Counts a zone's manually configured routes that use another zone's transit port as the next hop. */
export function countStaticTransitRoutes(zone: ZoneState): number {
  if (!isLoaded(zone)) return 0;
  const { view } = zone;
  const routes = [...view.nb.Logical_Router_Static_Route].filter((route) => !isLearnedRoute(route));
  return routes.filter((route) =>
    findRoutersByStaticRoute(view, route).some((router) => {
      const hop = resolveRouteNexthop(view, router, route);
      return hop.kind === "transit-switch" && hop.binding.availability_zone !== view.zone;
    }),
  ).length;
}

function describeController({ activeController, controller, cronJob }: ZoneLiveness): string {
  if (controller.state === "not-working")
    return `${controller.cause === "stopped" ? "not running" : "not working"} (muted)`;
  if (cronJob !== undefined) return `runs from cron ${describeCronJob(cronJob)}`;
  return controller.state === "unknown" && activeController === null ? "no evidence" : "running";
}
