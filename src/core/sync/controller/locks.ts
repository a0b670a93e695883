/**
 * The controller's two OVSDB locks. The zone lock is on the SB server and determines which controller of a
 * zone is active. The IC-SB lock determines which controller writes the global rows, that is, the rows that
 * do not belong to any zone.
 *
 * Both locks are requested at startup, so that the replies arrive before the initial dumps. A controller that
 * does not get the zone lock releases the IC-SB lock. If a standby kept the IC-SB lock, no controller would
 * write the global rows. For the same reason, a controller releases that lock if RBAC restricts its connection.
 */
import type { Lock } from "ovsdb-client-ts";
import { ZONE_LOCK } from "#core/model/index";
import { IC_SB_LOCK } from "../plan/index.ts";
import type { DatabaseConnections } from "./connections.ts";
import { syncRelays } from "./connections.ts";
import type { ControllerOptions } from "./options.ts";
import { ZoneLockLease } from "./zone-lock-lease.ts";

/**
 * How long a controller that is unable to write keeps the IC-SB lock. This is long enough for a server to
 * restart.
 */
const IC_LOCK_GRACE_MS = 3000;

interface LockListeners extends Pick<ControllerOptions, "onLockChange"> {
  /**
   * Called when this controller loses or acquires the zone lock. When the lock is acquired, the call is
   * delayed until any relays have caught up.
   */
  readonly onZoneOwnerChange: () => void;
  /**
   * Called when this controller loses or acquires the IC-SB lock. When the lock is acquired, the call is
   * delayed until any relays have caught up.
   */
  readonly onLeaderChange: (isLeader: boolean) => void;
}

export class ControllerLocks {
  readonly lease: ZoneLockLease;
  readonly zoneLock: Lock;
  readonly #connections: DatabaseConnections;
  readonly #icLock: Lock;
  #takeoverComplete = false;
  #graceTimer: NodeJS.Timeout | null = null;

  constructor(connections: DatabaseConnections, listeners: LockListeners) {
    this.#connections = connections;
    this.zoneLock = connections.sb.client.lock(ZONE_LOCK);
    this.#icLock = connections.icSb.client.lock(IC_SB_LOCK);
    this.lease = new ZoneLockLease(connections.sb.client.session, this.zoneLock);
    this.zoneLock.onChange((held) => {
      listeners.onLockChange?.(ZONE_LOCK, held);
      void this.#completeTakeover(this.zoneLock, (acquired) => {
        this.#takeoverComplete = acquired;
        listeners.onZoneOwnerChange();
      });
    });
    this.#icLock.onChange((held) => {
      listeners.onLockChange?.(IC_SB_LOCK, held);
      void this.#completeTakeover(this.#icLock, listeners.onLeaderChange);
    });
  }

  get holdsIcLock(): boolean {
    return this.#icLock.held;
  }

  get holdsZoneLock(): boolean {
    return this.zoneLock.held;
  }

  /**
   * Whether this controller holds the zone lock and the replicas contain all writes made by the previous lock
   * holder.
   */
  get ownsZone(): boolean {
    return this.zoneLock.held && this.#takeoverComplete;
  }

  request(): void {
    this.zoneLock.request();
    this.#icLock.request();
  }

  release(): void {
    this.cancelGracePeriod();
    void this.zoneLock.release();
    void this.#icLock.release();
  }

  /**
   * Requests or releases the IC-SB lock. All zones depend on the holder of the IC-SB lock, so a controller
   * requests this lock only if the controller holds the zone lock and can write. Otherwise the IC-SB lock is
   * released after a grace period. The grace period is skipped if another controller in this zone may be
   * active, or if RBAC does not allow this controller to write the global rows.
   */
  updateIcLock({
    canWrite,
    isActive,
    isRestricted,
  }: Record<"canWrite" | "isActive" | "isRestricted", boolean>): void {
    if (this.zoneLock.held && canWrite && !isRestricted) {
      this.cancelGracePeriod();
      this.#icLock.request();
    } else if (isRestricted || (!this.zoneLock.held && (isActive || this.#connections.sb.replica.complete))) {
      this.cancelGracePeriod();
      void this.#icLock.release();
    } else if (this.#connections.icSb.client.session.connected)
      this.#graceTimer ??= setTimeout(() => void this.#icLock.release(), IC_LOCK_GRACE_MS).unref();
  }

  cancelGracePeriod(): void {
    if (this.#graceTimer !== null) clearTimeout(this.#graceTimer);
    this.#graceTimer = null;
  }

  /**
   * Reports a change of lock ownership. A lost lock is reported immediately. An acquired lock is reported
   * after the relays have caught up with their servers.
   */
  async #completeTakeover(lock: Lock, report: (acquired: boolean) => void): Promise<void> {
    const synced = lock.held ? syncRelays(this.#connections) : null;
    if (synced === null) return report(lock.held);
    let changed = false;
    const stop = lock.onChange(() => {
      changed = true;
    });
    await synced;
    stop();
    if (!changed) report(true);
  }
}
