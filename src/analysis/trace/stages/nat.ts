/**
 * Simulates a router's NAT and load balancer stages. The functions follow the logical flows of ovn-northd
 * 23.03 and of current releases. Where they differ, the result for the releases in between is unknown. The
 * comments use the stage names that `ovn-sbctl lflow-list` prints.
 */

import { findForcedSource, skipsLoadBalancerReplies } from "#analysis/routing/forced-snat";
import type { LogicalPorts } from "#analysis/routing/packet";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import {
  hasGatewayChassis,
  listGatewayPorts,
  listRouterPorts,
  memoizePerPass,
  routerRef,
} from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { translatesBothWays, translatesDestination, translatesSource } from "#core/model/tables/enumerations";
import { isSameAddress } from "#core/net/prefix";
import type { SettingScope } from "#core/schema/forwarding-settings";
import { SNAT_ZONE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { isColocated, locateGatewayPort } from "../state/chassis-dependencies.ts";
import type { TraceState } from "../state/trace-state.ts";
import { recirculate, updateTrace } from "../state/trace-state.ts";
import {
  applyConnection,
  bypassTranslation,
  commitConnection,
  findConnection,
  getConnectionTable,
  isTrackedReply,
  translatePacket,
} from "./connections.ts";
import { relyOnLimitation } from "./limitations.ts";
import type { VipMatch } from "./load-balancers.ts";
import {
  checkBackendTraffic,
  checkOtherVips,
  checkTemplates,
  findMatchingVip,
  isFromBackend,
  selectBackends,
} from "./load-balancers.ts";
import type { NatRule } from "./nat-rules.ts";
import { listNatRules, lookupNatRules, selectNatRule } from "./nat-rules.ts";
import { reverseSnat } from "./snat-vips.ts";
import {
  checkDatapathSettings,
  checkSettings,
  checkTranslationRelease,
  reportUnsupported,
  requireBehavior,
} from "./unsupported-settings.ts";

/**
 * Translates a packet that enters a router (lr_in_unsnat, lr_in_dnat). Returns one state per backend if a
 * load balancer applies.
 * @param isHairpin whether the router sent the packet back to itself
 */
export function translateOnIngress(
  before: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort,
  isHairpin: boolean,
): TraceState[] {
  if (!canTranslate(router)) return [before];
  const forced = findForcedSourceAt(before, router, port);
  const rules = lookupNatRules(before, router, port, "external", "destination");
  const isSnatAddress =
    rules.some(hasStatefulSnat) || (forced !== undefined && isSameAddress(forced, before.packet.destination));
  const received = isSnatAddress ? receiveAtSnatAddress(before, router, isHairpin, rules.length > 0) : before;
  const restored = checkOtherVips(checkTemplates(received, router), router);
  const table = getConnectionTable(restored, router._uuid, "dnat");
  const vip = findMatchingVip(restored, router);
  if (vip !== null && hostsLoadBalancers(restored, router)) {
    const checked = checkTranslation(restored, router);
    return selectBackends(checkGatewayPortCount(checked, router, vip), table, vip);
  }
  const candidates = lookupNatRules(restored, router, port, "external", "destination").filter(({ nat }) =>
    translatesDestination(nat.type),
  );
  const unbalanced = vip === null ? restored : skipLoadBalancer(restored, router, vip);
  const { trace, rule } = selectNatRule(unbalanced, candidates, "destination", { inport: port.name });
  if (rule === undefined) return [trace];
  const translation = { row: rule.row, packet: { ...trace.packet, destination: rule.logical } };
  const checked = checkForcedSnat(checkTranslation(trace, router), router, "gateway-router-dnat");
  if (rule.isStateless) return [translatePacket(checked, translation)];
  const stateful = checkSettings(checked, rule.row, rule.nat, "stateful-dnat");
  return [commitConnection(stateful, table, translation), ...bypassTranslation(stateful, rule.row)];
}

/** @param hasNatRule false if only a forced SNAT has the address, which a VIP without a port does not affect */
function receiveAtSnatAddress(
  before: TraceState,
  router: LogicalRouter,
  isHairpin: boolean,
  hasNatRule: boolean,
): TraceState {
  const trace = checkTranslation(before, router);
  // In a shared table, the lookup of a load balancer reverses SNAT too, so a VIP on the address does no harm.
  const isShared = sharesConnectionTable(trace.zone.view, router) && !isHairpin;
  const table = getConnectionTable(trace, router._uuid, isShared ? "dnat" : "snat");
  return hasNatRule && !isShared ? reverseSnat(trace, router, table) : applyConnection(trace, table);
}

function skipLoadBalancer(trace: TraceState, router: LogicalRouter, { row }: VipMatch): TraceState {
  const checked = checkTranslationRelease(trace, routerRef(router));
  // ovn-trace(8) does not take the packet's chassis into account, so it would apply a load balancer that the
  // real packet bypasses.
  return updateTrace(relyOnLimitation(checked, "load-balancer-only-on-gateway", row), { openSegment: null });
}

function findForcedSourceAt({ zone, packet }: TraceState, router: LogicalRouter, port: LogicalRouterPort) {
  return hasGatewayChassis(port) ? findForcedSource(zone.view, router, packet.source.family) : undefined;
}

/** Checks whether the stages can have an effect. A gateway router tracks connections even without any rule. */
function canTranslate(router: LogicalRouter): boolean {
  const { nat, load_balancer: loadBalancers, load_balancer_group: groups } = router;
  return nat.length > 0 || loadBalancers.length > 0 || groups.length > 0 || isGatewayRouter(router);
}

/** Checks the settings that apply only to the connections that a router translates. */
function checkTranslation(trace: TraceState, router: LogicalRouter): TraceState {
  const row = routerRef(router);
  return checkDatapathSettings(checkTranslationRelease(trace, row), row, router, "translated");
}

function checkForcedSnat(trace: TraceState, router: LogicalRouter, scope: SettingScope): TraceState {
  return isGatewayRouter(router) ? checkSettings(trace, routerRef(router), router, scope) : trace;
}

/**
 * Translates a packet that leaves a router, after routing and policies (lr_out_undnat, lr_out_snat).
 * @param from the ingress port; null if the router is the source
 */
export function translateOnEgress(
  before: TraceState,
  router: LogicalRouter,
  from: LogicalRouterPort | null,
  port: LogicalRouterPort,
): TraceState {
  const { view } = before.zone;
  if (!canTranslate(router)) return before;
  const dnatTable = getConnectionTable(before, router._uuid, "dnat");
  const snatTable = getConnectionTable(before, router._uuid, "snat");
  const dnatRow = before.packet.isReply ? undefined : findConnection(before, dnatTable)?.row;
  const isBalanced = dnatRow?.table === "Load_Balancer";
  // A forced SNAT follows routing and policies, so it cannot change a drop in this router.
  const checked = isBalanced ? checkForcedSnat(before, router, "gateway-router-vip") : before;
  const redirected = checkStatelessExemption(checked, router, port);
  const restored = reverseDnat(checkBackendTraffic(redirected, router), router, from, port);
  const forced = isBalanced ? findForcedSourceAt(restored, router, port) : undefined;
  if (isBalanced && forced !== undefined)
    return commitConnection(restored, snatTable, {
      row: dnatRow,
      packet: { ...restored.packet, source: forced },
    });
  const candidates = lookupNatRules(restored, router, port, "logical", "source").filter(({ nat }) =>
    translatesSource(nat.type),
  );
  const ports = { outport: port.name, ...(from === null ? {} : { inport: from.name }) };
  const { trace: selected, rule } = selectNatRule(restored, candidates, "source", ports);
  if (rule === undefined) return trackInboundConnection(selected, router, from, ports);
  const trace = checkTranslation(selected, router);
  const translation = { row: rule.row, packet: { ...trace.packet, source: rule.external } };
  if (rule.isStateless) return translatePacket(trace, translation);
  if (sharesConnectionTable(view, router)) {
    // If a packet also undergoes DNAT in this router, it uses the separate SNAT table
    // (lr_out_chk_dnat_local).
    const isSeparate = isBalanced || hasNatAddress(trace, router, port);
    return commitConnection(trace, isSeparate ? snatTable : dnatTable, translation);
  }
  const replyTable = [dnatTable, snatTable].find((table) => isTrackedReply(trace, table));
  if (replyTable === undefined) return commitConnection(trace, snatTable, translation);
  // Only newer releases track an untranslated connection on a distributed router. An ICMP echo reply is not
  // translated in any release.
  const dependsOnRelease =
    !isGatewayRouter(router) &&
    trace.packet.service !== null &&
    findConnection(trace, replyTable)?.row === null;
  const text = `NAT rule ${rule.row.name} may translate the reply`;
  const behavior = replyTable === dnatTable ? "nat-tracks-inbound-to-floating-ip" : "nat-tracks-inbound";
  return recirculate(dependsOnRelease ? requireBehavior(trace, behavior, rule.row, text) : trace);
}

function checkStatelessExemption(trace: TraceState, router: LogicalRouter, port: LogicalRouterPort) {
  const row = findStatelessExemption(trace.zone.view, router)?.row;
  if (row === undefined || isGatewayRouter(router) || !hasGatewayChassis(port)) return trace;
  const text = `port ${port.name} may drop the sources in exempted_ext_ips of stateless NAT rule ${row.name}`;
  return requireBehavior(trace, "narrow-stateless-exemption", row, text);
}

const findStatelessExemption = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listRouterPorts(view, router)
    .flatMap((port) => listNatRules(view, router, port))
    .find(({ isStateless, nat }) => isStateless && nat.exempted_ext_ips !== null),
);

