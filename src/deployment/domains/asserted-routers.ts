/** Resolves the ends of assertions. */
import type { ZoneView } from "#core/model/index";
import { findRoutersByName, getNeutronRouterName, memoizeByIdentity } from "#core/model/index";
import { splitEnd } from "#core/model/transit/assertions";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "../state/deployment-state.ts";

/** Lists the routers that an end such as `az1/red` names. The list is empty if the zone was not read. */
export function findAssertedRouters({ loadedZones }: DeploymentState, end: string): LogicalRouter[] {
  const { zone, router: name } = splitEnd(end);
  const view = loadedZones.get(zone)?.view;
  return view === undefined ? [] : findRoutersByName(groupRoutersByName(view).get(name) ?? [], name);
}

const groupRoutersByName = memoizeByIdentity(({ nb }: ZoneView) =>
  groupByKeys([...nb.Logical_Router], (router) => [...new Set([router.name, getNeutronRouterName(router)])]),
);
