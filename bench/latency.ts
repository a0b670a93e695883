/**
 * Measures commands whose servers are far away: 3 small zones and 2 IC clusters (12 servers), with TLS. Only the
 * command is distant. The controllers are near their servers, and always come from this checkout.
 *
 *     npm run bench -- latency [--rtt=MS] [--rate=KBIT] [--runs=N] [--only=NAME,...] [--against=CHECKOUT] [--builds=NAME,...]
 *
 * `--against` compares with another built checkout. `--only` selects commands by their key in `SCENARIOS`, and
 * `--builds` selects from `this`, `against` and `ovn`. `--rate` limits each connection. The results are medians.
 *
 * Round trips are counted, not derived from the time, and include the TCP and TLS handshakes. TCP slow start is not
 * simulated, so a large reply can take more round trips on a real network.
 */
import { execFile } from "node:child_process";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { ROOT } from "#test/harness/programs/built-programs";
import type { WanLink } from "#test/harness/wan/wide-area-network";
import { DistantDeployment } from "../test/harness/icctl/distant-deployment.ts";
import { exitWithError, selectEntries } from "./ctl/options.ts";
import { printHead, printRow } from "./markdown.ts";
import { reportMiss } from "./misses.ts";
import { describeMachine } from "./sync/report.ts";

const COMMAND_TIMEOUT_MS = 600_000;
const BYTES_PER_KBIT = 125;
const COLUMNS = ["Round trips", "Connections", "Time (s)"] as const;

type Measurement = Record<(typeof COLUMNS)[number], number>;

interface Scenario {
  /** The program and its arguments. */
  readonly line: string;
  readonly note?: string;
  /** Returns the remotes for `ovn-ic-nbctl`, which does not read the config file. */
  readonly listRemotes?: () => readonly WanLink[];
  readonly prepare?: () => unknown;
  readonly undo?: () => unknown;
}

const getController = () => deployment.sandbox.processes.get("az1/ovn-ic");
const ADD_SWITCH: Scenario = {
  line: "ovn-ic-nbctl ts-add ts-new",
  undo: () => deployment.sandbox.run("ovn-ic-nbctl", ["--if-exists", "ts-del", "ts-new"]),
};

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "ts-add": { ...ADD_SWITCH, note: "leader only", listRemotes: () => icNb.slice(0, 1) },
  // OVN shuffles the remotes, so this row needs several runs.
  "ts-add-cluster": { ...ADD_SWITCH, note: "3 remotes", listRemotes: () => icNb.toReversed() },
  status: { line: "ovn-icctl status" },
  "status-switch": { line: "ovn-icctl status --switch ts-t1" },
  attach: {
    line: "ovn-icctl attach az1/vpc-new ts-t1 --yes",
    undo: () => deployment.runLocally("detach", "az1/vpc-new", "ts-t1", "--yes", "--force"),
  },
  drain: {
    line: "ovn-icctl gateway drain az1-gw1 --yes",
    undo: () => deployment.runLocally("gateway", "undrain", "az1-gw1", "--yes"),
  },
  sync: {
    line: "ovn-icctl sync --zone az1",
    prepare: () => getController()?.stop(),
    undo: async () => {
      await getController()?.start();
      await deployment.runLocally("wait", "--zone=az1");
    },
  },
};

const { values } = parseArgs({
  options: {
    rtt: { type: "string", default: "300" },
    rate: { type: "string", default: "Infinity" },
    runs: { type: "string", default: "1" },
    only: { type: "string" },
    against: { type: "string" },
    builds: { type: "string" },
  },
});

function parsePositive(option: "rtt" | "rate" | "runs"): number {
  const value = Number(values[option]);
  return value > 0
    ? value
    : exitWithError(`--${option}: expected a positive number, got "${values[option]}"`);
}

async function measure(scenario: Scenario, directory: string): Promise<Measurement> {
  const [program = "", ...args] = scenario.line.split(" ");
  const remotes = scenario.listRemotes?.().map(({ remote }) => remote);
  const { clientKey, clientCert, ca } = deployment.certificates;
  if (remotes !== undefined)
    args.unshift(`--db=${remotes.join(",")}`, "-p", clientKey, "-c", clientCert, "-C", ca);
  await scenario.prepare?.();
  network.resetCounters();
  const startedAt = performance.now();
  try {
    await promisify(execFile)(join(directory, program), args, { env, timeout: COMMAND_TIMEOUT_MS });
    return {
      "Round trips": network.roundTrips,
      Connections: network.links.flatMap(({ connections }) => connections).length,
      "Time (s)": (performance.now() - startedAt) / 1000,
    };
  } finally {
    await scenario.undo?.();
  }
}

async function measureCells(scenario: Scenario, directory: string): Promise<string[]> {
  const results: Measurement[] = [];
  try {
    while (results.length < runs) results.push(await measure(scenario, directory));
  } catch (error) {
    console.error(`bench: ${error}`);
    reportMiss(`\`${scenario.line}\` failed`);
    return COLUMNS.map(() => "failed");
  }
  return COLUMNS.map((column) => {
    const sorted = results.map((result) => result[column]).sort((left, right) => left - right);
    return sorted[Math.floor(sorted.length / 2)]?.toFixed(column === "Time (s)" ? 1 : 0) ?? "";
  });
}

const [roundTripMs, rate, runs] = [parsePositive("rtt"), parsePositive("rate"), parsePositive("runs")];
const scenarios = selectEntries("--only", values.only, SCENARIOS);
const builds = selectEntries("--builds", values.builds, {
  this: { title: "ovn-ic-tools", directory: join(ROOT, "bin") },
  ...(values.against === undefined
    ? {}
    : { against: { title: "Baseline", directory: join(values.against, "bin") } }),
  ovn: { title: "OVN", directory: "/usr/bin" },
});

const deployment = await DistantDeployment.start();
const { network, icNb, env } = await deployment.connect("ssl");
try {
  network.setLatency(roundTripMs);
  for (const link of network.links) link.bytesPerSecond = rate * BYTES_PER_KBIT;
  printHead([`Command, with a round trip of ${roundTripMs} ms`, "Program"], COLUMNS);
  for (const [, scenario] of scenarios) {
    const command = `\`${scenario.line}\`${scenario.note === undefined ? "" : `, ${scenario.note}`}`;
    for (const [build, { title, directory }] of builds)
      if (build !== "ovn" || scenario.line.startsWith("ovn-ic-nbctl"))
        printRow(command, title, ...(await measureCells(scenario, directory)));
  }
  console.log(`\nMachine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.`);
} finally {
  await deployment.stop();
}
