import { isOffline, isPresumedWorking } from "#core/connection/component-liveness";
import type { Problem } from "#core/util/problem";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeSession } from "../pipeline/index.ts";

interface ControllerProblems {
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

const NO_PROBLEMS: ControllerProblems = { errors: [], warnings: [] };

/**
 * Creates a function that reports an error if a registered zone's controller may be running. A running
 * controller would recreate any rows that an operation deletes or renames. A controller that is frozen or cut
 * off from the IC databases counts as running, because it can recover.
 *
 * If the zone's SB cannot be read, OVN's controller can be detected only by incrementing `nb_ic_cfg`. That is
 * done once per operation, and not in a dry run or a forced run.
 */
export function createControllerCheck(
  session: ChangeSession,
  zone: string,
  { dryRun, force, signal, timeout = session.timeout }: ChangeOptions,
): () => Promise<ControllerProblems> {
  const warn = (text: string) => ({ errors: [], warnings: [{ zone, text }] });
  const fail = (text: string, hint: string) => ({ errors: [{ zone, text, hints: [hint] }], warnings: [] });
  const failUnknown = (reason: string) =>
    fail(
      `cannot check whether its controller is running: ${reason}`,
      "make the zone's SB readable, or check on its hosts that the controller is stopped",
    );

  const judge = ({ activeController, controller }: ZoneLiveness): ControllerProblems => {
    if (activeController === "cron") return warn("it runs ovn-icctl sync from cron; remove that job first");
    if (activeController !== null || isPresumedWorking(controller))
      return fail("its controller is running", "stop the controller first");
    if (controller.state === "not-working")
      return controller.cause === "stopped"
        ? NO_PROBLEMS
        : warn(`its controller is assumed to be stopped: its SB cannot be read, and it ${controller.text}`);
    if (isOffline(controller)) return warn(`its controller ${controller.text}`);
    if (isZoneDown(session.deployment(), zone))
      return warn("its controller is assumed to be stopped: its NB and SB cannot be read");
    if (!hasSequenceNumbers(session))
      return failUnknown(
        "no readable zone has this name, and the IC database schemas are older than OVN 24.03",
      );
    if (controller.isUntestable && !dryRun && !force)
      return warn(`its controller is assumed to be stopped: it ${controller.text}`);
    return dryRun || force
      ? warn("its controller was not tested, because its SB cannot be read")
      : failUnknown(`it ${controller.text}`);
  };

  const probe = async (increment: boolean) => {
    const { zones } = await session.probe({
      timeout,
      signal,
      increment,
      zones: [zone],
      gateways: [],
    });
    const liveness = zones.find((candidate) => candidate.zone === zone);
    return liveness === undefined ? failUnknown("the zone was not found") : judge(liveness);
  };

  let resultWithoutSb: Promise<ControllerProblems> | undefined;
  return async () => {
    const state = session.deployment().zones.get(zone);
    if (state?.row === undefined) return NO_PROBLEMS;
    if (!isPeer(state) && isDatabaseDump(state.dumps.sb)) return probe(false);
    resultWithoutSb ??= probe(!dryRun && !force);
    return resultWithoutSb;
  };
}

/** Checks whether a zone's NB and SB are configured, and neither can be read. */
export function isZoneDown(deployment: DeploymentState, zone: string): boolean {
  const dumps = deployment.findConfiguredZone(zone)?.dumps;
  return (
    dumps !== undefined && [dumps.nb, dumps.sb].every((dump) => !isDatabaseDump(dump) && dump.remote !== null)
  );
}

function hasSequenceNumbers({ icNb, icSb }: ChangeSession): boolean {
  return [
    icNb.serverSchema?.tables.get("IC_NB_Global"),
    icSb.serverSchema?.tables.get("Availability_Zone"),
  ].every((table) => table?.columns.has("nb_ic_cfg"));
}
