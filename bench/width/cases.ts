/** The kinds of measurement in the `width` benchmark. */
import type { Command } from "commander";
import { createProgram } from "#commands/icctl/program";
import { SUBCOMMANDS } from "#commands/icctl/subcommands";
import type { Usage } from "../ctl/measure.ts";
import { readUsage, withMonitor } from "../large-zone/commands.ts";
import type { Target } from "./target.ts";

/** The snapshot of the current stage, which the rows with `--from` read. */
export const STAGE_SNAPSHOT = "current.snap";

/** The cost of one row of the table. The CPU time is infinite if the program was stopped at the time limit. */
export type Cost = Pick<Usage, "cpuSeconds" | "memory">;

/** One or more rows of the table that are measured together. */
export interface Case {
  /** The subcommand, such as `az drain`, or `library`. */
  readonly subcommand: string;
  readonly labels: readonly string[];
  /**
   * Returns a cost for each label.
   *
   * @throws Error if a program fails.
   */
  measure(target: Target): Promise<readonly Cost[]>;
}

/** Returns the options of each command that has an action, by full name. A parent such as `az` has none. */
function listActions(command: Command, name: string): [string, string[]][] {
  const options = command.options.flatMap(({ long }) => long ?? []);
  const children = command.commands.flatMap((child) => listActions(child, `${name} ${child.name()}`));
  return children.length > 0 && options.length === 0 ? children : [[name, options], ...children];
}

async function readCommandTree(): Promise<ReadonlyMap<string, readonly string[]>> {
  const actions: [string, string[]][] = [];
  for (const [name, subcommand] of Object.entries(SUBCOMMANDS)) {
    const [command] = subcommand.load === undefined ? [] : (await createProgram(subcommand)).commands;
    if (command === undefined) actions.push([name, []]);
    else actions.push(...listActions(command, name));
  }
  return new Map(actions);
}

/** The long options of each subcommand. `nbctl` and `sbctl` count as one subcommand each. */
export const COMMAND_TREE = await readCommandTree();

function findSubcommandName(line: string): string {
  const name = [...COMMAND_TREE.keys()].findLast((candidate) => `${line} `.startsWith(`${candidate} `));
  if (name === undefined) throw new Error(`"${line}" is not a subcommand of ovn-icctl`);
  return name;
}

/**
 * Defines one run of `ovn-icctl`.
 *
 * @param prepare runs before each measurement
 */
export function defineCommand(
  line: string,
  exitStatus = 0,
  prepare?: (target: Target) => Promise<unknown>,
): Case {
  return {
    subcommand: findSubcommandName(line),
    labels: [line],
    async measure(target) {
      await prepare?.(target);
      return [await target.measureCommand(line, exitStatus)];
    },
  };
}

/** Defines a run of `ovn-icctl`, and further runs with `--json` and with `--from` if the subcommand has them. */
export function defineVariants(line: string, exitStatus = 0): Case[] {
  const options = COMMAND_TREE.get(findSubcommandName(line)) ?? [];
  const variants = [
    line,
    ...(options.includes("--json") ? [`${line} --json`] : []),
    ...(options.includes("--from") ? [`${line} --from ${STAGE_SNAPSHOT}`] : []),
  ];
  return variants.map((variant) => defineCommand(variant, exitStatus));
}

/**
 * Defines a program that opens a session and evaluates `expression`, in which `ic` is `ovn-ic-tools/deployment`.
 * `load(FILE)` returns the dumps of a snapshot, and `readJson(FILE)` parses a file.
 */
export function defineLibraryCall(name: string, expression: string): Case {
  const source = `
import { readFileSync } from "node:fs";
import * as ic from "ovn-ic-tools/deployment";
const readFile = (name) => readFileSync(process.env.OVN_IC_SANDBOX + "/" + name);
const readJson = (name) => JSON.parse(readFile(name));
const load = async (name) => (await ic.readSnapshot(readFile(name))).dumps;
const dryRun = { dryRun: true };
const session = await ic.openSession({ config: process.env.OVN_IC_CONFIG });
await ${expression};
await session.close();
`;
  return {
    subcommand: "library",
    labels: [`${name}()`],
    measure: async (target) => [await target.measureModule(source)],
  };
}

const LIBRARY_READ = defineLibraryCall("session.read", "session.read()");

/** The import of the library, and a program that only reads the rows. Their difference is the cost of reading. */
export const READ_CASE: Case = {
  subcommand: "library",
  labels: ["import", ...LIBRARY_READ.labels],
  measure: async (target) => [
    await target.measureModule('import "ovn-ic-tools/deployment";'),
    ...(await LIBRARY_READ.measure(target)),
  ],
};

/**
 * Defines the start of the monitor, and then one row for each request. A request is a path, or a command line in
 * which `URL` stands for the monitor. Its cost is that of the monitor, plus that of the command.
 */
export function defineMonitor(requests: readonly string[]): Case {
  const isPath = (request: string) => request.startsWith("/");
  async function send(target: Target, origin: string, request: string): Promise<number> {
    if (!isPath(request)) return (await target.measureCommand(request.replace("URL", origin))).cpuSeconds;
    const response = await fetch(`${origin}${request}`, {
      signal: AbortSignal.timeout(target.timeoutMs),
      headers: { connection: "close" },
    });
    const body = await response.text();
    if (!response.ok) throw new Error(`GET ${request} failed (${response.status}): ${body}`);
    return 0;
  }
  async function measureRequests(target: Target, pid: number, origin: string): Promise<Cost[]> {
    const costs = [readUsage(pid)];
    for (const request of requests) {
      const before = readUsage(pid).cpuSeconds;
      const client = await send(target, origin, request);
      const { cpuSeconds, memory } = readUsage(pid);
      costs.push({ cpuSeconds: cpuSeconds - before + client, memory });
    }
    return costs;
  }
  return {
    subcommand: "monitor",
    labels: ["monitor", ...requests.map((request) => `monitor: ${isPath(request) ? "GET " : ""}${request}`)],
    measure: (target) =>
      withMonitor(
        { name: target.checkout, checkout: target.checkout },
        target.environment,
        (pid, origin) => measureRequests(target, pid, origin),
        { args: ["--no-http-token"], timeoutMs: target.timeoutMs },
      ),
  };
}
