/**
 * Compares `ovn-ic-nbctl` and `ovn-ic-sbctl` with OVN's programs and with an empty Node.js process: single
 * commands, thousands of commands at once, and queries of large databases.
 *
 *     npm run bench -- ctl [--json] [--against=DIRECTORY]
 *
 * DIRECTORY contains OVN's programs, and may be inside another unpacked Debian release. The output shows the
 * median and the interquartile range of interleaved runs.
 */
import { execFileSync } from "node:child_process";
import type { Server } from "ovsdb-client-ts/testing";
import { SHOW_SIZES, SIZES, startLarge, startWithSwitches } from "./ctl/databases.ts";
import type { CtlBenchResult } from "./ctl/scenarios.ts";
import {
  benchAddSwitch,
  benchLargeDatabase,
  benchManyCommands,
  benchManySwitches,
  benchShow,
  benchSingleCommands,
  benchWholeTable,
  findUpstreamProgram,
} from "./ctl/scenarios.ts";
import type { MetricRow } from "./sync/report.ts";
import { formatTable } from "./sync/report.ts";
import { NATIVE_VARIANT_NAME, NODE_VARIANT_NAME } from "./sync/variant-names.ts";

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

/** Formats the results of the ctl benchmark as a Markdown table. */
function formatCtlTable(results: readonly CtlBenchResult[]): string {
  const rows = results.map(
    ({ what, unit, nodejs, native, upstream, emptyNode }): MetricRow => ({
      metric: what,
      unit,
      cells: [nodejs, native, upstream, emptyNode].map((summary) =>
        summary === null
          ? null
          : { median: summary.median, least: summary.from, greatest: summary.to, count: 2 },
      ),
    }),
  );
  return formatTable([NODE_VARIANT_NAME, NATIVE_VARIANT_NAME, "OVN", "node -e 0"], rows);
}

const withSwitches = (count: number) => () => startWithSwitches(schemas, count);

const results = [
  ...(await withServer(withSwitches(5), benchSingleCommands)),
  ...(await withServer(withSwitches(10), (remote) => benchAddSwitch(remote, 10))),
  ...(await withServer(withSwitches(500), (remote) => benchAddSwitch(remote, 500))),
  ...(await withServer(withSwitches(5), benchManyCommands)),
  ...(await withServer(withSwitches(10_000), (remote) => benchWholeTable(remote, 10_000))),
  ...(await withServer(withSwitches(SIZES.switches), benchManySwitches)),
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
else console.log(formatCtlTable(results));
