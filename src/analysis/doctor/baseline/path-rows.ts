/** Lists the rows on which some paths depend. */

import type { PathSet } from "#analysis/paths/paths";
import { listEnds } from "#analysis/paths/paths";
import type { UsedAttachment } from "#analysis/reachability/index";
import { findPort } from "#analysis/reachability/index";
import type { MatchNode } from "#analysis/routing/match-parser";
import { parseMatch } from "#analysis/routing/match-parser";
import type { MatchRule } from "#analysis/routing/match-rules";
import { toPolicyRule } from "#analysis/routing/router-decision";
import { listSwitchAcls, toAclRule } from "#analysis/routing/switch-acls";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  listLoadBalancers,
  listOwnStaticRoutes,
  listRouterPorts,
  loadBalancerRef,
  routerPortRef,
  routerRef,
  staticRouteRef,
  zoneOptionRef,
} from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { parsePrefix, parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import { ADVERTISE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPolicy } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** Paths, and the attachments that they used while they worked. */
export interface AttachedPaths extends PathSet {
  readonly attachments: readonly UsedAttachment[];
}

/** Lists the known routers at both ends of a set of paths. */
export function listPathRouters({ loadedZones }: DeploymentState, paths: PathSet): ZoneRouter[] {
  return listEnds(paths).flatMap(({ zone, router: name }) => {
    const view = loadedZones.get(zone)?.view;
    if (view === undefined || name === null) return [];
    return view.nb.Logical_Router.index("name")
      .find(name)
      .map((router) => ({ zone, view, router }));
  });
}

/** Lists the ports that the paths used, and that exist in a state. */
export function listAttachmentPorts({ loadedZones }: DeploymentState, { attachments }: AttachedPaths) {
  return attachments.flatMap(({ zone, ports }) => {
    const view = loadedZones.get(zone)?.view;
    return ports.flatMap(({ name }) => (view && findPort(view, name)) ?? []).map((row) => ({ zone, row }));
  });
}

/** Lists the routers at the ends of the paths, and those that have their attachments. */
export function listUsedRouters(deployment: DeploymentState, paths: AttachedPaths): ZoneRouter[] {
  const attached = listAttachmentPorts(deployment, paths).flatMap(({ zone, row }) => {
    const view = deployment.loadedZones.get(zone)?.view;
    const router = view?.nbIndexes.routerByPort.get(row.uuid);
    return view && router ? { zone, view, router } : [];
  });
  return selectDistinct([...listPathRouters(deployment, paths), ...attached], ({ router }) => router._uuid);
}

/** Lists the routes, ports, NAT rules and load balancers of a router that concern the paths, and its options. */
export function listRoutingRows({ view, router }: ZoneRouter, paths: PathSet): RowRef[] {
  const isRelevant = createOverlapTest(paths);
  return [
    ...listOwnStaticRoutes(view, router)
      .filter(({ ip_prefix }) => isRelevant(ip_prefix))
      .map(staticRouteRef),
    ...listRouterPorts(view, router)
      .filter(({ networks }) => networks.some(isRelevant))
      .map(routerPortRef),
    ...view.nb.NAT.follow(router.nat)
      .filter(({ external_ip, logical_ip }) => [external_ip, logical_ip].some(isRelevant))
      .map(({ _uuid, external_ip }) => createRef("NAT", _uuid, external_ip)),
    ...listLoadBalancers(view, router)
      .filter((row) => listVipPrefixes(row).some(isRelevant))
      .map(loadBalancerRef),
    routerRef(router),
    zoneOptionRef(view, ADVERTISE_OPTION),
  ];
}

/** Lists the policies of a router that let packets pass, and the address sets of all of its policies. */
export function listPolicyRows({ view, router }: ZoneRouter): RowRef[] {
  return view.nb.Logical_Router_Policy.follow(router.policies).flatMap((policy) => [
    ...(toPolicyRule(policy).verdict === "drop" ? [] : [policyRef(policy)]),
    ...listAddressSetRefs(view, policy.match),
  ]);
}

/** Like `listPolicyRows`, for the ACLs on the switches of the paths. An ACL for a port group affects no path. */
export function listAclRows(router: ZoneRouter, paths: AttachedPaths): RowRef[] {
  return listPathAcls(router, paths).flatMap((acl) => [
    ...(toAclRule(acl).verdict === "drop" ? [] : [toAclRule(acl).row]),
    ...listAddressSetRefs(router.view, acl.match),
  ]);
}

/** Lists the policies and ACLs that drop packets, except for those that match only other networks. */
export function listDropRows(zoneRouter: ZoneRouter, paths: AttachedPaths): RowRef[] {
  const { view, router } = zoneRouter;
  const overlaps = createOverlapTest(paths);
  const listAddresses = (constant: string) =>
    constant.startsWith("$")
      ? listNamedAddressSets(view, constant).flatMap((set) => set.addresses)
      : constant;
  const canMatch = (node: MatchNode): boolean => {
    if ("operands" in node) return node.operands[node.kind === "and" ? "every" : "some"](canMatch);
    if (node.kind === "not" || node.relation !== "==" || !/^ip[46]\.(src|dst)$/.test(node.field)) return true;
    return node.constants.flatMap(listAddresses).some(overlaps);
  };
  const canDrop = (rule: MatchRule) => rule.verdict === "drop" && canMatch(parseMatch(rule.match).root);
  return [
    ...view.nb.Logical_Router_Policy.follow(router.policies).map(toPolicyRule),
    ...listPathAcls(zoneRouter, paths).map(toAclRule),
  ]
    .filter(canDrop)
    .map(({ row }) => row);
}

function policyRef({ _uuid, priority, match }: LogicalRouterPolicy): RowRef {
  return createRef("Logical_Router_Policy", _uuid, `${priority} ${match}`);
}

function listPathAcls({ view, router }: ZoneRouter, paths: AttachedPaths) {
  const isRelevant = createOverlapTest(paths);
  const attached = paths.attachments.flatMap(({ ports }) => ports.map(({ name }) => name));
  return listRouterPorts(view, router)
    .filter(({ name, networks }) => attached.includes(name) || networks.some(isRelevant))
    .flatMap((port) => findAttachedSwitch(view, port) ?? [])
    .flatMap((ls) => listSwitchAcls(view, ls))
    .filter(({ match }) => !match.includes("@"));
}

/** Lists the rows of NB that a match refers to as `$NAME`. */
export function listNamedAddressSets({ nb }: ZoneView, match: string) {
  return (match.match(/(?<=\$)[\w.]+/g) ?? []).flatMap((name) => nb.Address_Set.index("name").find(name));
}

function listAddressSetRefs(view: ZoneView, match: string): RowRef[] {
  return listNamedAddressSets(view, match).map(({ _uuid, name }) => createRef("Address_Set", _uuid, name));
}

/** Returns a test for the addresses and prefixes that overlap an end of the paths. */
export function createOverlapTest({ sources, destinations }: PathSet): (text: string) => boolean {
  const networks = [...sources, ...destinations].flatMap(({ prefix }) => parsePrefix(prefix) ?? []);
  return (text) => {
    const prefix = parseRoutePrefix(text);
    return prefix !== null && networks.some((network) => prefixesOverlap(prefix, network));
  };
}

export function createRef(table: string, uuid: string, name: string): RowRef {
  return { database: "nb", table, uuid, name };
}
