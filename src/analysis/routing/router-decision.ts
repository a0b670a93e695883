/** A router's forwarding decision: the route lookup, followed by the router's policies. */

import type { RowRef, ZoneView } from "#core/model/index";
import { listRouterPorts, memoizeByIdentity, memoizePerPass } from "#core/model/index";
import { listPolicyHops, listPolicyNexthops, selectUsablePort } from "#core/model/routing/next-hops";
import { getPolicyVerdict, usesPolicyNexthops } from "#core/model/routing/policy-actions";
import { listUnknownColumns } from "#core/model/tables/unknown-columns";
import { isSameAddress, parseNexthop } from "#core/net/prefix";
import { listUnsupportedSettings } from "#core/schema/forwarding-settings";
import { PACKET_MARK_OPTION, ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPolicy, LogicalRouterPort } from "#core/schema/nb";
import type { MatchContext } from "./match-expression.ts";
import { evaluateMatch } from "./match-expression.ts";
import type { MatchRule, MatchRuleOutcome } from "./match-rules.ts";
import { compileRule, evaluateMatchRules, sortRules } from "./match-rules.ts";
import type { LogicalPorts, TracePacket } from "./packet.ts";
import { buildMatchContext } from "./packet.ts";
import type { ForwardingChoice } from "./route-lookup.ts";
import { lookupRoutes } from "./route-lookup.ts";
import { markUninstalled } from "./uninstalled-rules.ts";

/** A router policy in the form that `evaluateMatchRules` accepts. */
export type PolicyRule = LogicalRouterPolicy & MatchRule & { readonly row: RowRef };

/** A packet that enters a router. */
export interface RouterInput {
  /** null if the router itself sends the packet, or if `unknownFields` includes the ingress port. */
  readonly inport: LogicalRouterPort | null;
  readonly packet: TracePacket;
  /** The match fields to treat as unknown. The decision then covers every value of these fields. */
  readonly unknownFields?: RegExp;
}

/** The match fields that depend on the protocol, for `RouterInput.unknownFields`. */
export const PROTOCOL_FIELDS = /^(?:ip\.proto|icmp|igmp|tcp|udp|sctp)/;

/** The match fields that depend on the protocol or the source address. */
export const PROTOCOL_AND_SOURCE_FIELDS = new RegExp(`${PROTOCOL_FIELDS.source}|^ip[46]\\.src|^inport`);

/**
 * The match fields that can differ between packets with the same next hop. If the next hop is the destination
 * (`host`), these are the protocol fields and the source. If it is a `router`, the destination can differ
 * too.
 */
const VARYING_FIELDS = {
  host: new RegExp(`${PROTOCOL_FIELDS.source}|^ip[46]\\.src`),
  router: new RegExp(`${PROTOCOL_FIELDS.source}|^ip[46]\\.(?:src|dst)`),
};

/** The effect of a router's policies on a packet. */
export interface PolicyDecision extends Omit<MatchRuleOutcome<PolicyRule>, "uncertain"> {
  /** The router forwards the packet to these next hops unless `blocker` applies. */
  readonly choices: readonly ForwardingChoice[];
}

/** Looks up a packet's routes in the route table of the ingress port, and then applies the policies. */
export function decideForwarding(view: ZoneView, router: LogicalRouter, input: RouterInput): PolicyDecision {
  const routes = lookupRoutes(view, router, input.packet, getRouteTable(input.inport));
  // If a packet has no route or matches a discard route, the route lookup drops the packet, so no policy
  // applies.
  return routes.some(({ port }) => port !== null)
    ? evaluatePolicies(view, router, input, routes)
    : { choices: routes, matched: null, blocker: null };
}

/** Returns the name of the route table for packets that enter through a port. */
export function getRouteTable(port: LogicalRouterPort | null): string {
  return ROUTE_TABLE_OPTION.get(port) ?? "";
}

/** Applies a router's policies (ovn-nb(5), Logical_Router_Policy) to the result of the route lookup. */
export function evaluatePolicies(
  view: ZoneView,
  router: LogicalRouter,
  input: RouterInput,
  routes: readonly ForwardingChoice[],
): PolicyDecision {
  const context = buildPolicyContext(view, input, routes);
  const { matched, blocker } = evaluateMatchRules(listPolicies(view, router), context);
  return { matched, blocker, choices: listPolicyChoices(view, router, matched, routes) };
}

