/** Summarizes samples and formats them as a table of medians, ranges and ratios. */
import { readFileSync } from "node:fs";
import { cpus, release } from "node:os";
import type { Sample, SessionResult } from "./session.ts";
import { isOwnVariant } from "./variant-names.ts";

export interface MetricRow {
  readonly metric: string;
  readonly unit: string;
  /** One cell per variant; null if the variant has no samples. */
  readonly cells: readonly (MetricSummary | null)[];
}

export interface MetricSummary {
  readonly median: number;
  readonly least: number;
  readonly greatest: number;
  readonly count: number;
}

/** Returns one row per metric. `results` holds the runs of each variant. */
export function summarize(results: readonly (readonly Pick<SessionResult, "samples">[])[]): MetricRow[] {
  const samples = results.map((runs) => runs.flatMap((run) => run.samples));
  const metrics = new Map(samples.flat().map(({ metric, unit }) => [metric, unit]));
  return [...metrics].map(([metric, unit]) => ({
    metric,
    unit,
    cells: samples.map((list) => summarizeMetric(list, metric)),
  }));
}

/** Returns the rows whose metrics are keys of `labels`, in the order of `labels` and with the labels as their names. */
export function selectRows(
  rows: readonly MetricRow[],
  labels: Readonly<Record<string, string>>,
): MetricRow[] {
  return Object.entries(labels).flatMap(([metric, label]) =>
    rows.filter((row) => row.metric === metric).map((row) => ({ ...row, metric: label })),
  );
}

function summarizeMetric(samples: readonly Sample[], metric: string): MetricSummary | null {
  return summarizeValues(samples.filter((sample) => sample.metric === metric).map(({ value }) => value));
}

/** Returns the median and the range of `values`, or null for an empty list. */
export function summarizeValues(values: readonly number[]): MetricSummary | null {
  if (values.length === 0) return null;
  const sorted = [...values].sort((left, right) => left - right);
  const middle = sorted.length / 2;
  const low = sorted[Math.ceil(middle) - 1] ?? Number.NaN;
  const high = sorted[Math.floor(middle)] ?? Number.NaN;
  return {
    median: (low + high) / 2,
    least: sorted[0] ?? Number.NaN,
    greatest: sorted.at(-1) ?? Number.NaN,
    count: sorted.length,
  };
}

/** Returns the ratio between the medians of two controller variants. The variants are specified by index. */
function ratio({ cells }: MetricRow, variantIndex: number, referenceIndex: number): number | null {
  const [measured, reference] = [cells[variantIndex], cells[referenceIndex]];
  return measured == null || reference == null ? null : measured.median / reference.median;
}

/**
 * Formats a Markdown table with one column per controller variant. Additional columns show the ratios between
 * this checkout's results and the results of the other variants.
 */
export function formatTable(names: readonly string[], rows: readonly MetricRow[]): string {
  const pairs = names.flatMap((own, i) =>
    isOwnVariant(own)
      ? names.flatMap((name, j) => (isOwnVariant(name) ? [] : [{ name: `${own} / ${name}`, i, j }]))
      : [],
  );
  const head = ["", "unit", ...names, ...pairs.map(({ name }) => name)];
  const body = rows.map((row) => [
    row.metric,
    row.unit,
    ...row.cells.map(formatCell),
    ...pairs.map(({ i, j }) => formatRatio(ratio(row, i, j))),
  ]);
  const widths = head.map((_, i) => Math.max(...[head, ...body].map((line) => line[i]?.length ?? 0)));
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell, i) => (i < 2 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0))).join(" | ")} |`;
  const rule = widths.map((width, i) => (i < 2 ? "-".repeat(width) : `${"-".repeat(width - 1)}:`));
  return [line(head), line(rule), ...body.map(line)].join("\n");
}

function formatCell(cell: MetricSummary | null): string {
  if (cell === null) return "";
  const { median, least, greatest, count } = cell;
  return count === 1
    ? formatNumber(median)
    : `${formatNumber(median)} (${formatNumber(least)}–${formatNumber(greatest)})`;
}

function formatNumber(value: number): string {
  return value >= 1000 ? value.toFixed(0) : value >= 100 ? value.toFixed(1) : value.toFixed(2);
}

function formatRatio(value: number | null): string {
  if (value === null) return "";
  return value < 0.05 ? `1 : ${(1 / value).toFixed(0)}` : value.toFixed(2);
}

/** Describes the CPU, memory, kernel and Node.js version in one line. */
export function describeMachine(): string {
  const [cpu] = cpus();
  const memory = /MemTotal:\s+(\d+)/.exec(readFileSync("/proc/meminfo", "latin1"))?.[1];
  const gigabytes = Math.round(Number(memory) / 1024 / 1024);
  return `${cpus().length} × ${cpu?.model.trim()}, ${gigabytes} GiB, Linux ${release()}, Node.js ${process.version}`;
}
