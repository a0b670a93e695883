/** What is wrong with units, and who is told of it, once. */
import type { DatabaseName, ZoneView } from "../model/index.ts";
import type { WorkItemProblem } from "../reconcile/index.ts";
import { formatWorkItemName } from "../reconcile/index.ts";
import type { DuplicateZoneDetector } from "./duplicate-zone-detector.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { setProblem } from "./work-item-state.ts";
import type { WriteConflictDamper } from "./write-conflict-damper.ts";

const WRITE_CONFLICT_MESSAGE =
  "write conflict: another client keeps reverting this change (check for a second controller, a script or a CMS); retrying with a backoff of up to 1 minute";

/** Milliseconds after which it is said again that two deployments have one name, while that lasts. */
const DUPLICATE_ZONE_LOG_INTERVAL_MS = 600_000;

export class ProblemReporter {
  readonly #view: ZoneView;
  readonly #duplicateZoneDetector: DuplicateZoneDetector;
  readonly #damper: WriteConflictDamper;
  readonly #onProblem: (problem: WorkItemProblem) => void;
  #nextDuplicateZoneLogAt = Number.NEGATIVE_INFINITY;

  /** @param onProblem called when a unit begins to have a problem */
  constructor(
    view: ZoneView,
    duplicateZone: DuplicateZoneDetector,
    damper: WriteConflictDamper,
    onProblem: (problem: WorkItemProblem) => void = () => {},
  ) {
    this.#view = view;
    this.#duplicateZoneDetector = duplicateZone;
    this.#damper = damper;
    this.#onProblem = onProblem;
  }

  /** Units have a problem, the same for all of them: it is said of the first that didn't have it before. */
  report(items: readonly WorkItemState[], text: string): void {
    const firstNew = items.find((item) => !isSameProblem(item.problem, text));
    for (const item of items) this.#assignProblem(item, text);
    if (firstNew?.problem) this.#onProblem(firstNew.problem);
  }

  /**
   * What units wrote to a database is changed back again and again. Between its writes such a unit may have
   * been clean, so that what was said of it is known from its reversals; of two deployments with one name it
   * is said once for all units.
   */
  reportWriteConflict(items: readonly WorkItemState[], database: DatabaseName, now: number): void {
    const duplicateZone = database === "icSb" ? this.#duplicateZoneDetector.describe(now) : null;
    for (const item of items) this.#assignProblem(item, duplicateZone ?? WRITE_CONFLICT_MESSAGE);
    const reported =
      duplicateZone === null ? items.find((item) => this.#damper.isFirstDelay(item, database)) : items[0];
    if (!reported?.problem || (duplicateZone !== null && now < this.#nextDuplicateZoneLogAt)) return;
    if (duplicateZone !== null) this.#nextDuplicateZoneLogAt = now + DUPLICATE_ZONE_LOG_INTERVAL_MS;
    this.#onProblem(reported.problem);
  }

  /** A unit that is contested waits, and has its problem meanwhile. It was said when it was written. */
  markWriteConflict(item: WorkItemState, now: number): void {
    if (item.problem === null)
      this.#assignProblem(item, this.#duplicateZoneDetector.describe(now) ?? WRITE_CONFLICT_MESSAGE);
  }

  /** A next conflict of names is another one. */
  resetDuplicateZoneRateLimit(): void {
    this.#nextDuplicateZoneLogAt = Number.NEGATIVE_INFINITY;
  }

  #assignProblem(item: WorkItemState, text: string): void {
    setProblem(item, { item, name: formatWorkItemName(item, this.#view), text });
  }
}

const UUID_PATTERN = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/**
 * Whether a problem is one that was known before. A server names the rows of which it refuses one by their
 * uuids, which are other ones with every attempt, and so is which of them it calls the first: what counts is
 * that the words are the same.
 */
function isSameProblem(before: WorkItemProblem | null, text: string): boolean {
  return before !== null && normalizeMessage(before.text) === normalizeMessage(text);
}

function normalizeMessage(text: string): string {
  return text.replace(UUID_PATTERN, "").split(/\W+/).sort().join(" ");
}
