/**
 * A lab is a set of zones with real databases and a real northd. The databases are reset between scenarios,
 * because that is faster than starting new servers. Each scenario starts new controllers, which are instances
 * of either OVN's ovn-ic or this project's in-process controller.
 */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { JsonValue } from "ovsdb-client-ts";
import { shareTls } from "#core/connection/remotes";
import type { DatabaseName } from "#core/model/tables/databases";
import { Controller } from "#core/sync/controller/controller";
import type { PlannedTransaction } from "#core/sync/plan/work-item";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import { simulate } from "#core/sync/simulation/index";
import { getZoneEnv } from "#sandbox/environment";
import type { Sandbox, SandboxOptions, SandboxZone } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { splitCommandLine } from "../command-line.ts";
import { describePlan, listPendingWrites, waitForReplicas } from "../controllers.ts";
import { DatabaseClients } from "../databases/database-clients.ts";
import type { DatabaseId } from "../databases/names.ts";
import {
  GLOBAL_TABLES,
  getDatabaseZone,
  getSandboxRemotes,
  getZoneRemotes,
  toDatabaseName,
} from "../databases/names.ts";
import type { DatabaseContents } from "../databases/normalize.ts";
import { normalizeContents } from "../databases/normalize.ts";
import { getRowUuid, ovsdbMap, ovsdbSet } from "../databases/transact.ts";
import { WAIT_TIMEOUT_MS, waitUntil } from "../wait.ts";
import { PersistentShell } from "./persistent-shell.ts";
import { UpstreamDaemon } from "./upstream-daemon.ts";

export type ControllerImplementation = "ovn-ic-tools" | "upstream";

/**
 * The maximum number of times to check whether OVN's ovn-ic has stopped changing the databases. One check is
 * normally enough.
 */
const MAX_UPSTREAM_SETTLE_ROUNDS = 20;
const CTL_PROGRAMS: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nbctl",
  sb: "ovn-sbctl",
  icNb: "ovn-ic-nbctl",
  icSb: "ovn-ic-sbctl",
};
/** The tables that configure the restricted listeners. A reset keeps their rows. */
const RBAC_TABLES = new Set(["Connection", "RBAC_Role", "RBAC_Permission"]);
/** SB tables that northd does not populate. */
const SB_TABLES = new Set([
  "Chassis",
  "Chassis_Private",
  "Encap",
  "Learned_Route",
  "Service_Monitor",
  "MAC_Binding",
]);

/**
 * The number of synchronization steps (barriers) between two samples of database activity. Each barrier waits
 * for a reply from every server, and then makes OVN's ovn-ic run its main loop several times.
 *
 * After a server executes a request, it may send up to two more replies before it sends the resulting
 * updates. The number of barriers allows for this delay. Two equal samples therefore mean that no work is in
 * progress.
 */
const SETTLE_BARRIERS = 4;
const MAIN_LOOP_ITERATIONS = 3;

export class Lab {
  readonly sandbox: Sandbox;
  readonly #zones: readonly string[];
  /** The zones used by the current scenario. */
  #active: readonly string[];
  /** Whether comparisons include the columns that only newer OVN releases write. */
  readonly newer: boolean;
  readonly #databases: DatabaseClients;
  readonly #controllers: Controller[] = [];
  /** The read-only controllers of `dryRun`, keyed by zone. Following updates is cheaper than reconnecting. */
  readonly #readers = new Map<string, Controller>();
  #written: string[] = [];
  readonly #upstreamDaemons: UpstreamDaemon[] = [];
  /** The sandboxes that host the zones. The first sandbox also hosts the IC databases. */
  readonly #sandboxes: readonly Sandbox[];
  readonly #shells: ReadonlyMap<Sandbox, PersistentShell>;

