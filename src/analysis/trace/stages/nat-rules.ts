/** Selects the NAT rule for a packet, with the priorities of the logical flows that ovn-northd generates. */

import { compileRule } from "#analysis/routing/match-rules";
import type { LogicalPorts } from "#analysis/routing/packet";
import { markUninstalled } from "#analysis/routing/uninstalled-rules";
import type { RowRef, ZoneView } from "#core/model/index";
import { listNatPorts, listRouterPorts, memoizeByIdentity, memoizePerPass } from "#core/model/index";
import { translatesBothWays } from "#core/model/tables/enumerations";
import type { Address, Prefix } from "#core/net/prefix";
import {
  clearHostBits,
  formatAddress,
  formatPrefix,
  formatSupernet,
  parseAddress,
  parsePrefix,
} from "#core/net/prefix";
import { STATELESS_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, NAT } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { LookupContext } from "../state/lookups.ts";
import { lookupRules, recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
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

/**
 * Lists the NAT rules at a port whose external address is an address of the packet, or whose logical network contains
 * it. The list is empty if the port is null.
 */
export function lookupNatRules(
  trace: LookupContext,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
  side: "external" | "logical",
  field: "source" | "destination",
): readonly NatRule[] {
  if (port === null || router.nat.length === 0) return [];
  const { byExternal, byLogical, lengths } = indexNatRules(listNatRules(trace.zone.view, router, port));
  if (byExternal.size === 0) return [];
  recordLookup(trace, { kind: "nat", router, port });
  const address = trace.packet[field];
  if (side === "external") return byExternal.get(formatAddress(address)) ?? [];
  return lengths.flatMap((length) => byLogical.get(formatSupernet(address, length)) ?? []);
}

const indexNatRules = memoizeByIdentity((rules: readonly NatRule[]) => ({
  byExternal: groupByKeys(rules, ({ external }) => [formatAddress(external)]),
  byLogical: groupByKeys(rules, ({ logical }) => [formatPrefix(clearHostBits(logical))]),
  lengths: [...new Set(rules.map(({ logical }) => logical.length))],
}));

/** Lists the NAT rules that ovn-northd applies at a port. */
export const listNatRules = memoizePerPass(
  (view: ZoneView, router: LogicalRouter, port: LogicalRouterPort) => {
    const ports = listRouterPorts(view, router);
    return router.nat.flatMap((uuid): NatRule[] => {
      const nat = view.nb.NAT.get(uuid);
      if (nat === undefined || !listNatPorts(router, ports, nat).some(({ _uuid }) => _uuid === port._uuid))
        return [];
      const external = parseAddress(nat.external_ip);
      const logical = parsePrefix(nat.logical_ip);
      const hasBothSets = nat.allowed_ext_ips !== null && nat.exempted_ext_ips !== null;
      if (external === null || logical?.family !== external.family || hasBothSets) return [];
      const name = `${nat.type} ${nat.logical_ip} ${nat.external_ip}`;
      const isStateless = translatesBothWays(nat.type) && STATELESS_OPTION.get(nat);
      return [{ nat, row: { database: "nb", table: "NAT", uuid, name }, external, logical, isStateless }];
    });
  },
);

/**
 * Selects the rule that translates one of the packet's addresses. The result contains no rule if no rule
 * applies or if the packet is exempt.
 * @param rules the rules that match the address
 */
export function selectNatRule(
  trace: TraceState,
  rules: readonly NatRule[],
  side: "source" | "destination",
  ports: LogicalPorts,
): { readonly trace: TraceState; readonly rule?: NatRule } {
  const { view } = trace.zone;
  const remoteField = `ip${trace.packet.source.family}.${side === "source" ? "dst" : "src"}`;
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
  const evaluate = ({ rule, conditions }: (typeof flows)[number]) =>
    conditions.map((condition) => {
      const { matched, uncertain } = lookupRules(trace, toConditionRules(view, rule, condition), ports);
      return matched !== null || (uncertain.length === 0 ? false : null);
    });
  const getResult = ({ external, logical }: NatRule) => formatAddress(side === "source" ? external : logical);
  for (const flow of flows.sort((left, right) => right.rank - left.rank)) {
    const { rule, rank, conditions, isExemption } = flow;
    const results = evaluate(flow);
    if (results.includes(false)) continue;
    const tied = (trace.packet.header === undefined ? [] : flows).find(
      (otherFlow) =>
        otherFlow.rank === rank &&
        getResult(otherFlow.rule) !== getResult(rule) &&
        !evaluate(otherFlow).includes(false),
    );
    if (tied !== undefined) {
      const text = `NAT rules ${rule.row.name} and ${tied.rule.row.name} have the same priority`;
      return { trace: reportUnsupported(trace, tied.rule.row, text), rule };
    }
    const undecided = conditions.find((_, i) => results[i] !== true);
    const checked =
      undecided === undefined
        ? trace
        : reportUnsupported(trace, rule.row, `cannot evaluate ${undecided} for NAT rule ${rule.row.name}`);
    return isExemption ? { trace: checked } : { trace: checkSettings(checked, rule.row, rule.nat), rule };
  }
  return { trace };
}

const toConditionRules = memoizePerPass((view: ZoneView, { row }: NatRule, condition: string) => [
  markUninstalled(view, { ...compileRule(condition, "translate", "allow", [], true), place: 0, row }),
]);
