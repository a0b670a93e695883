import type { RuleResult } from "#core/topology/model";
import { shellQuote } from "#core/util/printable";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";

const STATE_ICONS = { passed: "ok", rejected: "failed", "not-reached": "off" } as const;
const STATE_LABELS = { passed: "passed", rejected: "rejected", "not-reached": "not reached" } as const;

/**
 * Renders the result of each rule that was evaluated for a route.
 *
 * @param evaluationIndex index of the rule evaluation in `Topology.ruleChains`
 */
export function renderRuleEvaluation(
  index: TopologyIndex,
  evaluationIndex: number | null,
): HTMLElement | null {
  const found = evaluationIndex === null ? undefined : index.topology.ruleChains[evaluationIndex];
  if (found === undefined) return null;
  const { checks: results, next } = found;
  const stops = results.some(({ reason }) => reason !== undefined);
  const after =
    next === undefined
      ? "No other rule rejects this route."
      : `Another rule also rejects this route: ${humanizeCode(next)}.`;
  return h(
    "div",
    { class: "rule-evaluation" },
    h("ol", {}, ...results.map(renderRuleResult)),
    stops ? h("p", { class: "next" }, after) : null,
  );
}

function renderRuleResult({
  rule,
  state,
  reason,
  decidedBy,
  moreSpecific: near,
  fix,
}: RuleResult): HTMLElement {
  const { table, name, uuid, option, value } = decidedBy ?? {};
  const row = decidedBy === undefined ? null : `${table} ${name || uuid}`;
  const set =
    option === undefined
      ? null
      : h("code", {}, value === undefined ? `${option} not set` : `${option}=${value}`);
  return h(
    "li",
    { class: state },
    icon(STATE_ICONS[state], STATE_LABELS[state]),
    h(
      "div",
      {},
      h("strong", {}, humanizeCode(rule)),
      reason === undefined || reason === rule ? null : h("span", { class: "reason" }, humanizeCode(reason)),
      row === null ? null : h("span", { class: "row" }, row, set === null ? null : " ", set),
      near === undefined
        ? null
        : h("span", { class: "row" }, `only more-specific prefixes are allowed: ${near.join(", ")}`),
      fix === undefined || state !== "rejected"
        ? null
        : h("p", { class: "command" }, h("code", {}, new Text(shellQuote(fix.command)))),
    ),
  );
}

/** Turns `deny-list` into `deny list`. */
function humanizeCode(code: string): string {
  return code.replaceAll("-", " ");
}
