/**
 * Logs database outages, with increasing intervals between warnings. The first warning is delayed so that a
 * server restart is not reported. A recovery is logged only if the outage was also logged.
 */

import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/index";
import type { DatabaseConnections } from "#core/sync/controller/index";
import { toPrintable } from "#core/util/printable";

/** Delay before each successive warning. The last delay repeats. */
const WARNING_DELAYS_MS = [5_000, 10 * 60_000, 60 * 60_000] as const;

interface Outage {
  readonly since: number;
  warningCount: number;
  timer: NodeJS.Timeout;
}

export interface OutageListener {
  readonly warn: (text: string) => void;
  readonly info: (text: string) => void;
  /** Called when an outage is first reported, and when it ends. */
  readonly changed: () => void;
}

export class OutageReporter {
  readonly #connections: DatabaseConnections;
  readonly #listener: OutageListener;
  readonly #outages = new Map<DatabaseName, Outage>();

  /** Creates the monitor. Call this immediately before starting the database connections. */
  constructor(connections: DatabaseConnections, listener: OutageListener) {
    this.#connections = connections;
    this.#listener = listener;
    for (const name of DATABASE_NAMES) {
      const { session } = connections[name].client;
      session.onStateChange((state) => {
        if (state === "up" || state === "closed") this.#endOutage(name, state);
        else this.#onDisconnected(name);
      });
    }
  }

  /** A description of each ongoing outage that has been logged, including its cause. */
  get current(): string[] {
    return DATABASE_NAMES.flatMap((name) =>
      (this.#outages.get(name)?.warningCount ?? 0) > 0
        ? `${SCHEMAS[name].name} (${this.#describeFailure(name)})`
        : [],
    );
  }

  #onDisconnected(name: DatabaseName): void {
    if (this.#outages.has(name)) return;
    const timer = setTimeout(() => this.#logOutage(name), WARNING_DELAYS_MS[0]).unref();
    this.#outages.set(name, { since: performance.now(), warningCount: 0, timer });
  }

  #logOutage(name: DatabaseName): void {
    const outage = this.#outages.get(name);
    if (outage === undefined) return;
    outage.warningCount++;
    const pause = WARNING_DELAYS_MS[outage.warningCount] ?? WARNING_DELAYS_MS[WARNING_DELAYS_MS.length - 1];
    outage.timer = setTimeout(() => this.#logOutage(name), pause).unref();
    const what = `${SCHEMAS[name].name} has been disconnected for ${elapsedSeconds(outage)} s (${this.#describeFailure(name)})`;
    const effect =
      name === "nb" || name === "icNb"
        ? "synchronization is suspended, except for gateway failover"
        : "synchronization and gateway failover are suspended";
    this.#listener.warn(`${what}: ${effect}`);
    if (outage.warningCount === 1) this.#listener.changed();
  }

  #endOutage(name: DatabaseName, state: "up" | "closed"): void {
    const outage = this.#outages.get(name);
    if (outage === undefined) return;
    clearTimeout(outage.timer);
    this.#outages.delete(name);
    if (outage.warningCount === 0 || state === "closed") return;
    this.#listener.info(`${SCHEMAS[name].name} reconnected after ${elapsedSeconds(outage)} s`);
    this.#listener.changed();
  }

  #describeFailure(name: DatabaseName): string {
    // The failure may quote untrusted text from the server.
    return toPrintable(this.#connections[name].failure ?? "no reply yet");
  }
}

function elapsedSeconds({ since }: Outage): number {
  return Math.round((performance.now() - since) / 1000);
}