  private constructor(sandboxes: readonly [Sandbox, ...Sandbox[]], newer: boolean) {
    [this.sandbox] = sandboxes;
    this.#sandboxes = sandboxes;
    this.#shells = new Map(sandboxes.map((sandbox) => [sandbox, createShell(sandbox)]));
    this.#zones = sandboxes.flatMap(({ azs }) => [...azs.keys()]);
    this.newer = newer;
    this.#active = this.#zones;
    // All zones use the IC databases of the first sandbox.
    this.#databases = new DatabaseClients(
      new Map(sandboxes.toReversed().flatMap((sandbox) => [...getSandboxRemotes(sandbox)])),
    );
  }

  /**
   * Starts a lab. The `others` parameter configures additional sandboxes whose zones run a different OVN
   * release. The IC databases of those sandboxes are not used.
   */
  static async start(options: SandboxOptions, newer = true, others: SandboxOptions[] = []): Promise<Lab> {
    return new Lab(await Promise.all([startSandbox(options), ...others.map(startSandbox)]), newer);
  }

  async stop(): Promise<void> {
    await this.stopControllers();
    await Promise.all([...this.#readers.values()].map((reader) => reader.close()));
    await Promise.all([...this.#shells.values()].map((shell) => shell.stop()));
    await this.#databases.close();
    await Promise.all(this.#sandboxes.map((sandbox) => sandbox.stop()));
  }

  /** Starts a controller in every zone for which `getImplementation` does not return null. */
  async startControllers(
    getImplementation: (zone: string) => ControllerImplementation | null,
  ): Promise<void> {
    this.#written = [];
    await Promise.all(
      this.#active.map(async (zone) => {
        const implementation = getImplementation(zone);
        if (implementation === "upstream") this.#upstreamDaemons.push(await this.#startUpstream(zone));
        else if (implementation !== null) this.#controllers.push(this.#startController(zone));
      }),
    );
  }

  #findSandbox(zone: string): Sandbox {
    const home = this.#sandboxes.find(({ azs }) => azs.has(zone));
    if (home === undefined) throw new Error(`no zone ${zone}`);
    return home;
  }

  findZone(zone: string): SandboxZone {
    const sandboxZone = this.#findSandbox(zone).azs.get(zone);
    if (sandboxZone === undefined) throw new Error(`no zone ${zone}`);
    return sandboxZone;
  }

  /**
   * Returns the shell that runs programs from a zone's OVN release. If `zone` is null, the shell uses the
   * same release as the IC databases.
   */
  #shell(zone: string | null): PersistentShell {
    const shell = this.#shells.get(zone === null ? this.sandbox : this.#findSandbox(zone));
    if (shell === undefined) throw new Error(`no shell for ${zone}`);
    return shell;
  }

  /** Starts ovn-ic from the zone's OVN release, and waits until the zone is registered. */
  async #startUpstream(zone: string): Promise<UpstreamDaemon> {
    const { dir, nb, sb } = this.findZone(zone);
    const { icNb, icSb } = this.sandbox;
    const databases = [`--ovnnb-db=${nb}`, `--ovnsb-db=${sb}`, `--ic-nb-db=${icNb}`, `--ic-sb-db=${icSb}`];
    const controller = await UpstreamDaemon.start(
      this.#shell(zone),
      ["ovn-ic", ...databases],
      join(dir, "ovn-ic"),
    );
    // ovn-ic 23.03 occasionally goes idle before it has registered its zone, and continues when it is woken.
    await waitUntil(async () => {
      await controller.runMainLoop(1);
      const zones = await this.#databases.select("ic.sb", "Availability_Zone");
      return zones.some(({ name }) => name === zone);
    }, `the registration of zone ${zone}`);
    return controller;
  }

  /** Runs ovn-trace from the zone's OVN release once, and returns the actions that change or output the packet. */
  trace(zone: string, microflow: string): Promise<string> {
    return this.#shell(zone).run(["ovn-trace", `--db=${this.findZone(zone).sb}`, "--minimal", microflow]);
  }

  /** Starts ovn-trace from the zone's OVN release as a daemon. The daemon reads the zone's SB only once. */
  startTracer(zone: string): Promise<UpstreamDaemon> {
    const { dir, sb } = this.findZone(zone);
    const args = ["ovn-trace", `--db=${sb}`, "--no-friendly-names"];
    return UpstreamDaemon.start(this.#shell(zone), args, join(dir, "ovn-trace"));
  }

  #startController(zone: string): Controller {
    const written = (transaction: PlannedTransaction) => this.#written.push(...describePlan([transaction]));
    const { icNb, icSb, tls } = this.sandbox.getIcAccess(zone);
    const controller = new Controller({
      remotes: { ...getZoneRemotes(zone, (database) => this.#databases.remote(database)), icNb, icSb },
      tls: shareTls(tls),
      rules: CONTROLLER_RULES,
      onCommitted: written,
      onRejected: written,
    });
    controller.start();
    return controller;
  }

  async stopControllers(): Promise<void> {
    await Promise.all([
      ...this.#controllers.splice(0).map((controller) => controller.close()),
      ...this.#upstreamDaemons.splice(0).map((daemon) => daemon.stop()),
    ]);
  }

  /**
   * Runs ctl commands, each prefixed with a database (`az1`, `az1.sb`, `ic`, `ic.sb`). Consecutive commands
   * for one database form one transaction. `{az1.sb TABLE CONDITION}` expands to the UUID of a row.
   *
   * A transaction for a zone's NB starts after the controllers have processed the earlier ones, so that the order
   * of the writes is the same in every run.
   */
  async run(commands: readonly string[]): Promise<void> {
    const batches: { database: DatabaseId; words: string[] }[] = [];
    for (const command of commands) {
      const [target = "", ...words] = splitCommandLine(await this.#expandUuidPlaceholders(command));
      const database = parseDatabaseTarget(target);
      const last = batches.at(-1);
      if (last?.database === database) last.words.push("--", ...words);
      else batches.push({ database, words });
    }
    for (const [index, { database, words }] of batches.entries()) {
      if (index > 0 && toDatabaseName(database) === "nb") await this.#waitForExchange();
      await this.#runCtl(database, words);
    }
  }

  /** Waits until the controllers have published their zones' changes, and then applied those of the others. */
  async #waitForExchange(): Promise<void> {
    const signal = AbortSignal.timeout(WAIT_TIMEOUT_MS);
    await this.#drainControllers(SETTLE_BARRIERS / 2, signal);
    await this.#drainControllers(SETTLE_BARRIERS / 2, signal);
  }

  /** Runs one ctl command, in the syntax of `run`, and returns its output. */
  query(command: string): Promise<string> {
    const [target = "", ...words] = splitCommandLine(command);
    return this.#runCtl(parseDatabaseTarget(target), words);
  }

  #runCtl(database: DatabaseId, words: readonly string[]): Promise<string> {
    const program = CTL_PROGRAMS[toDatabaseName(database)];
    const zone = getDatabaseZone(database);
    return this.#shell(zone).run([program, ...words], zone === null ? {} : getZoneEnv(this.findZone(zone)));
  }

  async #expandUuidPlaceholders(command: string): Promise<string> {
    const found = command.match(/\{(\S+) (\S+) ([^{}]+)\}/);
    if (found === null) return command;
    const [text, database = "", table = "", condition = ""] = found;
    const words = ["--bare", "--columns=_uuid", "find", table, condition];
    const uuid = await this.#runCtl(parseDatabaseTarget(database), words);
    return this.#expandUuidPlaceholders(command.replace(text, uuid.trim()));
  }

  /** Waits until northd has processed NB in `zones`, which defaults to the zones of the current scenario. */
  async waitForNorthd(zones = this.#active): Promise<void> {
    const waits = zones.map((zone) => {
      const processed = this.#databases.waitForNorthd([zone]);
      return this.#findSandbox(zone).processes.get(`${zone}/northd`)?.whileUp(processed) ?? processed;
    });
    await Promise.all(waits);
  }

  /**
   * Waits until the lab is idle. This project's controller reports when it is idle. At that point, a full
   * reconciliation must not plan any writes.
   *
   * OVN's ovn-ic is considered idle if the databases stay unchanged while northd catches up and ovn-ic's main
   * loop runs repeatedly. If ovn-ic keeps writing, the wait fails after a fixed number of checks. A count is
   * used instead of a timeout, so that the result does not depend on machine speed.
   */
  async settle(): Promise<void> {
    await this.#settle();
  }

  /** Waits until the lab is idle, and returns the contents of its databases. */
  async settledContents(): Promise<DatabaseContents> {
    return (await this.#settle()).contents ?? this.contents();
  }

  /** Implements `settle`, and returns the last sample. */
  async #settle(): Promise<ActivitySample> {
    const hasUpstream = this.#upstreamDaemons.length > 0;
    const overall = AbortSignal.timeout(WAIT_TIMEOUT_MS);
    // Run the controllers first and wait for northd afterwards, because most of the controllers' work does
    // not depend on northd.
    await this.#drainControllers(1, overall);
    let before = await this.#sampleActivity();
    for (let changes = 0; changes < MAX_UPSTREAM_SETTLE_ROUNDS || !hasUpstream; changes++) {
      // OVN's ovn-ic may need many slow iterations of this loop, so each iteration has its own timeout.
      const signal = hasUpstream ? AbortSignal.timeout(WAIT_TIMEOUT_MS) : overall;
      signal.throwIfAborted();
      await this.waitForNorthd();
      await this.#drainControllers(SETTLE_BARRIERS, signal);
      const now = await this.#sampleActivity();
      if (isSameSample(before, now)) return now;
      before = now;
    }
    throw new Error(`the databases are still changing after ${MAX_UPSTREAM_SETTLE_ROUNDS} checks`);
  }

  /**
   * Waits for pending work to finish. For OVN's ovn-ic, `barriers` is the number of synchronization steps to
   * run (see `SETTLE_BARRIERS`). For this project's controller, the method waits until the controller is
   * idle.
   */
  async #drainControllers(barriers: number, signal: AbortSignal): Promise<void> {
    for (let i = 0; this.#upstreamDaemons.length > 0 && i < barriers; i++) {
      await this.#databases.ping(this.#listActiveDatabases());
      await Promise.all(this.#upstreamDaemons.map((daemon) => daemon.runMainLoop(MAIN_LOOP_ITERATIONS)));
    }
    await Promise.all(
      this.#controllers.map(async (controller) => {
        await waitForReplicas(controller);
        await controller.waitUntil(() => controller.settled, signal);
      }),
    );
  }

  /**
   * Takes a sample of database activity. For this project's controller, the sample contains the commit
   * counts. For OVN's ovn-ic, the sample contains the database rows.
   */
  async #sampleActivity(): Promise<ActivitySample> {
    const commits = this.#controllers.map(
      ({ scheduler: { counters } }) => `${counters.committed}/${counters.refused}`,
    );
    return {
      commits: commits.join(),
      contents: this.#upstreamDaemons.length > 0 ? await this.contents() : null,
    };
  }

  /** The writes attempted by the in-process controllers since they started. */
  get written(): string[] {
    return this.#written;
  }

  /** Returns the writes that a full reconciliation would plan. */
  listPendingWrites(): string[] {
    return this.#controllers.flatMap((controller) => listPendingWrites(controller));
  }

  /**
   * Returns the operations that `ovn-icctl sync --dry-run` plans in each zone of the current scenario,
   * together with any errors.
   */
  async dryRun(): Promise<string[]> {
    const plans = this.#active.map(async (zone) => {
      const reader = this.#readers.get(zone) ?? this.#startReader(zone);
      await waitForReplicas(reader);
      const isLoaded = () => reader.state !== "connecting" && reader.caughtUp;
      await reader.waitUntil(isLoaded, AbortSignal.timeout(WAIT_TIMEOUT_MS));
      const { transactions, problems } = await simulate(reader.sources, CONTROLLER_RULES.reconcilers);
      return [...describePlan(transactions), ...problems.map(({ text }) => text)];
    });
    return (await Promise.all(plans)).flat();
  }

  #startReader(zone: string): Controller {
    const reader = new Controller({
      remotes: getZoneRemotes(zone, (database) => this.#databases.remote(database)),
      rules: { ...CONTROLLER_RULES, conditions: [] },
      readOnly: true,
    });
    reader.start();
    this.#readers.set(zone, reader);
    return reader;
  }

  #listActiveDatabases(): DatabaseId[] {
    const zones = new Set<string | null>([...this.#active, null]);
    return this.#databases.names.filter((name) => zones.has(getDatabaseZone(name)));
  }

  contents(): Promise<DatabaseContents> {
    return this.#databases.dumpContents(this.#listActiveDatabases());
  }

  /** The zones of the current scenario. */
  get activeZones(): readonly string[] {
    return this.#active;
  }

  getRemote(database: DatabaseId): string {
    return this.#databases.remote(database);
  }

  async rows(): Promise<string[]> {
    return normalizeContents(await this.contents(), this.newer);
  }

  /**
   * Empties the databases, sets the zone names, and enables route advertisement and learning. Any zone that
   * is not listed in `zones` is ignored until the next reset.
   */
  async reset(zones: readonly string[] = this.#zones): Promise<void> {
    await this.stopControllers();
    this.#active = zones;
    for (const database of this.#listActiveDatabases()) {
      const name = toDatabaseName(database);
      const tables = (await this.#databases.listTables(database)).filter(
        (table) =>
          table !== GLOBAL_TABLES[name] && !RBAC_TABLES.has(table) && (name !== "sb" || SB_TABLES.has(table)),
      );
      await this.#databases.transact(database, [
        ...tables.map((table) => ({ op: "delete", table, where: [] })),
        ...(await this.#resetGlobal(database, GLOBAL_TABLES[name])),
      ]);
    }
    await Promise.all(this.#listNorthds().map((northd) => northd.up || northd.start()));
    await this.waitForNorthd();
  }

  /** Stops ovn-northd in all zones until the next `reset`. */
  async stopNorthds(): Promise<void> {
    await Promise.all(this.#listNorthds().map((northd) => northd.stop()));
  }

  #listNorthds() {
    return this.#zones.flatMap((zone) => this.#findSandbox(zone).processes.get(`${zone}/northd`) ?? []);
  }

  async #resetGlobal(database: DatabaseId, table: string): Promise<JsonValue[]> {
    const [row] = await this.#databases.select(database, table);
    const pairs = Array.isArray(row?.options) && Array.isArray(row.options[1]) ? row.options[1] : [];
    const icOptionKeys = pairs.flatMap((pair) =>
      Array.isArray(pair) && /^(ic-|vxlan)/.test(String(pair[0])) ? [pair[0] ?? ""] : [],
    );
    const mutations: JsonValue[] = [["options", "delete", ovsdbSet(...icOptionKeys)]];
    const operations: JsonValue[] = [];
    if (table === "NB_Global") {
      mutations.push(["options", "insert", ovsdbMap({ "ic-route-adv": "true", "ic-route-learn": "true" })]);
      operations.push({ op: "update", table, where: [], row: { name: getDatabaseZone(database) ?? "" } });
    }
    const numbers = ["nb_ic_cfg", "sb_ic_cfg"].filter((column) => row !== undefined && column in row);
    if (numbers.length > 0) {
      const zeros = Object.fromEntries(numbers.map((name) => [name, 0]));
      operations.push({ op: "update", table, where: [], row: zeros });
    }
    return [...operations, { op: "mutate", table, where: [], mutations }];
  }
}

