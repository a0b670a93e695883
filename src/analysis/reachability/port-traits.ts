/** Finds the router ports whose networks `trace` treats alike, so that one of them can stand for the others. */

import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizePerPass } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/next-hops";
import { listSwitchPorts, receivesRouterMac } from "#core/model/switch-ports";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { ACL, LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import { listPolicies } from "../routing/router-decision.ts";
import { listSwitchAcls, tracksConnections } from "../trace/acls.ts";
import { getChassisClass, isOnTransitSwitchCached, listHostChassis } from "../trace/network-endpoints.ts";
import { hasStrandedHosts } from "./stranded-hosts.ts";

/** An ACL for specific ports does not apply to the host that a path uses. */
const PORT_COMPARISON = /\b(?:in|out)port\s*==\s*@/;
/** The keys of `Logical_Switch.other_config` that only control address assignment. */
const ADDRESS_ASSIGNMENT_KEYS = new Set(["subnet", "ipv6_prefix", "exclude_ips", "gateway"]);

/** Returns a text that is equal for such ports of one router. */
export const describePort = memoizePerPass((view: ZoneView, port: LogicalRouterPort): string => {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined || isOnTransitSwitchCached(view, port) || countLocalPorts(view, router) === 1)
    return port._uuid;
  const traits = listPortTraits(view, router, port);
  return JSON.stringify(traits, (_, value) => (value instanceof Map ? [...value] : value));
});

const countLocalPorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter) =>
    listRouterPorts(view, router).filter((port) => !isOnTransitSwitchCached(view, port)).length,
);

/** Lists the quoted strings in the matches of a router's policies and NAT rules. */
const listNamedPorts = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  const rules = [...listPolicies(view, router), ...view.nb.NAT.follow(router.nat)];
  return new Set(rules.flatMap(({ match }) => match.match(/"(?:[^"\\]|\\.)*"/g) ?? []));
});

function listGeneralAcls(view: ZoneView, ls: LogicalSwitch): readonly ACL[] {
  const hasRouterPort = (name: string) =>
    view.nbIndexes.portGroupByName
      .get(name)
      ?.ports.some((uuid) => view.nb.Logical_Switch_Port.get(uuid)?.type === "router") === true;
  return listSwitchAcls(view, ls).filter(
    ({ match }) =>
      !PORT_COMPARISON.test(match) ||
      [...match.matchAll(/@([\w.]+)/g)].some(([, name = ""]) => hasRouterPort(name)),
  );
}

function describeAcl(row: ACL): object {
  return { ...row, _uuid: null, _version: null, name: null, external_ids: null };
}

function listPortTraits(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): unknown {
  const ls = findAttachedSwitch(view, port);
  const links = ls === undefined ? [] : listSwitchPorts(view, ls).filter(({ type }) => type !== "");
  const isNamed =
    listNamedPorts(view, router).has(JSON.stringify(port.name)) ||
    (ls !== undefined &&
      links.some(({ name }) =>
        listSwitchAcls(view, ls).some(({ match }) => match.includes(JSON.stringify(name))),
      ));
  const hasGateway = port.gateway_chassis.length > 0 || port.ha_chassis_group !== null;
  if (isNamed || hasGateway || port.peer !== null || links.length > 1) return port._uuid;
  // Each faulty port must be traced, because it is the subject of its own fault.
  const isFaulty =
    ls === undefined
      ? hasStrandedHosts(view, port)
      : links.some((link) => link.enabled === false || !receivesRouterMac(link, port));
  if (isFaulty || port.enabled === false) return port._uuid;
  const own = [port.options, port.networks.length];
  if (ls === undefined) return own;
  return [
    own,
    links.map((link) => [...link.options].filter(([key]) => key !== ROUTER_PORT_OPTION.name)),
    [...ls.other_config].filter(([key]) => !ADDRESS_ASSIGNMENT_KEYS.has(key)),
    listGeneralAcls(view, ls).map(describeAcl),
    listSwitchAcls(view, ls).length > 0,
    tracksConnections(view, ls),
    ls.load_balancer,
    ls.load_balancer_group,
    listHostChassis(view, ls).map((chassis) => chassis && getChassisClass(view, chassis)),
  ];
}
