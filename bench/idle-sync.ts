/**
 * Measures the CPU time and peak memory of an `ovn-icctl sync` that finds nothing to do, like most runs from cron.
 * One zone advertises the routes, and another learns them. Each router has 100 routes and its own transit switch.
 *
 *     npm run bench -- idle-sync [--routes=N,...] [--runs=N] [--against=CHECKOUT]
 *
 * `--against` compares with another built checkout.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "#test/harness/programs/built-programs";
import { formatUsageCells, listUsageColumns, measureMedianUsage } from "./ctl/measure.ts";
import { parseCount } from "./ctl/options.ts";
import { printHead, printRow } from "./markdown.ts";
import { remoteOptions } from "./sync/controller-process.ts";
import { DatabaseTemplate, stopAll } from "./sync/databases.ts";
import type { Dataset } from "./sync/dataset.ts";
import { describeMachine } from "./sync/report.ts";
import { createRouteScenario } from "./sync/scenarios.ts";

const { values } = parseArgs({
  options: {
    routes: { type: "string", default: "1000,50000" },
    runs: { type: "string", default: "5" },
    against: { type: "string" },
  },
});
const sizes = values.routes.split(",").map((text) => parseCount("--routes", text, 1));
const runs = parseCount("--runs", values.runs, 1);
const checkouts = [ROOT, ...(values.against === undefined ? [] : [values.against])];

async function measureIdleSync(dataset: Dataset): Promise<string[]> {
  const template = await DatabaseTemplate.make(dataset, "/usr/share/ovn");
  const servers = await template.start().finally(() => template.remove());
  try {
    const words = ["sync", "--cron=60", "--quiet", "--timeout=600", ...remoteOptions(servers)];
    const commands = checkouts.map((checkout) => ({
      name: `sync of ${checkout}`,
      command: [process.execPath, join(checkout, "bin/ovn-icctl"), ...words],
    }));
    // The first run writes the routes, so its result is discarded.
    await measureMedianUsage(commands, 1);
    return formatUsageCells(await measureMedianUsage(commands, runs));
  } finally {
    await stopAll(servers);
  }
}

printHead(["The zone"], ["Routes", ...listUsageColumns(checkouts.length > 1)]);
for (const routes of sizes) {
  const learning = { ...createRouteScenario(routes).dataset, remoteBindings: true };
  const advertising = { ...learning, routes: 0, ownRoutes: Math.round(routes / learning.attached) };
  printRow("Advertises", routes, ...(await measureIdleSync(advertising)));
  printRow("Learns", routes, ...(await measureIdleSync(learning)));
}
console.log(`\n${describeMachine()}`);
