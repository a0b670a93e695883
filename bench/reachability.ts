/**
 * Measures how the CPU time and peak memory of `status` grow within one routing domain, with and without an outage.
 *
 *     npm run bench -- reachability [--only=SHAPE,...] [--sizes=N,...] [--runs=N] [--against=CHECKOUT]
 *                                   [--cpu-limit=SECONDS] [--snapshots=DIRECTORY] [--no-outage]
 *
 * `--only` selects keys of `SHAPES`. `--against` compares with another built checkout. A run is stopped after
 * `--cpu-limit` seconds (default: 300). `--snapshots` saves each state, so that `status --from` can be profiled.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Usage } from "./ctl/measure.ts";
import { formatUsageCells, listUsageColumns, measureMedianUsage } from "./ctl/measure.ts";
import { printHead, printRow } from "./markdown.ts";
import { ShapeDeployment } from "./reachability/deployment.ts";
import type { Shape } from "./reachability/shapes.ts";
import { SHAPES } from "./reachability/shapes.ts";
import { describeMachine } from "./sync/report.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: Object.keys(SHAPES).join(",") },
    sizes: { type: "string" },
    runs: { type: "string", default: "3" },
    against: { type: "string" },
    "cpu-limit": { type: "string", default: "300" },
    snapshots: { type: "string" },
    "no-outage": { type: "boolean", default: false },
  },
});
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const checkouts = values.against === undefined ? [root] : [root, values.against];

async function measureRow(label: string, size: number, deployment: ShapeDeployment): Promise<void> {
  if (values.snapshots !== undefined)
    deployment.saveSnapshot(join(values.snapshots, `${label.replace(/\W+/g, "-")}-${size}.snap`));
  const variants = checkouts.map((checkout) => ({
    name: `status of ${checkout}`,
    command: [join(checkout, "bin/ovn-icctl"), "status", "--fail-on=never", deployment.configOption],
  }));
  const usages = await measureMedianUsage(variants, Number(values.runs), Number(values["cpu-limit"]));
  printRow(label, readPathCounts(usages[0]), size, ...formatUsageCells(usages));
}

/** Returns the path counts that `status` has printed, which show how much work the measurement covers. */
function readPathCounts(usage: Usage | undefined): string {
  if (usage === undefined || !Number.isFinite(usage.cpuSeconds)) return "stopped";
  const counts = /^Paths [^:]*: ([^;.]*)/m.exec(usage.stdout)?.[1];
  if (counts === undefined) throw new Error(`status has printed no path counts:\n${usage.stdout}`);
  return counts;
}

async function measureShape(shape: Shape, size: number, directory: string): Promise<void> {
  const deployment = new ShapeDeployment(join(root, "bin/ovn-icctl"), directory, shape);
  try {
    deployment.populate(size);
    await measureRow(shape.title, size, deployment);
    if (values["no-outage"]) return;
    deployment.causeOutage(size);
    await measureRow(`${shape.title}, ${shape.outage.name}`, size, deployment);
  } finally {
    deployment.stop();
  }
}

const shapes = values.only.split(",").map((name) => {
  const shape = SHAPES[name];
  if (shape !== undefined) return shape;
  console.error(`bench: --only: unknown shape "${name}": expected ${Object.keys(SHAPES).join(", ")}`);
  return process.exit(1);
});
if (values.snapshots !== undefined) mkdirSync(values.snapshots, { recursive: true });

printHead(["Layout", "Paths"], ["Size", ...listUsageColumns(values.against !== undefined)]);
const directory = mkdtempSync(join(tmpdir(), "ov-bench-"));
try {
  for (const shape of shapes)
    for (const size of values.sizes?.split(",").map(Number) ?? shape.sizes)
      await measureShape(shape, size, join(directory, "sandbox"));
} finally {
  rmSync(directory, { recursive: true });
}
console.log(`\nMachine: ${describeMachine()}.`);
