/** Determines why a route was removed, by evaluating the same rules as `explainRoute`. */

import type { ZoneView } from "#core/model/index";
import { listRouterPorts, networkKey, routerRef } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { isLinkLocalNexthop, parseNexthop } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getDomainRows, listRouterDomains } from "#deployment/domains/domain-rows";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, withMemoization } from "#deployment/state/deployment-state";
import type { RuleResult } from "../explain/index.ts";
import {
  evaluateAdvertising,
  evaluateLearning,
  isWithinConfiguredAggregate,
  listFailedRules,
} from "../explain/index.ts";
import type { ResourceChange, ResourceDiff } from "./compare.ts";
import { getLearnedRouteNexthop } from "./resources.ts";

export interface ChangeCause extends Pick<RuleResult, "decidedBy"> {
  /** A `ReasonCode`, or the error that made a database unavailable. */
  readonly reason?: string;
}

/** Finds why a route was removed. Returns null for other changes and if the cause is unknown. */
export function findChangeCause(
  deployment: DeploymentState,
  { kind, zone: name, change }: Pick<ResourceDiff, "kind" | "zone" | "change">,
  resource: ResourceChange,
): ChangeCause | null {
  const zone = deployment.zones.get(name);
  if (change !== "removed" || resource.prefix === undefined || !isLoaded(zone)) return null;
  const network = networkKey(resource.prefix);
  if (kind === "advertised route")
    return withMemoization(deployment, () => explainWithdrawal(deployment, zone, network, resource));
  if (kind === "learned route")
    return withMemoization(deployment, () => explainLearnedRouteRemoval(deployment, zone, network, resource));
  return null;
}

function explainWithdrawal(
  deployment: DeploymentState,
  zone: ZoneState,
  network: string,
  { transitSwitch = "" }: ResourceChange,
): ChangeCause | null {
  const left = evaluateAdvertising(deployment, zone, network)
    .map(({ advertisement }) => advertisement)
    .filter((advertisement) => advertisement.transitSwitch === transitSwitch);
  if (left.length === 0) return { reason: "no-source" };
  return left.some(({ advertised }) => advertised !== null) ? null : findFirstRejection(left);
}

function explainLearnedRouteRemoval(
  deployment: DeploymentState,
  zone: ZoneState,
  network: string,
  resource: ResourceChange,
): ChangeCause | null {
  const { router: name = "" } = resource;
  const domain = getDomainRows(deployment, listRouterDomains(deployment, zone.name, name));
  const learner = domain.listRouters(zone.name).find(({ router }) => router.name === name);
  if (learner === undefined) return null;
  const offered = [...domain.listRoutes(network)].filter(
    (route) => route.availability_zone !== zone.row?._uuid,
  );
  if (offered.length > 0) {
    const to = { zone: zone.name, router: name };
    return findFirstRejection(
      offered.flatMap((route) => evaluateLearning(deployment, zone, route, true, to)),
    );
  }
  // A detached router has left the domain in which the route is still advertised.
  if (!hasTransitPortTo(learner.view, learner.router, getLearnedRouteNexthop(resource)))
    return { reason: "no-transit-port", decidedBy: routerRef(learner.router) };
  return { reason: isSuppressed(deployment, domain, network) ? "aggregated" : "withdrawn" };
}

/** Checks whether a router has a port on a transit switch on which a next hop can be. */
function hasTransitPortTo(view: ZoneView, router: LogicalRouter, nexthop: string): boolean {
  const address = parseNexthop(nexthop);
  return listRouterPorts(view, router).some(
    (port) =>
      isOnTransitSwitch(view, port) &&
      (address === null || isLinkLocalNexthop(address) || isOnPortNetwork(port, address)),
  );
}

/** Checks whether a readable zone still has a network, but advertises an aggregate instead. */
function isSuppressed(deployment: DeploymentState, domain: DomainRows, network: string): boolean {
  return (
    isWithinConfiguredAggregate(domain, network) &&
    [...deployment.zones.values()]
      .flatMap((zone) => evaluateAdvertising(deployment, zone, network, domain))
      .some(({ advertisement }) => advertisement.suppressedBy !== undefined)
  );
}

/**
 * Finds the first rule that rejects a route. The `controller` rule is ignored, because it cannot explain why
 * a route was removed. That rule fails only when the controller has not written the route yet.
 */
function findFirstRejection(
  results: readonly { readonly checks: readonly RuleResult[] }[],
): ChangeCause | null {
  const [stop] = results.flatMap(({ checks }) =>
    listFailedRules(checks).filter(({ rule }) => rule !== "controller"),
  );
  if (stop === undefined) return null;
  const { reason, decidedBy } = stop;
  return { reason, ...(decidedBy === undefined ? {} : { decidedBy }) };
}
