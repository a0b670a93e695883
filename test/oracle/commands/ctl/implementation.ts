// One side of a differential test: either OVN's programs or this project's programs. Each side has its own
// servers.

import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { ServerProcess } from "#client/src/testing/server-process";
import { makeTempDirectory, runProgram } from "#client/test/fixtures/index";
import { programCommand } from "#test/harness/programs/built-programs";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import type { IcDatabaseKind } from "./fixture.ts";
import { databases, getFixtureOperations, getFixtureTables } from "./fixture.ts";
import type { ReleaseFiles } from "./release.ts";
import type { CtlResult } from "./result.ts";
import { normalizeResult } from "./result.ts";
import { RpcConnection } from "./rpc.ts";

/** A program's output and exit status. */
export type CtlOutput = Omit<CtlResult, "contents">;

/** Runs a command line to completion. */
export type CtlRunner = (
  which: IcDatabaseKind,
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
) => Promise<CtlOutput>;

/** Returns a runner for the programs of an OVN release. */
export function createUpstreamRunner(files: ReleaseFiles): CtlRunner {
  return (which, args, environment) =>
    run([files.program(databases[which].program), ...args], environment, databases[which].program);
}

/** Runs this project's built programs. */
export const builtProgramRunner: CtlRunner = (which, args, environment) =>
  run([...programCommand(databases[which].program), ...args], environment);

/** A program and two databases. The databases are reset to the fixture data for each command. */
export class CtlImplementation {
  readonly #release: OvnRelease;
  readonly #runner: CtlRunner;
  readonly #directory = makeTempDirectory();
  readonly #server: ServerProcess;
  #rpc: RpcConnection | undefined;
  /** The initial dump of each database. */
  readonly #initial = new Map<IcDatabaseKind, string>();

  constructor(release: OvnRelease, files: ReleaseFiles, runner: CtlRunner) {
    this.#release = release;
    this.#runner = runner;
    const args = [`--remote=punix:${this.#socket}`, `--unixctl=${this.#path("ctl")}`, "-vsyslog:off"];
    const files_ = (["nb", "sb"] as const).map((which) => this.#path(which));
    this.#server = new ServerProcess(files.program("ovsdb-server"), [...args, ...files_], this.#path("log"));
  }

  /** Starts the server and fills the databases. */
  async start(files: ReleaseFiles): Promise<void> {
    for (const which of ["nb", "sb"] as const) {
      const schema = files.schema(databases[which].schema);
      await runProgram(files.program("ovsdb-tool"), ["create", this.#path(which), schema]);
    }
    await this.#server.start([{ path: this.#socket }]);
    this.#rpc = new RpcConnection(`unix:${this.#socket}`);
    for (const which of ["nb", "sb"] as const) {
      await this.#fill(which);
      this.#initial.set(which, (await this.#dump(which)).join("\n"));
    }
  }

  async stop(): Promise<void> {
    this.#rpc?.close();
    await this.#server.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async answer(
    which: IcDatabaseKind,
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<CtlResult> {
    const ended = await this.#runner(which, args, {
      PATH: process.env.PATH ?? "",
      [databases[which].variable]: `unix:${this.#socket}`,
      OVN_RUNDIR: this.#directory,
      ...environment,
    });
    const contents = await this.#dump(which);
    if (contents.join("\n") !== this.#initial.get(which)) await this.#reset(which);
    return normalizeResult({ ...ended, contents });
  }

  get #socket(): string {
    return this.#path("sock");
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  async #transact(which: IcDatabaseKind, operations: readonly object[]): Promise<unknown[]> {
    if (this.#rpc === undefined) throw new Error("not started");
    return await this.#rpc.transact(databases[which].database, operations);
  }

  /** Returns one line per row. */
  async #dump(which: IcDatabaseKind): Promise<string[]> {
    const tables = getFixtureTables(which, this.#release);
    const results = await this.#transact(
      which,
      tables.map((table) => ({ op: "select", table, where: [] })),
    );
    const rows = tables.flatMap((table, index) => formatRows(table, results[index]));
    return rows.map((row) => removeDanglingReferences(row, rows)).sort();
  }

  async #reset(which: IcDatabaseKind): Promise<void> {
    const tables = getFixtureTables(which, this.#release);
    await this.#transact(
      which,
      tables.map((table) => ({ op: "delete", table, where: [] })),
    );
    // Use a separate transaction: a UUID cannot be reused in the transaction that deletes its row.
    await this.#fill(which);
  }

  async #fill(which: IcDatabaseKind): Promise<void> {
    await this.#transact(which, getFixtureOperations(which, this.#release));
  }
}

/** @param argv0 the program name. OVN's programs print this name in getopt_long(3) errors. */
function run(
  command: readonly string[],
  environment: Readonly<Record<string, string>>,
  argv0?: string,
): Promise<CtlOutput> {
  const [program = "", ...args] = command;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env: environment, stdio: ["ignore", "pipe", "pipe"], argv0 });
    const texts = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].setEncoding("utf8").on("data", (text: string) => {
        texts[name] += text;
      });
    }
    // Test cases that are expected to block use the -t option.
    const impatient = setTimeout(() => child.kill("SIGKILL"), 20_000);
    child.once("error", reject);
    child.once("close", (code, signal) => {
      clearTimeout(impatient);
      // The -t option ends a program with SIGALRM.
      if (signal !== null && signal !== "SIGALRM")
        reject(new Error(`${JSON.stringify(command)} was ended by ${signal}: ${texts.stderr}`));
      else resolve({ ...texts, status: signal === null ? (code ?? -1) : 128 + constants.signals[signal] });
    });
  });
}

/**
 * Removes weak references to deleted rows. ovsdb-server may or may not clear these references, depending on
 * the order of operations in the transaction. That order is unspecified.
 */
function removeDanglingReferences(row: string, rows: readonly string[]): string {
  return row.replace(/(\["encap",)\["uuid",("[^"]+")\]/, (reference, column, uuid) =>
    rows.some((other) => other.startsWith("Encap ") && other.includes(`["_uuid",["uuid",${uuid}]]`))
      ? reference
      : `${column}["set",[]]`,
  );
}

function formatRows(table: string, result: unknown): string[] {
  if (typeof result !== "object" || result === null || !("rows" in result) || !Array.isArray(result.rows)) {
    throw new Error(`no rows of ${table} in ${JSON.stringify(result)}`);
  }
  return result.rows.map((row: object) => {
    const columns = Object.entries(row).filter(([name]) => name !== "_version");
    return `${table} ${JSON.stringify(columns.sort(([left], [right]) => (left < right ? -1 : 1)))}`;
  });
}
