// Takes screenshots of the `ovn-icctl topology` web UI for docs/. The script uses real
// database servers. To reproduce the committed images, install Debian's fonts-inter package.
//
//   npm run build && node scripts/run-ts.mjs scripts/docs/screenshots.ts
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { DEMO_ZONES, getZoneEnv, startDemoDeployment } from "#test/harness/icctl/demo-deployment";
import { openTopology, startBrowser } from "#test/harness/web/browser";

// This script runs as a bundle in dist/run.
const root = join(import.meta.dirname, "../..");

/** How many times to check, once per second, whether all controllers have started. */
const MAX_STARTUP_CHECKS = 60;

const program = join(root, "bin/ovn-ic");
const directory = mkdtempSync(join(tmpdir(), "ic-screenshots-"));
const sandbox = await startDemoDeployment();
const env = { ...process.env, ...sandbox.env };
// Without running controllers, the verdict would be that all zones failed.
const controllers = DEMO_ZONES.map((zone) =>
  spawn(program, [], {
    env: { ...env, ...getZoneEnv(sandbox, zone), OVN_RUNDIR: directory },
    stdio: "ignore",
  }),
);
const printTopology = (option: string) =>
  execFileSync(program, ["topology", option], { env, maxBuffer: 1 << 26 });
try {
  for (let checks = 0; printTopology("--json").includes("controller-not-running"); checks++) {
    if (checks === MAX_STARTUP_CHECKS) throw new Error("the controllers did not start");
    await delay(1000);
  }
  const page = printTopology("--format=html");
  const file = join(directory, "topology.html");
  writeFileSync(file, page);
  const browser = await startBrowser();
  try {
    const viewport = { width: 1440, height: 1190 };
    const view = await browser.newPage({ viewport, colorScheme: "light", deviceScaleFactor: 1.25 });
    await openTopology(view, file);
    const path = join(root, "docs/topology-overview.png");
    await view.screenshot({ path });
    console.log(path);
  } finally {
    await browser.close();
  }
} finally {
  for (const controller of controllers) controller.kill();
  await sandbox.stop();
  rmSync(directory, { recursive: true });
}
