/** Implements `Controller.waitUntil`, and explains what a controller was waiting for when a wait timed out. */
import { onAbort } from "ovsdb-client-ts/internal";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/index";
import { isTimeoutReason } from "#core/util/abort-reason";
import { ProblemError } from "#core/util/problem";
import type { PlannedTransaction } from "../plan/index.ts";
import type { DatabaseConnections } from "./connections.ts";
import type { ControllerState } from "./options.ts";

/** The state of the controller that {@link Waiters} reads. */
export interface WaitersHost {
  readonly connections: DatabaseConnections;
  readonly commitsInFlight: ReadonlySet<PlannedTransaction>;
  getState(): ControllerState;
  isClosed(): boolean;
  /** Checks whether ports of other zones wait for a round trip to IC-NB. */
  awaitsIcNb(): boolean;
}

/** The pending calls of `Controller.waitUntil`. */
export class Waiters {
  readonly #host: WaitersHost;
  readonly #checks = new Set<() => void>();

  constructor(host: WaitersHost) {
    this.#host = host;
  }

  /** Resolves when `condition` returns true, now or in a later `notify`. `Controller.waitUntil` lists the errors. */
  async waitUntil(condition: () => boolean, signal?: AbortSignal): Promise<void> {
    if (signal?.aborted) throw this.#explainAbort(signal.reason);
    if (condition()) return;
    if (this.#host.isClosed()) throw createClosedError();
    await new Promise<void>((resolve, reject) => {
      const check = () => {
        const isMet = condition();
        if (!isMet && !this.#host.isClosed()) return;
        end();
        if (isMet) resolve();
        else reject(createClosedError());
      };
      const abort = () => {
        end();
        reject(this.#explainAbort(signal?.reason));
      };
      const end = () => {
        this.#checks.delete(check);
        leave();
      };
      this.#checks.add(check);
      const leave = onAbort(signal, abort);
    });
  }

  /** Evaluates the condition of each pending call again. */
  notify(): void {
    for (const check of [...this.#checks]) check();
  }

  /** Names the databases that are unavailable or have a request in flight, or returns "". */
  describeAwaitedDatabases(): string {
    const { commitsInFlight } = this.#host;
    const unavailable = this.listUnavailableDatabases();
    const busy = new Set([...commitsInFlight].map(({ database }) => SCHEMAS[database].name));
    if (this.#host.awaitsIcNb()) busy.add(SCHEMAS.icNb.name);
    const awaited = unavailable.length > 0 ? unavailable : [...busy];
    return awaited.length === 0 ? "" : `waiting for ${awaited.join("; ")}`;
  }

  /**
   * Describes each database whose replica is incomplete, with its last connection error. If a database has only
   * unusable remotes, waiting is futile, and the other databases are omitted.
   */
  listUnavailableDatabases(): string[] {
    const { connections } = this.#host;
    const unavailable = DATABASE_NAMES.filter((name) => !connections[name].replica.complete);
    const unusable = unavailable.filter((name) => connections[name].allRemotesUnusable);
    return (unusable.length > 0 ? unusable : unavailable).map((name) => {
      const { failure } = connections[name];
      return failure === null ? SCHEMAS[name].name : `${SCHEMAS[name].name} (${failure})`;
    });
  }

  #explainAbort(reason: unknown): unknown {
    if (!isTimeoutReason(reason)) return reason;
    const detail = this.describeAwaitedDatabases() || `in the state ${this.#host.getState()}`;
    return new ProblemError(`the controller timed out ${detail}`, { code: "timeout", cause: reason });
  }
}

function createClosedError(): ProblemError {
  return new ProblemError("the controller is closed", { code: "closed" });
}
