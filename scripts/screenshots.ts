// `npm run screenshots`: takes screenshots of the `ovn-icctl topology` web UI for docs/. The script uses real
// database servers. To reproduce the committed images, install Debian's fonts-inter package.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openTopology, startBrowser } from "#test/harness/programs/browser";
import { startDemoFleet } from "#test/harness/zones/demo-fleet";

// This script runs as a bundle in dist/run.
const root = join(import.meta.dirname, "../..");

const SCREENSHOTS = [
  { name: "overview", hash: "", colorScheme: "light" },
  { name: "route", hash: "#/route/10.6.16.0%2F24", colorScheme: "light" },
  { name: "zone", hash: "#/zone/mad1", colorScheme: "dark" },
] as const;

const directory = mkdtempSync(join(tmpdir(), "ic-screenshots-"));
const sandbox = await startDemoFleet(root);
try {
  const page = execFileSync(join(root, "bin/ovn-ic"), ["topology", "--format=html"], {
    env: { ...process.env, ...sandbox.env },
    maxBuffer: 1 << 26,
  });
  const file = join(directory, "topology.html");
  writeFileSync(file, page);
  const browser = await startBrowser();
  try {
    for (const { name, hash, colorScheme } of SCREENSHOTS) {
      const viewport = { width: 1280, height: 800 };
      const view = await browser.newPage({ viewport, colorScheme, deviceScaleFactor: 1.5 });
      await openTopology(view, file, hash);
      const path = join(root, `docs/topology-${name}.png`);
      await view.screenshot({ path });
      console.log(path);
    }
  } finally {
    await browser.close();
  }
} finally {
  await sandbox.stop();
  rmSync(directory, { recursive: true });
}
