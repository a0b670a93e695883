import { toPrintable } from "#core/util/printable";
import type { StoredState } from "#operations/pipeline/index";

/** Names the files of a session and their age, as in `a snapshot taken at 2027-01-05T13:47:05.541Z`. */
export function describeStoredState({ kind, time }: StoredState): string {
  return `${kind === "snapshot" ? "a snapshot taken" : "database files last written"} at ${toPrintable(time)}`;
}

/** Formats the line that precedes a plan on files. */
export function formatStoredPlanNote(state: StoredState): string {
  const source = state.kind === "snapshot" ? ", but taken from the snapshot" : "";
  return `Planned against ${describeStoredState(state)}. Liveness was not tested${source}.\n`;
}
