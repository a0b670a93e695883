// Runs the read-only commands and dry runs for tenant t1 alone, and again with 20 other tenants that use the same
// addresses. Both runs use one deployment, so the rows of t1 keep their UUIDs.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { createTenants } from "#sandbox/tenants";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { omitSourceOption } from "#test/harness/programs/source-option";
import { waitForControllers } from "#test/integration/docs/wait-for-controllers";

const getSandbox = shareTenants({ tenants: 1 });

type ZoneCommands = Readonly<Record<string, readonly string[]>>;

const addNetwork = (tenant: number, name: string, address: string) =>
  `lrp-add vpc-t${tenant} t${tenant}-${name} 0a:00:00:00:99:01 ${address}`;

/** The settings of t1 that a check or an explanation could relate to the rows of another tenant. */
const OWN_SETTINGS: ZoneCommands = {
  az1: [
    "set Logical_Router vpc-t1 options:ic-route-deny-learn=10.2.1.0/24 options:ic-route-filter-learn=10.0.0.0/8",
    "set Logical_Router vpc-t1 options:ic-route-aggregate=10.1.0.0/16",
    "lr-nat-add vpc-t1 dnat 203.0.113.5 10.1.0.11",
    "lr-add spare-t1",
  ],
  az2: [addNetwork(1, "denied", "10.2.1.1/24"), "lr-route-add vpc-t1 10.0.0.0/8 10.2.0.11"],
};

/** Faults and overlapping prefixes in some of the other tenants. */
const OTHER_SETTINGS: ZoneCommands = {
  az1: [
    addNetwork(2, "duplicate", "10.2.0.2/24"),
    "lrp-set-enabled lrp-vpc-t3-ts-t3 disabled",
    "lsp-del lsp-ts-t4-az1-vpc-t4",
    "set Logical_Router vpc-t5 options:ic-route-deny-learn=10.0.0.0/8",
    "clear Logical_Router_Port lrp-vpc-t6-ts-t6 gateway_chassis",
    "lr-policy-add vpc-t7 100 ip4.dst==10.2.0.0/24 drop",
  ],
  az2: [
    addNetwork(8, "subnet", "10.2.0.9/29"),
    addNetwork(9, "inside", "10.1.5.1/24"),
    addNetwork(10, "inside", "10.1.6.1/24"),
    "set Logical_Router vpc-t10 options:ic-route-aggregate=10.1.0.0/16",
    addNetwork(11, "ipv6", "fd02::1/64"),
    "add Logical_Router_Port lrp-vpc-t11-ts-t11 networks fd00\\:\\:2/64",
    "lr-nat-add vpc-t12 dnat 203.0.113.5 10.2.0.11",
    "lr-nat-add vpc-t13 dnat 10.1.9.9 10.2.0.11",
    "lsp-del lsp-ts-t14-az2-vpc-t14",
    addNetwork(15, "foreign", "172.16.0.1/24"),
  ],
};

/** The commands whose whole result is about t1. */
const OWN_COMMANDS = [
  "status --switch ts-t1",
  "doctor -v --switch ts-t1",
  "reachability --switch ts-t1",
  "topology --switch ts-t1",
  "route list --switch ts-t1",
  "route explain 10.2.0.11 --switch ts-t1",
  "gateway list --switch ts-t1",
  "export --switch ts-t1",
  "route explain 10.2.0.11 --to az1/vpc-t1",
  "route explain 10.2.1.0/24 --to az1/vpc-t1",
  "route explain 10.2.0.0/16 --source az2/vpc-t1",
  "route explain 10.1.5.1 --source az1/vpc-t1",
  "route explain 10.2.0.0/24 --to az1/spare-t1",
  "trace t1-az1-vm1 10.2.0.11",
  "trace 10.1.0.11 t1-az2-vm1",
  "trace t1-az2-vm1 10.1.5.9",
];

/** The commands for the whole deployment, with the properties that list results for each tenant. */
const UNSCOPED_COMMANDS = {
  status: ["transits"],
  "doctor -v": ["findings"],
  reachability: ["causes"],
  topology: ["transits", "findings"],
  "route list": ["routes"],
  "route explain 10.2.0.0/24": ["paths", "routers"],
  "gateway list": ["ports"],
};

/** The commands that cannot read a snapshot. */
const listLiveCommands = (manifest: string) => [
  "route explain 10.2.0.11 --to az1/vpc-t1",
  "wait --route 10.2.1.0/24@az1/vpc-t1",
  "doctor --fix --dry-run --switch ts-t1",
  "ipam list ts-t1",
  "ipam next ts-t1 --owner test --dry-run",
  "attach az1/spare-t1 ts-t1 --gateway az1-gw1 --dry-run",
  "detach az2/vpc-t1 ts-t1 --dry-run",
  `apply ${manifest} --dry-run`,
];

/** The dry runs that affect all tenants. */
const UNSCOPED_DRY_RUNS = ["az drain az2 --dry-run"];

