/** Renders doctor findings with their suggested fixes and help pages. */
import type { DoctorFinding, NextStep } from "#analysis/topology/model";
import { groupByKeys } from "#core/util/group-by";
import { h, icon } from "../util/dom.ts";
import { renderDetails } from "../util/expansions.ts";
import { formatQuantity } from "../util/format.ts";
import { renderCommand, renderContact } from "./command.ts";
import { renderMarkdown } from "./markdown.ts";

/** The number of findings shown for each check while the check's group of findings is collapsed. */
const MAX_VISIBLE_FINDINGS = 10;

/**
 * Renders a list of findings, grouped by severity and check. Returns null if there are no findings.
 * @param nextSteps the next steps of a detail page, which prints each fix once. Without it, each finding has its fix.
 */
export function renderFindings(
  findings: readonly DoctorFinding[],
  title: string,
  { open = false, nextSteps }: { readonly open?: boolean; readonly nextSteps?: readonly NextStep[] },
): HTMLElement | null {
  if (findings.length === 0) return null;
  const groups = groupByKeys(
    nextSteps ? omitRepeatedFixes(findings, nextSteps) : findings,
    ({ severity, code }) => [`${severity} ${code}`],
  );
  const kinds = [...groups.values()].map((group) => renderFindingGroup(group, open));
  return h("section", { class: "findings" }, h("h2", {}, title), ...kinds);
}

/** Removes a finding's fix only if all of its commands are printed earlier, because a part of a fix would mislead. */
function omitRepeatedFixes(
  findings: readonly DoctorFinding[],
  nextSteps: readonly NextStep[],
): DoctorFinding[] {
  const listKeys = ({ fix, contact }: Pick<NextStep, "fix" | "contact">) => [
    ...fix.map(({ zone, host, argv }) => JSON.stringify([zone, host, argv])),
    ...(contact === undefined ? [] : [JSON.stringify([contact.zone, contact.message])]),
  ];
  const printed = new Set(nextSteps.flatMap(listKeys));
  return findings.map((finding) => {
    const keys = listKeys(finding);
    if (keys.every((key) => printed.has(key))) return { ...finding, fix: [], contact: undefined };
    for (const key of keys) printed.add(key);
    return finding;
  });
}

/** Renders the count and the examples of a finding that stands for several. Returns null for any other finding. */
export function renderOccurrences({ id, occurrences }: DoctorFinding): HTMLElement | null {
  if (occurrences === undefined) return null;
  const { count, examples } = occurrences;
  const label = `${formatQuantity(count, "finding")} have this cause`;
  return renderDetails(
    `occurrences ${id}`,
    { class: "occurrences" },
    h("summary", {}, label),
    ...examples.map((text) => h("div", {}, text)),
  );
}

function renderFindingGroup(findings: readonly DoctorFinding[], open: boolean): HTMLElement | null {
  const [first] = findings;
  if (first === undefined) return null;
  const { code, name, severity } = first;
  const items = findings.map((finding) =>
    h(
      "li",
      {},
      h("p", {}, finding.text),
      renderOccurrences(finding),
      renderContact(finding.contact),
      ...finding.fix.map(renderCommand),
    ),
  );
  const more = items.splice(MAX_VISIBLE_FINDINGS);
  return h(
    "article",
    { class: `finding ${severity}` },
    h(
      "h3",
      {},
      icon(severity === "note" ? "off" : "warning", severity),
      h("span", {}, name.replaceAll("-", " ")),
      h("small", {}, code),
    ),
    h("ul", {}, ...items),
    more.length === 0
      ? null
      : renderDetails(
          `findings ${severity} ${code}`,
          {},
          h("summary", {}, formatQuantity(more.length, "more finding")),
          h("ul", {}, ...more),
        ),
    renderDetails(
      `explanation ${severity} ${code}`,
      { open },
      h("summary", {}, "Explanation and fix"),
      renderMarkdown(getCheckDocumentation(code)),
    ),
  );
}

/**
 * Returns the help page for a doctor check. The page title is removed, because the same title already appears
 * above the check's findings.
 */
function getCheckDocumentation(code: string): string {
  const pages: unknown = JSON.parse(__OVN_IC_DOCTOR_PAGES__);
  const page = new Map(Object.entries(pages ?? {})).get(code);
  return typeof page === "string" ? page.replace(/^# .*\n+/, "") : "";
}
