/** Records the effect of router policies in a trace. */

import type { LogicalRouter, LogicalRouterPolicy, LogicalRouterPort } from "#core/schema/nb";
import type { ForwardingChoice } from "../routing/route-lookup.ts";
import {
  evaluatePolicies,
  findMarkingPolicy,
  getPolicyPorts,
  listPolicies,
  setsPacketMark,
} from "../routing/router-decision.ts";
import { describeUninstalled } from "../routing/uninstalled-rules.ts";
import { recordLookup } from "./lookups.ts";
import type { TraceState } from "./trace-state.ts";
import { addObstacle, addSteps, updateTrace } from "./trace-state.ts";

/** Applies a router's policies to the result of the route lookup, and adds the outcome to the trace. */
export function applyPolicies(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  legs: readonly ForwardingChoice[],
): { readonly trace: TraceState; readonly legs: readonly ForwardingChoice[] } {
  if (router.policies.length === 0) return { trace, legs };
  const { name: zone, view } = trace.zone;
  const input = { inport: port, packet: trace.packet };
  recordLookup(trace, {
    kind: "rules",
    rules: listPolicies(view, router),
    ports: getPolicyPorts(port, legs),
  });
  const { matched, blocker, choices } = evaluatePolicies(view, router, input, legs);
  if (blocker !== null) {
    const { rule, certain, undecided } = blocker;
    const text = `${certain ? "" : "may be "}${describePolicyVerb(rule)} by a policy on router ${router.name}: ${rule.match}${describeUninstalled(rule, undecided)}`;
    return { trace: addObstacle(trace, { cause: "policy", text, row: rule.row, certain }), legs };
  }
  let { mark } = trace;
  if (matched !== null && setsPacketMark(matched)) mark = { policy: matched.row, kind: "own" };
  const other = mark === null ? findMarkingPolicy(view, router, input, choices) : undefined;
  if (other !== undefined) mark = { policy: other.row, kind: "other" };
  const marked = mark === trace.mark ? trace : updateTrace(trace, { mark });
  if (matched === null) return { trace: marked, legs };
  const step = { kind: "policy", zone, row: matched.row, action: matched.action } as const;
  return { trace: addSteps(marked, step), legs: choices };
}

function describePolicyVerb({ action }: Pick<LogicalRouterPolicy, "action">): string {
  return action === "drop" ? "dropped" : action === "jump" ? "sent to another chain" : "rerouted";
}