/** Omits the parts of a JSON value that depend on the time, on the order of rows or on the number of tenants. */
function normalize(key: string, value: unknown): unknown {
  if (key === "timestamp" || key === "seconds") return undefined;
  // The fault of the only tenant is attributed to its zone.
  if (key === "fault" || (key === "cause" && (value === "zone" || value === "tenant"))) return undefined;
  // Detaching the only tenant cuts off its zones.
  if (key === "predictedFailure" && String(value).startsWith("no path of ")) return null;
  if (!Array.isArray(value)) return value;
  // A topology refers to findings by their position.
  if (key === "findings" && value.every((item) => typeof item === "number")) return value.length;
  return key === "ports" ? value.map((item) => JSON.stringify(item)).sort() : value;
}

async function configure(sandbox: Sandbox, commands: ZoneCommands, ...routes: string[]): Promise<void> {
  for (const [zone, list] of Object.entries(commands))
    await sandbox.run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...list)], zone);
  expect(await runOvnIc(sandbox, "wait", ...routes.map((route) => `--route=${route}`))).toMatchObject({
    status: 0,
  });
  await waitForControllers(sandbox.dir, sandbox.env.OVN_IC_CONFIG ?? "");
}

/** Returns the list items that mention t1. */
function selectOwnItems(list: unknown): unknown[] {
  expect(list).toBeInstanceOf(Array);
  return [list].flat().filter((item) => /\bt1\b/.test(JSON.stringify(item)));
}

/** Runs all commands, and returns their results about t1. */
async function collectResults(
  sandbox: Sandbox,
  manifest: string,
  snapshot: string,
): Promise<Map<string, unknown>> {
  const run = async (command: string) => {
    const { stdout, stderr, status } = await runOvnIc(sandbox, ...command.split(" "), "--json");
    expect(JSON.parse(stdout), `${command}: ${stderr}`).not.toHaveProperty("error");
    if (!command.startsWith("export")) parseJsonOutput(stdout);
    const output: Record<string, unknown> = JSON.parse(omitSourceOption(stdout), normalize);
    // The fault of a tenant counts against its zone only if there is no other tenant.
    const omitted = /^(status|topology)/.test(command) ? { zones: null, verdict: null } : {};
    return { output: Object.assign(output, omitted), status };
  };
  expect(await runOvnIc(sandbox, "snapshot", "save", snapshot)).toMatchObject({ status: 0 });
  const results = new Map<string, unknown>();
  for (const command of OWN_COMMANDS)
    results.set(`${command} --from`, await run(`${command} --from ${snapshot}`));
  for (const [command, keys] of Object.entries(UNSCOPED_COMMANDS)) {
    const { output } = await run(`${command} --from ${snapshot}`);
    results.set(
      `${command} --from`,
      keys.map((key) => selectOwnItems(output[key])),
    );
  }
  for (const command of listLiveCommands(manifest)) results.set(command, await run(command));
  for (const command of UNSCOPED_DRY_RUNS)
    results.set(command, selectOwnItems((await run(command)).output.impact));
  return results;
}

test("20 tenants with the same addresses and with faults change no result about t1", {
  timeout: 600_000,
}, async () => {
  const sandbox = await getSandbox();
  const directory = createTempDirectory();
  const [manifest, before, after] = [
    join(directory, "t1.json"),
    join(directory, "before"),
    join(directory, "after"),
  ];
  const routers = { "vpc-t1": { options: { "ic-route-deny-adv": "10.2.0.0/24" } } };
  writeFileSync(manifest, JSON.stringify({ version: 1, name: "t1", zones: { az2: { routers } } }));

  await configure(sandbox, OWN_SETTINGS, "10.1.0.0/16@az2/vpc-t1");
  const alone = await collectResults(sandbox, manifest, before);
  expect(alone.get("trace t1-az1-vm1 10.2.0.11 --from")).toMatchObject({ status: 0 });
  expect(alone.get("wait --route 10.2.1.0/24@az1/vpc-t1")).toMatchObject({ status: 5 });
  expect(alone.get("route explain 10.2.0.0/24 --to az1/spare-t1 --from")).toMatchObject({
    output: { verdict: "rejected", unattached: { zone: "az1", router: "spare-t1" } },
  });

  const planDetach = async () =>
    (await runOvnIc(sandbox, "detach", "az2/vpc-t1", "ts-t1", "--dry-run")).stdout;
  expect(await planDetach()).toContain("the monitor will report a failure: no path of az1, az2 remains");

  const routes = await createTenants(sandbox, { existing: 1, tenants: 21 });
  expect(await runOvnIc(sandbox, "wait", ...routes)).toMatchObject({ status: 0 });
  await configure(sandbox, OTHER_SETTINGS, "172.16.0.0/24@az1/vpc-t15");
  for (const [command, result] of await collectResults(sandbox, manifest, after))
    expect.soft(result, command).toEqual(alone.get(command));
  expect(await planDetach()).not.toContain("the monitor will report a failure");

  const diff = await runOvnIc(sandbox, "snapshot", "diff", before, after, "--switch=ts-t1", "--json");
  expect.soft(parseJsonOutput(diff.stdout)).toMatchObject({ differences: [] });

  const { stdout } = await runOvnIc(sandbox, "trace", "t1-az1-vm1", "172.16.0.1");
  expect(stdout.replaceAll(/\s+/g, " ")).toContain("The address exists only in other domains (1 port)");
});
