/**
 * `ovn-ic-nbctl` and `ovn-ic-sbctl` beside the C programs, and beside a Node.js that does nothing.
 *
 *     npm run bench -- ctl [--json] [--against=DIRECTORY]
 *
 * `--against`: where the C programs are; they may lie in the tree of another Debian release. Medians of runs
 * that take turns, and between what half of the runs lie. Start and single commands; thousands of commands in
 * one line, as a batch, through a daemon by a loop of ovs-appctl, and by a loop of C processes; large
 * databases: `find` by name, `list` in each format, `benchShow` with time and peak memory (the kernel's high-water
 * mark).
 */
import { execFileSync } from "node:child_process";
import type { Server } from "ovsdb-client-ts/testing";
import { SHOW_SIZES, startLarge, startManySwitches, startSmall } from "./ctl/databases.ts";
import type { SampleSummary } from "./ctl/measure.ts";
import type { CtlBenchResult } from "./ctl/scenarios.ts";
import {
  benchLargeDatabase,
  benchManyCommands,
  benchManySwitches,
  benchShow,
  benchSingleCommands,
  findUpstreamProgram,
} from "./ctl/scenarios.ts";

const { words, schemas } = findUpstreamProgram("ovn-ic-nbctl");

async function withServer<R>(
  start: (schemas: string) => Promise<Server>,
  work: (remote: string) => R,
): Promise<Awaited<R>> {
  const server = await start(schemas);
  try {
    return await work(server.remote);
  } finally {
    await server.stop();
  }
}

function printResults(results: readonly CtlBenchResult[]): void {
  const text = (value: number | undefined) => value?.toFixed(1) ?? "";
  const spread = ({ from, to }: SampleSummary) => `${text(from)}…${text(to)}`;
  const ratio = (a: SampleSummary, b: SampleSummary | null) =>
    b === null ? "" : (a.median / b.median).toFixed(2);
  const widths = [10, 18, 10, 10, 18, 10, 8, 10, 10];
  const line = (what: string, cells: readonly string[]) =>
    console.log(what.padEnd(72) + cells.map((cell, i) => cell.padStart(widths[i] ?? 0)).join(""));
  line("", [
    "ours",
    "half between",
    "native",
    "C",
    "half between",
    "node -e 0",
    "ours/C",
    "native/C",
    "ours/node",
  ]);
  for (const { what, unit, ours, native, c, node } of results) {
    line(`${what}, ${unit}`, [
      text(ours.median),
      spread(ours),
      text(native?.median),
      text(c.median),
      spread(c),
      text(node?.median),
      ratio(ours, c),
      native === null ? "" : ratio(native, c),
      ratio(ours, node),
    ]);
  }
}

const results = [
  ...(await withServer(startSmall, benchSingleCommands)),
  ...(await withServer(startSmall, benchManyCommands)),
  ...(await withServer(startManySwitches, benchManySwitches)),
];
for (const shown of SHOW_SIZES) {
  const start = () => startLarge(schemas, shown);
  results.push(...(await withServer(start, (remote) => benchShow(remote, shown))));
}
const [usual] = SHOW_SIZES;
if (usual !== undefined)
  results.push(...(await withServer(() => startLarge(schemas, usual), benchLargeDatabase)));

const [program = "", ...rest] = words;
const version = execFileSync(program, [...rest, "--version"], { encoding: "utf8" }).split("\n")[0] ?? "";
if (process.argv.includes("--json")) console.log(JSON.stringify({ version, results }));
else printResults(results);