/** Whether the packet's destination matches a NAT rule on a distributed gateway port. */
export function hasNatAddress(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
): boolean {
  return (
    !isGatewayRouter(router) && lookupNatRules(trace, router, port, "external", "destination").length > 0
  );
}

/** Restores the source address of a reply whose request underwent DNAT or load balancing (lr_out_undnat). */
function reverseDnat(
  trace: TraceState,
  router: LogicalRouter,
  from: LogicalRouterPort | null,
  port: LogicalRouterPort,
): TraceState {
  const { packet, zone } = trace;
  const table = getConnectionTable(trace, router._uuid, "dnat");
  // A gateway router tracks every connection, so that it can exempt replies from SNAT.
  if (isGatewayRouter(router)) return commitConnection(trace, table);
  const isBackend = isFromBackend(trace, router);
  const row = findConnection(trace, table)?.row;
  if (row?.table === "Load_Balancer" && skipsLoadBalancerReplies(zone.view, router)) return trace;
  // `SNAT_ZONE_OPTION` changes the conntrack zone in which the reply is looked up, so the lookup may miss the
  // load balancer's connection.
  if (row?.table === "Load_Balancer" && SNAT_ZONE_OPTION.has(router) && isOldRelease(zone.view)) {
    const text = `router ${router.name} may not translate the reply of load balancer ${row.name}, because it has options:${SNAT_ZONE_OPTION.name}`;
    return applyConnection(reportUnsupported(trace, routerRef(router), text), table);
  }
  if (isBackend && servesLoadBalancers(zone.view, router, port)) return applyConnection(trace, table);
  const rules = lookupNatRules(trace, router, port, "logical", "source").filter(
    ({ nat, logical }) => translatesDestination(nat.type) && isSameAddress(logical, packet.source),
  );
  if (rules.some(({ isStateless }) => !isStateless))
    return applyConnection(row ? checkStatelessConflict(trace, rules) : trace, table);
  if (!row || !isBackend) return trace;
  if (from === null || !hasGatewayChassis(from) || isOldRelease(zone.view))
    return relyOnLimitation(trace, "load-balancer-reply-needs-gateway-port", row);
  const text = `load balancer ${row.name} may not translate a reply that enters through ${from.name}`;
  return applyConnection(requireBehavior(trace, "load-balancer-on-all-gateway-ports", row, text), table);
}

