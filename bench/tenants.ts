/**
 * Measures the CPU time and peak memory of commands with many tenants: 3 zones with 2 gateways each, and for each
 * tenant a transit switch, and in each zone a router and 20 VM ports in a security group. ovn-northd and the
 * controllers are running.
 *
 *     npm run bench -- tenants [--tenants=N,...] [--runs=N] [--only=NAME,...] [--against=CHECKOUT] [--keep]
 *                              [--vms-on-gateways] [--provider]
 *
 * `--against` compares with another built checkout. `--only` selects commands by their key in `COMMANDS`.
 * `--vms-on-gateways` spreads the VMs over the gateways of their zone; by default they run on one hypervisor.
 * `--provider` gives each router a gateway port with SNAT, on one provider switch in each zone.
 * `--keep` leaves each deployment running and prints its environment; with `--runs=0`, nothing is measured.
 */
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { OvsdbClient } from "ovsdb-client-ts";
import { sb } from "#core/schema/sb";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { formatShellExports, startSandbox } from "#sandbox/index";
import type { CommandUnderTest } from "./ctl/measure.ts";
import { formatUsageCells, listUsageColumns, measureMedianUsage } from "./ctl/measure.ts";
import { parseCount, selectEntries } from "./ctl/options.ts";
import { printHead, printRow } from "./markdown.ts";
import { describeMachine } from "./sync/report.ts";
import { connectToProviders, populateTenants, ZONES } from "./tenants/deployment.ts";

/** The exit status of a dry run whose plan is valid and not empty. */
const PENDING_CHANGES_STATUS = 2;

const COMMANDS: Readonly<Record<string, string>> = {
  attach: "attach az1/vpc-new ts-t1 --dry-run",
  "status-switch": "status --switch ts-t1",
  trace: "trace t1-az1-vm1 t1-az2-vm1",
  explain: "route explain 10.2.0.0/24 --to az1/vpc-t1",
  status: "status",
  list: "gateway list",
  drain: "gateway drain az1-gw1 --dry-run",
};

const { values } = parseArgs({
  options: {
    tenants: { type: "string", default: "100,1000" },
    runs: { type: "string", default: "3" },
    only: { type: "string" },
    against: { type: "string" },
    keep: { type: "boolean", default: false },
    "vms-on-gateways": { type: "boolean", default: false },
    provider: { type: "boolean", default: false },
  },
});
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");

async function moveVmsToGateways(zone: string, remotes: string): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: sb });
  try {
    const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
    const gateways = [...replica.table("Chassis")].filter(({ name }) => name.startsWith(`${zone}-gw`));
    const vms = [...replica.table("Port_Binding")].filter(({ type }) => type === "");
    vms.sort((left, right) => (left.logical_port < right.logical_port ? -1 : 1));
    await replica.transact((transaction) => {
      for (const [i, { _uuid }] of vms.entries())
        transaction.update("Port_Binding", _uuid, { chassis: gateways[i % gateways.length]?._uuid ?? null });
    });
  } finally {
    await client.close();
  }
}

/** Creates the tenants and the router that `attach` is measured with. */
async function populate(sandbox: Sandbox, tenants: number): Promise<void> {
  const router = ["lr-add vpc-new", "lrp-add vpc-new lrp-vpc-new-net 0a:00:00:00:99:01 10.99.0.1/24"];
  await sandbox.run("ovn-nbctl", joinCtlCommands(...router), "az1");
  await populateTenants(sandbox, tenants);
  if (values.provider) await connectToProviders(sandbox, tenants);
  if (values["vms-on-gateways"])
    for (const zone of sandbox.azs.values()) await moveVmsToGateways(zone.name, zone.sb);
}

/** Returns the table cells for one command: the CPU time and memory of each checkout, then their ratios. */
async function measureCells(sandbox: Sandbox, line: string): Promise<string[]> {
  const environment = Object.fromEntries(Object.entries(sandbox.env).map(([key, text]) => [key, text ?? ""]));
  const describe = (checkout: string): CommandUnderTest => ({
    name: `${line} (${checkout})`,
    command: [process.execPath, join(checkout, "bin/ovn-ic"), ...line.split(" ")],
    environment,
    exitStatus: line.includes("--dry-run") ? PENDING_CHANGES_STATUS : 0,
  });
  const checkouts = values.against === undefined ? [root] : [root, values.against];
  return formatUsageCells(await measureMedianUsage(checkouts.map(describe), runs));
}

async function printTable(sandbox: Sandbox, tenants: number): Promise<void> {
  printHead(
    [`Command, with ${tenants.toLocaleString("en-US")} tenants`],
    listUsageColumns(values.against !== undefined),
  );
  for (const line of commands) printRow(`\`${line}\``, ...(await measureCells(sandbox, line)));
  console.log(`\nMachine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.\n`);
}

const runs = parseCount("--runs", values.runs, 0);
const sizes = values.tenants.split(",").map((text) => parseCount("--tenants", text, 1));
const commands = selectEntries("--only", values.only, COMMANDS).map(([, line]) => line);

for (const tenants of sizes) {
  const sandbox = await startSandbox({
    azs: ZONES,
    routes: true,
    controllers: new Map(ZONES.map((zone) => [zone, "builtin"])),
    ovnIc: [process.execPath, join(root, "bin/ovn-ic"), "daemon"],
    keep: values.keep,
  });
  let isKept = false;
  try {
    await populate(sandbox, tenants);
    if (runs > 0) await printTable(sandbox, tenants);
    isKept = values.keep;
  } finally {
    if (!isKept) await sandbox.stop();
  }
  if (isKept)
    console.log(`${formatShellExports(sandbox.layout)}# To stop it: ovn-icctl sandbox --stop ${sandbox.dir}`);
}
