/** Assigns each `doctor` check to a `status` stage, and describes the stages that have no findings. */

import { isOffline } from "#core/connection/component-liveness";
import {
  findRoutersByStaticRoute,
  getLearnedRouteSource,
  isAggregateRoute,
  isDrained,
  isLearnedRoute,
} from "#core/model/index";
import { describeCronJob } from "#core/model/liveness/cron-job";
import { resolveRouteNexthop } from "#core/model/routing/next-hops";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";
import { usesIpsec } from "#deployment/gateways/tunnels";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer, listPeerZones } from "#deployment/state/deployment-state";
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
  if (ic.icSbIndexes.portByZone.has(row._uuid)) return "active";
  // One zone registers a port without a chassis for all zones.
  const declared = [...ic.icNb.Transit_Switch_Port, ...ic.icNb.Transit_Router_Port];
  return declared.some(({ name }) => isPortInEveryZone(ic, name)) ? "active" : "unattached";
}

/** Describes a stage in which all checks ran and reported nothing. */
export function describeStage(deployment: DeploymentState, zone: ZoneState, stage: StatusStage): string {
  const { gatewayByZone, portByZone, routeByZone } = deployment.ic.icSbIndexes;
  const uuid = zone.row?._uuid ?? "";
  const selection = getTenantSelection(deployment);
  switch (stage) {
    case "databases":
      if (isOffline(zone.liveness.controller)) return "NB and SB read from files";
      return isPeer(zone) ? "NB and SB not configured" : "NB and SB reachable";
    case "controller":
      return describeController(zone.liveness);
    case "gateways":
      return (
        formatCountedNoun(gatewayByZone.count(uuid), "gateway") +
        (isLoaded(zone) && usesIpsec(zone.view) ? " with IPsec" : "")
      );
    case "ports": {
      const ports = portByZone
        .find(uuid)
        .filter((port) => !selection?.excludesPort(zone.name, port.logical_port));
      return formatCountedNoun(ports.length, "port");
    }
    case "routes": {
      const learned = listSelectedStaticRoutes(deployment, zone).filter(isLearnedRoute).length;
      const routes = routeByZone.find(uuid).filter((route) => !selection?.excludesRoute(route));
      const advertised = routes.length;
      const manual = countStaticTransitRoutes(deployment, zone);
      if (manual > 0 && advertised + learned === 0) return formatCountedNoun(manual, "static route");
      const aggregates = routes.filter(isAggregateRoute).length;
      const including = aggregates === 0 ? "" : ` (${formatCountedNoun(aggregates, "aggregate")})`;
      const exchanged = `${formatCountedNoun(advertised, "route")} advertised${including}${isPeer(zone) ? "" : `, ${learned} learned`}`;
      return manual === 0 ? exchanged : `${exchanged}, ${manual} static`;
    }
  }
}

/** Lists the learned and manual routes of a zone, except those of the tenants that the scope excludes. */
function listSelectedStaticRoutes(deployment: DeploymentState, zone: ZoneState): LogicalRouterStaticRoute[] {
  if (!isLoaded(zone)) return [];
  const routes = [...zone.view.nb.Logical_Router_Static_Route];
  const selection = getTenantSelection(deployment);
  if (selection === null) return routes;
  return routes.filter((route) => {
    // A service also learns the routes of the other tenants.
    const source = deployment.ic.icSb.Route.get(getLearnedRouteSource(route));
    if (source !== undefined && selection.excludesRoute(source)) return false;
    return findRoutersByStaticRoute(zone.view, route).some(
      ({ name }) => !selection.excludesRouter(zone.name, name),
    );
  });
}

/** @internal Counts a zone's manually configured routes that use another zone's transit port as the next hop. */
export function countStaticTransitRoutes(deployment: DeploymentState, zone: ZoneState): number {
  if (!isLoaded(zone)) return 0;
  const { view } = zone;
  const routes = listSelectedStaticRoutes(deployment, zone).filter((route) => !isLearnedRoute(route));
  return routes.filter((route) =>
    findRoutersByStaticRoute(view, route).some((router) => {
      const hop = resolveRouteNexthop(view, router, route);
      return hop.kind === "transit-switch" && hop.binding.availability_zone !== view.zone;
    }),
  ).length;
}

function describeController({ activeController, controller, cronJob }: ZoneLiveness): string {
  if (controller.state === "not-working")
    return `${controller.cause === "stopped" ? "stopped or paused" : "not working"} (muted)`;
  if (cronJob !== undefined) return `runs from cron ${describeCronJob(cronJob)}`;
  const isUntested = controller.state === "unknown" && activeController === null;
  return isUntested ? "no fault in the databases; the process was not tested" : "running";
}
