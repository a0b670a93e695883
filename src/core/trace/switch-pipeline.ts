/** What a switch does with a packet. */

import type { Fix } from "../diagnostics/fixes.ts";
import { changeNexthopFix, nbctlFix, restartNorthdFix } from "../diagnostics/fixes.ts";
import { listLoadBalancers, switchPortRef, switchRef } from "../model/index.ts";
import { hostKey, parsePortAddresses } from "../net/port-addresses.ts";
import type { Address, Prefix } from "../net/prefix.ts";
import { clearHostBits, formatAddress, formatPrefix, isSameAddress, prefixContains } from "../net/prefix.ts";
import type { LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { AclStage } from "./acls.ts";
import { evaluateAcls, isStateless } from "./acls.ts";
import { applyLoadBalancers, reverseRewrites } from "./address-rewrite.ts";
import {
  findPeerRouterPort,
  findPortByAddress,
  findPortSwitch,
  findPortWithUnknownAddresses,
  listPortAddresses,
} from "./port-lookup.ts";
import type { NextStage, TraceState } from "./trace-state.ts";
import { addObstacle, addSteps, endTrace, moveToChassis } from "./trace-state.ts";
import { findBoundChassis } from "./tunnels.ts";
import { crossTransitSwitch } from "./zone-crossing.ts";

/** A packet comes to a switch by a port, and is meant for whoever has an address there. */
export function traverseSwitch(
  fleet: FleetState,
  { trail, ls, port, nexthop }: Extract<NextStage, { to: "switch" }>,
): NextStage[] {
  const { view } = trail.zone;
  const entered = applyPortFilters(checkSwitchPortEnabled(trail, port), ls, "from-lport", port);
  const isTracked = port.type === "" && !isStateless(view, ls, "from-lport", port, trail.packet);
  const loadBalancers = isTracked ? listLoadBalancers(view, ls) : [];
  return applyLoadBalancers(entered, ls._uuid, loadBalancers).flatMap((one) =>
    forwardOnSwitch(fleet, applyPortFilters(one, ls, "after-lb", port), ls, port, nexthop),
  );
}

/** Gives it to whoever has an address on the switch. */
function forwardOnSwitch(
  fleet: FleetState,
  entered: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
): NextStage[] {
  const { view } = entered.zone;
  const out = findPortByAddress(fleet, view, ls, nexthop);
  if (out === undefined) return endTrace(reportUnknownNeighbor(fleet, entered, ls, nexthop));
  if (out.type !== "remote") return leaveSwitchPort(entered, ls, out, nexthop, port);
  // An address that only the other zone knows of has to be asked for there: ovn-trace(8) doesn't.
  const isKnown = listPortAddresses(out).includes(formatAddress(nexthop));
  const known = isKnown ? entered : { ...entered, openSegment: null };
  const { trail: crossed, port: there } = crossTransitSwitch(fleet, known, ls, port, out);
  const other = there === null ? undefined : findPortSwitch(crossed.zone.view, there);
  // What is said of ports that a packet leaves by is done where they are.
  return there === null || other === undefined
    ? endTrace(crossed)
    : leaveSwitchPort(crossed, other, there, nexthop);
}

function leaveSwitchPort(
  trail: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
  from?: LogicalSwitchPort,
): NextStage[] {
  const { view, name: zone } = trail.zone;
  const left = checkSwitchPortEnabled(applyPortFilters(trail, ls, "to-lport", port, from), port);
  const routerPort = findPeerRouterPort(view, port);
  if (routerPort !== undefined) return [{ to: "router", trail: left, port: routerPort }];
  const row = switchPortRef(port);
  if (port.type === "router")
    return endTrace(
      addObstacle(left, { cause: "no-router", text: `port ${port.name} leads to no router`, row }),
    );
  if (port.type !== "" || !isSameAddress(nexthop, left.packet.destination))
    return endTrace(
      addObstacle(left, {
        cause: "leaves-ovn",
        text: `whoever is behind port ${port.name} on ${ls.name} has to send it on`,
        row,
        certain: false,
      }),
    );
  const binding = view.sbIndexes.portByName.get(port.name);
  const chassis = findBoundChassis(view, binding);
  const moved = chassis === undefined ? reportUnboundPort(left, port) : moveToChassis(left, chassis, binding);
  const there = reverseRewrites(moved, ls._uuid);
  const arrived = addSteps(there, { kind: "delivery", zone, row, chassis: chassis?.name ?? null });
  return endTrace({ ...arrived, deliveredTo: row });
}

/** A host's port that no chassis has: it isn't running. */
export function reportUnboundPort(trail: TraceState, port: LogicalSwitchPort): TraceState {
  const { view, name: zone } = trail.zone;
  if (!view.sbIndexes.portByName.has(port.name))
    return addObstacle(trail, {
      cause: "no-southbound-port-binding",
      text: `ovn-northd has not made port ${port.name}: does it run?`,
      row: switchPortRef(port),
      fix: restartNorthdFix(zone),
    });
  const text = `port ${port.name} is bound to no chassis: nobody is behind it`;
  return addObstacle(trail, { cause: "port-not-bound", text, row: switchPortRef(port) });
}

function checkSwitchPortEnabled(trail: TraceState, port: LogicalSwitchPort): TraceState {
  if (port.enabled !== false) return trail;
  return addObstacle(trail, {
    cause: "port-disabled",
    text: `port ${port.name} is switched off`,
    row: switchPortRef(port),
    fix: nbctlFix(trail.zone.name, ["lsp-set-enabled", port.name, "enabled"]),
  });
}

/** What ACLs say, and which addresses the port may have. */
export function applyPortFilters(
  trail: TraceState,
  ls: LogicalSwitch,
  side: AclStage,
  port: LogicalSwitchPort,
  from?: LogicalSwitchPort,
): TraceState {
  const { packet, zone } = trail;
  const own = side === "to-lport" ? packet.destination : packet.source;
  const secured = isAllowedByPortSecurity(port, own) ? trail : reportPortSecurityDrop(trail, port, own);
  const { matched, blocker } = evaluateAcls(zone.view, ls, side, port, packet, from);
  if (blocker !== null) {
    const { rule, certain } = blocker;
    const perhaps = certain ? "" : "perhaps ";
    const what = packet.isArp === true ? `ARP of port ${port.name}` : "it";
    const text =
      rule.row.table === "ACL"
        ? `${perhaps}an ACL of ${ls.name} drops ${what}: ${rule.match}`
        : `no ACL of ${ls.name}${side === "after-lb" ? " with apply-after-lb" : ""} allows ${what}, ` +
          `and zone ${zone.name} has what none allows dropped`;
    const cause = packet.isArp === true ? "arp-dropped" : "acl";
    return addObstacle(secured, { cause, text, row: rule.row, certain });
  }
  if (matched === null || packet.isArp === true) return secured;
  return addSteps(secured, { kind: "acl", zone: zone.name, row: matched.row, action: matched.action });
}

function reportPortSecurityDrop(trail: TraceState, port: LogicalSwitchPort, address: Address): TraceState {
  const option = { option: "port_security", value: port.port_security.join(", ") };
  const row = { ...switchPortRef(port), ...option };
  const text = `port ${port.name} may not have address ${formatAddress(address)}, only ${option.value}`;
  return addObstacle(trail, { cause: "port-security", text, row });
}

/** Nobody is known to have an address on a switch: there may be somebody nevertheless. */
function reportUnknownNeighbor(
  fleet: FleetState,
  trail: TraceState,
  ls: LogicalSwitch,
  nexthop: Address,
): TraceState {
  const open = findPortWithUnknownAddresses(fleet, trail.zone.view, ls);
  const fact = `nobody on switch ${ls.name} is known to have address ${formatAddress(nexthop)}`;
  const row = switchRef(ls);
  if (open === undefined) {
    const fix = suggestNexthopFix(trail, nexthop);
    return addObstacle(trail, { cause: "no-neighbour", text: fact, row, ...(fix && { fix }) });
  }
  const text = `${fact}, but somebody behind port ${open.name} may have it`;
  return addObstacle(trail, { cause: "neighbour-unknown", text, row, certain: false });
}

/** Where it was somebody's static route that led there: to give that the address of a neighbour. */
function suggestNexthopFix({ steps, zone }: TraceState, nexthop: Address): Fix | undefined {
  const sent = steps.findLast((step) => step.kind === "router");
  if (sent?.route?.kind !== "static" || sent.nexthop !== formatAddress(nexthop)) return undefined;
  return changeNexthopFix(zone.name, sent.route.row.uuid);
}

/** By ovn-nb(5), Logical_Switch_Port.port_security. */
function isAllowedByPortSecurity({ addresses, port_security }: LogicalSwitchPort, address: Address): boolean {
  const [own, allowed] = [addresses, port_security].map((texts) =>
    texts.flatMap((text) => parsePortAddresses(text) ?? []),
  );
  if (allowed === undefined || allowed.length === 0) return true;
  const macs = (own ?? []).map(({ mac }) => hostKey(mac));
  return allowed.some(({ mac, ipv4, ipv6 }) => {
    const all = [...ipv4, ...ipv6];
    const isOwn = macs.length === 0 || macs.includes(hostKey(mac));
    return isOwn && (all.length === 0 || all.some((prefix) => entryCoversAddress(prefix, address)));
  });
}

/** A network stands for all that is in it, and an address with a length for itself. */
function entryCoversAddress(prefix: Prefix, address: Address): boolean {
  const isNetwork = formatPrefix(clearHostBits(prefix)) === formatPrefix(prefix);
  return isNetwork ? prefixContains(prefix, address) : isSameAddress(prefix, address);
}
