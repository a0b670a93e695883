/**
 * Measures the time until a zone's SB has the logical flows for a change, and the CPU time of ovn-northd.
 *
 *     npm run bench -- convergence [--routes=N,...] [--release=VERSION,...] [--runs=N] [--steps=NAME,...]
 *       [--against=CHECKOUT]... [--alone] [--quick]
 *
 * One zone with 20 routers learns the routes (default: 10,000 and 50,000). This controller and OVN's run in
 * turns, with ovn-northd of the same release (default: every installed release). A checkout's executable is
 * used if it is built. `--alone` omits OVN's controller. The last table compares the medians with the targets.
 *
 * Every run measures a cold start. The other steps, all enabled by default, are:
 * - `route` and `withdraw`: another zone advertises one more route, or withdraws a tenth of its routes.
 * - `aggregates`: a cold start in which the largest number of routes arrives as one aggregate per router.
 * - `latency`: one route until it is written to NB, with 100,000 routes and no ovn-northd. Needs `--against`.
 *
 * `--quick` shortens the runs with more than 10,000 routes. These runs use only the newest selected release,
 * and only the first run includes the `route` step and the `--against` checkouts.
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
import { createConvergenceDataset, createRouteScenario } from "./sync/scenarios.ts";
import type { BenchStep, Sample } from "./sync/session.ts";
import { runSession } from "./sync/session.ts";
import { STEPS } from "./sync/steps.ts";
import type { Program } from "./upstream.ts";
import { findUpstreamDirectories, programAt } from "./upstream.ts";

const STEP_NAMES = [...Object.keys(CHANGES), "aggregates", "latency"];
const COLD_START_TARGET_RELEASE = "26.03";
const MAX_QUICK_ROUTES = 10_000;
const LATENCY_ROUTES = 100_000;
const LATENCY_TIMEOUT_MS = 300_000;

const { values } = parseArgs({
  options: {
    routes: { type: "string", default: "10000,50000" },
    release: { type: "string", default: "" },
    runs: { type: "string", default: "5" },
    steps: { type: "string", default: STEP_NAMES.join() },
    against: { type: "string", multiple: true, default: [] },
    alone: { type: "boolean", default: false },
    quick: { type: "boolean", default: false },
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

function isShortened(routes: number): boolean {
  return values.quick && routes > MAX_QUICK_ROUTES;
}

function logProgress(text: string): void {
  process.stderr.write(`[${(performance.now() / 1000).toFixed(0)} s] ${text}\n`);
}

function printTable(title: string, series: readonly Series[]): void {
  const rows = summarize(series.map((one) => [one]));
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
  const [mine, theirs] = [createContender(own), createContender(upstream)];
  const others = baselines.map(createContender);
  const aggregated =
    steps.includes("aggregates") && routes === Math.max(...sizes)
      ? [{ ...createContender(own), ...(await prepare(true)), name: "with aggregates", changes: [] }]
      : [];
  const contenders = [mine, ...(values.alone ? [] : [theirs]), ...others, ...aggregated];
  try {
    for (let run = 1; run <= runs; run++) {
      const isShort = run > 1 && isShortened(routes);
      for (const contender of contenders) {
        if (isShort && others.includes(contender)) continue;
        const selected = contender.changes.filter((name) => !isShort || name !== "route");
        const samples = await measureConvergence({ ...contender, changes: selected });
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
  const againstOvn = { scenario, own: mine, reference: theirs };
  return [
    ...(upstream.name.includes(COLD_START_TARGET_RELEASE)
      ? [{ ...againstOvn, metric: "cold start, time to flows", maxRatio: 0.9 }]
      : []),
    { ...againstOvn, metric: "cold start, northd CPU", maxRatio: 1.2 },
    { ...againstOvn, metric: `${CHANGES.withdraw}, northd CPU`, maxRatio: 1.2 },
    ...aggregated.flatMap((series) => {
      const common = { scenario: `${scenario}, ${series.dataset.routes} aggregates`, own: series };
      return [
        { ...common, reference: theirs, metric: "cold start, time to flows", maxRatio: 1 / 30 },
        { ...common, reference: others[0] ?? mine, metric: "cold start, peak memory", maxRatio: 0.4 },
      ];
    }),
  ];
}

/** Measures single routes with this checkout and with `baseline`. Each controller is started only once. */
async function compareLatency(baseline: ControllerVariant): Promise<Target> {
  const scenario = `${LATENCY_ROUTES.toLocaleString("en")} routes, until written to NB`;
  const { dataset } = createRouteScenario(LATENCY_ROUTES);
  // The first changes after a bulk load are slower (NOTES.md), so those changes are reported separately.
  const warmUp: BenchStep = (session) =>
    STEPS.route({ ...session, sample: (metric, value) => session.sample(`warm-up: ${metric}`, value) });
  const repeated = Object.fromEntries(
    [warmUp, warmUp, ...Array<BenchStep>(runs).fill(STEPS.route)].entries(),
  );
  logProgress(`${scenario}: creating the databases`);
  const template = await DatabaseTemplate.make(dataset, own.schemas);
  const measure = async (variant: ControllerVariant): Promise<Series> => {
    logProgress(`${scenario}: ${variant.name}`);
    const { samples, failure } = await runSession(variant, template, dataset, repeated, LATENCY_TIMEOUT_MS);
    if (failure !== null) throw new Error(`${variant.name}: ${failure}`);
    return {
      name: variant.name,
      samples: samples.filter(({ metric }) => !metric.startsWith("memory after")),
    };
  };
  try {
    const [mine, reference] = [await measure(own), await measure(baseline)];
    printTable(scenario, [mine, reference]);
    return { scenario, metric: "add a route", own: mine, reference, maxRatio: 1 };
  } finally {
    template.remove();
  }
}

const releases = findUpstreamDirectories()
  .map((directory) => ({
    upstream: variantFromPath(join(directory, "ovn-ic")),
    northd: programAt(join(directory, "ovn-northd")),
  }))
  .filter(({ upstream }) => values.release.split(",").some((version) => upstream.name.includes(version)));
if (releases.length === 0) throw new Error(`OVN ${values.release} is not installed`);

const targets: Target[] = [];
for (const release of releases) {
  for (const routes of sizes) {
    if (isShortened(routes) && release !== releases.at(-1)) continue;
    targets.push(...(await compare(release.upstream, release.northd, routes)));
  }
}
if (steps.includes("latency") && baselines[0] !== undefined) targets.push(await compareLatency(baselines[0]));
console.log(`\n### Targets\n\n${formatTargets(targets)}\n\n${describeMachine()}; ${own.name}; ${runs} runs`);