/**
 * Makes the result unknown if a stateless and a stateful NAT rule have the same logical address. Their flows
 * have equal matches and priorities, so either rule can translate a reply.
 */
function checkStatelessConflict(trace: TraceState, rules: readonly NatRule[]): TraceState {
  const row = rules.find(({ isStateless }) => isStateless)?.row;
  if (row === undefined) return trace;
  const text = `stateless NAT rule ${row.name} may translate the reply, because a stateful rule has the same logical address`;
  return reportUnsupported(trace, row, text);
}

/**
 * Tracks a connection that enters through a distributed gateway port, if its destination is an SNAT rule's
 * logical address. The connection tracking entry exempts the replies from SNAT (lr_out_post_snat).
 * ovn-northd copies a rule's `match` to this flow without reversing it, so a match on the remote network's
 * `ip4.dst` leaves the connection untracked.
 */
function trackInboundConnection(
  trace: TraceState,
  router: LogicalRouter,
  from: LogicalRouterPort | null,
  ports: LogicalPorts,
): TraceState {
  if (isGatewayRouter(router) || isOldRelease(trace.zone.view)) return trace;
  const rules = lookupNatRules(trace, router, from, "logical", "destination").filter(hasStatefulSnat);
  const unconditional = rules.find(({ nat }) => nat.match === "");
  const selected = unconditional
    ? { trace, rule: unconditional }
    : selectNatRule(trace, rules, "destination", ports);
  if (selected.rule === undefined) return selected.trace;
  const kind = rules.some(({ nat }) => translatesBothWays(nat.type)) ? "dnat" : "snat";
  return commitConnection(selected.trace, getConnectionTable(trace, router._uuid, kind));
}

