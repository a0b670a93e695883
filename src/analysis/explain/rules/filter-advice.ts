/**
 * Removes the fixes that would open a tenant from the results of the route rules, and adds their conditions. Every
 * result whose fix can be shown passes through `adviseOnFilters`.
 */

import { addManifestCondition } from "#analysis/fixes/manifest-fixes";
import { ROUTE_REJECTIONS } from "#analysis/fixes/route-fixes";
import { assessOpening } from "#analysis/fixes/route-openings";
import type { Route } from "#core/schema/ic-sb";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { isForeignRoute, listNamedRouters } from "#deployment/domains/tenant-domains";
import { isMeantToReach } from "#deployment/domains/tenant-intent";
import { listTenantRoutes } from "#deployment/domains/tenant-routes";
import { findTenant, findTransitTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { AdvertiseResult } from "./advertise-results.ts";
import type { LearnResult } from "./learn-results.ts";
import type { RoutePath } from "./route-path.ts";
import type { RuleResult } from "./rule-results.ts";

/** The results of the rules for one route on one transit switch. */
interface Propagation {
  readonly advertisement: AdvertiseResult;
  readonly route: Route | null;
  readonly learnResults: readonly LearnResult[];
}

/** Returns the results with the fixes that may be shown. A filter between separate routers is marked as intended. */
export function adviseOnFilters<T extends Propagation>(deployment: DeploymentState, propagation: T): T {
  const { advertisement, route, learnResults } = propagation;
  const needsAdvice = ({ checks }: AdvertiseResult | LearnResult) =>
    checks.some((check) => check.fix !== undefined || isFilter(check));
  const isAdvised = needsAdvice(advertisement);
  if (!isAdvised && !learnResults.some(needsAdvice)) return propagation;
  const advertisers = findRouters(deployment, advertisement);
  const isSeparate = (learner: LearnResult) => {
    const routers = findRouters(deployment, learner);
    return routers.length > 0 && routers.every((to) => areSeparate(deployment, advertisers, route, to));
  };
  const advise = <R extends AdvertiseResult | LearnResult>(
    result: R,
    learners: readonly LearnResult[],
  ): R => {
    const isUnwanted = learners.length > 0 && learners.every(isSeparate);
    // A router without a port may be separate only because it is not attached yet.
    const isIntended = isUnwanted && learners.some(({ port }) => port !== null);
    const checks = result.checks.map((check) =>
      isUnwanted ? withholdFix(check, isIntended) : assessFix(deployment, result.zone, check),
    );
    return { ...result, checks };
  };
  return {
    ...propagation,
    advertisement: isAdvised ? advise(advertisement, learnResults) : advertisement,
    learnResults: learnResults.map((result) => (needsAdvice(result) ? advise(result, [result]) : result)),
  };
}

/** Checks whether a filter rejects a route between routers that are not meant to reach each other. */
export function isFilteredAsIntended({ checks }: Pick<LearnResult, "checks">): boolean {
  return checks.some(({ fixWithheld }) => fixWithheld === "intended");
}

/** Checks whether a result is shown for a router that the query does not name. */
export function isExpectedLearner(result: LearnResult): boolean {
  return result.learned !== null || !isFilteredAsIntended(result);
}

/**
 * Marks the filter that keeps a private network off a shared transit as intended. A network is private if its router
 * advertises it on a private switch, advertises other routes on the shared one, and only other tenants are there.
 */
export function markPrivateNetworks(deployment: DeploymentState, paths: readonly RoutePath[]): RoutePath[] {
  const isPrivate = (path: RoutePath) => {
    const transit = findTransitTenants(deployment, path.transitSwitch ?? "");
    if (transit === null || path.advertised !== null) return false;
    const [own] = findRouters(deployment, path).flatMap(({ uuid }) => transit.portsByRouter.get(uuid) ?? []);
    const isOwnTenant = (learner: LearnResult) =>
      findRouters(deployment, learner).some((router) => findTenant(deployment, router) === own?.tenant);
    return (
      own !== undefined &&
      paths.some(
        ({ source, advertised, transitSwitch }) =>
          source.uuid === path.source.uuid &&
          advertised !== null &&
          own.tenant.privateTransits.includes(transitSwitch ?? ""),
      ) &&
      listTenantRoutes(deployment, transit.name, [own.tenantName]).length > 0 &&
      !path.learnResults.some(isOwnTenant)
    );
  };
  return paths.map((path) =>
    path.checks.some(isFilter) && isPrivate(path)
      ? { ...path, checks: path.checks.map((check) => withholdFix(check, true)), learnResults: [] }
      : path,
  );
}

function withholdFix({ fix: _fix, ...check }: RuleResult, isIntended: boolean): RuleResult {
  return isIntended && isFilter(check) ? { ...check, fixWithheld: "intended" } : check;
}

function isFilter({ reason }: RuleResult): boolean {
  return reason !== undefined && reason !== "zone-drained" && ROUTE_REJECTIONS[reason].verdict === "blocked";
}

function assessFix(deployment: DeploymentState, zone: string, check: RuleResult): RuleResult {
  const { fix, ...rest } = check;
  // Our own commands validate their change.
  if (fix?.command[0] !== "ovn-nbctl") return check;
  const { refusal, condition } = assessOpening(deployment, { ...fix, key: fix.key ?? fix.column, zone });
  if (refusal !== undefined) return { ...rest, fixWithheld: refusal };
  const command = addManifestCondition(deployment, { zone, argv: fix.command, condition });
  return command.condition === undefined ? check : { ...rest, fix: { ...fix, condition: command.condition } };
}

/** Lists the routers that a result can stand for. The list is empty if the zone was not read. */
function findRouters(deployment: DeploymentState, { zone, router }: AdvertiseResult | LearnResult) {
  return router === null ? [] : listNamedRouters(deployment, zone, router);
}

/** A route is also needed for the replies to the advertiser's requests, so either direction is enough. */
function areSeparate(
  deployment: DeploymentState,
  advertisers: readonly RouterMember[],
  route: Route | null,
  learner: RouterMember,
): boolean {
  if (advertisers.length === 0) return route !== null && isForeignRoute(deployment, learner.uuid, route);
  return !advertisers.some(
    (other) => isMeantToReach(deployment, learner, other) || isMeantToReach(deployment, other, learner),
  );
}
