/** The lines at the top of every view: the age of the data, the selection, and the gaps in the results. */

import type { Topology, TopologySelection } from "#analysis/topology/model";
import { formatNameList } from "#core/util/summarize-names";
import { upperFirst } from "#core/util/upper-first";
import type { Freshness } from "../model/freshness.ts";
import { getWithdrawalReason } from "../model/freshness.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderTime } from "./time.ts";

const MAX_LISTED_REASONS = 2;

export class PageNotice {
  /** A live region, which therefore omits the time that changes with each analysis. */
  readonly #warning = h("p", { class: "alert", "aria-live": "polite" });
  readonly #facts = h("p", {});
  readonly element = h("section", { class: "notice", "aria-label": "Data" }, this.#warning, this.#facts);

  /** @param topology the topology as it was received */
  update({ selection, uncheckedReasons = [] }: Topology, freshness: Freshness): void {
    const { state, confirmedAt } = freshness;
    this.element.dataset.state = state;
    this.element.classList.toggle("withdrawn", getWithdrawalReason(freshness) !== null);
    const warning = describeWithdrawal(freshness) ?? describeGaps(uncheckedReasons);
    replaceIfChanged(this.#warning, warning && h("span", {}, icon("warning"), " ", ...warning));
    const label =
      state === "exported" ? "Exported; read" : state === "live" ? "Live; confirmed" : "Last confirmed";
    const age = confirmedAt === null ? ["No database was read"] : [`${label} `, renderTime(confirmedAt)];
    const scope = selection && h("strong", { class: "selection" }, describeSelection(selection));
    replaceIfChanged(this.#facts, h("span", {}, h("span", { class: "age" }, ...age), scope ?? null));
  }
}

/** Returns the words that precede the title of a view in the browser's tab, or null if the view needs none. */
export function abbreviateNotice(
  { selection, uncheckedReasons }: Topology,
  freshness: Freshness,
): string | null {
  const reason = getWithdrawalReason(freshness);
  if (reason !== null) return upperFirst(reason);
  return uncheckedReasons ? "Incomplete" : selection ? "Selection" : null;
}

function describeWithdrawal(freshness: Freshness): (Node | string)[] | null {
  const [reason, { state, since }] = [getWithdrawalReason(freshness), freshness];
  if (reason === null) return null;
  const start = since === undefined ? [] : [" since ", renderTime(since)];
  const effect = ". The states are unknown, and the other data may be outdated.";
  return [upperFirst(reason), ...start, effect, ...(state === "signed-out" ? renderSignIn() : [])];
}

/** The browser asks for the token when it loads the page. */
function renderSignIn(): (Node | string)[] {
  const button = h("button", { type: "button" }, "Sign in again");
  button.addEventListener("click", () => location.reload());
  return [" ", button, " with the new token as the password."];
}

function describeGaps(reasons: readonly string[]): string[] | null {
  if (reasons.length === 0) return null;
  const more = reasons.length - MAX_LISTED_REASONS;
  const listed = [
    ...reasons.slice(0, MAX_LISTED_REASONS),
    ...(more > 0 ? [formatQuantity(more, "more reason")] : []),
  ];
  return [`Results are incomplete: ${listed.join("; ")}`];
}

function describeSelection({ switches, routers, zones }: TopologySelection): string {
  const domains = [...switches, ...routers];
  const parts = [
    ...(domains.length === 0 ? [] : [`the routing domains of ${formatNameList(domains)}`]),
    ...(zones.length === 0 ? [] : [`the transit switches and routers in ${formatNameList(zones)}`]),
  ];
  return `Selection: only ${parts.join(", and only ")}`;
}

/** Keeps unchanged text, so that the user's selection stays and a screen reader does not repeat it. */
function replaceIfChanged(parent: HTMLElement, child: HTMLElement | null): void {
  if (parent.textContent !== (child?.textContent ?? "")) parent.replaceChildren(...(child ? [child] : []));
}
