/** Turns the expiry of grace timers into work keys. */

import type { ControllerView } from "../plan/controller-view.ts";
import type { Reconciler } from "../plan/index.ts";
import { lazyKeys } from "../plan/index.ts";

/**
 * Updates the view's grace timers, and returns the work keys that depend on the timers that have just expired.
 *
 * @param now monotonic time in milliseconds
 */
export function advanceGraceTimers(
  view: ControllerView,
  reconcilers: readonly Reconciler[],
  now: number,
): [Reconciler, Iterable<string>][] {
  const sources = new Set(reconcilers.flatMap(({ gracePeriod }) => gracePeriod?.listSubjects ?? []));
  const subjects = [...sources].flatMap((listSubjects) => listSubjects(view));
  const expired = view.graceTimers.update(subjects, now);
  if (expired.length === 0) return [];
  return reconcilers.flatMap((reconciler): [Reconciler, Iterable<string>][] => {
    const { gracePeriod } = reconciler;
    if (gracePeriod === undefined) return [];
    const keys = lazyKeys(function* () {
      for (const name of expired) for (const list of gracePeriod.keysForSubject(view, name)) yield* list;
    });
    return [[reconciler, keys]];
  });
}
