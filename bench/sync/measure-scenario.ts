/** Runs one scenario with several controllers, and compares the rows that they write. */
import type { ControllerVariant } from "./controller-process.ts";
import { DatabaseTemplate } from "./databases.ts";
import { listDifferences } from "./digest.ts";
import type { MetricRow } from "./report.ts";
import { summarize } from "./report.ts";
import type { SyncScenario } from "./scenarios.ts";
import type { SessionResult } from "./session.ts";
import { runSession } from "./session.ts";
import { STEPS } from "./steps.ts";

/** The measurements of one scenario. */
export interface ScenarioResult {
  readonly scenario: string;
  readonly title: string;
  readonly rows: readonly MetricRow[];
  /** Error messages of failed runs. */
  readonly faults: readonly string[];
}

/**
 * Measures the variants in turn, on copies of the same databases.
 *
 * @param variants controllers with the same schemas; see `shareSchemas`
 * @param countRuns returns the number of runs of a variant
 * @param limit the timeout of a step in milliseconds
 */
export async function measureScenario(
  scenario: SyncScenario,
  variants: readonly ControllerVariant[],
  countRuns: (variant: ControllerVariant) => number,
  limit: number,
): Promise<ScenarioResult> {
  const steps = Object.fromEntries(scenario.steps.map((name) => [name, STEPS[name]]));
  const series = variants.map((variant) => ({ variant, results: [] as Pick<SessionResult, "samples">[] }));
  const faults = new Set<string>();
  let reference: { readonly name: string; readonly digest: SessionResult["digest"] } | undefined;
  const template = await DatabaseTemplate.make(scenario.dataset, variants[0]?.schemas ?? "");
  try {
    for (let run = 0; run < Math.max(...variants.map(countRuns)); run++) {
      for (const { variant, results } of series) {
        if (run >= countRuns(variant)) continue;
        const { name } = variant;
        process.stderr.write(`${scenario.name}, run ${run + 1}: ${name}\n`);
        const { samples, digest, failure } = await runSession(
          variant,
          template,
          scenario.dataset,
          steps,
          limit,
        );
        results.push({ samples });
        if (failure !== null) {
          faults.add(`${name}: ${failure}`);
          continue;
        }
        reference ??= { name, digest };
        const differences = listDifferences(reference.digest, digest);
        if (differences.length > 0)
          faults.add(
            [`${reference.name} (-) and ${name} (+) wrote different rows:`, ...differences].join("\n"),
          );
      }
    }
  } finally {
    template.remove();
  }
  const rows = summarize(series.map(({ results }) => results));
  return { scenario: scenario.name, title: describeScenario(scenario), rows, faults: [...faults] };
}

function describeScenario({ name, dataset }: SyncScenario): string {
  const { switches, attached, otherZones, portsPerZone, unrelated } = dataset;
  const zones =
    otherZones > 1 || portsPerZone > 1
      ? [`${otherZones} other zone${otherZones === 1 ? "" : "s"} with ${portsPerZone} ports on each`]
      : [];
  const unrelatedPorts = unrelated > 0 ? [`${unrelated} unrelated ports with bindings`] : [];
  const loadBalancers =
    dataset.loadBalancers === undefined ? [] : [`${dataset.loadBalancers} load balancers`];
  const all = `${switches} switch${switches === 1 ? "" : "es"}`;
  const own = attached === switches ? all : `${all}, attached to ${attached}`;
  return [`${name}: ${dataset.routes} routes on ${own}`, ...zones, ...unrelatedPorts, ...loadBalancers].join(
    "; ",
  );
}
