/** Answers the probes of a change from a snapshot or from database files. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline } from "#core/connection/component-liveness";
import { assessCronJob } from "#core/model/liveness/cron-job";
import type { DeploymentLiveness, ZoneLiveness } from "../liveness/liveness.ts";
import { createUnknownZoneLiveness, describeCronController } from "../liveness/liveness.ts";
import type { DeploymentState, ZoneState } from "./deployment-state.ts";
import { getDatabaseLiveness, isPeer, iterateDumps } from "./deployment-state.ts";

/** Returns what a probe has found when the state was saved. Without such a record, only a cron job is known. */
export function recallLiveness(deployment: DeploymentState): DeploymentLiveness {
  const isRecorded = ({ liveness }: ZoneState) =>
    deployment.dumps.liveness?.zones.includes(liveness) === true && !isOffline(liveness.controller);
  // A dead cron job can be the last writer of its zone's file, so that file's own time would hide the failure.
  const times = Array.from(iterateDumps(deployment.dumps), ([, { timestamp }]) => Date.parse(timestamp));
  const now = times.reduce((a, b) => Math.max(a, b), 0);
  return {
    incremented: false,
    icNb: getDatabaseLiveness(deployment, "icNb"),
    icSb: getDatabaseLiveness(deployment, "icSb"),
    zones: [...deployment.zones.values()].map((zone) =>
      isRecorded(zone) ? { ...zone.liveness, zone: zone.name } : inferLiveness(zone, now),
    ),
  };
}

/** Reduces a liveness result to what `identifyControllers` finds: the holder of each configured zone's lock. */
export function selectLockHolders(liveness: DeploymentLiveness): DeploymentLiveness {
  const zones = liveness.zones.flatMap((zone) => {
    if (zone.configIndex === null) return [];
    const activeController = zone.activeController === "cron" ? null : zone.activeController;
    const hint = "run the command against the live databases";
    return { ...createUnknownZoneLiveness(zone, "no probe was sent", hint), activeController };
  });
  return { ...liveness, zones };
}

const NOT_RECORDED: ComponentLiveness = {
  state: "unknown",
  text: "cannot be tested from files",
  hint: "run the command against the live databases",
  isOffline: true,
};

function inferLiveness(zone: ZoneState, now: number): ZoneLiveness {
  const untested = { ...zone.liveness, zone: zone.name, controller: NOT_RECORDED, northd: NOT_RECORDED };
  if (isPeer(zone)) return untested;
  const [global] = zone.rows.nb.table("NB_Global");
  const cronJob = assessCronJob(global, now);
  if (cronJob === null) return untested;
  return { ...untested, activeController: "cron", controller: describeCronController(cronJob), cronJob };
}
