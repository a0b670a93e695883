/** The databases and northd processes of a fault test, with direct connections for assertions. */
import type { JsonValue } from "ovsdb-client-ts";
import { Controller } from "#core/sync/controller/controller";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { listPendingWrites } from "../controllers.ts";
import { DatabaseClients } from "../databases/database-clients.ts";
import { getSandboxRemotes, getZoneRemotes, toDatabaseName } from "../databases/names.ts";
import { diffRows, normalizeContents } from "../databases/normalize.ts";
import type { JsonRow } from "../databases/transact.ts";
import { expectEventually, pauseBetweenPolls } from "../wait.ts";
import { SCHEMA_DIRECTORY } from "./controller-under-test.ts";
import type { Northd } from "./northd.ts";
import { startNorthd } from "./northd.ts";

export const ZONES = ["az1", "az2"] as const;
export const DATABASES = ["ic.nb", "ic.sb", "az1.nb", "az1.sb", "az2.nb", "az2.sb"] as const;

/** An IC database or a zone's database. */
export type FaultDatabaseId = (typeof DATABASES)[number];
export type FaultZoneName = (typeof ZONES)[number];

/** Time allowed for recovery from a fault. */
const CONVERGENCE_TIMEOUT_MS = 40_000;

export class FaultDeployment {
  readonly sandbox: Sandbox;
  readonly #databases: DatabaseClients;
  readonly #northds = new Map<string, Northd>();
  #lastMissing: string[] = [];

  private constructor(sandbox: Sandbox, externalDatabases: ReadonlyMap<FaultDatabaseId, string>) {
    this.sandbox = sandbox;
    this.#databases = new DatabaseClients(new Map([...getSandboxRemotes(sandbox), ...externalDatabases]));
  }

