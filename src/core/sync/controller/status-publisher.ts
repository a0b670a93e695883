/**
 * Writes the controller's status to `NB_Global.external_ids`. This is not a reconciler, because it must also
 * work while the scheduler is suspended.
 */
import { readControllerStatus } from "#core/model/liveness/liveness-protocol";
import {
  CERTIFICATE_EXPIRY_KEY,
  CERTIFICATE_ISSUERS_KEY,
  CONTROLLER_MODE_KEY,
  CONTROLLER_PROBLEM_KEY,
  CRON_INTERVAL_KEY,
  CRON_LAST_RUN_KEY,
  CRON_RESOLUTION_KEY,
  WRITE_CONFLICT_KEY,
} from "#core/schema/keys/index";
import type { DatabaseConnections } from "./connections.ts";
import type { ZoneLockLease } from "./zone-lock-lease.ts";

/** How long to wait after a failed write. */
const RETRY_DELAY_MS = 5000;

/** The keys in `NB_Global.external_ids` under which a controller publishes its status when it changes. */
const STATUS_KEYS = {
  problem: CONTROLLER_PROBLEM_KEY,
  writeConflict: WRITE_CONFLICT_KEY,
  certificateExpiry: CERTIFICATE_EXPIRY_KEY,
  certificateIssuers: CERTIFICATE_ISSUERS_KEY,
  mode: CONTROLLER_MODE_KEY,
  cronInterval: CRON_INTERVAL_KEY,
  cronLastRun: CRON_LAST_RUN_KEY,
  cronResolution: CRON_RESOLUTION_KEY,
} as const;

type StatusField = keyof typeof STATUS_KEYS;

/** The desired value of each key. Null removes a key, and undefined leaves it unchanged. */
export type DesiredStatus = { readonly [F in StatusField]?: string | null };

/** Writes the keys whose values differ from the desired ones. */
export class StatusPublisher {
  readonly #nb: DatabaseConnections["nb"];
  readonly #onWritten: () => void;
  readonly #onError: ((text: string) => void) | undefined;
  /** The error that was last passed to `#onError`; null after a successful write. */
  #lastError: string | null = null;
  #writesInFlight = 0;
  #retryAt = Number.NEGATIVE_INFINITY;

  /**
   * @param onWritten called after each write, even if it failed
   * @param onError called if the server rejects a write, unless it repeats the previous error
   */
  constructor(nb: DatabaseConnections["nb"], onWritten: () => void, onError?: (text: string) => void) {
    this.#onError = onError;
    this.#nb = nb;
    this.#onWritten = onWritten;
  }

  /** The problem that is published in NB, or null. */
  get problem(): string | null {
    const [row] = this.#nb.replica.table("NB_Global");
    return readControllerStatus(row).problem;
  }

  /** Whether a write is in flight. */
  get isWriting(): boolean {
    return this.#writesInFlight > 0;
  }

  /** Publishes the status while the zone lock is held, unless a write is in flight or has just failed. */
  publish(status: DesiredStatus, lease: ZoneLockLease): void {
    if (!this.isWriting && performance.now() >= this.#retryAt) void this.#write(status, lease);
  }

  /**
   * Publishes the status of an instance that is about to release the zone lock. It is not retried.
   *
   * @param lease null if the caller releases the lock without waiting for the write
   */
  publishFinal(status: DesiredStatus, lease: ZoneLockLease | null): void {
    void this.#write(status, lease);
  }

  async #write(status: DesiredStatus, lease: ZoneLockLease | null): Promise<void> {
    const { replica } = this.#nb;
    const [row] = replica.complete ? replica.table("NB_Global") : [];
    if (row === undefined) return;
    const changes = (Object.keys(status) as StatusField[]).flatMap((field) => {
      const [key, value] = [STATUS_KEYS[field], status[field]];
      return value === undefined || value === (key.get(row) ?? null) ? [] : [{ key: key.name, value }];
    });
    if (changes.length === 0) return;
    this.#writesInFlight++;
    let succeeded = false;
    try {
      const transaction = replica.transaction();
      transaction.comment("ovn-ic");
      for (const { key, value } of changes)
        if (value === null) transaction.removeKey("NB_Global", row._uuid, "external_ids", key);
        else transaction.setKey("NB_Global", row._uuid, "external_ids", key, value);
      if (lease === null || (await lease.isHeld())) {
        const result = await transaction.commit();
        succeeded = result.status === "committed";
        if (succeeded) this.#lastError = null;
        else if (result.status === "error") this.#reportError(result.error.message);
      }
    } catch {
      // The connection was closed. The keys are compared again after the delay.
    }
    if (!succeeded) this.#retryAt = performance.now() + RETRY_DELAY_MS;
    this.#writesInFlight--;
    this.#onWritten();
  }

  #reportError(error: string): void {
    if (error !== this.#lastError) this.#onError?.(`cannot publish the controller's status in NB: ${error}`);
    this.#lastError = error;
  }
}
