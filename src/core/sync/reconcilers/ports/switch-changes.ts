/** Finds the ports that a change to a logical switch affects. */
import type { RowChange, ZoneView } from "#core/model/index";
import { isOptionChanged, oldAndNewRows, symmetricDifference } from "#core/model/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";

/** Lists the existing ports that a change has added to or removed from a switch that is marked as a transit switch. */
export function listPortsChangingTransitSwitch(
  view: ZoneView,
  change: RowChange<LogicalSwitch>,
): readonly LogicalSwitchPort[] {
  if (!oldAndNewRows(change).some(TRANSIT_SWITCH_KEY.has)) return [];
  const moved = isOptionChanged(change, TRANSIT_SWITCH_KEY)
    ? oldAndNewRows(change).flatMap(({ ports }) => ports)
    : symmetricDifference(change.old?.ports, change.new?.ports);
  return view.nb.Logical_Switch_Port.follow(moved);
}
