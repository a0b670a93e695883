/**
 * The scenarios of the ctl benchmark. Each scenario runs this project's ctl program and the corresponding OVN
 * program.
 */

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Program as UpstreamProgram } from "../upstream.ts";
import { programAt } from "../upstream.ts";
import type { ShowSize } from "./databases.ts";
import { SIZES } from "./databases.ts";
import type { CommandUnderTest, SampleSummary } from "./measure.ts";
import { measureCommands, measureUsage, summarize, timeCommand } from "./measure.ts";

const RUNS = 21;
const SLOW_SCENARIO_RUNS = 3;
/** The number of times that a shell runs the command in sequence. */
const CALLS = 200;

export interface CtlBenchResult {
  readonly what: string;
  readonly unit: "ms" | "MiB";
  readonly nodejs: SampleSummary;
  /** The result for the single-executable build, if that build exists and was measured. */
  readonly native: SampleSummary | null;
  readonly upstream: SampleSummary;
  /** The run time of `node -e 0` as a baseline, or null if the scenario did not measure it. */
  readonly emptyNode: SampleSummary | null;
}

/**
 * A benchmark task and the commands that perform it. There is one command for each build of this project and
 * one for OVN's program.
 */
interface CtlScenario {
  readonly what: string;
  readonly nodejs: Omit<CommandUnderTest, "name">;
  readonly native: Omit<CommandUnderTest, "name"> | null;
  readonly upstream: Omit<CommandUnderTest, "name">;
}

type Program = "ovn-ic-nbctl" | "ovn-ic-sbctl";

const node = process.execPath;
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const nodeCommand = (program: Program) => [node, join(root, `bin/${program}`)];
const nativeDirectory = join(root, "dist/native");
const nativeCommand = (program: Program, rest: Omit<CommandUnderTest, "name">) =>
  existsSync(nativeDirectory)
    ? { ...rest, command: [join(nativeDirectory, program), ...rest.command] }
    : null;
const against = process.argv.find((word) => word.startsWith("--against="))?.replace("--against=", "");

/** Locates an OVN program and the schemas from the same OVN release. */
export function findUpstreamProgram(program: Program): UpstreamProgram {
  const found = (against === undefined ? ["/usr/bin", "/usr/local/bin"] : [against])
    .map((dir) => join(dir, program))
    .find((path) => existsSync(path));
  if (found === undefined) throw new Error(`OVN's ${program} is not installed`);
  return programAt(found);
}

/** Returns a scenario that runs this project's program and OVN's program with the same arguments. */
function createScenario(what: string, program: Program, words: readonly string[]): CtlScenario {
  return {
    what,
    nodejs: { command: [...nodeCommand(program), ...words] },
    native: nativeCommand(program, { command: words }),
    upstream: { command: [...findUpstreamProgram(program).words, ...words] },
  };
}

function runScenario(
  scenarios: readonly CtlScenario[],
  runs: number,
  options: { before?: () => void; withNode?: boolean } = {},
): CtlBenchResult[] {
  const variants: CommandUnderTest[] = scenarios.flatMap((scenario) => [
    { name: `nodejs ${scenario.what}`, ...scenario.nodejs },
    ...(scenario.native === null ? [] : [{ name: `native ${scenario.what}`, ...scenario.native }]),
    { name: `upstream ${scenario.what}`, ...scenario.upstream },
  ]);
  if (options.withNode === true) variants.unshift({ name: "node", command: [node, "-e", "0"] });
  const times = measureCommands(variants, runs, options.before);
  const of = (name: string) => times.get(name) ?? summarize([]);
  return scenarios.map(({ what }) => ({
    what,
    unit: "ms",
    nodejs: of(`nodejs ${what}`),
    native: times.get(`native ${what}`) ?? null,
    upstream: of(`upstream ${what}`),
    emptyNode: times.get("node") ?? null,
  }));
}

/** Measures startup and single commands. */
export async function benchSingleCommands(remote: string): Promise<CtlBenchResult[]> {
  const db = `--db=${remote}`;
  const list = createScenario("ts-list", "ovn-ic-nbctl", [db, "ts-list"]);
  const scenarios = [
    createScenario("--version", "ovn-ic-nbctl", ["--version"]),
    createScenario("--help", "ovn-ic-nbctl", ["--help"]),
    list,
    createScenario("show", "ovn-ic-nbctl", [db, "show"]),
    createScenario("find", "ovn-ic-nbctl", [
      db,
      "--bare",
      "--columns=_uuid",
      "find",
      "Transit_Switch",
      "name=ts1",
    ]),
  ];
  return [...runScenario(scenarios, RUNS, { withNode: true }), await benchPeakMemory(list)];
}

/** Measures the creation of one switch in a database that has `count` switches. */
export function benchAddSwitch(remote: string, count: number): CtlBenchResult[] {
  const db = `--db=${remote}`;
  const [file = "", ...words] = findUpstreamProgram("ovn-ic-nbctl").words;
  const before = () => void execFileSync(file, [...words, db, "--if-exists", "ts-del", "new"]);
  const scenario = createScenario(`ts-add, ${count} switches`, "ovn-ic-nbctl", [db, "ts-add", "new"]);
  return runScenario([scenario], RUNS, { before, withNode: true });
}

const buildAddCommands = (count: number) => Array.from({ length: count }, (_, n) => ["ts-add", `many${n}`]);

