import { hasOnlyForeignDatapaths } from "#core/model/recovery/foreign-sb";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { listTranslatedDatapaths } from "./northd-progress.ts";

/**
 * A zone that is configured with an NB and an SB that do not belong together. Other checks would report the
 * zone's rows as stale.
 */
interface DatabaseMismatch {
  readonly zone: LoadedZone;
  /** The zone that really owns the SB, or null if the SB does not match any loaded zone. */
  readonly owner: string | null;
}

export function detectDatabaseMismatches({ zones }: DeploymentState): DatabaseMismatch[] {
  const read = [...zones.values()].filter(isLoaded);
  return read.flatMap((zone): DatabaseMismatch[] => {
    if (!hasOnlyForeignDatapaths(zone.view)) return [];
    const made = listTranslatedDatapaths(zone.view);
    const isMadeOf = ({ view: { nb } }: LoadedZone) =>
      [...made].some((uuid) => nb.Logical_Switch.get(uuid) ?? nb.Logical_Router.get(uuid));
    const owner = read.find(isMadeOf)?.name ?? null;
    // Do not report a mismatch for an empty NB unless the SB belongs to another zone. The NB may have just
    // been emptied, and ovn-northd may not have cleaned up the SB yet.
    const { Logical_Switch: switches, Logical_Router: routers } = zone.view.nb;
    return owner === null && switches.size + routers.size === 0 ? [] : [{ zone, owner }];
  });
}
