/** Selects the NAT rule for a packet, with the priorities of the logical flows that ovn-northd generates. */

import type { RowRef, ZoneView } from "#core/model/index";
import { isTrue, listNatPorts, listRouterPorts, memoizePerPass } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { parseAddress, parsePrefix } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort, NAT } from "#core/schema/nb";
import { evaluateMatch } from "../routing/match-expression.ts";
import type { LogicalPorts } from "../routing/packet.ts";
import { buildMatchContext } from "../routing/packet.ts";
import type { TraceState } from "./trace-state.ts";
import { checkSettings, reportUnsupported } from "./unsupported-settings.ts";

/** A valid NAT row with parsed addresses. */
export interface NatRule {
  readonly nat: NAT;
  readonly row: RowRef;
  readonly external: Address;
  readonly logical: Prefix;
  readonly isStateless: boolean;
}

/** The priority of a rule with a `match` is this value plus the rule's `priority` column. */
const MATCH_RULE_PRIORITY = 300;
/**
 * An exemption's priority exceeds the priority of its NAT rule by this amount, so the exemption also
 * suppresses lower-priority rules.
 */
const EXEMPTION_PRIORITY_OFFSET = 2;

/** Lists the NAT rules that ovn-northd applies at a port. The list is empty if the port is null. */
export function listNatRules(
  view: ZoneView,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
): readonly NatRule[] {
  return port === null || router.nat.length === 0 ? [] : getPortRules(view, router, port);
}

const getPortRules = memoizePerPass((view: ZoneView, router: LogicalRouter, port: LogicalRouterPort) => {
  const ports = listRouterPorts(view, router);
  return router.nat.flatMap((uuid): NatRule[] => {
    const nat = view.nb.NAT.get(uuid);
    if (nat === undefined || !listNatPorts(router, ports, nat).some(({ _uuid }) => _uuid === port._uuid))
      return [];
    const [external, logical] = [parseAddress(nat.external_ip), parsePrefix(nat.logical_ip)];
    const hasBothSets = nat.allowed_ext_ips !== null && nat.exempted_ext_ips !== null;
    if (external === null || logical?.family !== external.family || hasBothSets) return [];
    const name = `${nat.type} ${nat.logical_ip} ${nat.external_ip}`;
    const isStateless = nat.type === "dnat_and_snat" && isTrue(nat.options.get("stateless"));
    return [{ nat, row: { database: "nb", table: "NAT", uuid, name }, external, logical, isStateless }];
  });
});

/**
 * Selects the rule that translates one of the packet's addresses. The result contains no rule if no rule
 * applies or if the packet is exempt.
 * @param rules the rules that match the address
 */
export function selectNatRule(
  trail: TraceState,
  rules: readonly NatRule[],
  side: "source" | "destination",
  ports: LogicalPorts,
): { readonly trail: TraceState; readonly rule?: NatRule } {
  const { view } = trail.zone;
  const context = buildMatchContext(view, trail.packet, ports);
  const remoteField = `ip${trail.packet.source.family}.${side === "source" ? "dst" : "src"}`;
  const isInSet = (uuid: string) => `${remoteField} == $${view.nb.Address_Set.get(uuid)?.name}`;
  const flows = rules.flatMap((rule) => {
    const { match, priority, allowed_ext_ips: allowed, exempted_ext_ips: exempted } = rule.nat;
    const rank = match === "" ? rule.logical.length : MATCH_RULE_PRIORITY + Number(priority);
    const conditions = [...(match === "" ? [] : [match]), ...(allowed === null ? [] : [isInSet(allowed)])];
    const own = { rule, rank, conditions, isExemption: false };
    if (exempted === null) return [own];
    const exemption = {
      rank: rank + EXEMPTION_PRIORITY_OFFSET,
      conditions: [...conditions, isInSet(exempted)],
    };
    return [own, { rule, ...exemption, isExemption: true }];
  });
  for (const { rule, conditions, isExemption } of flows.sort((a, b) => b.rank - a.rank)) {
    const results = conditions.map((condition) => evaluateMatch(condition, context));
    if (results.includes(false)) continue;
    const undecided = conditions.find((_, i) => results[i] !== true);
    const checked =
      undecided === undefined
        ? trail
        : reportUnsupported(trail, rule.row, `cannot evaluate ${undecided} for NAT rule ${rule.row.name}`);
    return isExemption ? { trail: checked } : { trail: checkSettings(checked, rule.row, rule.nat), rule };
  }
  return { trail };
}
