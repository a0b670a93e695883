/** Selects the routing domains that span zones, and matches them across several states of a deployment. */

import { uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { groupLinked } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { getDomainRows } from "#deployment/domains/domain-rows";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { findPortByAddress } from "#deployment/domains/peer-networks";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { LostAttachment } from "./lost-attachments.ts";
import { listLostAttachments } from "./lost-attachments.ts";

/** A router of a domain, with the names that identify it. */
export interface DomainRouter extends ZoneRouter {
  /** The name with which a command selects the router: its own name if that is unique, or else its UUID. */
  readonly record: string;
  /** Identifies the router within its zone in all states, even if it was renamed or recreated. */
  readonly key: string;
}

/** A routing domain in one state of the deployment. */
export interface DomainState {
  /** The position of `deployment` among the analyzed states. */
  readonly index: number;
  readonly deployment: DeploymentState;
  readonly domain: RoutingDomain;
  readonly routers: readonly DomainRouter[];
  /** The routers that belong to the domain, but whose link to it no longer exists. */
  readonly lostAttachments: readonly (LostAttachment & DomainRouter)[];
}

/** Groups the domains that share a router or a transit switch in different states. A change can join or split domains. */
export function groupDomains(deployments: readonly DeploymentState[]): DomainState[][] {
  const getKeys = ({ domain, routers }: DomainState) => [
    ...domain.routers.map(({ zone, uuid }) => joinKey(zone, uuid)),
    ...routers.map(({ zone, key }) => joinKey(zone, key)),
    ...domain.transitRouters,
    ...domain.transitSwitches,
  ];
  return groupLinked(deployments.flatMap(listDomainStates), getKeys);
}

/** Returns a domain of a single state. The result is the same object in each call. */
export function getDomainState(deployment: DeploymentState, domain: RoutingDomain): DomainState {
  return getOrCreate(getStateCache(deployment), domain, () =>
    createDomainState(deployment, domain, 0, [deployment]),
  );
}

const getStateCache = memoizeByIdentity((_: DeploymentState) => new Map<RoutingDomain, DomainState>());

/** Adds the names to a router. It can be in another domain, if a physical network connects the two. */
export function findDomainRouter(state: DomainState, zoneRouter: ZoneRouter): DomainRouter {
  return getOrCreate(getRouterCache(state), zoneRouter.router, () =>
    identifyRouter([state.deployment], zoneRouter),
  );
}

const getRouterCache = memoizeByIdentity(
  ({ routers }: DomainState) => new Map(routers.map((domainRouter) => [domainRouter.router, domainRouter])),
);

function listDomainStates(
  deployment: DeploymentState,
  index: number,
  deployments: readonly DeploymentState[],
): DomainState[] {
  return listRoutingDomains(deployment)
    .filter(hasTransit)
    .map((domain) => createDomainState(deployment, domain, index, deployments));
}

function createDomainState(
  deployment: DeploymentState,
  domain: RoutingDomain,
  index: number,
  deployments: readonly DeploymentState[],
): DomainState {
  const routers = getDomainRows(deployment, [domain]).listRouters();
  const lost = listLostAttachments(deployment, domain);
  return {
    index,
    deployment,
    domain,
    routers: routers.map((router) => identifyRouter(deployments, router)),
    lostAttachments: lost.map((attachment) => ({
      ...attachment,
      ...identifyRouter(deployments, attachment),
    })),
  };
}

function identifyRouter(
  deployments: readonly DeploymentState[],
  { zone, view, router }: ZoneRouter,
): DomainRouter {
  const isKept = deployments.every(
    ({ loadedZones }) => loadedZones.get(zone)?.view.nb.Logical_Router.get(router._uuid) !== undefined,
  );
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return { zone, view, router, record, key: isKept ? router._uuid : record };
}

/** Checks whether a port on one of the domain's transit switches has an address. */
export function isTransitAddress({ deployment, domain }: DomainState, address: string): boolean {
  return domain.transitSwitches.some((transitSwitch) =>
    findPortByAddress(deployment, transitSwitch, address, undefined),
  );
}
