/**
 * Measures the commands that read all zones. The test data has 50 zones on 200 transit switches, with 100,000
 * routes in IC-SB and in one zone's NB. For comparison, the benchmark also runs OVN's `ovn-ic-sbctl show`,
 * which reads only IC-SB.
 *
 *     npm run bench -- diagnostics [--routes=N] [--runs=N] [COMMAND...]
 *
 * Each COMMAND is one argument, such as `"status -v"`. Each command runs against both the live databases and
 * a snapshot.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { measureCommands, measurePeakMemory } from "./ctl/measure.ts";
import { findUpstreamProgram } from "./ctl/scenarios.ts";
import { DatabaseTemplate, stopAll } from "./sync/databases.ts";

// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const words = process.argv.slice(2);
const readNumberOption = (name: string, otherwise: number) =>
  Number(words.find((word) => word.startsWith(`--${name}=`))?.split("=")[1] ?? otherwise);
const ROUTES = readNumberOption("routes", 100_000);
const RUNS = readNumberOption("runs", 3);
const COMMANDS = ["status", "status -v", "wait --all", "route explain 10.0.0.9", "route list"];
const selectedCommands = words.filter((word) => !word.startsWith("--"));

const template = await DatabaseTemplate.make(
  {
    switches: 200,
    attached: 200,
    routes: ROUTES,
    samePrefixes: false,
    ipv6: false,
    ownRoutes: 0,
    otherZones: 50,
    portsPerZone: 1,
    unrelated: 0,
    remoteBindings: false,
  },
  "/usr/share/ovn",
);
const servers = await template.start();
const directory = mkdtempSync(join(tmpdir(), "ov-bench-diagnostics-"));
try {
  const environment = {
    OVN_NB_DB: servers.nb.remote,
    OVN_SB_DB: servers.sb.remote,
    OVN_IC_NB_DB: servers.icNb.remote,
    OVN_IC_SB_DB: servers.icSb.remote,
  };
  const ovnIc = [process.execPath, join(root, "bin/ovn-ic")];
  const run = (...args: readonly string[]) =>
    execFileSync(process.execPath, [join(root, "bin/ovn-ic"), ...args], {
      stdio: ["ignore", "ignore", "inherit"],
      env: { ...process.env, ...environment },
    });
  run("sync", "--once", "--timeout=300");
  const file = join(directory, "a.snap");
  const save = { name: "snapshot save", command: [...ovnIc, "snapshot", "save", "--overwrite", file] };
  run("snapshot", "save", file);
  const variants = [
    { name: "OVN: ovn-ic-sbctl show", command: [...findUpstreamProgram("ovn-ic-sbctl").words, "show"] },
    ...(selectedCommands.length === 0 ? [save] : []),
    ...(selectedCommands.length === 0 ? COMMANDS : selectedCommands).flatMap((line) => {
      const args = [...line.split(" "), ...(line.startsWith("wait") ? [] : ["--fail-on=never"])];
      const live = { name: line, command: [...ovnIc, ...args] };
      const stored = { name: `${line} --from FILE`, command: [...ovnIc, ...args, "--from", file] };
      return line.startsWith("wait") ? [live] : [live, stored];
    }),
  ];
  const all = variants.map((variant) => ({ ...variant, environment }));
  const times = measureCommands(all, RUNS);
  for (const variant of all) {
    const milliseconds = times.get(variant.name)?.median ?? Number.NaN;
    const memory = await measurePeakMemory(variant);
    console.log(
      `${variant.name.padEnd(36)} ${milliseconds.toFixed(0).padStart(6)} ms ${memory.toFixed(0).padStart(5)} MiB`,
    );
  }
} finally {
  await stopAll(servers);
  template.remove();
  rmSync(directory, { recursive: true });
}
