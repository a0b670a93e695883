import type { FleetState } from "./fleet-state.ts";

/** Nothing changes in a world: while `work` runs, what follows from its rows is computed once. */
export function withMemoization<R>({ zones }: FleetState, work: () => R): R {
  return [...zones.values()].reduce(
    (inner, { view }) => (view === null ? inner : () => view.passCache.run(inner)),
    work,
  )();
}
