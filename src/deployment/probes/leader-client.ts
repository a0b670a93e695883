import { OvsdbError } from "ovsdb-client-ts";
import type { PoolLimits } from "#core/connection/connection-pool";
import type { DatabaseServers, ProbeLimits } from "#core/connection/database-servers";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { LeaderError } from "#core/connection/leader-error";
import type { ControlClient } from "#core/connection/probe-schemas";
import { isLeader } from "#core/connection/server-connection";
import { DATABASE_LABELS } from "#core/model/index";
import type { DatabaseName } from "#core/util/default-remotes";

/** Finds a database's leader on first use, and again after its connection was lost. */
export class LeaderClient<D extends DatabaseName> {
  /** The database's name in messages, such as `IC-SB`. */
  readonly label: string;
  readonly limits: ProbeLimits;
  /** When a connection was last lost or replaced, on the clock of `performance.now`. */
  changedAt = Number.NEGATIVE_INFINITY;
  readonly #servers: DatabaseServers | null;
  readonly #fault: Promise<string | null> | null;
  #current: Promise<ControlClient<D>> | null = null;
  #attempts = 0;

  /**
   * @param endpoint null if the database is not configured
   * @param fault resolves to the reason for not looking for a leader at all, or to null
   */
  constructor(
    database: D,
    endpoint: DatabaseEndpoint | null,
    { pool, timeout, signal }: PoolLimits,
    fault: Promise<string | null> | null = null,
  ) {
    this.label = DATABASE_LABELS[database];
    this.limits = { timeout, signal };
    this.#servers = endpoint && pool.getServers(database, endpoint);
    this.#fault = fault;
    this.#servers?.refresh();
  }

  /** See `DatabaseServers.waitForCommands`. */
  async waitForCommands(): Promise<void> {
    await this.#servers?.waitForCommands(this.limits);
  }

  /** Runs `work` on the leader's connection. @throws LeaderError instead of an `OvsdbError` */
  async run<R>(work: (client: ControlClient<D>) => Promise<R>): Promise<R> {
    this.#current ??= this.#findLeader();
    const current = this.#current;
    let client: ControlClient<D> | undefined;
    try {
      client = await current;
      return await work(client);
    } catch (error) {
      if (this.limits.signal?.aborted) throw new LeaderError(`${this.label}: the probe was cancelled`, false);
      const isLost = client?.connected === false;
      if (isLost) this.changedAt = performance.now();
      const failure =
        error instanceof OvsdbError ? new LeaderError(`${this.label}: ${error.message}`, isLost) : error;
      if (failure instanceof LeaderError && failure.isTransient && this.#current === current)
        this.#current = null;
      throw failure;
    }
  }

  async #findLeader(): Promise<ControlClient<D>> {
    const [{ label }, servers] = [this, this.#servers];
    if (servers === null) throw new LeaderError(`${label} is not configured`, false, "configure its remote");
    const fault = await this.#fault;
    if (fault !== null) throw new LeaderError(`${label} ${fault}`, false);
    const isReconnect = this.#attempts++ > 0;
    const client = await servers.findClient(isLeader, this.limits);
    if (client !== null) {
      if (isReconnect) this.changedAt = performance.now();
      // The cast is safe because the client was created from this database's probe schema.
      return client as unknown as ControlClient<D>;
    }
    const models = servers.servers.flatMap(({ state }) => state?.model ?? []);
    if (models.length > 0 && models.every((model) => model === "relay")) {
      const hint = "connect to the database's servers instead of a relay";
      throw new LeaderError(`${label} is reached through a relay, which has its own locks`, false, hint);
    }
    const isElection = servers.connections.length > 1 && models.length > 0;
    if (isElection) throw new LeaderError(`${label} has no leader among ${servers.endpoint.remotes}`, true);
    throw new LeaderError(`${label}: ${servers.createFailure().message}`, false);
  }
}
