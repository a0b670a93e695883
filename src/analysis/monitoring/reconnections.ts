import { DATABASE_LABELS } from "#core/model/index";
import type { DeploymentLiveness } from "#deployment/liveness/liveness";
import { excuseController } from "#deployment/liveness/liveness";
import type { DatabaseId } from "#deployment/state/database-id";

/**
 * Excuses the controllers that use a database that has returned after `since`. A probe during the outage, or before a
 * controller has had time to reconnect, shows only the outage.
 *
 * @param returnedAt when each database last became readable again, on the same clock as `since`
 */
export function excuseReconnectingControllers(
  liveness: DeploymentLiveness,
  returnedAt: ReadonlyMap<DatabaseId, number>,
  since: number,
): DeploymentLiveness {
  const returned = [...returnedAt].flatMap(([database, time]) => (time > since ? database : []));
  const zones = liveness.zones.map((probed) => {
    const used = returned.find(({ zone }) => zone === null || zone === probed.configIndex);
    if (used === undefined) return probed;
    const reason = `${DATABASE_LABELS[used.database]} has only just become available`;
    return excuseController(probed, reason, "wait for the next probe");
  });
  return { ...liveness, zones };
}
