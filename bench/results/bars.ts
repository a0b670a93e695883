/** What the benchmarks have to show: each bar, and whether it was met. */
import type { CtlBenchResult } from "../ctl/scenarios.ts";
import type { MetricRow } from "../sync/report.ts";
import { isOwnVariant, NATIVE_VARIANT_NAME } from "../sync/report.ts";

/** What a full run has measured. */
export interface Measured {
  readonly sync: {
    /** The names of what was measured; ours is the first. */
    readonly names: readonly string[];
    readonly results: readonly { readonly scenario: string; readonly rows: readonly MetricRow[] }[];
  };
  /** Of each C release. */
  readonly ctl: readonly { readonly version: string; readonly results: readonly CtlBenchResult[] }[];
}

export interface Bar {
  readonly what: string;
  readonly bar: string;
  /** What was measured, as text, beside each C release or alone. */
  readonly measured: readonly string[];
  /** null: it was not measured. */
  readonly met: boolean | null;
}

/** A number, and beside which C program it was measured. */
interface Reading {
  readonly beside: string;
  readonly value: number;
}

const [SMALL, LARGE] = ["R=1000", "R=100000"];

/** Of our programs the executable counts, where it was measured: who needs speed uses that. */
export function bars(measured: Measured): Bar[] {
  return [...ctlBars(measured), ...syncBars(measured.sync)];
}

function syncBars(sync: Measured["sync"]): Bar[] {
  const mine = Math.max(0, sync.names.indexOf(NATIVE_VARIANT_NAME));
  const median = (scenario: string, metric: string, contender = mine) =>
    sync.results.find((one) => one.scenario === scenario)?.rows.find((row) => row.metric === metric)?.cells[
      contender
    ]?.median ?? Number.NaN;
  /** Ours in parts of each C release. */
  const ratios = (scenario: string, ...metrics: readonly string[]): Reading[] =>
    metrics.flatMap((metric) =>
      sync.names.flatMap((name, i) => {
        if (isOwnVariant(name)) return [];
        const value = median(scenario, metric) / median(scenario, metric, i);
        return [{ beside: metrics.length === 1 ? name : `${short(metric)}, ${name}`, value }];
      }),
    );
  const alone = (value: number, beside = ""): Reading => ({ beside, value });
  const changes = ["add a route", "delete a route", "advertise a network"] as const;
  const [start, warm, peak] = ["cold start", "warm restart", "cold start, peak memory"] as const;
  return [
    bar("controller, 1,000 routes: cold start", 1.2, ratios(SMALL, start)),
    bar("the same: warm restart", 1.2, ratios(SMALL, warm)),
    bar("the same: 1,000 more in one transaction", 0.9, ratios(SMALL, "1000 routes in one transaction")),
    bar("the same: peak memory, MiB", 55, [alone(median(SMALL, peak))]),
    bar("controller, 100,000 routes: cold start", 0.45, ratios(LARGE, start)),
    bar("the same: warm restart", 0.45, ratios(LARGE, warm)),
    bar("the same: peak memory", 0.45, ratios(LARGE, peak)),
    bar("the same: a filter that hits a tenth", 0.6, ratios(LARGE, "filter out a tenth")),
    bar("the same: one route added, deleted, advertised", 1 / 150, ratios(LARGE, ...changes)),
    bar(
      "the same: that, ms",
      6,
      changes.map((change) => alone(median(LARGE, change), change)),
    ),
    bar("100,000 routes on 1,000 switches, attached to 10: cold start", 1 / 7, ratios("ten-of-1000", start)),
    bar("200,000 unrelated ports and bindings beside: cold start", 1 / 5, ratios("unrelated", start)),
    // Only Node.js tells how long its turns are.
    bar("longest turn of the event loop while 100,000 routes load, on Node.js, ms", 304, [
      alone(median(LARGE, "cold start, longest turn", 0)),
    ]),
  ];
}

function ctlBars({ ctl }: Measured): Bar[] {
  const readings = (what: RegExp, of: (result: CtlBenchResult) => number = toC): Reading[] =>
    ctl.flatMap(({ version, results }) => {
      const found = results.find((result) => what.test(`${result.what}, ${result.unit}`));
      return found === undefined ? [] : [{ beside: version.replace("ovn-ic-nbctl", "C"), value: of(found) }];
    });
  const medianOf = ({ ours, native }: CtlBenchResult) => (native ?? ours).median;
  const toC = (result: CtlBenchResult) => medianOf(result) / result.c.median;
  const shown = "show, 10 zones × 4 gateways × 50 ports";
  return [
    bar("ovn-ic-nbctl --version", 1.6, readings(/^--version/)),
    bar("ts-list", 2.5, readings(/^ts-list, ms/)),
    bar("show", 2.5, readings(/^show, ms/)),
    bar("find", 2.5, readings(/^find, ms/)),
    bar("ts-list, peak memory, MiB", 25, readings(/^ts-list, peak/, medianOf)),
    bar("200 ts-add in a loop of a shell", 2.5, readings(/^200 ts-add, loop, ms/)),
    bar("1,000 ts-add in one line", 1, readings(/^1000 ts-add, one line, ms/)),
    bar("10,000 ts-add in one line", 0.25, readings(/^10000 ts-add, one line, ms/)),
    bar("10,000 ts-add, --batch, each in its own transaction", 1, readings(/^10000 ts-add, --batch \//)),
    bar("ovn-ic-sbctl show, 100,000 routes beside", 1 / 30, readings(new RegExp(`^${shown}.*, ms$`))),
    bar("list Route of 100,000 rows, csv", 0.5, readings(/^list Route.*csv, ms/)),
  ];
}

function short(metric: string): string {
  return metric.replace(", CPU", "").replace("cold start, peak ", "");
}

export function bar(what: string, limit: number, readings: readonly Reading[]): Bar {
  const text = ({ beside, value }: Reading) => `${format(value)}${beside === "" ? "" : ` (${beside})`}`;
  return {
    what,
    bar: `≤ ${format(limit)}`,
    measured: readings.length === 0 ? ["not measured"] : readings.map(text),
    met: readings.length === 0 ? null : readings.every(({ value }) => value <= limit),
  };
}

export function barTable(all: readonly Bar[]): string {
  const lines = all.map(
    ({ what, bar, measured, met }) =>
      `| ${what} | ${bar} | ${measured.join("; ")} | ${met === null ? "" : met ? "yes" : "**no**"} |`,
  );
  return ["| what | bar | measured | met |", "|---|---|---|---|", ...lines].join("\n");
}

function format(value: number): string {
  if (Number.isNaN(value)) return "not measured";
  if (value > 0 && value <= 1 / 3) return `1 : ${round(1 / value)}`;
  return round(value);
}

function round(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
