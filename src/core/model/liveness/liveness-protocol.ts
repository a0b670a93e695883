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
 * The challenge locks of the standby instances, in a zone's SB.
 *
 * These locks reveal a frozen standby that has been granted the zone lock. Such an instance never requests
 * `SB_CHALLENGE_LOCKS.request`, so it would look like OVN's controller. It holds the standby request lock
 * instead, for two reasons:
 * - Standbys queue for the standby request lock in the same order as for the zone lock.
 * - A standby that becomes active releases that lock only after requesting `SB_CHALLENGE_LOCKS.request`.
 */
export const STANDBY_CHALLENGE_LOCKS = nameChallengeLocks("ovn_ic_waiting");

/**
 * The SB lock by which the active controller confirms that the problem published in NB
 * (`CONTROLLER_PROBLEM_KEY`) still applies. If the lock is free, the problem may have ended, or may have been
 * published by an earlier instance.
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
 * Returns the name of the IC-SB lock by which a zone's controller signals a pending move. A move is pending
 * if IC-SB binds a port to the remote gateway, but the zone's SB does not yet.
 *
 * @param gateway null for the lock that stands for all gateways while the controller is loading the bindings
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
