/** The controller's sections of RESULTS.md. */
import { CHANGES, measureConvergence } from "../convergence/session.ts";
import type { ControllerVariant } from "../sync/controller-process.ts";
import { DatabaseTemplate } from "../sync/databases.ts";
import type { Dataset } from "../sync/dataset.ts";
import { measureScenario } from "../sync/measure-scenario.ts";
import type { MetricRow } from "../sync/report.ts";
import { createConvergenceDataset, createRouteScenario } from "../sync/scenarios.ts";
import type { Sample } from "../sync/session.ts";
import {
  CONTROLLERS,
  formatComparison,
  formatCount,
  measureInTurn,
  NORTHD,
  SCHEMA_DIRECTORY,
} from "./comparison.ts";

const STEP_TIMEOUT_MS = 120_000;

/** Measures the controllers without ovn-northd, and returns the section's text. */
export async function reportController(routes: number, runs: number): Promise<string> {
  const scenario = createRouteScenario(routes);
  const { dataset } = scenario;
  const { rows, faults } = await measureScenario({ ...scenario, steps: ["route"] }, CONTROLLERS, runs, STEP_TIMEOUT_MS);
  if (faults.length > 0) throw new Error(faults.join("\n"));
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
  const rows = await measureControllers(dataset, runs, (variant, template) =>
    measureConvergence({ variant, template, dataset, northd: NORTHD, changes: ["route", "withdraw"] }),
  );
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

async function measureControllers(
  dataset: Dataset,
  runs: number,
  measure: (variant: ControllerVariant, template: DatabaseTemplate) => Promise<readonly Sample[]>,
): Promise<MetricRow[]> {
  const template = await DatabaseTemplate.make(dataset, SCHEMA_DIRECTORY);
  try {
    return await measureInTurn(CONTROLLERS, runs, (variant) => {
      console.error(`bench: ${dataset.routes} routes, ${variant.name}`);
      return measure(variant, template);
    });
  } finally {
    template.remove();
  }
}

function describeZone({ routes, attached }: Dataset): string {
  return `The zone learns ${formatCount(routes)} routes on ${attached} routers, each with its own transit switch.`;
}

/** Formats one row for each entry of `labels`, which is keyed by metric. */
function formatMetrics(rows: readonly MetricRow[], labels: Readonly<Record<string, string>>): string {
  const selected = Object.entries(labels).map(([metric, label]) => {
    const row = rows.find((candidate) => candidate.metric === metric);
    if (row === undefined) throw new Error(`"${metric}" was not measured`);
    return { ...row, metric: label };
  });
  return formatComparison(selected);
}
