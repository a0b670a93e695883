import type { RowRef, ZoneView } from "#core/model/index";
import type { LoadedZone } from "#deployment/state/deployment-state";

/** Returns whether a transit switch exists in IC-NB but not in the zone's NB. */
export function isTransitSwitchMissingLocally(
  { icNbIndexes, nbIndexes }: ZoneView,
  transitSwitch: string,
): boolean {
  return (
    icNbIndexes.transitSwitchByName.has(transitSwitch) && !nbIndexes.switchByTransitSwitch.has(transitSwitch)
  );
}

/**
 * Omits routes and ports whose transit switch is missing from the zone's NB. Check IC0212 reports the missing
 * switch instead.
 */
export function excludeLostSwitchRows(rows: readonly RowRef[], { view }: LoadedZone): RowRef[] {
  const { Route: routes, Port_Binding: ports } = view.icSb;
  return rows.filter(
    ({ uuid }) =>
      !isTransitSwitchMissingLocally(view, (routes.get(uuid) ?? ports.get(uuid))?.transit_switch ?? ""),
  );
}