/** Measures large batches of commands. */
export function benchManyCommands(remote: string): CtlBenchResult[] {
  const db = `--db=${remote}`;
  const [own, upstream] = [nodeCommand("ovn-ic-nbctl"), findUpstreamProgram("ovn-ic-nbctl").words];
  const line = (count: number, ...options: string[]) => {
    const words = buildAddCommands(count).flatMap((command) => ["--", ...command]);
    const what = [`${count} ts-add, one line`, ...options].join(", ");
    return createScenario(what, "ovn-ic-nbctl", [db, ...options, ...words.slice(1)]);
  };
  const batch = (count: number, ...options: string[]) => {
    const command = [db, "--batch=-", ...options];
    const input = buildAddCommands(count).map((words) => `${words.join(" ")}\n`);
    const rest = { command, input: input.join("") };
    return {
      nodejs: { ...rest, command: [...own, ...command] },
      native: nativeCommand("ovn-ic-nbctl", rest),
    };
  };
  const loop = (count: number, command: string) => ({
    command: ["bash", "-c", `set -e; for n in {1..${count}}; do ${command} ts-add many$n >/dev/null; done`],
  });
  const before = () => {
    const [file = "", ...words] = upstream;
    execFileSync(file, [...words, db, "--all", "destroy", "Transit_Switch"]);
  };
  const singleTransaction = "--single-transaction";
  const calls = loop(CALLS, `${upstream.join(" ")} ${db}`);
  const inOneLine = line(10_000);
  return runScenario(
    [
      line(1000),
      inOneLine,
      line(10_000, "--oneline"),
      {
        what: `10000 ts-add, --batch ${singleTransaction} / OVN: one line`,
        ...batch(10_000, singleTransaction),
        upstream: inOneLine.upstream,
      },
      { what: "10000 ts-add, --batch / OVN: one line", ...batch(10_000), upstream: inOneLine.upstream },
      { what: `${CALLS} ts-add, --batch / OVN: loop`, ...batch(CALLS), upstream: calls },
      {
        what: `${CALLS} ts-add, loop`,
        nodejs: loop(CALLS, `${own.join(" ")} ${db}`),
        native: existsSync(nativeDirectory)
          ? loop(CALLS, `${join(nativeDirectory, "ovn-ic-nbctl")} ${db}`)
          : null,
        upstream: calls,
      },
    ],
    SLOW_SCENARIO_RUNS,
    { before },
  );
}

/** Measures commands that read or delete many of the `count` switches in a database. */
export function benchWholeTable(remote: string, count: number): CtlBenchResult[] {
  const db = `--db=${remote}`;
  const forSwitches = (step: number, ...words: string[]) =>
    Array.from({ length: count / step }, (_, n) => ["--", ...words, `ts${n * step}`]).flat();
  const command = [...nodeCommand("ovn-ic-nbctl"), db, ...forSwitches(1, "--may-exist", "ts-add")];
  const before = () => void timeCommand({ name: "restoring the switches", command });
  const scenario = (what: string, words: readonly string[]) =>
    createScenario(`${what}, ${count} switches`, "ovn-ic-nbctl", [db, ...words]);
  const deletions = [
    scenario("--all destroy", ["--all", "destroy", "Transit_Switch"]),
    scenario(`${count / 10} ts-del, one line`, forSwitches(10, "ts-del")),
  ];
  return [
    ...runScenario([scenario("list", ["list", "Transit_Switch"])], RUNS),
    ...runScenario(deletions, SLOW_SCENARIO_RUNS, { before }),
  ];
}

/** Measures a lookup by name in a large table. */
export function benchManySwitches(remote: string): CtlBenchResult[] {
  const words = [`--db=${remote}`, "find", "Transit_Switch", `name=ts${SIZES.switches / 2}`];
  return runScenario(
    [createScenario(`find name=, ${SIZES.switches} switches`, "ovn-ic-nbctl", words)],
    SLOW_SCENARIO_RUNS,
  );
}

/** Measures `show` for a large deployment. */
export async function benchShow(
  remote: string,
  { gatewaysPerZone, portsPerZone }: ShowSize,
): Promise<CtlBenchResult[]> {
  const what = `show, 10 zones × ${gatewaysPerZone} gateways × ${portsPerZone / gatewaysPerZone} ports, ${SIZES.routes} routes in IC-SB`;
  const scenario = createScenario(what, "ovn-ic-sbctl", [`--db=${remote}`, "show"]);
  return [...runScenario([scenario], SLOW_SCENARIO_RUNS), await benchPeakMemory(scenario)];
}

/** Measures queries of a large Route table. */
export async function benchLargeDatabase(remote: string): Promise<CtlBenchResult[]> {
  const db = `--db=${remote}`;
  const routes = `${SIZES.routes} routes`;
  const find = createScenario(`find ip_prefix=, ${routes}`, "ovn-ic-sbctl", [
    db,
    "find",
    "Route",
    "ip_prefix=10.0.1.1/32",
  ]);
  const list = (format: string) =>
    createScenario(`list Route, ${routes}, ${format}`, "ovn-ic-sbctl", [
      db,
      `--format=${format}`,
      "list",
      "Route",
    ]);
  const csv = list("csv");
  return [
    ...runScenario([find, list("table"), list("list"), list("html"), csv, list("json")], SLOW_SCENARIO_RUNS),
    await benchPeakMemory(csv),
  ];
}

async function benchPeakMemory({
  what,
  nodejs: own,
  native: executable,
  upstream,
}: CtlScenario): Promise<CtlBenchResult> {
  const of = async (variant: Omit<CommandUnderTest, "name">) =>
    summarize([(await measureUsage({ name: what, ...variant })).memory]);
  return {
    what: `${what}, peak`,
    unit: "MiB",
    emptyNode: null,
    nodejs: await of(own),
    native: executable === null ? null : await of(executable),
    upstream: await of(upstream),
  };
}