/**
 * Whether the router's load balancers apply on the packet's current chassis, regardless of the ingress port.
 */
function hostsLoadBalancers(trace: TraceState, router: LogicalRouter): boolean {
  const { view } = trace.zone;
  return (
    isGatewayRouter(router) ||
    balancesOnEveryChassis(view, router) ||
    listLoadBalancerPorts(view, router).some(
      ({ name }) =>
        trace.chassis === null || isColocated(trace, "load-balancer", trace, locateGatewayPort(view, name)),
    )
  );
}

/** Reports that a load balancer may work at only one gateway port in releases between 23.03 and 25.03. */
function checkGatewayPortCount(trace: TraceState, router: LogicalRouter, { row }: VipMatch): TraceState {
  const names = listLoadBalancerPorts(trace.zone.view, router).map(({ name }) => name);
  if (isGatewayRouter(router) || names.length < 2) return trace;
  const text = `load balancer ${row.name} may work on only one of the gateway ports ${names.sort().join(", ")}`;
  return requireBehavior(trace, "load-balancer-on-all-gateway-ports", row, text);
}

/**
 * Lists the gateway ports at which a router's load balancers apply. ovn-northd 23.03 uses only the port with
 * the lowest UUID.
 */
export const listLoadBalancerPorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter): readonly LogicalRouterPort[] => {
    const ports = listGatewayPorts(view, router);
    return isOldRelease(view)
      ? ports.toSorted((left, right) => (left._uuid < right._uuid ? -1 : 1)).slice(0, 1)
      : ports;
  },
);

function servesLoadBalancers(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): boolean {
  return (
    balancesOnEveryChassis(view, router) ||
    listLoadBalancerPorts(view, router).some(({ _uuid }) => _uuid === port._uuid)
  );
}

/** Checks whether a router without a gateway port applies its load balancers wherever a packet enters it. */
function balancesOnEveryChassis(view: ZoneView, router: LogicalRouter): boolean {
  return (
    !hasBehavior(view, "load-balancer-needs-gateway-port") && listLoadBalancerPorts(view, router).length === 0
  );
}

/** Whether SNAT normally stores its connections in the router's DNAT table. */
function sharesConnectionTable(view: ZoneView, router: LogicalRouter): boolean {
  return !isGatewayRouter(router) && isOldRelease(view);
}

function isOldRelease(view: ZoneView): boolean {
  return hasBehavior(view, "nat-shares-connection-table");
}

function hasStatefulSnat({ nat, isStateless }: NatRule): boolean {
  return translatesSource(nat.type) && !isStateless;
}
