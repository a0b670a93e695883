/**
 * Resolves routing domains: the sets of routers, transit switches and transit routers that are connected to
 * each other. Prefixes and addresses are comparable only within one domain.
 *
 * A domain follows the configured links, whether or not they work, so that a fault does not move a router into
 * another domain. `logical-links.ts` defines the links.
 */
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import { compareNatural } from "#core/util/natural-order";
import type { DeploymentState } from "../state/deployment-state.ts";
import { DEPLOYMENT } from "../state/deployment-state.ts";
import type { LinkNode } from "./logical-links.ts";
import { LogicalLinks } from "./logical-links.ts";

/** A logical router, a transit switch or a transit router. */
export type RoutingDomainMember =
  | {
      readonly kind: "router";
      readonly zone: string;
      /** The UUID of the Logical_Router. Router names need not be unique. */
      readonly uuid: string;
    }
  | { readonly kind: "transit-switch" | "transit-router"; readonly name: string };

const FIND_PARAMETERS = { deployment: DEPLOYMENT, start: is.having("a RoutingDomainMember", "kind") };

export type RouterMember = Extract<RoutingDomainMember, { kind: "router" }>;

/** A logical router or logical switch in a routing domain. */
export interface DomainDatapath {
  readonly zone: string;
  /** The UUID of the row in the zone's NB. */
  readonly uuid: string;
  /** null if the zone was not read. */
  readonly name: string | null;
}

