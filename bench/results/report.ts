/** A full run as a document. */
import type { CtlBenchResult } from "../ctl/scenarios.ts";
import type { MetricRow } from "../sync/report.ts";
import { formatTable, isOwnVariant, NATIVE_VARIANT_NAME, NODE_VARIANT_NAME } from "../sync/report.ts";
import type { Measured } from "./bars.ts";
import { bars, barTable } from "./bars.ts";
import { renderPlot } from "./plot.ts";

/** What the benchmarks have printed with --json. */
export interface FullRun extends Omit<Measured, "sync"> {
  readonly date: string;
  readonly sync: Omit<Measured["sync"], "results"> & {
    readonly machine: string;
    readonly versions: readonly string[];
    readonly server: string;
    readonly results: readonly {
      readonly scenario: string;
      readonly title: string;
      readonly rows: readonly MetricRow[];
      readonly faults: readonly string[];
    }[];
  };
}

export function formatReport(run: FullRun): string {
  const { sync, ctl } = run;
  return [
    "# Results of the benchmarks",
    `Written by \`npm run bench\` on ${run.date}. What was tried, and what the limits are: [NOTES.md](NOTES.md).`,
    [`- ${sync.machine}`, `- ${sync.server}`, ...sync.versions.map((version) => `- ${version}`)].join("\n"),
    "Medians of runs in which the programs take turns; in brackets from the least to the greatest. “ours : C” below 1 means that ours needs less.",
    "## In short",
    formatSummaryTable(run),
    "![Milliseconds until a new route is learned, over the routes that are there](latency.svg)",
    "## What is to be reached",
    "What our programs take, in parts of what the C program takes, unless it says otherwise; those in one executable, where they were measured.",
    barTable(bars(run)),
    "## The controller",
    ...sync.results.flatMap(({ title, rows, faults }) => [
      `### ${title}`,
      formatTable(sync.names, rows),
      ...faults.map((fault) => `**FAULT** ${fault}`),
    ]),
    "## ovn-ic-nbctl and ovn-ic-sbctl",
    ...ctl.flatMap(({ version, results }) => [`### Beside ${version}`, formatCtlTable(results)]),
  ]
    .join("\n\n")
    .concat("\n");
}

/** The lines for people, by what the benchmarks call them. */
const CONTROLLER_SUMMARY_ROWS = [
  ["R=100000", "add a route", "a new route is learned, with 100,000 there"],
  ["R=100000", "cold start", "a controller starts, and learns 100,000"],
  ["R=100000", "cold start, peak memory", "memory for that"],
  ["R=1000", "cold start", "a controller starts, and learns 1,000"],
  ["R=1000", "cold start, peak memory", "memory for that"],
] as const;
const CTL_SUMMARY_ROWS = [
  ["ts-list", "ovn-ic-nbctl ts-list"],
  ["list Route, 100000 routes, csv", "ovn-ic-sbctl list Route, 100,000 of them"],
] as const;

function formatSummaryTable({ sync, ctl }: Measured): string {
  const cells = (values: readonly (number | undefined)[], unit: string) =>
    values.map((value) =>
      value === undefined ? "" : `${Number(value.toPrecision(2)).toLocaleString("en")} ${unit}`,
    );
  const rows = CONTROLLER_SUMMARY_ROWS.flatMap(([scenario, metric, words]) => {
    const row = findRow(sync, scenario, metric);
    return row === undefined
      ? []
      : [
          [
            words,
            ...cells(
              row.cells.map((cell) => cell?.median),
              row.unit,
            ),
          ],
        ];
  });
  const ours = sync.names.filter(isOwnVariant);
  const commands = CTL_SUMMARY_ROWS.map(([what, words]) => {
    const found = ctl.map(({ results }) => results.find((one) => one.what === what && one.unit === "ms"));
    const [first] = found;
    const mine = ours.map((name) =>
      name === NATIVE_VARIANT_NAME ? first?.native?.median : first?.ours.median,
    );
    return [words, ...cells([...mine, ...found.map((one) => one?.c.median)], "ms")];
  });
  const line = (words: readonly string[]) => `| ${words.join(" | ")} |`;
  return [
    line(["", ...sync.names]),
    line(["---", ...sync.names.map(() => "--:")]),
    ...[...commands, ...rows].map(line),
  ].join("\n");
}

function findRow(sync: Measured["sync"], scenario: string, metric: string): MetricRow | undefined {
  return sync.results.find((one) => one.scenario === scenario)?.rows.find((row) => row.metric === metric);
}

/** How long a new route takes, over how many are there: an SVG. */
export function renderLatencyPlot({ sync }: Measured): string {
  const curves = sync.names.map((name, i) => ({
    name,
    points: sync.results.flatMap(({ scenario, rows }): [number, number][] => {
      const routes = /^R=(\d+)$/.exec(scenario)?.[1];
      const median = rows.find((row) => row.metric === "add a route")?.cells[i]?.median;
      return routes === undefined || median === undefined ? [] : [[Number(routes), median]];
    }),
  }));
  return renderPlot(
    curves.filter(({ points }) => points.length > 0),
    { x: "routes that are there", y: "ms until a new one is learned" },
  );
}

function formatCtlTable(results: readonly CtlBenchResult[]): string {
  const rows = results.map(
    ({ what, unit, ours, native, c, node }): MetricRow => ({
      metric: what,
      unit: unit === "MB" ? "MiB" : unit,
      cells: [ours, native, c, node].map((summary) =>
        summary === null
          ? null
          : { median: summary.median, least: summary.from, greatest: summary.to, count: 2 },
      ),
    }),
  );
  return formatTable([NODE_VARIANT_NAME, NATIVE_VARIANT_NAME, "C", "node -e 0"], rows);
}
