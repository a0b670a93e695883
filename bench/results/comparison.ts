/** The programs that RESULTS.md compares, and the format of its tables. */
import { join } from "node:path";
import { ROOT } from "#test/harness/programs/built-programs";
import { formatHead, formatRow } from "../markdown.ts";
import { nodeVariant, variantFromPath } from "../sync/controller-process.ts";
import type { MetricRow, MetricSummary } from "../sync/report.ts";
import { summarize } from "../sync/report.ts";
import type { Sample } from "../sync/session.ts";
import { findUpstreamDirectories, programAt } from "../upstream.ts";

const UPSTREAM_DIRECTORY = findUpstreamDirectories().at(-1) ?? "";

/** The controllers, in the order of the columns. */
export const CONTROLLERS = [
  variantFromPath(join(UPSTREAM_DIRECTORY, "ovn-ic")),
  nodeVariant(),
  variantFromPath(join(ROOT, "dist/native/ovn-ic")),
] as const;
export const SCHEMA_DIRECTORY = CONTROLLERS[0].schemas;
export const NORTHD = programAt(join(UPSTREAM_DIRECTORY, "ovn-northd"));

/** Returns the command line for each implementation of a ctl program, in the order of the columns. */
export function listCtlCommands(program: string, args: readonly string[]): string[][] {
  return [
    [...programAt(join(UPSTREAM_DIRECTORY, program)).words, ...args],
    [process.execPath, join(ROOT, "bin", program), ...args],
    [join(ROOT, "dist/native", program), ...args],
  ];
}

/** Measures the programs in turn, so that a drift in the machine's speed affects all of them equally. */
export async function measureInTurn<T>(
  programs: readonly T[],
  runs: number,
  measure: (program: T) => Promise<readonly Sample[]>,
): Promise<MetricRow[]> {
  const series = programs.map((program) => ({ program, samples: [] as Sample[] }));
  for (let run = 0; run < runs; run++)
    for (const { program, samples } of series) samples.push(...(await measure(program)));
  return summarize(series.map((programSeries) => [programSeries]));
}

export function formatComparison(rows: readonly MetricRow[]): string {
  const columns = ["Samples", "OVN", "Node.js", "Executable", "Node.js / OVN", "Executable / OVN"];
  return [formatHead([""], columns), ...rows.map(formatCells).map(formatRow)].join("\n");
}

function formatCells({ metric, unit, cells: [upstream, nodejs, native] }: MetricRow): string[] {
  if (!upstream || !nodejs || !native) throw new Error(`"${metric}" was not measured for every program`);
  return [
    `${metric} (${unit})`,
    String(upstream.count),
    ...[upstream, nodejs, native].map(formatSummary),
    ...[nodejs, native].map(({ median }) => formatRounded(median / upstream.median)),
  ];
}

function formatSummary({ median, least, greatest }: MetricSummary): string {
  const [from, to] = [least, greatest].map(formatRounded);
  return `${formatRounded(median)}${from === to ? "" : ` (${from}–${to})`}`;
}

/** Rounds to two significant digits, because further digits differ from run to run. */
function formatRounded(value: number): string {
  return value.toLocaleString("en", { minimumSignificantDigits: 2, maximumSignificantDigits: 2 });
}

export function formatCount(count: number): string {
  return count.toLocaleString("en");
}