  /**
   * Starts the deployment. Each database in `externalDatabases` is used instead of the corresponding sandbox
   * database.
   */
  static async start(
    externalDatabases: ReadonlyMap<FaultDatabaseId, string> = new Map(),
  ): Promise<FaultDeployment> {
    const sandbox = await startSandbox({
      azs: ZONES,
      routes: true,
      northd: false,
      schemas: SCHEMA_DIRECTORY,
    });
    const deployment = new FaultDeployment(sandbox, externalDatabases);
    try {
      await Promise.all(
        [...externalDatabases].map(([database, remote]) => initializeDatabase(sandbox, database, remote)),
      );
      for (const zone of ZONES) {
        const { nb, sb } = deployment.remotes(zone);
        deployment.#northds.set(zone, await startNorthd(zone, sandbox.dir, nb, sb));
      }
      return deployment;
    } catch (error) {
      await deployment.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await this.#databases.close();
    await Promise.all([...this.#northds.values()].map((northd) => northd.stop()));
    await this.sandbox.stop();
  }

  remote(database: FaultDatabaseId): string {
    return this.#databases.remote(database);
  }

  /** Returns the remotes that connect directly to a zone's databases, bypassing the proxies. */
  remotes(zone: FaultZoneName) {
    return getZoneRemotes(zone, (database) => this.remote(database));
  }

  /** Returns the server process of a sandbox database. */
  server(database: FaultDatabaseId): SandboxProcess {
    const name = database.startsWith("ic.") ? database.replace(".", "-") : database.replace(".", "/");
    const process = this.sandbox.processes.get(name);
    if (process === undefined) throw new Error(`no server for ${database}`);
    return process;
  }

  /**
   * Restarts a zone's northd, so that northd's reconnect backoff of up to 8 s does not count toward the
   * recovery time.
   */
  async restartNorthd(database: FaultDatabaseId): Promise<void> {
    await this.#northds.get(database.slice(0, -3))?.restart();
  }

  /** Returns the file of a sandbox database. */
  file(database: FaultDatabaseId): string {
    return this.#databases.file(database);
  }

  /** Sends RFC 7047 operations, and retries if the connection is lost. */
  transact(database: FaultDatabaseId, operations: readonly JsonValue[]): Promise<JsonRow[]> {
    return this.#databases.transact(database, operations);
  }

  /** Returns all rows of a table. */
  select(database: FaultDatabaseId, table: string): Promise<JsonRow[]> {
    return this.#databases.select(database, table);
  }

  /** Returns the rows of all databases, normalized by `normalizeContents`. */
  async rows(): Promise<string[]> {
    return normalizeContents(await this.#databases.dumpContents());
  }

  /** Waits until every northd has processed NB. */
  waitForNorthd(): Promise<void> {
    return this.#databases.waitForNorthd(ZONES);
  }

  /**
   * Waits until the databases have the expected rows and a full reconciliation would write nothing.
   *
   * @returns the elapsed time in milliseconds.
   * @throws Error on timeout. The message lists the remaining differences.
   */
  async waitForConvergence(
    expected: () => Promise<readonly string[]>,
    timeoutMs = CONVERGENCE_TIMEOUT_MS,
  ): Promise<number> {
    const startedAt = performance.now();
    const observers = ZONES.map((zone) => this.#startObserver(zone));
    try {
      for (let missing: string[] = []; performance.now() - startedAt < timeoutMs; ) {
        missing = await this.#listPendingWrites(observers);
        if (missing.length === 0) missing = await this.#diffWithExpected(expected);
        if (missing.length === 0) {
          await this.waitForNorthd();
          const all = [
            ...(await this.#listPendingWrites(observers)),
            ...(await this.#diffWithExpected(expected)),
          ];
          if (all.length === 0) return performance.now() - startedAt;
        }
        this.#lastMissing = missing;
        await pauseBetweenPolls(startedAt);
      }
      throw new Error(`not converged after ${timeoutMs} ms:\n${this.#lastMissing.slice(0, 20).join("\n")}`);
    } finally {
      await Promise.all(observers.map((observer) => observer.close()));
    }
  }

  /** Waits until a full reconciliation of one zone would write nothing. */
  async waitForIdle(zone: FaultZoneName): Promise<void> {
    const observer = this.#startObserver(zone);
    try {
      await expectEventually(() => this.#listPendingWrites([observer]), []);
    } finally {
      await observer.close();
    }
  }

  async #diffWithExpected(expected: () => Promise<readonly string[]>): Promise<string[]> {
    return diffRows(await this.rows(), await expected(), ["too much", "missing"]);
  }

  #startObserver(zone: FaultZoneName): Controller {
    const observer = new Controller({ remotes: this.remotes(zone), rules: CONTROLLER_RULES, readOnly: true });
    observer.start();
    return observer;
  }

  async #listPendingWrites(observers: readonly Controller[]): Promise<string[]> {
    await Promise.all(
      observers.map((observer) =>
        observer.waitUntil(
          () => observer.state !== "connecting",
          AbortSignal.timeout(CONVERGENCE_TIMEOUT_MS),
        ),
      ),
    );
    return observers.flatMap((observer) => listPendingWrites(observer, { leader: true }));
  }
}

/** Initializes an external database in the same way as a sandbox database. */
async function initializeDatabase(
  sandbox: Sandbox,
  database: FaultDatabaseId,
  remote: string,
): Promise<void> {
  const db = `--db=${remote}`;
  const routes = ["options:ic-route-adv=true", "options:ic-route-learn=true"];
  switch (toDatabaseName(database)) {
    case "nb":
      await sandbox.run("ovn-nbctl", [
        db,
        "set",
        "NB_Global",
        ".",
        `name=${database.slice(0, -3)}`,
        ...routes,
      ]);
      break;
    case "sb":
      await sandbox.run("ovn-sbctl", [db, "init"]);
      break;
    case "icNb":
      await sandbox.run("ovn-ic-nbctl", [db, "init"]);
      break;
    case "icSb":
      await sandbox.run("ovn-ic-sbctl", [db, "init"]);
  }
}
