/** The programs that RESULTS.md compares, and the format of its tables. */
import { join } from "node:path";
import { upperFirst } from "#core/util/upper-first";
import { ROOT } from "#test/harness/programs/built-programs";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { formatHead, formatRow } from "../markdown.ts";
import { nodeVariant, shareSchemas, variantFromPath } from "../sync/controller-process.ts";
import type { MetricRow, MetricSummary } from "../sync/report.ts";
import { summarize } from "../sync/report.ts";
import type { Sample } from "../sync/session.ts";
import { findMainController, programAt } from "../upstream.ts";

/** The programs of the newest release that Debian has, in experimental or else in sid. */
const RELEASE_DIRECTORY = join(ensureOvnRoot("experimental"), "usr/bin");
const RELEASE = variantFromPath(join(RELEASE_DIRECTORY, "ovn-ic"));
const MAIN_PATH = findMainController();
const MAIN_NAME = ["OVN main", process.env.OVN_MAIN_COMMIT].filter(Boolean).join(" at ");

/** The controllers, in the order of a row's cells: the two builds, the release, and OVN main if it is available. */
export const CONTROLLERS = shareSchemas([
  nodeVariant(),
  variantFromPath(join(ROOT, "dist/native/ovn-ic")),
  RELEASE,
  ...(MAIN_PATH === null ? [] : [{ ...variantFromPath(MAIN_PATH), name: MAIN_NAME }]),
]);
const [RELEASE_INDEX, MAIN_INDEX] = [2, 3];
export const RELEASE_NAME = RELEASE.name;
export const RELEASE_SCHEMAS = RELEASE.schemas;
export const NORTHD = programAt(join(RELEASE_DIRECTORY, "ovn-northd"));

/** Returns the command line for each implementation of a ctl program, in the order of a row's cells. */
export function listCtlCommands(program: string, args: readonly string[]): string[][] {
  return [
    [process.execPath, join(ROOT, "bin", program), ...args],
    [join(ROOT, "dist/native", program), ...args],
    [...programAt(join(RELEASE_DIRECTORY, program)).words, ...args],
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

/** Formats the comparisons of the controllers with OVN main and with the release. */
export function formatControllerComparisons(rows: readonly MetricRow[]): string {
  const main =
    MAIN_PATH === null ? "OVN main was not measured." : formatComparison(rows, MAIN_NAME, MAIN_INDEX);
  return `${main}\n\n${formatComparison(rows)}`;
}

/** Formats a table that compares both builds with the program whose cells have the given index. */
export function formatComparison(
  rows: readonly MetricRow[],
  name = RELEASE_NAME,
  index = RELEASE_INDEX,
): string {
  const columns = ["Samples", "OVN", "Node.js", "Executable", "Node.js / OVN", "Executable / OVN"];
  const body = rows.map((row) => formatRow(formatCells(row, index)));
  return [formatHead([`Compared with ${name}`], columns), ...body].join("\n");
}

function formatCells({ metric, unit, cells }: MetricRow, index: number): string[] {
  const [nodejs, native] = cells;
  const upstream = cells[index];
  if (!upstream || !nodejs || !native) throw new Error(`"${metric}" was not measured for every program`);
  return [
    `${upperFirst(metric)} (${unit})`,
    String(Math.min(upstream.count, nodejs.count, native.count)),
    ...[upstream, nodejs, native].map(formatSummary),
    ...[nodejs, native].map(({ median }) => formatRatio(median / upstream.median)),
  ];
}

/** Formats a ratio to OVN, and marks a loss. */
function formatRatio(ratio: number): string {
  const text = formatRounded(ratio);
  return ratio > 1 && text !== formatRounded(1) ? `**${text} (worse)**` : text;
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
