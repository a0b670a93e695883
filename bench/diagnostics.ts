/**
 * Measures the commands that read all zones. The test data has 50 zones on 200 transit switches, with 100,000
 * routes in IC-SB and in one zone's NB. For comparison, the benchmark also runs OVN's `ovn-ic-sbctl show`,
 * which reads only IC-SB.
 *
 *     npm run bench -- diagnostics [--routes=N] [--runs=N] [--against=CHECKOUT] [--snapshot=FILE] [COMMAND...]
 *
 * Each COMMAND is one argument, such as `"status -v"`. Each command runs against both the live databases and
 * a snapshot.
 *
 * `--against` compares with another built checkout instead of with OVN. `--snapshot` runs the commands only
 * against FILE, and generates FILE first if it does not exist.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { CommandUnderTest } from "./ctl/measure.ts";
import { measureCommands, measureUsage } from "./ctl/measure.ts";
import { findUpstreamProgram } from "./ctl/scenarios.ts";
import { printHead, printRow } from "./markdown.ts";
import { DatabaseTemplate, stopAll } from "./sync/databases.ts";

const COMMANDS = ["status", "status -v", "doctor", "route explain 10.0.0.9", "route list"];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    routes: { type: "string", default: "100000" },
    runs: { type: "string", default: "3" },
    against: { type: "string" },
    snapshot: { type: "string" },
  },
});
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const lines = positionals.length === 0 ? COMMANDS : positionals;

/** Returns a command of this checkout, followed by the same command of the `--against` checkout. */
function listVariants(name: string, args: readonly string[]): CommandUnderTest[] {
  return [root, ...(values.against === undefined ? [] : [values.against])].map((checkout) => ({
    name: `\`${name}\`${checkout === root ? "" : ", baseline"}`,
    command: [process.execPath, join(checkout, "bin/ovn-ic"), ...args],
  }));
}

function listLiveVariants(line: string): CommandUnderTest[] {
  return listVariants(line, [...line.split(" "), "--fail-on=never"]);
}

function listSnapshotVariants(line: string, file: string): CommandUnderTest[] {
  return listVariants(`${line} --from FILE`, [...line.split(" "), "--fail-on=never", "--from", file]);
}

async function printMeasurements(variants: readonly CommandUnderTest[]): Promise<void> {
  const times = measureCommands(variants, Number(values.runs));
  printHead(["Command"], ["Time (s)", "Memory (MiB)"]);
  for (const variant of variants) {
    const milliseconds = times.get(variant.name)?.median ?? Number.NaN;
    const { memory } = await measureUsage(variant);
    printRow(variant.name, (milliseconds / 1000).toFixed(2), memory.toFixed(0));
  }
}

/** Starts and synchronizes the databases, saves a snapshot to `file`, and calls `use` while the servers run. */
async function withDatabases(file: string, use?: (environment: Record<string, string>) => Promise<void>) {
  const template = await DatabaseTemplate.make(
    {
      switches: 200,
      attached: 200,
      routes: Number(values.routes),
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
  try {
    const environment = {
      OVN_NB_DB: servers.nb.remote,
      OVN_SB_DB: servers.sb.remote,
      OVN_IC_NB_DB: servers.icNb.remote,
      OVN_IC_SB_DB: servers.icSb.remote,
    };
    const run = (...args: readonly string[]) =>
      execFileSync(process.execPath, [join(root, "bin/ovn-ic"), ...args], {
        stdio: ["ignore", "ignore", "inherit"],
        env: { ...process.env, ...environment },
      });
    run("sync", "--once", "--timeout=300");
    run("snapshot", "save", file);
    await use?.(environment);
  } finally {
    await stopAll(servers);
    template.remove();
  }
}

if (values.snapshot === undefined) {
  const directory = mkdtempSync(join(tmpdir(), "ov-bench-diagnostics-"));
  const file = join(directory, "a.snap");
  try {
    await withDatabases(file, (environment) => {
      const variants = [
        ...(values.against === undefined
          ? [
              {
                name: "OVN's `ovn-ic-sbctl show`",
                command: [...findUpstreamProgram("ovn-ic-sbctl").words, "show"],
              },
            ]
          : []),
        ...(positionals.length === 0
          ? listVariants("snapshot save", ["snapshot", "save", "--overwrite", file])
          : []),
        ...lines.flatMap((line) => [...listLiveVariants(line), ...listSnapshotVariants(line, file)]),
      ];
      return printMeasurements(variants.map((variant) => ({ ...variant, environment })));
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
} else {
  const file = values.snapshot;
  if (!existsSync(file)) await withDatabases(file);
  await printMeasurements(lines.flatMap((line) => listSnapshotVariants(line, file)));
}
