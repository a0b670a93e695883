/** What the access control lists of a switch say of a packet. */

import { detectNorthdRelease } from "../explain/northd-release.ts";
import type { ZoneView } from "../model/index.ts";
import { isTrue, listLoadBalancers, memoizePerPass, zoneOptionRef } from "../model/index.ts";
import type { ACL, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import { evaluateMatch } from "./match-expression.ts";
import type { MatchRule, MatchRuleOutcome } from "./match-rules.ts";
import { evaluateMatchRules } from "./match-rules.ts";
import type { TracePacket } from "./packet.ts";
import { buildMatchContext, reversePacket } from "./packet.ts";

/** Where a switch asks them. `after-lb`: as a packet comes in, too, but after load balancers. */
export type AclStage = "from-lport" | "after-lb" | "to-lport";

function getAclStage({ direction, options }: ACL): AclStage {
  if (direction === "to-lport") return direction;
  return isTrue(options.get("apply-after-lb")) ? "after-lb" : "from-lport";
}

interface AclRule extends MatchRule {
  readonly tier: number;
}

/**
 * @param port by which the packet comes in, or goes out (`to-lport`)
 * @param from by which it came in, if it goes out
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
  if ((all.length === 0 && last.length === 0) || isEstablishedReply(view, ls, stage, port, packet, from))
    return { matched: null, blocker: null };
  const names = stage === "to-lport" ? { outport: port.name } : { inport: port.name };
  const context = buildMatchContext(view, packet, {
    ...(from === undefined ? {} : { inport: from.name }),
    ...names,
  });
  let rules = [...all.filter((acl) => getAclStage(acl) === stage).map(toAclRule), ...last];
  for (;;) {
    const result = evaluateMatchRules(rules, context);
    const { matched, blocker } = result;
    if (matched?.action !== "pass" || blocker !== null) return result;
    // The next tier decides.
    rules = rules.filter(({ tier }) => tier > matched.tier);
  }
}

/**
 * Whether a packet is an answer that a switch lets pass, since it followed the question. It does so at ports
 * of hosts; what it knows of a packet that came in by one it still knows when that leaves by a router's port.
 */
function isEstablishedReply(
  view: ZoneView,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
  packet: TracePacket,
  from?: LogicalSwitchPort,
): boolean {
  if (!packet.isReply) return false;
  if (port.type !== "")
    return (
      stage === "to-lport" && from?.type === "" && isEstablishedReply(view, ls, "from-lport", from, packet)
    );
  if (
    !listSwitchAcls(view, ls).some(({ action }) => action === "allow-related") &&
    listLoadBalancers(view, ls).length === 0
  )
    return false;
  const [own, other] =
    stage === "to-lport" ? (["to-lport", "from-lport"] as const) : (["from-lport", "to-lport"] as const);
  return (
    !isStateless(view, ls, other, port, reversePacket(packet)) && !isStateless(view, ls, own, port, packet)
  );
}

/**
 * Whether an ACL has a switch not follow the connection of a packet that comes in or goes out by a port of
 * a host: then load balancers don't see it either (ovn-nb(5), `allow-stateless`).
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

/** Its own, and those of port groups that have a port of it. */
const listSwitchAcls = memoizePerPass(({ nb }: ZoneView, ls: LogicalSwitch): readonly ACL[] => {
  const ports = new Set<string>(ls.ports);
  const groups = [...nb.Port_Group].filter(
    (group) => group.acls.length > 0 && group.ports.some((uuid) => ports.has(uuid)),
  );
  const uuids = new Set([...ls.acls, ...groups.flatMap(({ acls }) => acls)]);
  return [...uuids].flatMap((uuid) => nb.ACL.get(uuid) ?? []);
});

function toAclRule({ _uuid: uuid, name, match, action, tier, priority }: ACL): AclRule {
  const row = { database: "nb", table: "ACL", uuid, name: name ?? match } as const;
  const place = (Number(tier) + 1) * PRIORITIES_PER_TIER - Number(priority);
  return { match, action, tier: Number(tier), place, row };
}

/** More than an ACL's `priority` can be. */
const PRIORITIES_PER_TIER = 0x8000;

/**
 * What becomes of packets that no ACL is about: a zone can have them dropped, and then they need one that
 * allows them on each side. A switch without ACLs lets everything pass; but not with northd before 23.06 and
 * a load balancer (findings/default-acl-drop-balancer.sh).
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
    detectNorthdRelease(view).release < "23.06" &&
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
