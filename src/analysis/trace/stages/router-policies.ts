/** Records the effect of router policies in a trace. */

import type { BlockingRule } from "#analysis/routing/match-rules";
import type { ForwardingChoice } from "#analysis/routing/route-lookup";
import type { PolicyRule } from "#analysis/routing/router-decision";
import {
  evaluatePolicies,
  findMarkingPolicy,
  getPolicyPorts,
  listPolicyChoices,
  selectPolicies,
  setsPacketMark,
} from "#analysis/routing/router-decision";
import { describeUninstalled } from "#analysis/routing/uninstalled-rules";
import type { RowRef, ZoneView } from "#core/model/index";
import { mayOverrideRoutes } from "#core/model/routing/policy-actions";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { decide } from "#core/util/enumeration";
import { groupByKeys } from "#core/util/group-by";
import { lookupRules, recordLookup } from "../state/lookups.ts";
import type { TraceStep } from "../state/steps.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle, addSteps, updateTrace } from "../state/trace-state.ts";
import { reportUnsupported } from "./unsupported-settings.ts";

/** A state after the policies, with its next hops. */
interface PolicyBranch {
  readonly trace: TraceState;
  readonly legs: readonly ForwardingChoice[];
}

/** Applies a router's policies to the result of the route lookup, and adds the outcome to the trace. */
export function applyPolicies(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  legs: readonly ForwardingChoice[],
): PolicyBranch[] {
  // A discard route drops the packet before any policy applies.
  if (router.policies.length === 0 || legs.every((leg) => leg.port === null)) return [{ trace, legs }];
  if (trace.packet.header !== undefined) return applyPossiblePolicies(trace, router, port, legs);
  const { view } = trace.zone;
  recordLookup(trace, {
    kind: "rules",
    rules: selectPolicies(view, router, legs),
    ports: getPolicyPorts(port, legs),
  });
  const { matched, blocker, choices } = evaluatePolicies(
    view,
    router,
    { inport: port, packet: trace.packet },
    legs,
  );
  return blocker === null
    ? [applyPolicy(trace, router, port, matched, choices)]
    : [{ trace: reportPolicy(trace, router, blocker), legs }];
}

/** Returns a branch for each way in which the policies can forward any packet of a set. */
function applyPossiblePolicies(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  legs: readonly ForwardingChoice[],
): PolicyBranch[] {
  const { view } = trace.zone;
  const { matched, uncertain } = lookupRules(
    trace,
    selectPolicies(view, router, legs),
    getPolicyPorts(port, legs),
  );
  const possible = [matched, ...uncertain];
  const forwarding = possible.filter((rule) => rule?.verdict !== "drop");
  if (matched !== null && forwarding.length === 0)
    return [{ trace: reportPolicy(trace, router, { rule: matched, certain: true }), legs }];
  const isAllowed = possible.every((rule) => rule === null || rule.verdict === "allow");
  return [...groupByKeys(forwarding, (rule) => [rule?.effect ?? ""]).values()].map(([rule = null]) => {
    if (rule?.verdict === "unknown") return { trace: reportUnknownAction(trace, router, rule), legs };
    const condition =
      rule === matched ? (uncertain.find(({ verdict }) => verdict !== "allow") ?? uncertain[0]) : rule;
    const checked =
      condition && !isAllowed ? reportPolicy(trace, router, { rule: condition, certain: false }) : trace;
    return applyPolicy(checked, router, port, rule, listPolicyChoices(view, router, rule, legs));
  });
}

function applyPolicy(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  policy: PolicyRule | null,
  legs: readonly ForwardingChoice[],
): PolicyBranch {
  const { name: zone, view } = trace.zone;
  let { mark } = trace;
  if (policy !== null && setsPacketMark(policy)) mark = { rule: policy.row, kind: "own" };
  const input = { inport: port, packet: trace.packet };
  const other = mark === null ? findMarkingPolicy(view, router, input, legs) : undefined;
  if (other !== undefined) mark = { rule: other.row, kind: "other" };
  const marked = mark === trace.mark ? trace : updateTrace(trace, { mark });
  if (policy === null) return { trace: marked, legs };
  return { trace: addSteps(marked, { kind: "policy", zone, row: policy.row, action: policy.action }), legs };
}

function reportUnknownAction(trace: TraceState, router: LogicalRouter, rule: PolicyRule): TraceState {
  const text = `trace does not simulate the action ${rule.action} of a policy on router ${router.name}: ${rule.match}`;
  return reportUnsupported(trace, rule.row, text);
}

function reportPolicy(
  trace: TraceState,
  router: LogicalRouter,
  blocker: BlockingRule<PolicyRule>,
): TraceState {
  const { rule, certain } = blocker;
  const verb = decide(rule.action, {
    allow: "allowed",
    drop: "dropped",
    reroute: rule.verdict === "reroute" ? "rerouted" : null,
    redirect: rule.verdict === "redirect" ? "redirected" : null,
    jump: "sent to another chain",
    unknown: null,
  });
  if (verb === null) return reportUnknownAction(trace, router, rule);
  const text = `${certain ? "" : "may be "}${verb} by a policy on router ${router.name}: ${rule.match}${describeUninstalled(blocker)}`;
  return addObstacle(trace, { cause: "policy", text, row: rule.row, certain });
}

/** Returns the policy that has changed the next hop or the output port of a router's step. */
export function findOverridingPolicy(
  view: ZoneView,
  steps: readonly TraceStep[],
  step: TraceStep,
): RowRef | undefined {
  const row = steps[steps.indexOf(step) - 1]?.row;
  const policy = view.nb.Logical_Router_Policy.get(row?.uuid);
  return policy !== undefined && mayOverrideRoutes(policy) ? row : undefined;
}
