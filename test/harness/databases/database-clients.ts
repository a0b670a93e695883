/** Direct connections to the databases of several zones, for test setup and assertions. */
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { ConnectionError, OvsdbClient } from "ovsdb-client-ts";
import { WAIT_TIMEOUT_MS, withDeadline } from "../wait.ts";
import type { DatabaseId } from "./names.ts";
import { getSchemaName } from "./names.ts";
import type { DatabaseContents } from "./normalize.ts";
import { getComparedTables } from "./normalize.ts";
import type { JsonRow } from "./transact.ts";
import { getSelectedRows, selectAll, transact } from "./transact.ts";

export class DatabaseClients {
  readonly #remotes: ReadonlyMap<DatabaseId, string>;
  readonly #clients = new Map<DatabaseId, OvsdbClient<OvsSchema>>();

  constructor(remotes: ReadonlyMap<DatabaseId, string>) {
    this.#remotes = remotes;
  }

  get names(): readonly DatabaseId[] {
    return [...this.#remotes.keys()];
  }

  remote(database: DatabaseId): string {
    const remote = this.#remotes.get(database);
    if (remote === undefined) throw new Error(`no database ${database}`);
    return remote;
  }

  /** Returns the file of a sandbox database. */
  file(database: DatabaseId): string {
    return getDatabaseFile(this.remote(database));
  }

  /**
   * Sends RFC 7047 operations, and retries if the connection is lost.
   *
   * @throws Error on timeout, or if an operation fails.
   */
  async transact(database: DatabaseId, operations: readonly JsonValue[]): Promise<JsonRow[]> {
    const client = this.#client(database);
    // An operation `wait` must be able to report its own timeout first.
    const timeoutMs = 2 * WAIT_TIMEOUT_MS;
    const startedAt = performance.now();
    for (;;) {
      try {
        return await withDeadline(
          transact(client, operations),
          `${database} replies to a transaction`,
          timeoutMs,
        );
      } catch (error) {
        if (!(error instanceof ConnectionError) || client.session.state === "closed") throw error;
        if (performance.now() - startedAt > timeoutMs) throw error;
      }
    }
  }

  /** Returns all rows of a table. */
  async select(database: DatabaseId, table: string): Promise<JsonRow[]> {
    const [result] = await this.transact(database, [selectAll(table)]);
    return getSelectedRows(result);
  }

  /** Returns the tables in the server's schema. */
  async listTables(database: DatabaseId): Promise<readonly string[]> {
    const client = this.#client(database);
    await withDeadline(client.ready(), `${database} is connected`);
    return [...client.serverSchema.tables.keys()];
  }

  /** Returns the rows that tests use to compare two deployments. */
  async dumpContents(names: readonly DatabaseId[] = this.names): Promise<DatabaseContents> {
    const entries = names.map(async (database) => {
      const known = new Set(await this.listTables(database));
      const tables = Object.keys(getComparedTables(database)).filter((table) => known.has(table));
      const results = await this.transact(database, tables.map(selectAll));
      return [database, new Map(tables.map((table, i) => [table, getSelectedRows(results[i])]))] as const;
    });
    return new Map(await Promise.all(entries));
  }

  /** Waits for a reply from the server of each database. */
  async ping(names: readonly DatabaseId[]): Promise<void> {
    await Promise.all(names.map((database) => this.transact(database, [])));
  }

  /** Waits until each zone's northd has processed NB, like `--wait=sb`. */
  async waitForNorthd(zones: Iterable<string>): Promise<void> {
    await Promise.all([...zones].map((zone) => this.#waitForZoneNorthd(`${zone}.nb`)));
  }

  async #waitForZoneNorthd(database: DatabaseId): Promise<void> {
    const common = { table: "NB_Global", where: [] };
    const select = { op: "select", ...common, columns: ["nb_cfg", "sb_cfg"] };
    const numbers = async (before: JsonValue): Promise<Readonly<Record<string, JsonValue>>> => {
      const [, result] = await this.transact(database, [before, select]);
      return getSelectedRows(result)[0] ?? {};
    };
    const requested = await numbers({ op: "mutate", ...common, mutations: [["nb_cfg", "+=", 1]] });
    let done = requested.sb_cfg;
    // Other clients also increment nb_cfg, so northd may skip the requested value.
    while (Number(done) < Number(requested.nb_cfg)) {
      const rows = [{ sb_cfg: done ?? 0 }];
      const wait = {
        op: "wait",
        ...common,
        columns: ["sb_cfg"],
        until: "!=",
        rows,
        timeout: WAIT_TIMEOUT_MS,
      };
      done = (await numbers(wait)).sb_cfg;
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  #client(database: DatabaseId): OvsdbClient<OvsSchema> {
    const known = this.#clients.get(database);
    if (known !== undefined) return known;
    const client = new OvsdbClient({
      remotes: this.remote(database),
      database: getSchemaName(database),
      backoff: { min: 20, max: 100 },
    });
    client.start();
    this.#clients.set(database, client);
    return client;
  }
}

/** Returns the database file for a sandbox remote. */
export function getDatabaseFile(remote: string): string {
  return remote.replace(/^unix:(.*)\.sock$/, "$1.db");
}
