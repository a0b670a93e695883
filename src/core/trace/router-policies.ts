/** Applies router policies to a packet after the route lookup. */

import type { RowRef, ZoneView } from "../model/index.ts";
import { parseNexthop } from "../net/prefix.ts";
import { evaluateMatchRules } from "../routing/match-rules.ts";
import { isOnPortNetwork } from "../routing/output-port.ts";
import { buildMatchContext } from "../routing/packet.ts";
import type { ForwardingChoice } from "../routing/route-lookup.ts";
import type { LogicalRouter, LogicalRouterPolicy, LogicalRouterPort } from "../schema/nb.ts";
import type { TraceState } from "./trace-state.ts";
import { addObstacle, addSteps } from "./trace-state.ts";

export function applyPolicies(
  trail: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  legs: readonly ForwardingChoice[],
): { readonly trail: TraceState; readonly legs: readonly ForwardingChoice[] } {
  const { name: zone, view } = trail.zone;
  const outport = legs.length === 1 ? legs[0]?.port?.name : undefined;
  const context = buildMatchContext(view, trail.packet, {
    ...(port === null ? {} : { inport: port.name }),
    ...(outport === undefined ? {} : { outport }),
  });
  const policies = router.policies
    .flatMap((uuid) => view.nb.Logical_Router_Policy.get(uuid) ?? [])
    // Policies in a chain apply only after a jump.
    .filter(({ chain }) => (chain ?? "") === "")
    .map((policy) => ({ ...policy, place: -Number(policy.priority), row: policyRef(policy) }));
  const { matched, blocker } = evaluateMatchRules(policies, context);
  if (blocker !== null || matched?.action === "jump") {
    const { rule, certain } = blocker ?? { rule: matched, certain: false };
    if (rule !== null) {
      const text = `${certain ? "" : "may be "}${describePolicyVerb(rule)} by a policy on router ${router.name}: ${rule.match}`;
      return { trail: addObstacle(trail, { cause: "policy", text, row: rule.row, certain }), legs };
    }
  }
  if (matched === null) return { trail, legs };
  const afterPolicy = addSteps(trail, { kind: "policy", zone, row: matched.row, action: matched.action });
  const others = matched.action === "reroute" ? resolveRerouteNexthops(view, router, matched) : [];
  return { trail: afterPolicy, legs: others.length > 0 ? others : legs };
}

function describePolicyVerb({ action }: Pick<LogicalRouterPolicy, "action">): string {
  return action === "drop" ? "dropped" : action === "jump" ? "sent to another chain" : "rerouted";
}

function resolveRerouteNexthops(
  { nb }: ZoneView,
  router: LogicalRouter,
  { nexthop, nexthops }: LogicalRouterPolicy,
): ForwardingChoice[] {
  const ports = router.ports.flatMap((uuid) => nb.Logical_Router_Port.get(uuid) ?? []);
  const texts = nexthops.length > 0 ? nexthops : [nexthop ?? ""];
  return texts.flatMap((text) => {
    const address = parseNexthop(text);
    const port = address === null ? undefined : ports.find((one) => isOnPortNetwork(one, address));
    return address === null || port === undefined ? [] : [{ port, nexthop: address, route: null }];
  });
}

function policyRef({ _uuid: uuid, priority, match }: LogicalRouterPolicy): RowRef {
  return { database: "nb", table: "Logical_Router_Policy", uuid, name: `${priority} ${match}` };
}
