/** Evaluates the ACLs of a logical switch. */

import { hasBehavior } from "#core/deployment/releases";
import type { ZoneView } from "#core/model/index";
import { isTrue, listLoadBalancers, memoizePerPass, zoneOptionRef } from "#core/model/index";
import type { ACL, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { evaluateMatch } from "../routing/match-expression.ts";
import type { MatchRule, MatchRuleOutcome } from "../routing/match-rules.ts";
import { evaluateMatchRules } from "../routing/match-rules.ts";
import type { TracePacket } from "../routing/packet.ts";
import { buildMatchContext } from "../routing/packet.ts";

/** An ACL pipeline stage. `after-lb` is the ingress stage that follows load balancing. */
export type AclStage = "from-lport" | "after-lb" | "to-lport";

function getAclStage({ direction, options }: ACL): AclStage {
  if (direction === "to-lport") return direction;
  return isTrue(options.get("apply-after-lb")) ? "after-lb" : "from-lport";
}

interface AclRule extends MatchRule {
  readonly tier: number;
}

/**
 * Evaluates the ACLs of one pipeline stage for a packet that is not part of an established connection.
 * @param port the ingress port or, in the `to-lport` stage, the egress port
 * @param from the ingress port; used only in the `to-lport` stage
 */
export function evaluateAcls(
  view: ZoneView,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
  packet: TracePacket,
  from?: LogicalSwitchPort,
): MatchRuleOutcome<AclRule> {
  const all = listSwitchAcls(view, ls);
  const last = buildDefaultDropRules(view, ls, stage, all.length > 0);
  if (all.length === 0 && last.length === 0) return { matched: null, blocker: null };
  // The switch selects the egress port after the ingress ACLs.
  const names = stage === "to-lport" ? { outport: port.name } : { inport: port.name, outport: "" };
  const context = buildMatchContext(view, packet, {
    ...(from === undefined ? {} : { inport: from.name }),
    ...names,
  });
  let rules = [...all.filter((acl) => getAclStage(acl) === stage).map(toAclRule), ...last];
  for (;;) {
    const result = evaluateMatchRules(rules, context);
    const { matched, blocker } = result;
    if (matched?.action !== "pass" || blocker !== null) return result;
    // The `pass` action continues the evaluation with the next tier.
    rules = rules.filter(({ tier }) => tier > matched.tier);
  }
}

/** Whether a switch tracks connections at its VM ports. */
export function tracksConnections(view: ZoneView, ls: LogicalSwitch): boolean {
  return (
    listSwitchAcls(view, ls).some(({ action }) => action === "allow-related") ||
    listLoadBalancers(view, ls).length > 0
  );
}

/**
 * Whether an `allow-stateless` ACL makes the packet bypass connection tracking at a port. Such a packet
 * also bypasses load balancers (ovn-nb(5)).
 */
export function isStateless(
  view: ZoneView,
  ls: LogicalSwitch,
  direction: ACL["direction"],
  port: LogicalSwitchPort,
  packet: TracePacket,
): boolean {
  const context = buildMatchContext(view, packet, {
    [direction === "to-lport" ? "outport" : "inport"]: port.name,
  });
  return listSwitchAcls(view, ls).some(
    (acl) =>
      acl.action === "allow-stateless" &&
      acl.direction === direction &&
      evaluateMatch(acl.match, context) === true,
  );
}

/**
 * Lists the ACLs that apply to a switch. These include the ACLs of every port group that contains one of the
 * switch's ports.
 */
export const listSwitchAcls = memoizePerPass(({ nb }: ZoneView, ls: LogicalSwitch): readonly ACL[] => {
  const index = nb.Port_Group.indexBy("port with ACLs", ({ acls, ports }) =>
    acls.length > 0 ? ports : undefined,
  );
  const groups = new Set(ls.ports.flatMap((uuid) => index.find(uuid)));
  const uuids = new Set([...ls.acls, ...[...groups].flatMap(({ acls }) => acls)]);
  return [...uuids].flatMap((uuid) => nb.ACL.get(uuid) ?? []);
});

function toAclRule({ _uuid: uuid, name, match, action, tier, priority }: ACL): AclRule {
  const row = { database: "nb", table: "ACL", uuid, name: name ?? match } as const;
  const place = (Number(tier) + 1) * PRIORITIES_PER_TIER - Number(priority);
  return { match, action, tier: Number(tier), place, row };
}

/** A value above the maximum ACL priority, so that the priority ranges of different tiers do not overlap. */
const PRIORITIES_PER_TIER = 0x8000;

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
  const option = "default_acl_drop";
  if (!isTrue(view.options.get(option))) return [];
  const isOld =
    hasBehavior(view, "default-acl-drop-without-acls") &&
    listLoadBalancers(view, ls).some(({ vips }) => vips.size > 0);
  if (!hasAcls && (!isOld || stage === "after-lb")) return [];
  const last = Number.POSITIVE_INFINITY;
  return [
    {
      match: hasAcls ? "1" : "ip",
      action: "drop",
      tier: last,
      place: last,
      row: zoneOptionRef(view, option),
    },
  ];
}
