/** The controller's sections of RESULTS.md. */
import { CHANGES, measureConvergence } from "../convergence/session.ts";
import { summarizeCloud } from "../sync/cloud-summary.ts";
import type { ControllerVariant } from "../sync/controller-process.ts";
import { DatabaseTemplate } from "../sync/databases.ts";
import type { Dataset } from "../sync/dataset.ts";
import type { ScenarioResult } from "../sync/measure-scenario.ts";
import { measureScenario } from "../sync/measure-scenario.ts";
import type { MetricRow } from "../sync/report.ts";
import { selectRows } from "../sync/report.ts";
import type { SyncScenario } from "../sync/scenarios.ts";
import {
  CLOUD_SCENARIO,
  createConvergenceDataset,
  createRouteScenario,
  GATEWAY_SCENARIO,
} from "../sync/scenarios.ts";
import {
  CONTROLLERS,
  formatControllerComparisons,
  formatCount,
  measureInTurn,
  NORTHD,
  RELEASE_NAME,
} from "./comparison.ts";

const STEP_TIMEOUT_MS = 120_000;

/** Measures the ordinary changes of a cloud, and returns the section's text. */
export async function reportCloud(runs: number, isTrial: boolean): Promise<string> {
  // The release recomputes everything after each change, so one run takes minutes.
  const measure = (scenario: SyncScenario, count: number) =>
    measureSync(scenario, ({ name }) => (name === RELEASE_NAME ? 1 : count));
  const shrink = (scenario: SyncScenario, size: Partial<Dataset>) =>
    isTrial ? { ...scenario, dataset: { ...scenario.dataset, ...size } } : scenario;
  const cloud = shrink(CLOUD_SCENARIO, { switches: 10, attached: 10, routes: 100, unrelated: 100 });
  const gateway = shrink(GATEWAY_SCENARIO, { portsPerZone: 10 });
  // A run of `cloud` repeats each change, so it needs fewer runs than `gateway`.
  const rows = summarizeCloud([await measure(cloud, Math.min(runs, 2)), await measure(gateway, runs)]);
  const { otherZones, unrelated } = cloud.dataset;
  return `${describeZone(cloud.dataset)} It has ${formatCount(unrelated)} unrelated ports, and ${otherZones} other zones have a port on each
switch. The last three rows come from a zone with ${gateway.dataset.switches} transit switches, whose remote ports share one gateway. \`ovn-northd\` is not running.

${formatControllerComparisons(rows)}`;
}

/** Measures the controllers without ovn-northd, and returns the section's text. */
export async function reportController(routes: number, runs: number): Promise<string> {
  const scenario = createRouteScenario(routes);
  const { dataset } = scenario;
  const { rows } = await measureSync({ ...scenario, steps: ["route"] }, () => runs);
  const table = formatMetrics(rows, {
    "cold start": "Cold start",
    "cold start, CPU": "CPU time of the cold start",
    "add a route": "Learn one more route",
    "delete a route": "Remove one route",
    "peak memory, all steps": "Peak memory",
  });
  return `${describeZone(dataset)} Each time ends when NB has the change. \`ovn-northd\` is not running.

${table}`;
}

/** Measures the controllers together with ovn-northd, and returns the section's text. */
export async function reportLogicalFlows(routes: number, runs: number): Promise<string> {
  const dataset = createConvergenceDataset(routes, false);
  const template = await DatabaseTemplate.make(dataset, CONTROLLERS[0]?.schemas ?? "");
  const rows = await measureInTurn(CONTROLLERS, runs, (variant) => {
    console.error(`bench: ${routes} routes, ${variant.name}`);
    return measureConvergence({ variant, template, dataset, northd: NORTHD, changes: ["route", "withdraw"] });
  }).finally(() => template.remove());
  const table = formatMetrics(rows, {
    "cold start, time to flows": "Cold start",
    "cold start, northd CPU": "CPU time of `ovn-northd` in the cold start",
    [`${CHANGES.route}, time to flows`]: "Learn one more route",
    [`${CHANGES.withdraw}, time to flows`]: "Remove a tenth of the routes",
  });
  return `A route carries traffic only after \`ovn-northd\` has written its logical flows to SB. These times include that step.
${describeZone(dataset)}

${table}`;
}

async function measureSync(
  scenario: SyncScenario,
  countRuns: (variant: ControllerVariant) => number,
): Promise<ScenarioResult> {
  const result = await measureScenario(scenario, CONTROLLERS, countRuns, STEP_TIMEOUT_MS);
  if (result.faults.length > 0) throw new Error(result.faults.join("\n"));
  return result;
}

function describeZone({ routes, attached }: Dataset): string {
  return `The zone learns ${formatCount(routes)} routes on ${attached} routers, each with its own transit switch.`;
}

/** Formats one row for each entry of `labels`, which is keyed by metric. */
function formatMetrics(rows: readonly MetricRow[], labels: Readonly<Record<string, string>>): string {
  for (const metric of Object.keys(labels))
    if (!rows.some((row) => row.metric === metric)) throw new Error(`"${metric}" was not measured`);
  return formatControllerComparisons(selectRows(rows, labels));
}
