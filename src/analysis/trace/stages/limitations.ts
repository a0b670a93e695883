/** Makes a failure unknown if it rests on a limitation that a newer OVN release may have removed. */

import type { RowRef } from "#core/model/index";
import { NEWEST_KNOWN_RELEASE } from "#core/model/releases/release-table";
import type { OpenLimitation } from "#core/model/releases/releases";
import { hasLimitation } from "#core/model/releases/releases";
import type { ZoneState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { TraceState } from "../state/trace-state.ts";
import { reportUnsupported } from "./unsupported-settings.ts";

/**
 * Records that the rest of a path rests on an entry of `NORTHD_LIMITATIONS`. Call it before the resulting obstacle is
 * added. Beyond the newest known release, that obstacle is then not certain.
 *
 * @param zone the zone whose release has the limitation
 */
export function relyOnLimitation(
  trace: TraceState,
  limitation: OpenLimitation,
  row: RowRef,
  zone: ZoneState = trace.zone,
): TraceState {
  const view = findView(zone);
  if (view === undefined || hasLimitation(view, limitation) !== null) return trace;
  const text = `OVN ${NEWEST_KNOWN_RELEASE} would lose the packet at ${row.table} ${row.name}, but zone ${zone.name} runs a newer release, which may deliver it`;
  return reportUnsupported(trace, row, text, zone.name);
}
