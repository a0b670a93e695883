/**
 * The evidence that a controller gives about itself: the response to a challenge, and its status in NB.
 *
 * A challenge is carried by OVSDB locks (RFC 7047 §4.1.8 to §4.1.10), so nothing is written:
 *
 * 1. The responder holds the request lock with `lock`, and therefore regains it after every theft.
 * 2. A challenger acquires a free response lock, and then steals and releases the request lock.
 * 3. Whenever the responder acquires the request lock, it steals and releases every response lock.
 * 4. The server reports the theft to the challenger. Only a responder steals response locks.
 *
 * The active controller of a zone always responds in SB, which proves that its event loop runs. It responds
 * in IC-SB only while it can work. Each member of a cluster has its own locks, so both sides use the leader.
 *
 * A response never waits for reconciliation. Instead, just before each response in IC-SB, the controller requests
 * one lock for each kind of unfinished work, and releases the others.
 */
import { createHash } from "node:crypto";
import { CERTIFICATE_EXPIRY_KEY, CONTROLLER_PROBLEM_KEY } from "../../schema/keys/index.ts";
import type { NBGlobal } from "../../schema/nb.ts";

/** The names of the locks that carry the challenges for one responder. */
export interface ChallengeLocks {
  readonly request: string;
  /** One lock for each concurrent challenger, so that a suspended challenger does not block the others. */
  readonly responses: readonly string[];
}

const MAX_CONCURRENT_CHALLENGES = 16;

function nameChallengeLocks(prefix: string): ChallengeLocks {
  const responses = Array.from({ length: MAX_CONCURRENT_CHALLENGES }, (_, i) => `${prefix}_response_${i}`);
  return { request: `${prefix}_request`, responses };
}

/** The challenge locks in a zone's SB. OVN's controller never holds the request lock. */
export const SB_CHALLENGE_LOCKS = nameChallengeLocks("ovn_ic");

/**
 * The challenge locks in a zone's SB for the instances that wait for the zone lock. They wait for the request lock
 * in the same order, and release it only after they have requested the one of `SB_CHALLENGE_LOCKS`. An instance
 * that is granted the zone lock while it is frozen therefore keeps this lock, and is not mistaken for OVN's
 * controller.
 */
export const STANDBY_CHALLENGE_LOCKS = nameChallengeLocks("ovn_ic_waiting");

/**
 * The SB lock that the active controller holds while the problem in NB is its current one. Without the lock, the
 * problem may be that of an earlier instance, or may have ended.
 */
export const CURRENT_PROBLEM_LOCK = "ovn_ic_problem";

/** Names are hashed, because a lock name must be an identifier. */
function hashName(name: string): string {
  return createHash("sha256").update(name).digest("hex").slice(0, 16);
}

/** Returns a zone's challenge locks in IC-SB. */
export function getIcSbChallengeLocks(zone: string): ChallengeLocks {
  return nameChallengeLocks(`ovn_ic_${hashName(zone)}`);
}

/** Returns the IC-SB lock that shows that route changes delay a zone's acknowledgement of `nb_ic_cfg`. */
export function getBacklogLock(zone: string): string {
  return `ovn_ic_${hashName(zone)}_backlog`;
}

/**
 * Returns the IC-SB lock that shows that a zone's SB has not bound all ports of a remote gateway to that gateway.
 *
 * @param gateway null for any gateway, while the controller is loading the bindings
 */
export function getPendingMoveLock(zone: string, gateway: string | null): string {
  return `ovn_ic_${hashName(zone)}_move_${gateway === null ? "any" : hashName(gateway)}`;
}

/** The status that a zone's controller has published. It can be outdated if the controller has stopped. */
export interface PublishedControllerStatus {
  readonly problem: string | null;
  readonly certificateExpiry: string | null;
}

/** Reads the published status from `NB_Global.external_ids`. An invalid date is treated as absent. */
export function readControllerStatus(
  global: Pick<NBGlobal, "external_ids"> | undefined,
): PublishedControllerStatus {
  const expiry = CERTIFICATE_EXPIRY_KEY.get(global) ?? "";
  return {
    problem: CONTROLLER_PROBLEM_KEY.get(global) || null,
    certificateExpiry: Number.isNaN(Date.parse(expiry)) ? null : expiry,
  };
}