interface ActivitySample {
  readonly commits: string;
  readonly contents: DatabaseContents | null;
}

/** Returns whether two samples have the same commits and the same rows, apart from their counters. */
function isSameSample(left: ActivitySample, right: ActivitySample): boolean {
  const summarize = ({ commits, contents }: ActivitySample) => ({
    commits,
    rows: contents && normalizeContents(contents),
    uuids: new Set(
      [...(contents?.values() ?? [])].flatMap((tables) => [...tables.values()].flat()).map(getRowUuid),
    ),
  });
  return isDeepStrictEqual(summarize(left), summarize(right));
}

/** Parses a command's database prefix. A zone name without a suffix selects that zone's NB database. */
function parseDatabaseTarget(target: string): DatabaseId {
  return target.endsWith(".sb") ? `${target.slice(0, -3)}.sb` : `${target.replace(/\.nb$/, "")}.nb`;
}

/**
 * Creates a shell for a sandbox. If the sandbox uses a non-system OVN installation, the shell's PATH omits
 * the OVN programs that this package replaces.
 */
function createShell(sandbox: Sandbox): PersistentShell {
  const path = `${join(sandbox.dir, "c-bin")}:${sandbox.env.PATH ?? process.env.PATH ?? ""}`;
  return new PersistentShell({ ...process.env, ...sandbox.env, PATH: path });
}
