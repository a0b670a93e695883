/** Formats measured ratios as a Markdown table, next to their targets. */

import { formatHead, formatRow } from "../markdown.ts";
import { summarizeValues } from "../sync/report.ts";
import type { Sample } from "../sync/session.ts";

/** The samples of all runs of one controller in one scenario. */
export interface Series {
  readonly name: string;
  readonly samples: readonly Sample[];
}

/** An upper limit for the ratio between the medians of a metric in two series. */
export interface Target {
  readonly scenario: string;
  readonly metric: string;
  readonly own: Series;
  readonly reference: Series;
  readonly maxRatio: number;
}

/** Formats one row per target. A target is omitted if its metric was not measured. */
export function formatTargets(targets: readonly Target[]): string {
  const rows = targets.flatMap(({ scenario, metric, own, reference, maxRatio }) => {
    const [ownMedian, referenceMedian] = [own, reference].map(({ samples }) => findMedian(samples, metric));
    if (ownMedian === undefined || referenceMedian === undefined) return [];
    const ratio = ownMedian.value / referenceMedian.value;
    const cells = [
      scenario,
      metric,
      formatSample(ownMedian),
      `${formatSample(referenceMedian)} (${reference.name})`,
    ];
    return [
      [...cells, formatRatio(ratio), `≤ ${formatRatio(maxRatio)}`, ratio <= maxRatio ? "met" : "missed"],
    ];
  });
  const head = formatHead(["scenario", "metric"], ["this build", "reference", "ratio", "target", "result"]);
  return [head, ...rows.map(formatRow)].join("\n");
}

function findMedian(samples: readonly Sample[], metric: string): Sample | undefined {
  const matching = samples.filter((sample) => sample.metric === metric);
  const [first, summary] = [matching[0], summarizeValues(matching.map(({ value }) => value))];
  return first === undefined || summary === null ? undefined : { ...first, value: summary.median };
}

function formatSample({ value, unit }: Sample): string {
  if (unit === "MiB") return `${value.toFixed(0)} MiB`;
  return value < 100 ? `${value.toFixed(1)} ms` : `${(value / 1000).toFixed(2)} s`;
}

function formatRatio(ratio: number): string {
  return ratio < 0.1 ? `1/${(1 / ratio).toFixed(0)}` : ratio.toFixed(2);
}
