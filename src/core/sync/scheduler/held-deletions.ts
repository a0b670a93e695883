import { joinKey } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { ControllerView } from "../plan/controller-view.ts";
import type { Replacement, WorkItem } from "../plan/index.ts";
import { isReplacementMissing } from "../plan/index.ts";

/**
 * The work items whose deletions wait for a replacement. The items are grouped by replacement, so that 10,000
 * routes that wait for one aggregate need a single check.
 *
 * A held item is not in the work queue. The work that inserts its replacement is, and therefore decides whether
 * the scheduler is busy or stalled.
 */
export class HeldDeletions {
  readonly #groups = new Map<string, { readonly replacement: Replacement; readonly keys: Set<string> }>();

  get isEmpty(): boolean {
    return this.#groups.size === 0;
  }

  add({ key }: WorkItem, replacement: Replacement): void {
    const id = joinKey(replacement.reconciler.name, replacement.key, replacement.scope);
    getOrCreate(this.#groups, id, () => ({ replacement, keys: new Set<string>() })).keys.add(key);
  }

  /** Removes and yields the items whose replacement is now in the replica or is no longer desired. */
  *release(view: ControllerView): Generator<WorkItem, void, void> {
    for (const [id, { replacement, keys }] of this.#groups) {
      if (isStillMissing(view, replacement)) continue;
      this.#groups.delete(id);
      for (const key of keys) yield { reconciler: replacement.reconciler, key };
    }
  }
}

/** Returns false if the reconciler throws. The released items then report the error when they are planned. */
function isStillMissing(view: ControllerView, replacement: Replacement): boolean {
  try {
    return isReplacementMissing(view, replacement);
  } catch {
    return false;
  }
}