/** Returns the next hops of a packet to which a policy applies. */
export function listPolicyChoices(
  view: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy | null,
  routes: readonly ForwardingChoice[],
): readonly ForwardingChoice[] {
  const rerouted =
    policy !== null && usesPolicyNexthops(policy) ? resolveRerouteNexthops(view, router, policy) : [];
  return rerouted.length > 0 ? rerouted : routes;
}

/** Returns the ports that a policy can test. */
export function getPolicyPorts(
  inport: LogicalRouterPort | null,
  routes: readonly ForwardingChoice[],
): LogicalPorts {
  const outport = routes.length === 1 ? routes[0]?.port?.name : undefined;
  // A packet sent by the router itself does not match any port name.
  return { inport: inport?.name ?? "", ...(outport === undefined ? {} : { outport }) };
}

function buildPolicyContext(
  view: ZoneView,
  { inport, packet, unknownFields }: RouterInput,
  routes: readonly ForwardingChoice[],
): MatchContext {
  const context = buildMatchContext(view, packet, getPolicyPorts(inport, routes));
  const fields = {
    get: (name: string) => (unknownFields?.test(name) ? undefined : context.fields.get(name)),
  };
  return { ...context, fields };
}

/** Checks whether a policy sets `pkt.mark` on the packets that it forwards. */
export function setsPacketMark(policy: LogicalRouterPolicy): boolean {
  return getPolicyVerdict(policy) !== "drop" && Number(PACKET_MARK_OPTION.get(policy)) > 0;
}

/** Finds a policy that may mark any packet with the ingress port, address family and next hop of the given packet. */
export function findMarkingPolicy(
  view: ZoneView,
  router: LogicalRouter,
  input: RouterInput,
  choices: readonly ForwardingChoice[],
): PolicyRule | undefined {
  const isChosen = ({ nexthop }: Pick<ForwardingChoice, "nexthop">) =>
    choices.some((choice) => isSameAddress(choice.nexthop, nexthop));
  return listMarkingPolicies(view, router).find((policy) => {
    const isReroute = usesPolicyNexthops(policy);
    if (isReroute && !resolveRerouteNexthops(view, router, policy).some(isChosen)) return false;
    const isLastHop = !isReroute && isChosen({ nexthop: input.packet.destination });
    const anyPacket = { ...input, unknownFields: VARYING_FIELDS[isLastHop ? "host" : "router"] };
    // Before it is rerouted, a packet can have any output port.
    const context = buildPolicyContext(view, anyPacket, isReroute ? [] : choices);
    return evaluateMatch(policy.parsed, context) !== false;
  });
}

/** Lists the policies of a router that set `pkt.mark`. */
const listMarkingPolicies = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listPolicies(view, router).filter(setsPacketMark),
);

/** Lists a router's policies, except those in a chain. A chain applies only after a jump. */
export const listPolicies = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  sortRules(
    view.nb.Logical_Router_Policy.follow(router.policies)
      .filter(({ chain }) => (chain ?? "") === "")
      .map((policy) => markUninstalled(view, toPolicyRule(policy))),
  ),
);

export const toPolicyRule = memoizeByIdentity((policy: LogicalRouterPolicy): PolicyRule => {
  const { _uuid: uuid, priority, match } = policy;
  const row: RowRef = { database: "nb", table: "Logical_Router_Policy", uuid, name: `${priority} ${match}` };
  const settings = [
    listPolicyNexthops(policy),
    policy.output_port,
    [...policy.options],
    listUnsupportedSettings(row.table, policy),
    listUnknownColumns("nb", row.table, policy),
  ];
  return {
    ...compileRule(match, policy.action, getPolicyVerdict(policy), settings),
    ...policy,
    place: -Number(priority),
    row,
  };
});

/** Lists the policy next hops that have an output port. ovn-northd ignores a policy that has no such next hop. */
export function resolveRerouteNexthops(
  view: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy,
): ForwardingChoice[] {
  const ports = listRouterPorts(view, router);
  return listPolicyHops(view, policy).flatMap((hop) => {
    const address = parseNexthop(hop.nexthop);
    const port = selectUsablePort(ports, hop);
    return address === null || port === undefined ? [] : [{ port, nexthop: address, route: null }];
  });
}
