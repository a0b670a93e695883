/** Makes a trace's verdict unknown when the path depends on a setting that the simulation does not cover. */
import type { DecidingRow, RowRef, ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { findUnsupportedSetting } from "#core/schema/forwarding-settings";
import type { TraceState } from "./trace-state.ts";
import { addObstacle } from "./trace-state.ts";

/**
 * Records that the rest of the path is uncertain. Any problem found later on the path is also treated as
 * uncertain.
 */
export function reportUnsupported(trail: TraceState, row: DecidingRow, text: string): TraceState {
  return { ...addObstacle(trail, { cause: "unsupported", text, row, certain: false }), isGuess: true };
}

const findSetting = memoizePerPass((_view: ZoneView, contents: object, table: string) =>
  findUnsupportedSetting(table, contents),
);

/**
 * Checks the columns and options of an NB row on the packet's path.
 * @param contents the row that `row` refers to
 */
export function checkSettings(trail: TraceState, row: RowRef, contents: object | undefined): TraceState {
  const option = contents && findSetting(trail.zone.view, contents, row.table);
  if (option === undefined) return trail;
  return reportUnsupported(trail, row, `trace does not simulate ${option} of ${row.table} ${row.name}`);
}
