/**
 * Compares the controller with OVN's ovn-ic, or with another checkout, on real databases.
 *
 *     npm run bench -- sync [--routes=N | --scenario=NAME | NAME]... [--against=PATH]... [--alone] [--rbac]
 *       [--steps=NAME,...] [--runs=N] [--limit=SECONDS] [--profile=DIRECTORY] [--probe] [--full] [--json]
 *
 * Runs are interleaved, and each run starts from fresh copies of the same four databases. The benchmark exits
 * with status 1 if the controllers wrote different rows. Each change is timed from its commit request until
 * its effect appears in another database. CPU time and memory use are read from the kernel.
 *
 * By default, only the small scenarios are run. Use `--full` to run all scenarios. PATH is either an ovn-ic
 * executable or the root directory of a built checkout. It defaults to the system's ovn-ic. All controllers
 * get the newest of their schemas.
 *
 * The scenario `cloud` makes the ordinary changes of a cloud. It also runs `gateway`, and ends with a summary of both.
 *
 * `--probe` also measures the event loop of this checkout. It slows the controller down, so ignore the ratios of that run.
 *
 * With `--rbac`, the controller is compared with itself instead. Both variants connect to the IC databases
 * over TLS, and only one of them is restricted by RBAC.
 */
import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { summarizeCloud } from "./sync/cloud-summary.ts";
import {
  findNativeVariants,
  nodeVariant,
  shareSchemas,
  variantFromPath,
  withRuntimeProbe,
} from "./sync/controller-process.ts";
import type { ScenarioResult } from "./sync/measure-scenario.ts";
import { measureScenario } from "./sync/measure-scenario.ts";
import { createRbacVariants } from "./sync/rbac.ts";
import { describeMachine, formatTable } from "./sync/report.ts";
import type { SyncScenario } from "./sync/scenarios.ts";
import { CLOUD_SCENARIO, createRouteScenario, GATEWAY_SCENARIO, SCENARIOS } from "./sync/scenarios.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    routes: { type: "string", multiple: true, default: [] },
    scenario: { type: "string", multiple: true, default: [] },
    against: { type: "string", multiple: true, default: ["/usr/bin/ovn-ic"] },
    alone: { type: "boolean", default: false },
    rbac: { type: "boolean", default: false },
    runs: { type: "string" },
    steps: { type: "string" },
    limit: { type: "string", default: "300" },
    profile: { type: "string" },
    probe: { type: "boolean", default: false },
    full: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

const scenarioNames = [...values.scenario, ...positionals];

function isStepSelected(step: string): boolean {
  return values.steps?.split(",").includes(step) ?? true;
}

function selectScenarios(): SyncScenario[] {
  const named = scenarioNames.map((name) => {
    const found = SCENARIOS.find((scenario) => scenario.name === name);
    if (found !== undefined) return found;
    throw new Error(
      `unknown scenario "${name}": expected one of ${SCENARIOS.map((scenario) => scenario.name).join(", ")}`,
    );
  });
  const counted = values.routes
    .flatMap((text) => text.split(","))
    .map((text) => createRouteScenario(Number(text)));
  // The last rows of the cloud's summary need a zone with more remote ports.
  const needsGateway = named.includes(CLOUD_SCENARIO) && GATEWAY_SCENARIO.steps.some(isStepSelected);
  const some = [...new Set([...named, ...(needsGateway ? [GATEWAY_SCENARIO] : []), ...counted])];
  return some.length > 0 ? some : SCENARIOS.filter(({ large }) => values.full || !large);
}

/** Runs a scenario with the steps and the number of runs that the command line selects. */
function measure(scenario: SyncScenario): Promise<ScenarioResult> {
  const steps = scenario.steps.filter(isStepSelected);
  const runs = Number(values.runs ?? (scenario.large ? (scenario.primary ? 2 : 1) : 3));
  // The first `--against` program runs in every scenario, and the others only in primary or selected ones.
  const isSelected = scenarioNames.length > 0 || values.routes.length > 0;
  const omitted = scenario.primary || isSelected ? 0 : Math.max(0, others.length - 1);
  const measured = variants.slice(0, variants.length - omitted);
  return measureScenario({ ...scenario, steps }, measured, () => runs, Number(values.limit) * 1000);
}

const checkout = nodeVariant(undefined, undefined, values.profile);
const ownVariant = values.probe ? withRuntimeProbe(checkout) : checkout;
const others = values.rbac || values.alone ? [] : values.against.map(variantFromPath);
const variants = values.rbac
  ? await createRbacVariants(ownVariant)
  : shareSchemas([ownVariant, ...findNativeVariants(), ...others]);
const names = variants.map(({ name }) => name);
const results: ScenarioResult[] = [];
for (const scenario of selectScenarios()) {
  const result = await measure(scenario);
  results.push(result);
  if (values.json) continue;
  console.log(`\n### ${result.title}\n`);
  console.log(formatTable(names, result.rows));
  for (const fault of result.faults) console.log(`\nError: ${fault}`);
}
const cloud = summarizeCloud(results);
if (!values.json && cloud.length > 0) console.log(`\n### Summary of a cloud\n\n${formatTable(names, cloud)}`);
const versions = variants.map((variant) => variant.version());
const machine = describeMachine();
const server = execFileSync("ovsdb-server", ["--version"], { encoding: "utf8" }).split("\n")[0];
if (values.json) console.log(JSON.stringify({ machine, names, versions, server, results, cloud }));
else console.log(`\n${[machine, server, ...versions].join("; ")}`);
if (results.some(({ faults }) => faults.length > 0)) process.exitCode = 1;
