/** Decides from the match of a logical flow that the flow does not apply to traffic between zones. */

/** Conditions that are false for unicast IP packets between zones, for ARP, and for neighbor discovery. */
const EXCLUDING_CONDITIONS = [
  // Multicast routing and group membership. Neighbor discovery also matches `ip6.mcast` and `eth.mcast`.
  /^(ip4\.mcast|igmp|mldv1|mldv2)$/,
  /^(nd_rs|nd_ra)$/,
  /^ip6\.dst == ff02::(2|1:2)$/,
];

/** Splits an expression at an operator, outside of parentheses. */
function splitOperands(expression: string, operator: "&&" | "||"): string[] {
  const operands = [""];
  let depth = 0;
  for (const token of expression.split(/(&&|\|\||[()])/)) {
    if (token === "(") depth++;
    if (token === ")") depth--;
    operands.push(token === operator && depth === 0 ? "" : `${operands.pop()}${token}`);
  }
  return operands.map((operand) => operand.trim());
}

/** Checks whether each alternative of a match requires one of the excluding conditions. */
export function excludesZoneTraffic(match: string): boolean {
  const alternatives = splitOperands(match, "||");
  if (alternatives.length > 1) return alternatives.every(excludesZoneTraffic);
  const conditions = splitOperands(match, "&&");
  if (conditions.length > 1) return conditions.some(excludesZoneTraffic);
  const inner = /^\((.*)\)$/.exec(match)?.[1];
  return inner === undefined
    ? EXCLUDING_CONDITIONS.some((condition) => condition.test(match))
    : excludesZoneTraffic(inner);
}
