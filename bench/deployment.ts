/**
 * Measures how the cost grows with the number of zones, compared with OVN's ovn-ic. Each zone has its own
 * controller and databases, and all zones share one transit switch.
 *
 *     npm run bench -- deployment [--zones=N,N] [--routes=N] [--runs=N] [--relays=N] [--against=PATH]...
 *       [--alone] [--nice] [--quick] [--full] [--json]
 *
 * `--quick` measures only the cold start, and runs each checkout only once: as its executable if that is built.
 * `--nice` runs the zones' processes at the lowest priority, which approximates dedicated CPUs for the IC-SB
 * server and its relays. `--full` measures 4, 16 and 50 zones, in about 20 minutes.
 */
import { statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { runDeployment } from "./deployment/session.ts";
import type { ControllerVariant } from "./sync/controller-process.ts";
import {
  findNativeVariants,
  nodeVariant,
  shareSchemas,
  variantFromPath,
  withRelays,
} from "./sync/controller-process.ts";
import type { MetricRow } from "./sync/report.ts";
import { describeMachine, formatTable, summarize } from "./sync/report.ts";
import type { RunResult } from "./sync/session.ts";
import { findUpstreamDirectories } from "./upstream.ts";

/** The benchmark results for one deployment size (number of zones). */
interface DeploymentResult {
  readonly zones: number;
  /** The number of routes per zone. */
  readonly routes: number;
  readonly names: readonly string[];
  readonly rows: readonly MetricRow[];
  readonly faults: readonly string[];
}

const { values } = parseArgs({
  options: {
    zones: { type: "string", default: "4,16" },
    routes: { type: "string", default: "200" },
    runs: { type: "string", default: "1" },
    relays: { type: "string", default: "0" },
    limit: { type: "string", default: "300" },
    against: { type: "string", multiple: true, default: ["/usr/bin/ovn-ic"] },
    alone: { type: "boolean", default: false },
    nice: { type: "boolean", default: false },
    quick: { type: "boolean", default: false },
    full: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

const machine = describeMachine();
const ownControllers = [nodeVariant(), ...findNativeVariants()];
const results: DeploymentResult[] = [];
if (values.full) {
  const all = shareSchemas([
    ...ownControllers,
    ...findUpstreamDirectories().map((directory) => variantFromPath(join(directory, "ovn-ic"))),
  ]);
  await measure(4, all);
  await measure(16, all);
  await measure(50, [...ownControllers, ...withRelayVariants(5)]);
} else {
  const all = shareSchemas([
    ...(values.quick ? ownControllers.slice(-1) : ownControllers),
    ...withRelayVariants(Number(values.relays)),
    ...(values.alone ? [] : values.against.map(selectVariant)),
  ]);
  for (const zones of values.zones.split(",")) await measure(Number(zones), all);
}
console.log(values.json ? JSON.stringify({ machine, results }) : `\n${machine}`);

/** Returns the controller variant for an `--against` path. */
function selectVariant(path: string): ControllerVariant {
  const [native] = values.quick && statSync(path).isDirectory() ? findNativeVariants(path) : [];
  return native === undefined ? variantFromPath(path) : { ...native, name: basename(resolve(path)) };
}

/**
 * Returns a controller variant that reads from `relays` relays, or an empty list if `relays` is 0. The
 * variant uses the native executable if it has been built.
 */
function withRelayVariants(relays: number): ControllerVariant[] {
  return relays > 0 ? ownControllers.slice(-1).map((controller) => withRelays(controller, relays)) : [];
}

async function measure(zones: number, variants: readonly ControllerVariant[]): Promise<void> {
  const routes = Number(values.routes);
  const runs: RunResult[][] = variants.map(() => []);
  const faults: string[] = [];
  for (let run = 1; run <= Number(values.runs); run++)
    for (const [i, variant] of variants.entries()) {
      process.stderr.write(`${zones} zones, run ${run}: ${variant.name}\n`);
      const limit = Number(values.limit) * 1000;
      const runResult = await runDeployment(variant, {
        zones,
        routes,
        limit,
        nice: values.nice,
        coldStartOnly: values.quick,
      });
      runs[i]?.push(runResult);
      if (runResult.failure !== null) faults.push(`${variant.name}: ${runResult.failure}`);
    }
  if (faults.length > 0) process.exitCode = 1;
  const result = { zones, routes, names: variants.map(({ name }) => name), rows: summarize(runs), faults };
  results.push(result);
  if (!values.json) console.log(`\n${formatDeploymentTable(result)}`);
}

function formatDeploymentTable({ zones, routes, names, rows, faults }: DeploymentResult): string {
  const title = `## ${zones} zones, ${routes} routes each`;
  return [title, formatTable(names, rows), ...faults.map((fault) => `**Error:** ${fault}`)].join("\n\n");
}
