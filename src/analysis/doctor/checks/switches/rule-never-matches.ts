import { defineCheck } from "#analysis/doctor/model/check";
import { evaluateMatch } from "#analysis/routing/match-expression";
import type { LogicalPorts } from "#analysis/routing/packet";
import { resolveNamedSet } from "#analysis/routing/packet";
import { listSwitchAcls } from "#analysis/routing/switch-acls";
import type { RowRef, ZoneView } from "#core/model/index";
import { switchPortRef, switchRef } from "#core/model/index";
import type { RuleDirection } from "#core/model/tables/enumerations";
import { getRuleDirection } from "#core/model/tables/enumerations";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import { MAX_RATE_OPTION, MIN_RATE_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";

/** A rule that a switch applies when a packet enters or leaves through a port. */
interface PortRule {
  /** The rule's name in a message, such as `to-lport ACL (ip4)`. */
  readonly label: string;
  readonly row: RowRef;
  /** `both` for a rule that is a setting of one port. */
  readonly direction: RuleDirection | "both" | "unknown";
  /** Returns whether the rule can match any packet with these ports. */
  readonly mayMatch: (ports: LogicalPorts) => boolean;
}

/**
 * On a transit switch, the sending zone runs the ingress pipeline and the receiving zone runs the egress
 * pipeline. A zone therefore evaluates a rule only at its own ports.
 */
export const ruleNeverMatches = defineCheck({
  code: "IC0305",
  name: "rule-never-matches",
  subject: "tenant",
  severity: "warning",
  title: "an ACL, QoS rule, mirror or port security setting on a transit switch never matches",
  requires: [],
  *findIn({ name: zone, view }) {
    for (const ls of view.nb.Logical_Switch) {
      if (!TRANSIT_SWITCH_KEY.has(ls)) continue;
      const ports = listSwitchPorts(view, ls);
      for (const rule of [
        ...listSwitchRules(view, ls),
        ...ports.flatMap((port) => listPortRules(view, port)),
      ]) {
        const reason = explainNoMatch(rule, ports);
        if (reason === null) continue;
        const text = `${rule.label} on ${ls.name} never matches: ${reason}`;
        const rows = [rule.row, switchRef(ls)];
        // One port can have several settings that never match.
        const key = rule.direction === "both" ? [rule.row, rule.label] : [rows];
        yield { zone, text, rows, key, fix: [] };
      }
    }
  },
});

/** Returns the reason why a rule matches at none of a switch's ports, or null if the rule may match. */
function explainNoMatch(
  { direction, mayMatch }: PortRule,
  ports: readonly LogicalSwitchPort[],
): string | null {
  if (direction === "unknown") return null;
  if (direction === "from-lport" && mayMatch({}) && !mayMatch({ outport: "" }))
    return "the switch selects the outport only after the from-lport rules";
  const mayMatchAt = ({ name }: Pick<LogicalSwitchPort, "name">) =>
    mayMatch(direction === "to-lport" ? { outport: name } : { inport: name, outport: "" });
  // If a rule can match at any port, the rule is not the cause. The zone is simply not attached yet.
  if (mayMatchAt({ name: "" })) return null;
  const matching = ports.filter(mayMatchAt);
  const [first] = matching;
  if (first === undefined || matching.some(({ type }) => type !== "remote")) return null;
  return `port ${first.name} belongs to another zone, and a zone applies rules only at its own ports`;
}

/** Lists the rules that have a match expression. */
function listSwitchRules(view: ZoneView, ls: LogicalSwitch): PortRule[] {
  const kinds = [
    ["ACL", "ACL", listSwitchAcls(view, ls)],
    ["QoS", "QoS rule", view.nb.QoS.follow(ls.qos_rules)],
  ] as const;
  const resolveSet = (name: string) => resolveNamedSet(view, name);
  return kinds.flatMap(([table, noun, rows]) =>
    rows.map((rule) => ({
      label: `${rule.direction} ${noun} (${rule.match})`,
      row: { database: "nb", table, uuid: rule._uuid, name: rule.match },
      direction: getRuleDirection(rule),
      mayMatch: (ports) =>
        evaluateMatch(rule.match, { fields: new Map(Object.entries(ports)), resolveSet }) !== false,
    })),
  );
}

/** The options that limit or guarantee the rate of a port (ovn-nb(5), Logical_Switch_Port). */
const RATE_OPTIONS = [MIN_RATE_OPTION, MAX_RATE_OPTION];

/** Lists the rules that are settings of a port. */
function listPortRules({ nb }: ZoneView, port: LogicalSwitchPort): PortRule[] {
  const labels = [
    ...nb.Mirror.follow(port.mirror_rules).map(({ name }) => `mirror ${name}`),
    ...RATE_OPTIONS.filter((key) => key.has(port)).map((key) => `options:${key.name}`),
    ...(port.port_security.length > 0 ? ["port security"] : []),
  ];
  return labels.map((label) => ({
    label,
    row: switchPortRef(port),
    direction: "both",
    mayMatch: ({ inport }) => inport === port.name,
  }));
}
