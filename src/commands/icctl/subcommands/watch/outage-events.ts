import type { ChangeEvent } from "#analysis/events/index";
import { SCHEMAS } from "#core/model/index";
import type { ReplicatedDatabase } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

/**
 * The minimum duration of an outage before it is reported. Shorter outages, such as those caused by a leader
 * election, are not reported.
 */
const OUTAGE_GRACE_MS = 3000;

/** Generates events when a database has been unreachable for a while, and when it recovers. */
export class OutageEventSource {
  readonly #databases: readonly ReplicatedDatabase[];
  /** Current outages. `since` is on the clock of `performance.now`. */
  readonly #outages = new Map<ReplicatedDatabase, { readonly since: number; reported: boolean }>();

  /**
   * @param databases the databases whose outages are reported. Databases without a configured endpoint are
   * ignored.
   */
  constructor(databases: readonly ReplicatedDatabase[]) {
    this.#databases = databases.filter(({ isConfigured }) => isConfigured);
  }

  /** Returns the outage and recovery events that should be reported now, with the timestamp `at`. */
  poll(at: string, deployment: DeploymentState): ChangeEvent[] {
    const now = performance.now();
    return this.#databases.flatMap((database): ChangeEvent[] => {
      const { unavailableReason, zone, database: name } = database;
      const outage = this.#outages.get(database);
      const dumps = zone === null ? null : deployment.dumps.zones[zone];
      const owner =
        [...deployment.zones.values()].find((candidate) => !isPeer(candidate) && candidate.dumps === dumps)
          ?.name ?? null;
      const event = { at, kind: "database", zone: dumps === null ? null : owner } as const;
      if (unavailableReason === null) {
        this.#outages.delete(database);
        return outage?.reported === true
          ? [{ ...event, change: "added", resources: [{ name: SCHEMAS[name].name }] }]
          : [];
      }
      const since = outage?.since ?? now;
      const isLong = now - since >= OUTAGE_GRACE_MS;
      this.#outages.set(database, { since, reported: isLong });
      if (!isLong || outage?.reported === true) return [];
      return [
        {
          ...event,
          change: "removed",
          resources: [{ name: SCHEMAS[name].name, cause: { reason: unavailableReason } }],
        },
      ];
    });
  }

  /** The time at which the next outage should be reported, on the clock of `performance.now`. */
  get nextDeadline(): number {
    const waiting = [...this.#outages.values()].filter(({ reported }) => !reported);
    return waiting.reduce(
      (first, { since }) => Math.min(first, since + OUTAGE_GRACE_MS),
      Number.POSITIVE_INFINITY,
    );
  }
}
