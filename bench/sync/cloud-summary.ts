/** Selects the rows that summarize the scenarios `cloud` and `gateway`. */
import type { ScenarioResult } from "./measure-scenario.ts";
import type { MetricRow } from "./report.ts";
import { selectRows, summarizeValues } from "./report.ts";
import { CLOUD_SCENARIO, GATEWAY_SCENARIO } from "./scenarios.ts";

const ORDINARY_CHANGES = {
  "add a remote port": "A remote port arrives",
  "add a local port": "A local port arrives",
  "add a transit switch": "A transit switch arrives",
  "a local port fails over": "A local port fails over",
  "add a route": "A route is learned",
  "delete a route": "A route is removed",
  "withdraw an own route": "An own route is withdrawn",
  "delete a router, CPU": "CPU time: a router is deleted",
  "add a hypervisor, CPU": "CPU time: a hypervisor joins",
  "create a VM port, CPU": "CPU time: a VM port is created",
};

const GATEWAY_CHANGES = {
  "remote ports fail over": "10,000 remote ports fail over",
  "gateway up": "Their gateway is added again",
  "cold start": "Cold start with them",
};

/** Returns the summary's rows. It omits those that were not measured, and then also the geometric mean. */
export function summarizeCloud(results: readonly ScenarioResult[]): MetricRow[] {
  const findRows = (name: string) => results.find(({ scenario }) => scenario === name)?.rows ?? [];
  const ordinary = selectRows(findRows(CLOUD_SCENARIO.name), ORDINARY_CHANGES);
  if (ordinary.length === 0) return [];
  const isComplete = ordinary.length === Object.keys(ORDINARY_CHANGES).length;
  return [
    ...ordinary,
    ...(isComplete ? [computeGeometricMean(ordinary)] : []),
    ...selectRows(findRows(GATEWAY_SCENARIO.name), GATEWAY_CHANGES),
  ];
}

/** Returns the geometric mean of each variant's medians. The ratio of two such means is the mean of the rows' ratios. */
function computeGeometricMean(rows: readonly MetricRow[]): MetricRow {
  const cells = (rows[0]?.cells ?? []).map((_, variant) => {
    const medians = rows.flatMap((row) => row.cells[variant]?.median ?? []);
    if (medians.length < rows.length) return null;
    return summarizeValues([medians.reduce((product, median) => product * median) ** (1 / rows.length)]);
  });
  return { metric: "Geometric mean of these ten", unit: "ms", cells };
}
