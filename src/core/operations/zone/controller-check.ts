import { OvsdbError } from "ovsdb-client-ts";
import { pingControllers } from "#core/analysis/status/ping-controllers";
import type { Problem } from "#core/util/problem";
import type { ChangeOptions, ChangeSession } from "../pipeline/index.ts";

/**
 * The maximum time to wait for a controller to acknowledge nb_ic_cfg. If the controller is stopped, the wait
 * always lasts this long.
 */
const MAX_PING_WAIT_MS = 10_000;

interface ControllerProblems {
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

const NO_PROBLEMS: ControllerProblems = { errors: [], warnings: [] };

/**
 * Creates a function that reports an error if a registered zone's controller may be running. A running
 * controller would recreate any rows that an operation deletes or renames.
 * The function probes the zone lock in the zone's SB. If the SB cannot be read, the function increments
 * nb_ic_cfg in IC-NB and waits for the controller's acknowledgement. The value is incremented only once per
 * operation.
 */
export function createControllerCheck(
  session: ChangeSession,
  zone: string,
  options: ChangeOptions,
): () => Promise<ControllerProblems> {
  const running = {
    errors: [{ zone, text: "its controller is running", hints: ["stop the controller first"] }],
    warnings: [],
  };
  const warn = (text: string) => ({ errors: [], warnings: [{ zone, text }] });
  const unknown = (reason: string) => {
    const text = `cannot check whether its controller is running: its SB cannot be read, and ${reason}`;
    return {
      errors: [{ zone, text, hints: ["configure the zone's SB, or make it reachable"] }],
      warnings: [],
    };
  };

  const ping = async (): Promise<ControllerProblems> => {
    const hasSequenceNumbers = [
      session.icNb.serverSchema?.tables.get("IC_NB_Global"),
      session.icSb.serverSchema?.tables.get("Availability_Zone"),
    ].every((table) => table?.columns.has("nb_ic_cfg"));
    if (!hasSequenceNumbers) return unknown("the IC database schemas are older than OVN 24.03");
    if (options.dryRun || options.force)
      return warn("its controller was not checked, because its SB cannot be read");
    const waitMs = Math.min(options.timeout ?? session.timeout, MAX_PING_WAIT_MS);
    try {
      const results = await pingControllers(session.openIcClients(), waitMs);
      const responseMs = results.get(zone);
      if (responseMs === undefined) return unknown("IC-NB has no IC_NB_Global row");
      if (responseMs !== null) return running;
      return warn(
        `its controller is assumed to be stopped: its SB cannot be read, and it did not acknowledge nb_ic_cfg within ${waitMs / 1000} s`,
      );
    } catch (error) {
      if (error instanceof OvsdbError) return unknown(`the nb_ic_cfg request failed: ${error.message}`);
      throw error;
    }
  };

  let pingResult: Promise<ControllerProblems> | undefined;
  return async () => {
    if (!session.fleet().ic.icSbIndexes.zoneByName.has(zone)) return NO_PROBLEMS;
    const isRunning = await session.isControllerRunning(zone);
    if (isRunning !== null) return isRunning ? running : NO_PROBLEMS;
    pingResult ??= ping();
    return pingResult;
  };
}
