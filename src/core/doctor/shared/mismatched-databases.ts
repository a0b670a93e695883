import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import { listTranslatedDatapaths } from "./northd-progress.ts";

/** A zone whose configured SB does not belong to its NB. Other checks would report its rows as stale. */
interface DatabaseMismatch {
  readonly zone: LoadedZone;
  /** Zone that the SB belongs to; null if it matches no loaded zone. */
  readonly owner: string | null;
}

export function detectDatabaseMismatches({ zones }: FleetState): DatabaseMismatch[] {
  const read = [...zones.values()].flatMap((zone) =>
    zone.view === null ? [] : [{ ...zone, view: zone.view }],
  );
  return read.flatMap((zone): DatabaseMismatch[] => {
    const made = listTranslatedDatapaths(zone.view);
    const isMadeOf = ({ view: { nb } }: LoadedZone) =>
      [...made].some((uuid) => nb.Logical_Switch.get(uuid) ?? nb.Logical_Router.get(uuid));
    if (made.size === 0 || isMadeOf(zone)) return [];
    const owner = read.find(isMadeOf)?.name ?? null;
    // Do not report a mismatch for an empty NB unless the SB belongs to another zone. The NB may have just
    // been emptied, and ovn-northd may not have cleaned up the SB yet.
    const { Logical_Switch: switches, Logical_Router: routers } = zone.view.nb;
    return owner === null && switches.size + routers.size === 0 ? [] : [{ zone, owner }];
  });
}
