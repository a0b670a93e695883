/** The cost of a program for its own host and for the servers of az1. */
import type { Usage } from "../ctl/measure.ts";
import { formatHead, formatRow } from "../markdown.ts";
import { summarizeValues } from "../sync/report.ts";
import { ResponsivenessProbe } from "../sync/responsiveness.ts";
import type { LargeZone } from "./deployment.ts";
import { sumCpuTimeMs } from "./deployment.ts";

const SERVERS = ["az1/nb", "az1/sb", "ic-nb", "ic-sb"];
const COLUMNS = ["Time (s)", "Longest wait (s)", "CPU (s)", "Servers' CPU (s)", "Memory (MiB)"] as const;

export type Cost = Record<(typeof COLUMNS)[number], number>;

/** The resources that a program used. `seconds` defaults to the duration of the whole measurement. */
export type ProgramUsage = Pick<Usage, "cpuSeconds" | "memory"> & { readonly seconds?: number };

/** The runs of one build. */
export interface CostSeries {
  readonly build: string;
  readonly costs: readonly Cost[];
}

/** Calls `run` while another client sends empty transactions to az1's NB and SB. */
export async function measureCost(zone: LargeZone, run: () => Promise<ProgramUsage>): Promise<Cost> {
  const servers = SERVERS.map((name) => zone.getProcess(name));
  const probes = (["az1.nb", "az1.sb"] as const).map(
    (database) => new ResponsivenessProbe(() => zone.databases.ping([database])),
  );
  const endProbes = () => Promise.all(probes.map((probe) => probe.end()));
  const [startedAt, serversBefore] = [performance.now(), sumCpuTimeMs(servers)];
  try {
    const { cpuSeconds, memory, seconds = (performance.now() - startedAt) / 1000 } = await run();
    // The last probes also wait for the work that the servers do after a client disconnects.
    const waits = await endProbes();
    return {
      "Time (s)": seconds,
      "Longest wait (s)": Math.max(...waits) / 1000,
      "CPU (s)": cpuSeconds,
      "Servers' CPU (s)": (sumCpuTimeMs(servers) - serversBefore) / 1000,
      "Memory (MiB)": memory,
    };
  } finally {
    await endProbes();
  }
}

/** Measures the builds in turn, so that a drift in the machine's speed affects all of them equally. */
export async function measureSeries<T extends { readonly name: string }>(
  builds: readonly T[],
  runs: number,
  measure: (build: T) => Promise<Cost>,
): Promise<CostSeries[]> {
  const series = builds.map((build) => ({ build, costs: [] as Cost[] }));
  for (let run = 0; run < runs; run++)
    for (const { build, costs } of series) costs.push(await measure(build));
  return series.map(({ build, costs }) => ({ build: build.name, costs }));
}

/** Formats the head of a table whose rows start with a program and a build. */
export function formatCostHead(columns: readonly string[] = COLUMNS): string {
  return formatHead(["Program", "Build"], columns);
}

/** Formats the medians of each build, followed by the ratios of the first build to the last. */
export function formatCostRows(program: string, series: readonly CostSeries[]): string {
  const getMedian = ({ costs }: CostSeries, column: keyof Cost) =>
    summarizeValues(costs.map((cost) => cost[column]))?.median ?? Number.NaN;
  const rows = series.map((buildSeries) => [
    program,
    buildSeries.build,
    ...COLUMNS.map((column) => getMedian(buildSeries, column).toFixed(column === "Memory (MiB)" ? 0 : 2)),
  ]);
  const [first, last] = [series[0], series.slice(1).at(-1)];
  if (first !== undefined && last !== undefined) {
    const ratios = COLUMNS.map((column) => getMedian(first, column) / getMedian(last, column));
    rows.push([
      program,
      `${first.build} / ${last.build}`,
      ...ratios.map((ratio) => `**${ratio.toFixed(2)}**`),
    ]);
  }
  return rows.map(formatRow).join("\n");
}
