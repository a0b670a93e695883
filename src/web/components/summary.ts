/** The causes of a verdict, the next steps and the violated assertions. */
import type {
  CauseOnset,
  NextStep,
  Topology,
  TopologyCause,
  ViolatedAssertion,
} from "#analysis/topology/model";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";
import { renderDetails } from "../util/expansions.ts";
import { formatQuantity } from "../util/format.ts";
import { renderCommand, renderContact } from "./command.ts";
import { renderOccurrences } from "./findings.ts";
import { renderLink } from "./link.ts";
import { renderTime } from "./time.ts";
import { HEALTH_ICONS } from "./zone-checks.ts";

/**
 * The number of visible items in each list. Further items are collapsed, so that the following lists stay on
 * the first screen. Causes with `isMain` are always visible.
 */
const MAX_VISIBLE_ITEMS = { causes: 3, steps: 2, assertions: 3 };

/** Renders the next steps after the first list of causes. Returns null if there is no cause and no next step. */
export function renderSummary(
  index: TopologyIndex,
  {
    causes,
    violatedAssertions,
    nextSteps,
    impact,
  }: Pick<Topology, "impact" | "causes" | "violatedAssertions" | "nextSteps">,
): HTMLElement | null {
  const main = causes.filter(({ isMain }) => isMain);
  const [first = null, ...others] = [
    renderList(
      "Cause",
      [...main, ...causes.filter(({ isMain }) => !isMain)].map((cause) => renderCause(index, cause)),
      Math.max(main.length, MAX_VISIBLE_ITEMS.causes),
    ),
    renderList("Violated assertion", violatedAssertions.map(renderViolation), MAX_VISIBLE_ITEMS.assertions),
  ].filter((list) => list !== null);
  const next = renderList("Next step", nextSteps.map(renderStep), MAX_VISIBLE_ITEMS.steps);
  return first === null && next === null
    ? null
    : h(
        "div",
        { class: "summary" },
        impact === undefined ? null : h("p", {}, impact),
        first,
        next,
        ...others,
      );
}

function renderList(noun: string, items: readonly HTMLElement[], limit: number): HTMLElement | null {
  if (items.length === 0) return null;
  const more = items.slice(limit);
  const label = formatQuantity(more.length, `more ${noun.toLowerCase()}`);
  return h(
    "section",
    {},
    h("h2", {}, items.length === 1 ? noun : `${noun}s`),
    h("ul", {}, ...items.slice(0, limit)),
    more.length === 0 ? null : renderDetails(noun, {}, h("summary", {}, label), h("ul", {}, ...more)),
  );
}

function renderCause({ topology }: TopologyIndex, cause: TopologyCause): HTMLElement {
  const { state, text, zones } = cause;
  const finding = cause.finding === undefined ? undefined : topology.findings[cause.finding];
  const details = [
    ...zones.map((zone) => renderLink({ view: "zone", zone }, zone)),
    finding?.paths &&
      renderLink(
        { view: "paths" },
        formatQuantity(finding.paths.count, `${finding.grade === "narrowed" ? "affected" : "broken"} path`),
      ),
    cause.isMuted && "muted",
    renderOnset(cause),
    finding && renderLink({ view: "findings", code: finding.code }, finding.code),
  ];
  // An unreadable database gets its own style: the state is only unknown, but it is as urgent as a failure.
  return h(
    "li",
    { class: `cause ${cause.isUnreadable ? "unreadable" : state}` },
    icon(HEALTH_ICONS[state], state),
    h("p", {}, text),
    h("small", {}, ...details.flatMap((detail) => (detail ? h("span", {}, detail) : []))),
    finding === undefined ? null : renderOccurrences(finding),
  );
}

function renderOnset({ since, predatesMonitor }: CauseOnset): HTMLElement | null {
  if (since !== undefined) return h("span", {}, "since ", renderTime(since));
  return predatesMonitor ? h("span", {}, "since before the monitor started") : null;
}

function renderViolation(violation: ViolatedAssertion): HTMLElement {
  const link = renderLink({ view: "switch", name: violation.transitSwitch }, violation.text);
  const onset = renderOnset(violation);
  return h(
    "li",
    { class: "cause failed" },
    icon("failed", "violated"),
    h("p", {}, link),
    onset && h("small", {}, onset),
  );
}

function renderStep({ text, fix, contact }: NextStep): HTMLElement {
  return h("li", { class: "next-step" }, h("p", {}, text), renderContact(contact), ...fix.map(renderCommand));
}
