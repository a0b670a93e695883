/** Evaluates the ACLs of a logical switch. */

import { evaluateMatch } from "#analysis/routing/match-expression";
import type { MatchRule, MatchRuleOutcome } from "#analysis/routing/match-rules";
import { compileRule, sortRules } from "#analysis/routing/match-rules";
import { buildPortContext } from "#analysis/routing/packet";
import type { AclRule } from "#analysis/routing/switch-acls";
import { hasStatefulAcls, listSwitchAcls, toAclRule } from "#analysis/routing/switch-acls";
import { markUninstalled } from "#analysis/routing/uninstalled-rules";
import type { ZoneView } from "#core/model/index";
import { listLoadBalancers, memoizePerPass, zoneOptionRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { RuleDirection } from "#core/model/tables/enumerations";
import { getAclTracking, getRuleDirection } from "#core/model/tables/enumerations";
import { APPLY_AFTER_LB_OPTION, DEFAULT_ACL_DROP_OPTION } from "#core/schema/keys/index";
import type { ACL, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { LookupContext } from "../state/lookups.ts";
import { lookupRules, NO_MATCH } from "../state/lookups.ts";

export const ACL_STAGES = ["from-lport", "after-lb", "to-lport"] as const;

/** An ACL pipeline stage. `after-lb` is the ingress stage that follows load balancing. */
export type AclStage = (typeof ACL_STAGES)[number];

function getAclStage(acl: ACL): AclStage | "unknown" {
  const direction = getRuleDirection(acl);
  if (direction !== "from-lport") return direction;
  return APPLY_AFTER_LB_OPTION.get(acl) ? "after-lb" : "from-lport";
}

/**
 * Evaluates the ACLs of one pipeline stage for a packet that is not part of an established connection.
 * @param port the ingress port or, in the `to-lport` stage, the egress port
 * @param from the ingress port; used only in the `to-lport` stage
 */
export function evaluateAcls(
  trace: LookupContext,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
  from?: LogicalSwitchPort,
): MatchRuleOutcome<AclRule> {
  const { view } = trace.zone;
  if (!listFilteringStages(view, ls, port.name).includes(stage)) return NO_MATCH;
  // The switch selects the egress port after the ingress ACLs.
  const ports =
    stage === "to-lport"
      ? { outport: port.name, ...(from && { inport: from.name }) }
      : { inport: port.name, outport: "" };
  // The rules that may allow some packets of a set before a later tier drops the others.
  let undecided: readonly AclRule[] = [];
  for (let rules = listStageRules(view, stage, ls); ; ) {
    const result = lookupRules(trace, rules, ports);
    const { matched, uncertain, blocker } = result;
    if (blocker?.certain && undecided.length > 0)
      return { ...result, blocker: { ...blocker, certain: false, undecided } };
    if (matched?.verdict !== "pass" || blocker !== null) return result;
    if (trace.packet.header !== undefined)
      undecided = undecided.concat(uncertain.filter(({ verdict }) => verdict !== "pass"));
    // The `pass` action continues the evaluation with the next tier.
    rules = listLaterTiers(view, rules, String(matched.tier));
  }
}

/**
 * Lists the stages in which a rule can match a packet of a port. The ACLs of a security group name the group's ports,
 * so they match at neither a router port nor `ANY_HOST_PORT`.
 */
export const listFilteringStages = memoizePerPass((view: ZoneView, ls: LogicalSwitch, port: string) =>
  ACL_STAGES.filter((stage) => {
    const context = buildPortContext(view, stage === "to-lport" ? { outport: port } : { inport: port });
    return listStageRules(view, stage, ls).some(({ parsed }) => evaluateMatch(parsed, context) !== false);
  }),
);

const listStageRules = memoizePerPass((view: ZoneView, stage: AclStage, ls: LogicalSwitch) => {
  const all = listSwitchAcls(view, ls);
  const own = all
    .filter((acl) => getAclStage(acl) === stage)
    .map((acl) => markUninstalled(view, toAclRule(acl), ls));
  return sortRules([...own, ...buildDefaultDropRules(view, ls, stage, all.length > 0)]);
});

const listLaterTiers = memoizePerPass((_view: ZoneView, rules: readonly AclRule[], passed: string) =>
  rules.filter(({ tier }) => tier > Number(passed)),
);

/** Whether a switch tracks connections at its VM ports. */
export const tracksConnections = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch): boolean =>
    hasStatefulAcls(view, ls) || listLoadBalancers(view, ls).length > 0,
);

/**
 * Whether an `allow-stateless` ACL makes the packet bypass connection tracking at a port. Such a packet
 * also bypasses load balancers (ovn-nb(5)).
 */
export function isStateless(
  trace: LookupContext,
  ls: LogicalSwitch,
  direction: RuleDirection,
  port: LogicalSwitchPort,
): boolean {
  return findStatelessRule(trace, ls, direction, port) !== null;
}

/** Finds the ACL for which `isStateless` holds. */
export function findStatelessRule(
  trace: LookupContext,
  ls: LogicalSwitch,
  direction: RuleDirection,
  { name }: LogicalSwitchPort,
): MatchRule | null {
  const rules = listStatelessRules(trace.zone.view, direction, ls);
  return lookupRules(trace, rules, direction === "to-lport" ? { outport: name } : { inport: name }).matched;
}

const listStatelessRules = memoizePerPass((view: ZoneView, direction: RuleDirection, ls: LogicalSwitch) =>
  sortRules(
    listSwitchAcls(view, ls)
      .filter((acl) => getAclTracking(acl) === "stateless" && getRuleDirection(acl) === direction)
      .map((acl) => markUninstalled(view, toAclRule(acl), ls)),
  ),
);

/**
 * Builds the implicit drop rule that options:default_acl_drop adds to every stage. The rule normally does not
 * apply to a switch without ACLs. Before OVN 23.06, it does apply if the switch has a load balancer.
 */
function buildDefaultDropRules(
  view: ZoneView,
  ls: LogicalSwitch,
  stage: AclStage,
  hasAcls: boolean,
): AclRule[] {
  if (!DEFAULT_ACL_DROP_OPTION.get(view)) return [];
  const isOld =
    hasBehavior(view, "default-acl-drop-without-acls") &&
    listLoadBalancers(view, ls).some(({ vips }) => vips.size > 0);
  if (!hasAcls && (!isOld || stage === "after-lb")) return [];
  const last = Number.POSITIVE_INFINITY;
  return [
    {
      ...compileRule(hasAcls ? "1" : "ip", "drop", "drop", [DEFAULT_ACL_DROP_OPTION.name]),
      tier: last,
      place: last,
      row: zoneOptionRef(view, DEFAULT_ACL_DROP_OPTION),
    },
  ];
}
