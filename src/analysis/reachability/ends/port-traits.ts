/**
 * Finds the router ports whose networks `trace` treats alike, so that one of them can stand for the others.
 *
 * The traits of a port are all columns and options of the port, its switch and their link, except for those that
 * `forwarding-settings.ts` classifies as irrelevant. A new setting therefore separates two networks by default.
 */

import { setHas } from "ovsdb-client-ts/internal";
import { isOnTransitSwitchCached } from "#analysis/routing/edge-networks";
import { evaluateNode } from "#analysis/routing/match-expression";
import { listTerms } from "#analysis/routing/match-parser";
import { buildPortContext } from "#analysis/routing/packet";
import { listPolicies } from "#analysis/routing/router-decision";
import { listSwitchAcls, toAclRule } from "#analysis/routing/switch-acls";
import { markUninstalled } from "#analysis/routing/uninstalled-rules";
import {
  findUnknownColumn,
  findUnknownPortColumn,
  hasUnknownColumns,
} from "#analysis/routing/unknown-columns";
import { findUnknownValue } from "#analysis/routing/unknown-values";
import { ANY_HOST_PORT, getChassisClass, listHostChassis, listQosMarks } from "#analysis/trace/index";
import { findRedirectBinding } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts, memoizePerPass, routerPortRef, switchRef } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { getRuleDirection } from "#core/model/tables/enumerations";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import { omitIrrelevantSettings } from "#core/schema/forwarding-settings";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { ACL, LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import { hasStrandedHosts } from "./stranded-hosts.ts";

/**
 * Returns the traits of a router port as a key. Two ports of one router with equal keys can share a trace.
 */
export const describePort = memoizePerPass((view: ZoneView, port: LogicalRouterPort): string => {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined) return port._uuid;
  const comparable = listComparablePorts(view, router);
  if (comparable.size === 1 || !comparable.has(port)) return port._uuid;
  const ls = findAttachedSwitch(view, port);
  if (hasUnknownColumns(view) && usesUnknownColumn(view, port, ls)) return port._uuid;
  if (ls !== undefined && findUnknownValue(view, ls) !== null) return port._uuid;
  return JSON.stringify([
    {
      ...omitIrrelevantSettings("Logical_Router_Port", port),
      name: listNamedPorts(view, router).has(JSON.stringify(port.name)) ? port.name : null,
      mac: null,
      networks: port.networks.map((network) => (network.includes(":") ? 6 : 4)),
    },
    findRedirectBinding(view, port.name)?._uuid,
    ls === undefined ? hasStrandedHosts(view, port) : describeSwitch(view, ls, port),
  ]);
});

function usesUnknownColumn(view: ZoneView, port: LogicalRouterPort, ls: LogicalSwitch | undefined): boolean {
  const rows = ls ? [switchRef(ls), ...listSwitchAcls(view, ls).map((acl) => toAclRule(acl).row)] : [];
  return (
    [routerPortRef(port), ...rows].some((row) => findUnknownColumn(view, row) !== null) ||
    (ls !== undefined && findUnknownPortColumn(view, ls) !== null)
  );
}

/** Checks whether a row is among those that `describePort` describes without their names. */
export function isRowOfPort(view: ZoneView, port: LogicalRouterPort, uuid: string): boolean {
  const ls = findAttachedSwitch(view, port);
  if (ls === undefined) return uuid === port._uuid;
  return setHas(ls.ports, uuid) || [port, ls, ...listSwitchAcls(view, ls)].some((row) => row._uuid === uuid);
}

/** Lists the ports of a router that can be equal to another one. No port has the neighbors of an uplink or a join switch. */
const listComparablePorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter) =>
    new Set(
      listRouterPorts(view, router).filter((port) => {
        const ls = findAttachedSwitch(view, port);
        return (
          !isOnTransitSwitchCached(view, port) && (ls === undefined || listNonVmPorts(view, ls).length <= 1)
        );
      }),
    ),
);

/** Lists the quoted strings in the matches of a router's policies and NAT rules. */
const listNamedPorts = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  const rules = [...listPolicies(view, router), ...view.nb.NAT.follow(router.nat)];
  return new Set(rules.flatMap(({ match }) => match.match(/"(?:[^"\\]|\\.)*"/g) ?? []));
});

const listNonVmPorts = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).filter(({ type }) => type !== ""),
);

function describeSwitch(view: ZoneView, ls: LogicalSwitch, port: LogicalRouterPort): unknown {
  const own = hostKeys([port.mac, ...port.networks]);
  const [link] = listNonVmPorts(view, ls);
  // A path ends at the switch, so a VM port matters only if it duplicates an address of the router port, and
  // can therefore receive the router's packets.
  const duplicates = listSwitchPorts(view, ls).filter(
    (switchPort) => switchPort !== link && listPortAddresses(switchPort).some((key) => own.includes(key)),
  );
  const acls = listSwitchAcls(view, ls).map((acl) => JSON.stringify(describeAcl(view, ls, acl, link?.name)));
  return [
    {
      ...omitIrrelevantSettings("Logical_Switch", ls),
      name: null,
      ports: duplicates.map(({ name }) => name),
      acls: [...new Set(acls)].sort(),
      qos_rules: listQosMarks(view, ls).length > 0 ? ls._uuid : null,
    },
    link && {
      ...omitIrrelevantSettings("Logical_Switch_Port", link, [ROUTER_PORT_OPTION.name]),
      name: null,
      addresses: link.addresses
        .flatMap((entry) => entry.split(/\s+/))
        .map((word) => own.indexOf(hostKeys([word])[0] ?? "") + 1 || word),
    },
    listHostChassis(view, ls).map((chassis) => chassis && getChassisClass(view, chassis)),
  ];
}

/** @param link the name of the switch port that leads to the router */
function describeAcl(view: ZoneView, ls: LogicalSwitch, acl: ACL, link = ""): unknown {
  const { root, error } = markUninstalled(view, toAclRule(acl), ls).parsed;
  const field = getRuleDirection(acl) === "to-lport" ? "outport" : "inport";
  const canMatch = [ANY_HOST_PORT.name, link].some(
    (name) => evaluateNode(root, buildPortContext(view, { [field]: name })) !== false,
  );
  // An ACL for specific VMs still enables connection tracking and the default drop for the whole switch.
  if (!canMatch) return acl.action;
  const atLink = buildPortContext(view, { inport: link, outport: link });
  return [
    { ...omitIrrelevantSettings("ACL", acl), name: null },
    error === null,
    listTerms(root).map((term) => evaluateNode(term, atLink)),
  ];
}
