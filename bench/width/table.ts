/** Formats the results of the `width` benchmark. */
import { formatHead, formatRow } from "../markdown.ts";
import type { Cost } from "./cases.ts";

/** The cost of a row, or null if its program failed. */
export type Outcome = Cost | null;

/** One row of the table. */
export interface Row {
  readonly stage: string;
  readonly label: string;
  /** For each size, the outcome of this checkout, and then that of the other one. */
  readonly outcomes: Outcome[][];
}

/** Returns whether a program ended in time and with the expected status. */
export function isMeasured(outcome: Outcome | undefined): outcome is Cost {
  return Number.isFinite(outcome?.cpuSeconds);
}

/** Returns the cells for the CPU time and the memory. */
export function formatOutcome(outcome: Outcome | undefined): string[] {
  if (isMeasured(outcome)) return [outcome.cpuSeconds.toFixed(2), outcome.memory.toFixed(0)];
  return [outcome ? "**timeout**" : "**failed**", ""];
}

function formatRatio(key: keyof Cost, digits: number, value?: Outcome, base?: Outcome): string {
  return isMeasured(value) && isMeasured(base) && base[key] > 0
    ? (value[key] / base[key]).toFixed(digits)
    : "";
}

/** Formats the table. Growth compares the last size with the first. The other ratios are those of the last size. */
export function formatTable(
  sizes: readonly number[],
  rows: readonly Row[],
  read: Outcome,
  isComparison: boolean,
): string {
  const columns = [
    ...sizes.flatMap((size) => [`${size}: CPU s`, "MiB"]),
    "Growth",
    "× read",
    ...(isComparison ? ["against: CPU s", "MiB", "CPU ratio", "memory ratio"] : []),
  ];
  const lines = rows.map(({ stage, label, outcomes }) => {
    const [own, other] = outcomes.at(-1) ?? [];
    const comparison = [
      ...formatOutcome(other),
      formatRatio("cpuSeconds", 2, own, other),
      formatRatio("memory", 2, own, other),
    ];
    return formatRow([
      `\`${label}\``,
      stage,
      ...sizes.flatMap((_, i) => formatOutcome(outcomes[i]?.[0])),
      formatRatio("cpuSeconds", 1, own, outcomes[0]?.[0]),
      formatRatio("cpuSeconds", 1, own, read),
      ...(isComparison ? comparison : []),
    ]);
  });
  const header = formatHead(["Command", "Stage"], columns);
  return [header, ...lines].join("\n");
}
