/** Four ovsdb-server databases that are populated once and copied for each run. */
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Transaction } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { Server } from "ovsdb-client-ts/testing";
import { startStandalone } from "ovsdb-client-ts/testing";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/tables/databases";
import type { DatabaseName } from "#core/util/default-remotes";
import { SCHEMA_FILES } from "#test/harness/databases/names";
import type { Dataset } from "./dataset.ts";
import { generateRows } from "./dataset.ts";

const ROWS_PER_TRANSACTION = 5000;

export type Servers = Readonly<Record<DatabaseName, Server>> & {
  /** An IC-SB relay. It is needed only by controller variants that read from a relay. */
  readonly icSbRelay?: Server;
};
export type Clients = Readonly<Record<DatabaseName, OvsdbClient>>;

/** Populated database files. */
export class DatabaseTemplate {
  readonly #directory: string;
  readonly #schemas: string;

  private constructor(directory: string, schemas: string) {
    this.#directory = directory;
    this.#schemas = schemas;
  }

  /** @param schemas the schema directory of the program being measured */
  static async make(dataset: Dataset, schemas: string): Promise<DatabaseTemplate> {
    const directory = mkdtempSync("/tmp/ov-bench-");
    const template = new DatabaseTemplate(directory, schemas);
    const servers = await template.#start(() => undefined);
    const clients = await connectAll(servers);
    for (const name of DATABASE_NAMES) await populateDatabase(clients[name], generateRows(dataset), name);
    await closeAll(clients);
    for (const name of DATABASE_NAMES) {
      await servers[name].appctl("ovsdb-server/compact");
      copyFileSync(join(servers[name].dir, "s.db"), join(directory, `${name}.db`));
    }
    await stopAll(servers);
    return template;
  }

  /** Starts servers on copies of the files. */
  start(extraArgs?: readonly string[]): Promise<Servers> {
    return this.#start((name) => join(this.#directory, `${name}.db`), extraArgs);
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true });
  }

  async #start(
    original: (name: DatabaseName) => string | undefined,
    extraArgs?: readonly string[],
  ): Promise<Servers> {
    const started = DATABASE_NAMES.map(async (name): Promise<[DatabaseName, Server]> => {
      const schema = join(this.#schemas, `${SCHEMA_FILES[name]}.ovsschema`);
      const server = await startStandalone({ schema, extraArgs });
      const file = original(name);
      if (file !== undefined) {
        await server.kill("SIGTERM");
        copyFileSync(file, join(server.dir, "s.db"));
        await server.restart();
      }
      return [name, server];
    });
    return Object.fromEntries(await Promise.all(started)) as Record<DatabaseName, Server>;
  }
}

export async function stopAll(servers: Servers): Promise<void> {
  await Promise.all(DATABASE_NAMES.map((name) => servers[name].stop()));
}

/** Connects the clients that make changes and observe their effects. */
export async function connectAll(servers: Servers): Promise<Clients> {
  const entries = DATABASE_NAMES.map(async (name): Promise<[DatabaseName, OvsdbClient]> => {
    const options = { remotes: servers[name].remote, database: SCHEMAS[name].name };
    return [name, await OvsdbClient.connect(options)];
  });
  return Object.fromEntries(await Promise.all(entries)) as Record<DatabaseName, OvsdbClient>;
}

export async function closeAll(clients: Clients): Promise<void> {
  await Promise.all(DATABASE_NAMES.map((name) => clients[name].close()));
}

/** Commits a transaction, and throws if it fails. */
export async function commit(transaction: Transaction): Promise<void> {
  const result = await transaction.commit();
  if (result.status === "error") throw result.error;
  if (result.status !== "committed") throw new Error(`cannot commit a benchmark change: ${result.status}`);
}

async function populateDatabase(
  client: OvsdbClient,
  rows: ReturnType<typeof generateRows>,
  database: DatabaseName,
) {
  let transaction = client.transaction();
  let count = 0;
  // Each referenced row is generated before the row that refers to it. The two rows must be inserted in the
  // same transaction.
  for (const { database: where, table, uuid, row } of rows) {
    if (where !== database) continue;
    transaction.insert(table, row as never, { uuid });
    count++;
    if (count % ROWS_PER_TRANSACTION !== 0 || database === "nb") continue;
    await commit(transaction);
    transaction = client.transaction();
  }
  if (!transaction.isEmpty) await commit(transaction);
}
