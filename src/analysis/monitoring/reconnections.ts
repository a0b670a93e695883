import type { ComponentLiveness } from "#core/connection/component-liveness";
import { DATABASE_LABELS } from "#core/model/index";
import type { DeploymentLiveness, ZoneLiveness } from "#deployment/liveness/liveness";
import { excuseController } from "#deployment/liveness/liveness";
import type { DatabaseId } from "#deployment/state/database-id";

const HINT = "wait for the next probe";

/**
 * Excuses the processes that use a database that has returned after `since`. A probe during the outage, or before a
 * process has had time to reconnect, shows only the outage.
 *
 * @param returnedAt when each database last became readable again, on the same clock as `since`
 * @param unreadable the databases that the monitor has not reconnected to. A probe can reach them first.
 */
export function excuseReconnectingProcesses(
  liveness: DeploymentLiveness,
  returnedAt: ReadonlyMap<DatabaseId, number>,
  since: number,
  unreadable: readonly DatabaseId[],
): DeploymentLiveness {
  const returned = [...returnedAt].flatMap(([database, time]) => (time > since ? database : []));
  const zones = liveness.zones.map((probed) => {
    const isOwnSb = ({ database, zone }: DatabaseId) => database === "sb" && zone === probed.configIndex;
    const own = [...returned, ...unreadable].some(isOwnSb) ? excuseFreeLocks(probed) : probed;
    const used = returned.find(({ zone }) => zone === null || zone === probed.configIndex);
    return used === undefined ? own : excuseController(own, describeReturn(used.database), HINT);
  });
  return { ...liveness, zones };
}

/** A process counts as stopped if its lock in SB is free, but all locks are free after a restart of that server. */
function excuseFreeLocks(zone: ZoneLiveness): ZoneLiveness {
  const excuse = (liveness: ComponentLiveness): ComponentLiveness =>
    liveness.state === "not-working" && liveness.cause === "stopped"
      ? { state: "unknown", text: `was not tested: ${describeReturn("sb")}`, hint: HINT }
      : liveness;
  return { ...zone, controller: excuse(zone.controller), northd: excuse(zone.northd) };
}

function describeReturn(database: DatabaseId["database"]): string {
  return `${DATABASE_LABELS[database]} has only just become available`;
}
