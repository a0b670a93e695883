/** Determines which program holds each zone's lock, without waiting for a response from any of them. */
import type { Session } from "ovsdb-client-ts";
import type { ConnectionPool } from "#core/connection/connection-pool";
import { assessDatabase } from "#core/connection/database-liveness";
import type { ProbeLimits } from "#core/connection/database-servers";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { LeaderError } from "#core/connection/leader-error";
import { isLockHeld } from "#core/connection/lock-probes";
import { getResponseTimeout } from "#core/connection/timeouts";
import { ZONE_LOCK } from "#core/model/index";
import { SB_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ActiveController, DeploymentLiveness } from "../liveness/liveness.ts";
import { createUnknownZoneLiveness } from "../liveness/liveness.ts";
import { LeaderClient } from "./leader-client.ts";

/**
 * Returns a liveness result in which only `activeController` is known. It is null for a zone whose controller is
 * stopped or whose SB has no reachable leader. Writes nothing.
 *
 * @param zones the configured zones
 */
export async function identifyControllers(
  zones: readonly { readonly name: string | null; readonly sb: DatabaseEndpoint | null }[],
  pool: ConnectionPool,
  timeout: number,
): Promise<DeploymentLiveness> {
  const results = zones.map(async ({ name, sb }, configIndex) => {
    const identity = { zone: name, configIndex };
    const unknown = createUnknownZoneLiveness(
      identity,
      "no probe was sent",
      `run ${suggestCommand("status")}`,
    );
    const client = new LeaderClient("sb", sb, { pool, timeout: getResponseTimeout(timeout) });
    try {
      return {
        ...unknown,
        activeController: await client.run(({ session }) => identifyController(session, client.limits)),
      };
    } catch (error) {
      if (error instanceof LeaderError) return unknown;
      throw error;
    }
  });
  const notProbed = assessDatabase([]);
  return { incremented: false, icNb: notProbed, icSb: notProbed, zones: await Promise.all(results) };
}

/** Returns the program that holds the zone lock, or null. */
export async function identifyController(sb: Session, limits: ProbeLimits): Promise<ActiveController> {
  const [wasActive, hasResponder, isActive] = await Promise.all(
    [ZONE_LOCK, SB_CHALLENGE_LOCKS.request, ZONE_LOCK].map((name) => isLockHeld(sb, name, limits)),
  );
  if (!wasActive) return null;
  if (hasResponder) return "ovn-ic-tools";
  // A zone lock without a request lock indicates OVN's controller, but only if the zone lock is still held.
  // This project's controller may have exited between the first two tests, as `sync --once` does.
  return isActive ? "ovn" : null;
}
