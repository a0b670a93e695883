// Tests whether the holder of the zone lock is working. `src/core/model/liveness/liveness-protocol.ts` describes the protocol.

import { setTimeout as delay } from "node:timers/promises";
import type { Session } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import type { ProbeLimits } from "#core/connection/database-servers";
import { LeaderError } from "#core/connection/leader-error";
import { Challenge, isLockHeld } from "#core/connection/lock-probes";
import { getResponseTimeout } from "#core/connection/timeouts";
import { ZONE_LOCK } from "#core/model/index";
import {
  CURRENT_PROBLEM_LOCK,
  readControllerStatus,
  SB_CHALLENGE_LOCKS,
  STANDBY_CHALLENGE_LOCKS,
} from "#core/model/liveness/liveness-protocol";
import type { Controller } from "../controller/index.ts";

/** The longest wait for a response. A busy controller responds between two time slices of its work. */
const MAX_RESPONSE_TIMEOUT_MS = 20_000;
const POLL_INTERVAL_MS = 50;

/**
 * Pauses a standby, and challenges the controller that holds the zone lock. Writes nothing.
 *
 * @param limits the timeout of the pass, in milliseconds, and the signal that cancels the challenge
 * @returns a message if the holder does not respond, or has recorded that it cannot work; otherwise null
 * @throws `signal.reason` if the signal is aborted.
 */
export async function describeHolderFault(
  standby: Controller,
  { timeout, signal }: ProbeLimits,
): Promise<string | null> {
  // The standby would otherwise respond to its own challenge, or take over in the middle of it.
  standby.pause();
  const limits = { timeout: Math.min(getResponseTimeout(timeout), MAX_RESPONSE_TIMEOUT_MS), signal };
  try {
    const silent = await findSilentInstance(standby.connections.sb.client.session, limits);
    if (silent === null) return await describeRecordedProblem(standby, limits);
    const seconds = Math.round(limits.timeout / 100) / 10;
    return `${silent} has not responded for ${seconds} seconds: it is frozen or overloaded; restart that process`;
  } catch (error) {
    signal?.throwIfAborted();
    // A fault of NB or SB proves nothing about the holder.
    if (error instanceof OvsdbError || error instanceof LeaderError) return null;
    throw error;
  }
}

/** Returns a message with the problem that the holder has published in NB, or null if it has none. */
async function describeRecordedProblem(standby: Controller, limits: ProbeLimits): Promise<string | null> {
  const { nb, sb } = standby.connections;
  if (!(await isLockHeld(sb.client.session, CURRENT_PROBLEM_LOCK, limits))) return null;
  await nb.client.sync(limits);
  const { problem } = readControllerStatus(standby.view.nb.NB_Global.first());
  return problem === null
    ? null
    : `the controller that holds the zone lock is not working: ${problem}; correct or stop that process`;
}

/** Returns the subject of a message about the instance that ignores a challenge, or null. */
async function findSilentInstance(sb: Session, limits: ProbeLimits): Promise<string | null> {
  const { connection } = sb;
  const [ofHolder, ofStandby] = [new Challenge(SB_CHALLENGE_LOCKS), new Challenge(STANDBY_CHALLENGE_LOCKS)];
  // Polls are counted, so that a stall of this process or of the server does not use up the holder's time.
  for (let pollsLeft = limits.timeout / POLL_INTERVAL_MS; ; pollsLeft--) {
    const locks = [ZONE_LOCK, SB_CHALLENGE_LOCKS.request, STANDBY_CHALLENGE_LOCKS.request];
    const [isLocked, hasResponder, hasStandby] = await Promise.all(
      locks.map((name) => isLockHeld(sb, name, limits)),
    );
    // OVN's controller holds neither request lock, so it cannot be challenged. An instance that froze as a
    // standby holds only `STANDBY_CHALLENGE_LOCKS.request`.
    if (!isLocked || !(hasResponder || hasStandby) || sb.connection !== connection) return null;
    const state = await (hasResponder ? ofHolder : ofStandby).poll(sb, limits);
    if (state !== "waiting") return null;
    if (pollsLeft <= 0)
      return hasResponder
        ? "the controller that holds the zone lock"
        : "a controller that holds or waits for the zone lock";
    await delay(POLL_INTERVAL_MS);
  }
}
