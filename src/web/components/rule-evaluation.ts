import type { RuleResult } from "#analysis/topology/model";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";
import { renderCommand } from "./command.ts";

/**
 * Renders the rules that reject a route, followed by the names of the other rules.
 *
 * @param evaluationIndex index of the rule evaluation in `Topology.ruleChains`
 * @param zones the zones in which the rules were evaluated
 */
export function renderRuleEvaluation(
  index: TopologyIndex,
  evaluationIndex: number | null,
  zones: readonly string[],
): HTMLElement | null {
  const found = evaluationIndex === null ? undefined : index.topology.ruleChains[evaluationIndex];
  if (found === undefined) return null;
  const { checks: results, next } = found;
  const rejections = results.filter(({ reason }) => reason !== undefined && reason !== "aggregated");
  const renderNames = (label: string, state: RuleResult["state"]) => {
    const names = results.flatMap((result) =>
      result.state === state && result.reason === undefined ? result.rule : [],
    );
    return names.length === 0 ? null : h("p", { class: state }, label, h("code", {}, names.join(", ")));
  };
  const after =
    next === undefined ? "No other rule rejects this route." : `The ${next} rule also rejects this route.`;
  return h(
    "div",
    { class: "rule-evaluation" },
    ...rejections.map((result) => renderRejection(result, zones)),
    rejections.length === 0 ? null : h("p", {}, after),
    renderNames("Rules that do not reject the route: ", "passed"),
    renderNames("Rules that were not reached: ", "not-reached"),
  );
}

function renderRejection(
  { rule, state, reason, decidedBy, moreSpecific, fix, fixWithheld }: RuleResult,
  zones: readonly string[],
): HTMLElement {
  const { table, name, uuid, option, value } = decidedBy ?? {};
  const row = decidedBy === undefined ? null : `${table} ${name || uuid}`;
  const set =
    option === undefined
      ? null
      : h("code", {}, value === undefined ? `${option} not set` : `${option}=${value}`);
  const isRejected = state === "rejected";
  const argv = isRejected ? fix?.command : undefined;
  // A command for an IC database does not belong to a zone.
  const targets = /^ovn-[ns]bctl$/.test(argv?.[0] ?? "") ? zones : [null];
  return h(
    "div",
    { class: `rejection ${state}` },
    icon(isRejected ? "failed" : "off"),
    h(
      "div",
      {},
      h("strong", {}, `${isRejected ? "Rejected" : "Would be rejected"} by the ${rule} rule`),
      reason === undefined || reason === rule ? null : `: ${reason.replaceAll("-", " ")}`,
      row === null ? null : h("span", { class: "row" }, row, set === null ? null : " ", set),
      moreSpecific === undefined
        ? null
        : h("span", { class: "row" }, `only more-specific prefixes are allowed: ${moreSpecific.join(", ")}`),
      ...(argv === undefined ? [] : targets.map((zone) => renderCommand({ argv, zone }))),
      isRejected && fix?.admits !== undefined
        ? h("span", { class: "row" }, `This admits ${fix.admits}.`)
        : null,
      isRejected && fix?.condition !== undefined
        ? h("span", { class: "row" }, `Only if ${fix.condition}.`)
        : null,
      fixWithheld === undefined ? null : h("span", { class: "row" }, WITHHELD_FIX_NOTES[fixWithheld]),
    ),
  );
}

const WITHHELD_FIX_NOTES = {
  intended: "This is intended: the routers are not meant to reach each other.",
  "opens-tenant": "A wider filter would connect routers that are not meant to reach each other.",
  "violates-assertion": "A wider filter would admit traffic that an assertion forbids.",
};
