/** The result of the liveness analysis: whether each process that must pass on a change is working. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import type { CronJob } from "#core/model/liveness/cron-job";
import { describeCronJob } from "#core/model/liveness/cron-job";

/**
 * The program that synchronizes a zone now: this project's controller, OVN's controller, or
 * `ovn-icctl sync --once` from cron. Null if no controller is active, or if that is unknown.
 */
export type ActiveController = "ovn-ic-tools" | "ovn" | "cron" | null;

/** The liveness of the components of one zone. */
export interface ZoneLiveness {
  /** `NB_Global.name`, or else the configured label. Null if the zone has neither. */
  readonly zone: string | null;
  /** The position of the zone in `DeploymentEndpoints.zones`; null if its databases are not configured. */
  readonly configIndex: number | null;
  readonly activeController: ActiveController;
  readonly controller: ComponentLiveness;
  /** The job that runs `sync` instead of a daemon, also during one of its runs. Absent if none was found. */
  readonly cronJob?: CronJob;
  readonly northd: ComponentLiveness;
  /** The `ovn-controller` of each interconnection gateway in the zone's SB, sorted by chassis name. */
  readonly gateways: readonly { readonly name: string; readonly liveness: ComponentLiveness }[];
  /**
   * The sorted names of the other chassis that are known not to have acknowledged `nb_cfg` in time. Absent if none
   * was found.
   */
  readonly lateChassis?: readonly string[];
}

/** The liveness of a deployment at one time. It consists of JSON values only. */
export interface DeploymentLiveness {
  /** Whether the sequence numbers were incremented. If so, no process has `passive` evidence. */
  readonly incremented: boolean;
  readonly icNb: DatabaseLiveness;
  readonly icSb: DatabaseLiveness;
  /** The configured zones, followed by the other registered zones. */
  readonly zones: readonly ZoneLiveness[];
}

/** Lists the gateways and hypervisors of a zone whose `ovn-controller` is known not to work. */
export function listUnresponsiveChassis({ gateways, lateChassis = [] }: ZoneLiveness): string[] {
  const failed = gateways.filter(({ liveness }) => liveness.state === "not-working");
  return [...failed.map(({ name }) => name), ...lateChassis];
}

/** Returns the liveness of a zone whose components were not probed. */
export function createUnknownZoneLiveness(
  { zone, configIndex }: Pick<ZoneLiveness, "zone" | "configIndex">,
  reason: string,
  hint: string,
): ZoneLiveness {
  const unknown = { state: "unknown", text: `was not tested: ${reason}`, hint } as const;
  return { zone, configIndex, activeController: null, controller: unknown, northd: unknown, gateways: [] };
}

/** Returns the liveness of a controller that runs only from cron. */
export function describeCronController(cronJob: CronJob): ComponentLiveness {
  const text = `runs only from cron ${describeCronJob(cronJob)}`;
  const hint =
    cronJob.state === "overdue"
      ? "check that the job is scheduled and that its runs succeed"
      : "wait for the next run, or run ovn-icctl sync with the same options as the cron job";
  return { state: "unknown", text, hint, isUntestable: true };
}

/** Replaces a fault of a zone's controller with `unknown`, unless the outage of a database cannot explain it. */
export function excuseController(zone: ZoneLiveness, reason: string, hint: string): ZoneLiveness {
  const { controller, activeController } = zone;
  if (controller.state !== "not-working") return zone;
  // The zone lock and the challenge in the zone's SB do not depend on the other databases.
  const isFrozen = controller.cause === "unresponsive" && activeController === "ovn-ic-tools";
  if (controller.cause === "stopped" || isFrozen) return zone;
  return { ...zone, controller: { state: "unknown", text: `was not tested: ${reason}`, hint } };
}
