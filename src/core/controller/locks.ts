/**
 * The controller's two locks. The zone lock, at SB, selects the active instance of a zone. The IC-SB lock
 * selects the instance that writes the rows which belong to no zone.
 *
 * Both are requested at startup, so that the replies arrive before the initial dumps. An instance that does
 * not get the zone lock releases the IC-SB lock: a standby that kept it would leave those rows unwritten.
 */
import type { Lock } from "ovsdb-client-ts";
import { IC_SB_LOCK } from "../reconcile/index.ts";
import { ZONE_LOCK } from "./commit.ts";
import type { DatabaseConnections } from "./connections.ts";
import { syncRelays } from "./connections.ts";
import type { ControllerOptions } from "./options.ts";
import { ZoneLockLease } from "./zone-lock-lease.ts";

/**
 * How long an instance keeps the IC-SB lock while it cannot write. This is long enough for a server to
 * restart.
 */
const IC_LOCK_GRACE_MS = 3000;

interface LockListeners extends Pick<ControllerOptions, "onLockChange"> {
  /** Called when the zone lock is lost, and when its takeover is complete. */
  readonly onZoneOwnerChange: () => void;
  /** Called when the IC-SB lock is lost, and when its takeover is complete. */
  readonly onLeaderChange: (isLeader: boolean) => void;
}

export class ControllerLocks {
  readonly lease: ZoneLockLease;
  readonly #connections: DatabaseConnections;
  readonly #zoneLock: Lock;
  readonly #icLock: Lock;
  #takeoverComplete = false;
  #graceTimer: NodeJS.Timeout | null = null;

  constructor(connections: DatabaseConnections, listeners: LockListeners) {
    this.#connections = connections;
    this.#zoneLock = connections.sb.client.lock(ZONE_LOCK);
    this.#icLock = connections.icSb.client.lock(IC_SB_LOCK);
    this.lease = new ZoneLockLease(connections.sb.client.session, this.#zoneLock);
    this.#zoneLock.onChange((held) => {
      listeners.onLockChange?.(ZONE_LOCK, held);
      void this.#completeTakeover(this.#zoneLock, (acquired) => {
        this.#takeoverComplete = acquired;
        listeners.onZoneOwnerChange();
      });
    });
    this.#icLock.onChange((held) => {
      listeners.onLockChange?.(IC_SB_LOCK, held);
      void this.#completeTakeover(this.#icLock, listeners.onLeaderChange);
    });
  }

  get holdsZoneLock(): boolean {
    return this.#zoneLock.held;
  }

  /** Whether the zone lock is held and the replicas contain all writes of its previous holder. */
  get ownsZone(): boolean {
    return this.#zoneLock.held && this.#takeoverComplete;
  }

  request(): void {
    this.#zoneLock.request();
    this.#icLock.request();
  }

  release(): void {
    this.cancelGracePeriod();
    void this.#zoneLock.release();
    void this.#icLock.release();
  }

  /**
   * Requests the IC-SB lock only while this instance holds the zone lock and can write, because all zones
   * depend on the holder. Otherwise the lock is released: immediately if another instance may be active, or
   * else after a grace period.
   */
  updateIcLock({ canWrite, isActive }: { canWrite: boolean; isActive: boolean }): void {
    if (this.#zoneLock.held && canWrite) {
      this.cancelGracePeriod();
      this.#icLock.request();
    } else if (!this.#zoneLock.held && (isActive || this.#connections.sb.replica.complete)) {
      this.cancelGracePeriod();
      void this.#icLock.release();
    } else this.#graceTimer ??= setTimeout(() => void this.#icLock.release(), IC_LOCK_GRACE_MS).unref();
  }

  cancelGracePeriod(): void {
    if (this.#graceTimer !== null) clearTimeout(this.#graceTimer);
    this.#graceTimer = null;
  }

  /** Reports a lost lock at once, and an acquired lock once the relays have caught up with their servers. */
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
