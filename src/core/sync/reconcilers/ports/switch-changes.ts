/** Finds the ports that a change to a logical switch affects. */
import type { RowChange, ZoneView } from "#core/model/index";
import { listMovedTransitPorts } from "#core/model/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";

/** Lists the existing ports that a change has added to or removed from a switch that is marked as a transit switch. */
export function listPortsChangingTransitSwitch(
  view: ZoneView,
  change: RowChange<LogicalSwitch>,
): readonly LogicalSwitchPort[] {
  return view.nb.Logical_Switch_Port.follow(listMovedTransitPorts(change));
}
