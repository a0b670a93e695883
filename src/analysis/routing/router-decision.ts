/** A router's forwarding decision: the route lookup, followed by the router's policies. */

import type { RowRef, ZoneView } from "#core/model/index";
import { listRouterPorts, memoizeByIdentity, memoizePerPass } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { selectUsablePort } from "#core/model/routing/next-hops";
import {
  findPolicySkip,
  findRedirectPort,
  hasForeignOutputPort,
  listPolicyHops,
  listPolicyNexthops,
} from "#core/model/routing/policies";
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
import { makeUncertain, markUninstalled } from "./uninstalled-rules.ts";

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
  const { matched, blocker } = evaluateMatchRules(selectPolicies(view, router, routes), context);
  return { matched, blocker, choices: listPolicyChoices(view, router, matched, routes) };
}

/** Returns the next hops of a packet to which a policy applies. */
export function listPolicyChoices(
  view: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy | null,
  routes: readonly ForwardingChoice[],
): readonly ForwardingChoice[] {
  if (policy === null) return routes;
  const port = findRedirectPort(view, router, policy);
  if (port !== undefined) return routes.map((choice) => ({ ...choice, port }));
  const rerouted = resolveRerouteNexthops(view, router, policy);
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
  const verdict = getPolicyVerdict(policy);
  return verdict !== "drop" && verdict !== "redirect" && Number(PACKET_MARK_OPTION.get(policy)) > 0;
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

/** Lists the policies that ovn-northd installs on a router, except those in a chain. A chain applies only after a jump. */
export const listPolicies = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  sortRules(
    view.nb.Logical_Router_Policy.follow(router.policies)
      .filter((policy) => (policy.chain ?? "") === "" && findPolicySkip(view, router, policy) === null)
      .map((policy) => markUninstalled(view, markUnpredictable(view, router, toPolicyRule(policy)))),
  ),
);

/** Makes a policy unknown or uncertain if the zone's release installs it without a defined effect. */
function markUnpredictable(view: ZoneView, router: LogicalRouter, rule: PolicyRule): PolicyRule {
  const isUnknown =
    (rule.verdict === "redirect" && !hasBehavior(view, "redirect-policies")) ||
    (rule.verdict === "reroute" && hasForeignOutputPort(router, rule));
  if (isUnknown) return { ...rule, verdict: "unknown" };
  return Number(rule.priority) === 0 && !isDefaultPolicy(rule) ? makeUncertain(rule) : rule;
}

/** Checks whether a policy only repeats the flow with priority 0, which allows the packets that match no policy. */
export function isDefaultPolicy(policy: LogicalRouterPolicy): boolean {
  return Number(policy.priority) === 0 && getPolicyVerdict(policy) === "allow" && !setsPacketMark(policy);
}

/** Like `listPolicies`, for the packets with one result of the route lookup. The list is the same in each call. */
export function selectPolicies(
  view: ZoneView,
  router: LogicalRouter,
  routes: readonly ForwardingChoice[],
): readonly PolicyRule[] {
  const [first] = routes;
  if (first === undefined) return listPolicies(view, router);
  return listPoliciesAfterRoute(view, routes.length > 1 ? "ecmp" : first.nexthop.family, router);
}

const listPoliciesAfterRoute = memoizePerPass(
  (view: ZoneView, route: 4 | 6 | "ecmp", router: LogicalRouter): readonly PolicyRule[] => {
    const all = listPolicies(view, router);
    if (!all.some(({ verdict }) => verdict === "redirect")) return all;
    return all.flatMap((rule) => {
      if (rule.verdict !== "redirect") return rule;
      // A redirected packet keeps the ECMP group of its route, which the next stage takes for the group of a policy.
      if (route === "ecmp") return { ...rule, verdict: "unknown" };
      return findPolicySkip(view, router, rule, { family: route }) === null ? rule : [];
    });
  },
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

/** Lists the next hops of a reroute policy that have an output port. */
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
