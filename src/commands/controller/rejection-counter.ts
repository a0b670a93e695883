/**
 * Counts the routes and other candidates that the reconcilers currently reject. The counts are grouped by
 * rejection reason.
 */

import type { ZoneView } from "#core/model/index";
import type { ControllerOptions } from "#core/sync/controller/index";
import type { PlanObserver, WorkItem } from "#core/sync/plan/index";
import { countSkippedOffers } from "#core/sync/reconcilers/index";
import { getOrCreate } from "#core/util/maps";

export class RejectionCounter implements PlanObserver {
  /** Number of candidates that the planned work items reject, by reason. */
  readonly counts = new Map<string, number>();
  readonly #reasonsByItem = new Map<string, string[]>();
  #currentItem = "";

  /** Sets the current work item. Subsequent `explain` calls apply to that work item. */
  readonly beforePlan = ({ reconciler, key }: WorkItem): void => {
    this.#currentItem = `${reconciler.name}\0${key}`;
    for (const reason of this.#reasonsByItem.get(this.#currentItem) ?? []) this.#add(reason, -1);
    this.#reasonsByItem.delete(this.#currentItem);
  };

  readonly explain: NonNullable<ControllerOptions["explain"]> = ({ reason }) => {
    // While learning is disabled, the controller does not track advertised routes, so this count would be
    // incomplete and stale.
    if (reason === "learning-off") return;
    getOrCreate(this.#reasonsByItem, this.#currentItem, () => []).push(reason);
    this.#add(reason, 1);
  };

  /** Returns `counts` plus the routes that routers skip because of their tag, which have no work items. */
  countAll(view: ZoneView): ReadonlyMap<string, number> {
    const skipped = view.passCache.run(() => countSkippedOffers(view));
    if (skipped === 0) return this.counts;
    return new Map(this.counts).set("tag", (this.counts.get("tag") ?? 0) + skipped);
  }

  /** Resets all counts. Called when the controller stops being active. */
  clear(): void {
    this.#reasonsByItem.clear();
    this.counts.clear();
  }

  #add(reason: string, count: number): void {
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + count);
  }
}
