/**
 * Measures the time until a zone's SB has the logical flows for a change, the controller's CPU time and
 * memory, and the CPU time of ovn-northd.
 *
 *     npm run bench -- convergence [--routes=N,...] [--release=VERSION,...] [--runs=N] [--steps=NAME,...]
 *       [--against=CHECKOUT]... [--alone]
 *
 * One zone with 20 routers learns the routes (default: 10,000 and 50,000). This controller, OVN's and those of
 * the `--against` checkouts run in turns, with ovn-northd of OVN's release (default: 26.03). A checkout's
 * executable is used if it is built. `--alone` omits OVN's controller. The last table compares the medians
 * with the targets, some of which refer to the first `--against` checkout.
 *
 * Every run measures a cold start. `--steps` selects the other steps (default: `route,withdraw`), or `none`:
 * - `route`: another zone advertises one more route.
 * - `withdraw`: another zone withdraws a tenth of its routes.
 * - `aggregates`: a cold start in which the largest number of routes arrives as one aggregate per router.
 */
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { ChangeName, ConvergenceRun } from "./convergence/session.ts";
import { CHANGES, measureConvergence } from "./convergence/session.ts";
import type { Series, Target } from "./convergence/targets.ts";
import { formatTargets } from "./convergence/targets.ts";
import type { ControllerVariant } from "./sync/controller-process.ts";
import { findNativeVariants, nodeVariant, variantFromPath } from "./sync/controller-process.ts";
import { DatabaseTemplate } from "./sync/databases.ts";
import { describeMachine, formatTable, summarize } from "./sync/report.ts";
import { createConvergenceDataset } from "./sync/scenarios.ts";
import type { Sample } from "./sync/session.ts";
import type { Program } from "./upstream.ts";
import { findUpstreamDirectories, programAt } from "./upstream.ts";

const STEP_NAMES = [...Object.keys(CHANGES), "aggregates"];
const COLD_START_TARGET_RELEASE = "26.03";
/** The number of routes to which the memory target applies. With few routes, the runtime dominates. */
const MEMORY_TARGET_ROUTES = 50_000;

const { values } = parseArgs({
  options: {
    routes: { type: "string", default: "10000,50000" },
    release: { type: "string", default: COLD_START_TARGET_RELEASE },
    runs: { type: "string", default: "5" },
    steps: { type: "string", default: Object.keys(CHANGES).join() },
    against: { type: "string", multiple: true, default: [] },
    alone: { type: "boolean", default: false },
  },
});
const sizes = values.routes.split(",").map(Number);
const runs = Number(values.runs);
const steps = values.steps === "none" ? [] : values.steps.split(",");
const unknownStep = steps.find((name) => !STEP_NAMES.includes(name));
if (unknownStep !== undefined)
  throw new Error(`unknown step "${unknownStep}": expected none, or some of ${STEP_NAMES.join(", ")}`);
const changes = (Object.keys(CHANGES) as ChangeName[]).filter((name) => steps.includes(name));

const own = findNativeVariants()[0] ?? nodeVariant();
const baselines = values.against.map((checkout) => ({
  ...(findNativeVariants(checkout)[0] ?? nodeVariant(checkout)),
  name: basename(resolve(checkout)),
}));

/** A controller in one scenario, and the samples of its runs so far. */
interface Contender extends Series, ConvergenceRun {
  readonly samples: Sample[];
}

function logProgress(text: string): void {
  process.stderr.write(`[${(performance.now() / 1000).toFixed(0)} s] ${text}\n`);
}

function printTable(title: string, series: readonly Series[]): void {
  const rows = summarize(series.map((variantSeries) => [variantSeries]));
  const names = series.map(({ name }) => name);
  console.log(`\n### ${title}\n\n${formatTable(names, rows)}`);
}

/** Measures all controllers with one release and one number of routes, and returns the targets. */
async function compare(upstream: ControllerVariant, northd: Program, routes: number): Promise<Target[]> {
  const scenario = `${routes.toLocaleString("en")} routes, ${upstream.name}`;
  const prepare = async (isAggregated: boolean) => {
    const dataset = createConvergenceDataset(routes, isAggregated);
    return { dataset, northd, template: await DatabaseTemplate.make(dataset, upstream.schemas) };
  };
  logProgress(`${scenario}: creating the databases`);
  const plain = await prepare(false);
  const createContender = (variant: ControllerVariant): Contender => {
    return { ...plain, name: variant.name, variant, changes, samples: [] };
  };
  const ownContender = createContender(own);
  const upstreamContender = createContender(upstream);
  const others = baselines.map(createContender);
  const aggregated =
    steps.includes("aggregates") && routes === Math.max(...sizes)
      ? [{ ...createContender(own), ...(await prepare(true)), name: "with aggregates", changes: [] }]
      : [];
  const contenders = [ownContender, ...(values.alone ? [] : [upstreamContender]), ...others, ...aggregated];
  try {
    for (let run = 1; run <= runs; run++) {
      for (const contender of contenders) {
        const samples = await measureConvergence(contender);
        contender.samples.push(...samples);
        const times = samples.flatMap(({ metric, value }) =>
          metric.endsWith("flows") ? value.toFixed(0) : [],
        );
        logProgress(`${scenario}, run ${run} of ${runs}, ${contender.name}: ${times.join(", ")} ms to flows`);
      }
    }
  } finally {
    for (const { template } of [plain, ...aggregated]) template.remove();
  }
  printTable(scenario, contenders);
  const target = (metric: string, reference: Series | undefined, maxRatio: number): Target[] =>
    reference === undefined ? [] : [{ scenario, metric, own: ownContender, reference, maxRatio }];
  const [baseline] = others;
  const hasTargetRelease = upstream.name.includes(COLD_START_TARGET_RELEASE);
  return [
    ...(hasTargetRelease ? target("cold start, time to flows", upstreamContender, 0.8) : []),
    ...target("cold start, controller CPU", baseline, 0.5),
    ...(routes === MEMORY_TARGET_ROUTES ? target("cold start, peak memory", baseline, 0.8) : []),
    ...target(`${CHANGES.route}, time to flows`, baseline, 1),
    ...target(`${CHANGES.withdraw}, time to flows`, baseline, 1),
    ...target(`${CHANGES.withdraw}, northd CPU`, upstreamContender, 1.2),
  ];
}

const releases = findUpstreamDirectories()
  .map((directory) => ({
    upstream: variantFromPath(join(directory, "ovn-ic")),
    northd: programAt(join(directory, "ovn-northd")),
  }))
  .filter(({ upstream }) => values.release.split(",").some((version) => upstream.name.includes(version)));
if (releases.length === 0) throw new Error(`OVN ${values.release} is not installed`);

const targets: Target[] = [];
for (const { upstream, northd } of releases)
  for (const routes of sizes) targets.push(...(await compare(upstream, northd, routes)));
console.log(`\n### Targets\n\n${formatTargets(targets)}\n\n${describeMachine()}; ${own.name}; ${runs} runs`);
