/**
 * The commands that look at all zones, at a large interconnection: 50 zones on 200 transit switches, 100,000
 * routes, the global databases and one zone's, which has learned all. Beside `ovn-ic-sbctl show` of C, which
 * looks at one of them.
 *
 *     npm run bench -- insight [--routes=N] [--runs=N] [COMMAND…]
 *
 * A COMMAND is one argument, as in `"status -v"`; without any, all are measured, live and from a snapshot.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { measureCommands, measurePeakMemory } from "./ctl/measure.ts";
import { findUpstreamProgram } from "./ctl/scenarios.ts";
import { DatabaseTemplate, stopAll } from "./sync/databases.ts";

// The bundle that runs this lies in dist/run.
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
const directory = mkdtempSync(join(tmpdir(), "ov-bench-insight-"));
try {
  const environment = {
    OVN_NB_DB: servers.nb.remote,
    OVN_SB_DB: servers.sb.remote,
    OVN_IC_NB_DB: servers.icNb.remote,
    OVN_IC_SB_DB: servers.icSb.remote,
  };
  const ours = [process.execPath, join(root, "bin/ovn-ic")];
  const run = (...args: readonly string[]) =>
    execFileSync(process.execPath, [join(root, "bin/ovn-ic"), ...args], {
      stdio: ["ignore", "ignore", "inherit"],
      env: { ...process.env, ...environment },
    });
  run("sync", "--once", "--timeout=300");
  const file = join(directory, "a.snap");
  const save = { name: "snapshot save", command: [...ours, "snapshot", "save", "--force", file] };
  run("snapshot", "save", file);
  const variants = [
    { name: "C: ovn-ic-sbctl show", command: [...findUpstreamProgram("ovn-ic-sbctl").words, "show"] },
    ...(selectedCommands.length === 0 ? [save] : []),
    ...(selectedCommands.length === 0 ? COMMANDS : selectedCommands).flatMap((line) => {
      const args = [...line.split(" "), ...(line.startsWith("wait") ? [] : ["--fail-on=never"])];
      const live = { name: line, command: [...ours, ...args] };
      const stored = { name: `${line} --from FILE`, command: [...ours, ...args, "--from", file] };
      return line.startsWith("wait") ? [live] : [live, stored];
    }),
  ];
  const all = variants.map((variant) => ({ ...variant, environment }));
  const times = measureCommands(all, RUNS);
  for (const variant of all) {
    const milliseconds = times.get(variant.name)?.median ?? Number.NaN;
    const memory = await measurePeakMemory(variant);
    console.log(
      `${variant.name.padEnd(36)} ${milliseconds.toFixed(0).padStart(6)} ms ${memory.toFixed(0).padStart(5)} MB`,
    );
  }
} finally {
  await stopAll(servers);
  template.remove();
  rmSync(directory, { recursive: true });
}
