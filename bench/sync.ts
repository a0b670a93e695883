/**
 * Compares the controller with OVN's ovn-ic, or with another checkout, on real databases.
 *
 *     npm run bench -- sync [--routes=N | --scenario=NAME | NAME]... [--against=PATH]... [--alone] [--rbac]
 *       [--steps=NAME,...] [--runs=N] [--limit=SECONDS] [--profile=DIRECTORY] [--full] [--json]
 *
 * Runs are interleaved, and each run starts from fresh copies of the same four databases. The benchmark exits
 * with status 1 if the controllers wrote different rows. Each change is timed from its commit request until
 * its effect appears in another database. CPU time and memory use are read from the kernel.
 *
 * By default, only the small scenarios are run. Use `--full` to run all scenarios. PATH is either an ovn-ic
 * executable or the root directory of a built checkout. It defaults to the system's ovn-ic.
 *
 * With `--rbac`, the controller is compared with itself instead. Both variants connect to the IC databases
 * over TLS, and only one of them is restricted by RBAC.
 */
import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import type { ControllerVariant } from "./sync/controller-process.ts";
import { findNativeVariants, nodeVariant, variantFromPath } from "./sync/controller-process.ts";
import { DatabaseTemplate } from "./sync/databases.ts";
import { createRbacVariants } from "./sync/rbac.ts";
import type { MetricRow } from "./sync/report.ts";
import { describeMachine, formatTable, summarize } from "./sync/report.ts";
import type { SyncScenario } from "./sync/scenarios.ts";
import { createRouteScenario, SCENARIOS } from "./sync/scenarios.ts";
import type { SessionResult } from "./sync/session.ts";
import { runSession } from "./sync/session.ts";
import { STEPS } from "./sync/steps.ts";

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
    full: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

const scenarioNames = [...values.scenario, ...positionals];

interface ScenarioResult {
  readonly scenario: string;
  readonly title: string;
  readonly rows: readonly MetricRow[];
  /** Error messages of failed runs. */
  readonly faults: readonly string[];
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
  const some = [...named, ...counted];
  return some.length > 0 ? some : SCENARIOS.filter(({ large }) => values.full || !large);
}

/** Returns whether the scenario was selected on the command line. */
function isSelected(scenario: SyncScenario): boolean {
  return scenarioNames.includes(scenario.name) || values.routes.length > 0;
}

async function measure(
  scenario: SyncScenario,
  variants: readonly ControllerVariant[],
): Promise<ScenarioResult> {
  const results: SessionResult[][] = variants.map(() => []);
  const wanted = values.steps?.split(",");
  const names = scenario.steps.filter((name) => wanted?.includes(name) !== false);
  const steps = Object.fromEntries(names.map((name) => [name, STEPS[name]]));
  const templates = new Map<string, DatabaseTemplate>();
  try {
    for (const { schemas } of variants) {
      if (!templates.has(schemas))
        templates.set(schemas, await DatabaseTemplate.make(scenario.dataset, schemas));
    }
    // The index of the first `--against` program. This program runs in every scenario, whereas later programs
    // run only in primary or explicitly selected scenarios.
    const first = variants.length - values.against.length;
    const runs = Number(values.runs ?? (scenario.large ? (scenario.primary ? 2 : 1) : 3));
    for (let run = 0; run < runs; run++) {
      for (const [i, variant] of variants.entries()) {
        if (i > first && !scenario.primary && !isSelected(scenario)) continue;
        const template = templates.get(variant.schemas);
        if (template === undefined) continue;
        const limit = Number(values.limit) * 1000;
        process.stderr.write(`${scenario.name}, run ${run + 1}: ${variant.name}\n`);
        results[i]?.push(await runSession(variant, template, scenario.dataset, steps, limit));
      }
    }
  } finally {
    for (const template of templates.values()) template.remove();
  }
  return {
    scenario: scenario.name,
    title: describeScenario(scenario),
    rows: summarize(results),
    faults: variants.flatMap(({ name }, i) => listRunErrors(name, results[i] ?? [], results[0] ?? [])),
  };
}

function listRunErrors(
  name: string,
  runs: readonly SessionResult[],
  first: readonly SessionResult[],
): string[] {
  const expected = first.find(({ failure }) => failure === null)?.digest ?? "";
  return runs.flatMap(({ failure, digest }) => {
    if (failure !== null) return [`${name}: ${failure}`];
    return digest === expected ? [] : [`${name} wrote different rows:\n${digest}\nexpected:\n${expected}`];
  });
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

const ownVariant = nodeVariant(undefined, undefined, values.profile);
const variants = values.rbac
  ? await createRbacVariants(ownVariant)
  : [ownVariant, ...findNativeVariants(), ...(values.alone ? [] : values.against.map(variantFromPath))];
const names = variants.map(({ name }) => name);
const results: ScenarioResult[] = [];
for (const scenario of selectScenarios()) {
  const result = await measure(scenario, variants);
  results.push(result);
  if (values.json) continue;
  console.log(`\n### ${result.title}\n`);
  console.log(formatTable(names, result.rows));
  for (const fault of result.faults) console.log(`\nError: ${fault}`);
}
const versions = variants.map((variant) => variant.version());
const machine = describeMachine();
const server = execFileSync("ovsdb-server", ["--version"], { encoding: "utf8" }).split("\n")[0];
if (values.json) console.log(JSON.stringify({ machine, names, versions, server, results }));
else console.log(`\n${[machine, server, ...versions].join("; ")}`);
if (results.some(({ faults }) => faults.length > 0)) process.exitCode = 1;
