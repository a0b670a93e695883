/** Matches packets against a router's NAT rules. */

import type { ZoneView } from "../model/index.ts";
import type { Address } from "../net/prefix.ts";
import { isSameAddress, parseAddress, parsePrefix, prefixContains } from "../net/prefix.ts";
import { evaluateMatch } from "../routing/match-expression.ts";
import { isOnPortNetwork } from "../routing/output-port.ts";
import type { TracePacket } from "../routing/packet.ts";
import { buildMatchContext } from "../routing/packet.ts";
import type { LogicalRouter, LogicalRouterPort, NAT } from "../schema/nb.ts";

export interface NatMatch {
  readonly rule: NAT;
  readonly address: Address;
}

/** Finds the SNAT rule for a packet that leaves through `port`. */
export function findSnat(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
  packet: TracePacket,
): NatMatch | null {
  const found = listNatRulesAtPort(view, router, port, "snat", packet).flatMap((rule) => {
    const [from, address] = [parsePrefix(rule.logical_ip), parseAddress(rule.external_ip)];
    const isMeant = from !== null && address !== null && prefixContains(from, packet.source);
    return isMeant ? [{ rule, address, length: from.length }] : [];
  });
  // The longest prefix wins.
  const [best] = found.sort((a, b) => b.length - a.length);
  return best === undefined ? null : { rule: best.rule, address: best.address };
}

/** Finds the DNAT rule for a packet that enters through `port`. */
export function findDnat(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
  packet: TracePacket,
): NatMatch | null {
  for (const rule of listNatRulesAtPort(view, router, port, "dnat", packet)) {
    const [from, address] = [parseAddress(rule.external_ip), parseAddress(rule.logical_ip)];
    if (from !== null && address !== null && isSameAddress(from, packet.destination))
      return { rule, address };
  }
  return null;
}

/** Lists the external addresses of a router's NAT rules. */
export function listNatAddresses({ nb }: ZoneView, router: LogicalRouter): string[] {
  return router.nat.flatMap((uuid) => nb.NAT.get(uuid)?.external_ip ?? []);
}

function listNatRulesAtPort(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort,
  type: "snat" | "dnat",
  packet: TracePacket,
): NAT[] {
  const context = buildMatchContext(view, packet, { [type === "snat" ? "outport" : "inport"]: port.name });
  return router.nat
    .flatMap((uuid) => view.nb.NAT.get(uuid) ?? [])
    .filter(
      (rule) =>
        rule.type.split("_and_").includes(type) &&
        appliesAtPort(view, router, port, rule) &&
        (rule.match === "" || evaluateMatch(rule.match, context) !== false),
    );
}

/**
 * Whether a NAT rule applies at a port. On a gateway router, a rule applies at all ports. On other routers, a
 * rule applies only at the distributed gateway port. If the router has several distributed gateway ports, the
 * rule applies at the port that is specified in the rule, or at the port whose subnet contains the external
 * address (ovn-nb(5), NAT.gateway_port).
 */
function appliesAtPort(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort, rule: NAT): boolean {
  if (!isCentralized(view, router, port)) return false;
  if (router.options.has("chassis")) return true;
  if (rule.gateway_port !== null) return rule.gateway_port === port._uuid;
  const gateways = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .filter((one) => hasChassisRedirect(view, one));
  const address = parseAddress(rule.external_ip);
  return gateways.length === 1 || (address !== null && isOnPortNetwork(port, address));
}

/**
 * Whether all of a router port's traffic passes through one chassis. This is a requirement for connection
 * tracking.
 */
export function isCentralized(view: ZoneView, { options }: LogicalRouter, port: LogicalRouterPort): boolean {
  return options.has("chassis") || hasChassisRedirect(view, port);
}

/** Whether a router port is a distributed gateway port. */
function hasChassisRedirect({ sbIndexes }: ZoneView, { name }: LogicalRouterPort): boolean {
  return sbIndexes.portByName.has(`cr-${name}`);
}
