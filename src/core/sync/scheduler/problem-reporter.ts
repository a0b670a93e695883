/** Records the problems of work items and reports each problem once. */
import type { DatabaseName } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { WorkItemProblem } from "../plan/index.ts";
import { formatWorkItemName } from "../plan/index.ts";
import type { DuplicateZoneDetector } from "./duplicate-zone-detector.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { setProblem } from "./work-item-state.ts";
import type { WriteConflictDamper } from "./write-conflict-damper.ts";

export const WRITE_CONFLICT_MESSAGE =
  "write conflict: another client keeps reverting this change (check for a second controller, a script or a CMS); retrying with a backoff of up to 1 minute";

/** The interval at which the warning about a duplicate zone name is repeated while the problem persists. */
const DUPLICATE_ZONE_LOG_INTERVAL_MS = 600_000;

export class ProblemReporter {
  readonly #view: ControllerView;
  readonly #duplicateZoneDetector: DuplicateZoneDetector;
  readonly #damper: WriteConflictDamper;
  readonly #onProblem: (problem: WorkItemProblem) => void;
  #nextDuplicateZoneLogAt = Number.NEGATIVE_INFINITY;
  #sawDuplicateZoneConflict = false;

  /** @param onProblem called when a work item starts to fail */
  constructor(
    view: ControllerView,
    duplicateZone: DuplicateZoneDetector,
    damper: WriteConflictDamper,
    onProblem: (problem: WorkItemProblem) => void = () => {},
  ) {
    this.#view = view;
    this.#duplicateZoneDetector = duplicateZone;
    this.#damper = damper;
    this.#onProblem = onProblem;
  }

  /**
   * Records the same problem on all given work items. The problem is reported only once, for the first item
   * on which it is new.
   */
  report(items: readonly WorkItemState[], text: string): void {
    const firstNew = items.find((item) => !isSameProblem(item.problem, text));
    for (const item of items) this.#assignProblem(item, { text });
    if (firstNew?.problem) this.#onProblem(firstNew.problem);
  }

  /**
   * Records a write conflict on the work items, and reports the conflict if it is new. The work items cannot
   * track whether the conflict is new, because they leave the queue between writes and lose their state.
   * `WriteConflictDamper` tracks this instead. If the cause is a duplicate zone name, the conflict is
   * reported only once, not once per item.
   */
  reportWriteConflict(items: readonly WorkItemState[], database: DatabaseName, now: number): void {
    const duplicateZone = database === "icSb" ? this.#duplicateZoneDetector.describe(now) : null;
    this.#sawDuplicateZoneConflict ||= duplicateZone !== null;
    for (const item of items) this.#assignConflict(item, duplicateZone);
    const reported =
      duplicateZone === null ? items.find((item) => this.#damper.isFirstDelay(item, database)) : items[0];
    if (!reported?.problem || (duplicateZone !== null && now < this.#nextDuplicateZoneLogAt)) return;
    if (duplicateZone !== null) this.#nextDuplicateZoneLogAt = now + DUPLICATE_ZONE_LOG_INTERVAL_MS;
    this.#onProblem(reported.problem);
  }

  /**
   * Records a write conflict on a delayed work item. The conflict is not reported here, because it was
   * already reported after the commit.
   */
  markWriteConflict(item: WorkItemState, now: number): void {
    if (item.problem === null) this.#assignConflict(item, this.#duplicateZoneDetector.describe(now));
  }

  /** Checks whether another deployment with this zone's name keeps reverting writes. */
  hasDuplicateZoneConflict(now: number): boolean {
    this.#sawDuplicateZoneConflict &&=
      this.#damper.isDamping(now) && this.#duplicateZoneDetector.describe(now) !== null;
    return this.#sawDuplicateZoneConflict;
  }

  /** Allows the next duplicate zone name to be reported immediately. */
  resetDuplicateZoneRateLimit(): void {
    this.#nextDuplicateZoneLogAt = Number.NEGATIVE_INFINITY;
  }

  #assignConflict(item: WorkItemState, duplicateZone: string | null): void {
    this.#assignProblem(
      item,
      duplicateZone === null
        ? { text: WRITE_CONFLICT_MESSAGE, isWriteConflict: true }
        : { text: duplicateZone },
    );
  }

  #assignProblem(item: WorkItemState, problem: Omit<WorkItemProblem, "item" | "name">): void {
    setProblem(item, { item, name: formatWorkItemName(item, this.#view), ...problem });
  }
}

const UUID_PATTERN = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/**
 * Compares two problems, ignoring UUIDs and word order. On each attempt, the server's error message lists the
 * conflicting rows with different UUIDs and in a different order.
 */
function isSameProblem(before: WorkItemProblem | null, text: string): boolean {
  return before !== null && normalizeMessage(before.text) === normalizeMessage(text);
}

function normalizeMessage(text: string): string {
  return text.replace(UUID_PATTERN, "").split(/\W+/).sort().join(" ");
}
