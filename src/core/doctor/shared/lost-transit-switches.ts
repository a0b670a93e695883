import type { RowRef, ZoneView } from "#core/model/index";
import type { LoadedZone } from "#core/state/fleet-state";

/** Whether a transit switch is there for all, and not in this zone. */
export function isTransitSwitchMissingLocally(
  { icNbIndexes, nbIndexes }: ZoneView,
  transitSwitch: string,
): boolean {
  return (
    icNbIndexes.transitSwitchByName.has(transitSwitch) && !nbIndexes.switchByTransitSwitch.has(transitSwitch)
  );
}

/** Routes and ports but for those whose transit switch the zone has lost, and is to get again. */
export function excludeLostSwitchRows(rows: readonly RowRef[], { view }: LoadedZone): RowRef[] {
  const { Route: routes, Port_Binding: ports } = view.icSb;
  return rows.filter(
    ({ uuid }) =>
      !isTransitSwitchMissingLocally(view, (routes.get(uuid) ?? ports.get(uuid))?.transit_switch ?? ""),
  );
}