/** A set of connected routers, transit switches and transit routers. Each list is sorted by zone and name. */
export interface RoutingDomain {
  /** The logical routers, without the zones' copies of transit routers. */
  readonly routers: readonly DomainDatapath[];
  /** The logical switches, without the zones' copies of transit switches and without external networks. */
  readonly switches: readonly DomainDatapath[];
  readonly transitSwitches: readonly string[];
  readonly transitRouters: readonly string[];
  /** The zones that were not read and may contain further links of this domain. */
  readonly unreadZones: readonly string[];
  /**
   * false if a zone or IC-SB was not read, and may contain further links. The listed members are connected in
   * any case, but it is unknown whether two incomplete domains are separate.
   */
  readonly complete: boolean;
  /** @internal Set for a union of tenants: the `TenantShare.tenantName` of each included tenant, by shared transit. */
  readonly tenants?: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Checks whether a domain has a transit switch or a transit router. */
export function hasTransit({ transitSwitches, transitRouters }: RoutingDomain): boolean {
  return transitSwitches.length + transitRouters.length > 0;
}

/** Lists the transit switches of a domain, and then its transit routers. */
export function listTransits(
  domain: Pick<RoutingDomain, "transitSwitches" | "transitRouters"> | null,
): string[] {
  return domain === null ? [] : [...domain.transitSwitches, ...domain.transitRouters];
}

/** The links of a deployment, and the domain of each node that has been visited. */
const getCache = memoizeByIdentity((deployment: DeploymentState) => ({
  links: new LogicalLinks(deployment.withOptionalIc()),
  domains: new Map<string, RoutingDomain>(),
}));

/**
 * Finds the routing domain of a router, transit switch or transit router.
 *
 * The first call for a domain reads only that domain's rows, through indexes. Later calls for any of its members
 * return the same object, so `===` checks whether two members of one `deployment` are in the same domain.
 *
 * The result is the same if `deployment` contains only the domain's rows, NB_Global and Availability_Zone. If it
 * contains the switch of an external network, it must also contain that switch's localnet port. Links
 * are read from the columns `name`, `type`, `options` and `peer` of the ports.
 *
 * @returns null if `start` does not exist. If its database was not read, the result is an incomplete domain.
 * @example const routers = findRoutingDomain(deployment, { kind: "transit-switch", name: "ts1" })?.routers;
 */
export function findRoutingDomain(
  deployment: DeploymentState,
  start: RoutingDomainMember,
): RoutingDomain | null {
  requireArguments([deployment, start], FIND_PARAMETERS);
  const { links, domains } = getCache(deployment);
  const known = domains.get(getNodeKey(start));
  if (known !== undefined) return known;
  const node = links.resolve(start);
  return node === null ? null : getDomain(deployment, node);
}

/**
 * Lists all routing domains, including each router that is connected to nothing else. Domains with a transit
 * switch come first, in the order of their first switch.
 *
 * @example const tenants = listRoutingDomains(deployment).filter((domain) => domain.transitSwitches.length > 0);
 */
export function listRoutingDomains(deployment: DeploymentState): RoutingDomain[] {
  requireArguments(arguments, { deployment: DEPLOYMENT });
  return [...getAllDomains(deployment)];
}

const getAllDomains = memoizeByIdentity((deployment: DeploymentState) => {
  const members = getCache(deployment).links.listMembers();
  return new Set(members.map((node) => getDomain(deployment, node)));
});

function getDomain(deployment: DeploymentState, start: LinkNode): RoutingDomain {
  return collectDomain(deployment, start, getCache(deployment).domains, () => false);
}

/**
 * Cuts the routing domains into parts at their boundaries: the transit switches and transit routers that
 * satisfy `isBoundary`. Returns a function like `findRoutingDomain` that finds the part of a member.
 *
 * For example, if only the boundary ts1 connects lr1 and lr2, the routers are in different parts, and both
 * parts list ts1. For ts1 itself, the function returns null.
 */
export function divideRoutingDomains(
  deployment: DeploymentState,
  isBoundary: (transit: string) => boolean,
): (member: RoutingDomainMember) => RoutingDomain | null {
  const parts = new Map<string, RoutingDomain>();
  const stopsAt = (node: LinkNode) => "name" in node && isBoundary(node.name);
  return (member) => {
    const node = getCache(deployment).links.resolve(member);
    return node === null || stopsAt(node) ? null : collectDomain(deployment, node, parts, stopsAt);
  };
}

function collectDomain(
  deployment: DeploymentState,
  start: LinkNode,
  domains: Map<string, RoutingDomain>,
  stopsAt: (node: LinkNode) => boolean,
): RoutingDomain {
  const { links } = getCache(deployment);
  const known = domains.get(getNodeKey(start));
  if (known !== undefined) return known;
  const nodes = new Map([[getNodeKey(start), start]]);
  // Iteration over a Map also visits the entries that are added meanwhile.
  for (const node of nodes.values())
    for (const neighbor of stopsAt(node) ? [] : links.listNeighbors(node))
      nodes.set(getNodeKey(neighbor), neighbor);
  const domain = describeDomain(deployment, links, [...nodes.values()]);
  for (const key of nodes.keys()) domains.set(key, domain);
  return domain;
}

function getNodeKey(node: RoutingDomainMember | LinkNode): string {
  return joinKey(node.kind, "uuid" in node ? joinKey(node.zone, node.uuid) : node.name);
}

function describeDomain(
  deployment: DeploymentState,
  links: LogicalLinks,
  nodes: readonly LinkNode[],
): RoutingDomain {
  const listDatapaths = (kind: "router" | "switch") =>
    nodes
      .flatMap((node) =>
        node.kind === kind ? { zone: node.zone, uuid: node.uuid, name: node.row?.name ?? null } : [],
      )
      .sort(compareDatapaths);
  const listNames = (kind: "transit-switch" | "transit-router") =>
    nodes.flatMap((node) => (node.kind === kind ? node.name : [])).sort(compareNatural);
  const unreadZones = [...new Set(nodes.flatMap((node) => links.listUnreadZones(node)))].sort(compareNatural);
  // Without IC-SB, the zones that are not configured are unknown.
  const mayHaveUnknownZones = !deployment.isAvailable("icSb") && nodes.some((node) => !("zone" in node));
  return {
    routers: listDatapaths("router"),
    switches: listDatapaths("switch"),
    transitSwitches: listNames("transit-switch"),
    transitRouters: listNames("transit-router"),
    unreadZones,
    complete: unreadZones.length === 0 && !mayHaveUnknownZones,
  };
}

/** Orders routers or switches by zone and name. */
export function compareDatapaths(a: DomainDatapath, b: DomainDatapath): number {
  return (
    compareNatural(a.zone, b.zone) ||
    compareNatural(a.name ?? "", b.name ?? "") ||
    compareNatural(a.uuid, b.uuid)
  );
}
