import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { expireWaits } from "#test/harness/expiring-waits";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

/** Starts the `watch` command in the background and collects its output lines without timestamps. */
async function startWatch(sandbox: Sandbox, ...args: string[]) {
  const [program = "", ...words] = [...OVN_IC_COMMAND, "watch", ...args];
  const env = { ...process.env, ...sandbox.env };
  const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line.replace(/^\d\d:\d\d:\d\d /, "")));
  const ended = once(child, "exit");
  const notices: string[] = [];
  const stderr = createInterface(child.stderr).on("line", (line) => notices.push(line));
  const [first] = await once(stderr, "line");
  expect(first).toMatch(/^ovn-icctl watch: following \d databases$/);
  const says = (...texts: string[]) =>
    waitUntil(
      () => texts.every((text) => lines.includes(text)),
      `${texts.join("\n")}\nin ${lines.join("\n")}`,
    );
  const end = async () => {
    child.kill("SIGINT");
    expect(await ended).toEqual([0, null]);
  };
  return { lines, notices, says, end };
}

const getTenants = shareTenants({ tenants: 2 });

const WITHDRAWN = [
  "az2: option lr1 ic-route-deny-adv (10.0.0.0/8) set",
  "az2: route 10.0.2.0/24 via 169.254.100.2 on ts1 withdrawn: deny-list (Logical_Router lr1 ic-route-deny-adv=10.0.0.0/8)",
  "az1: learned route 10.0.2.0/24 via 169.254.100.2 in lr1 removed: the advertising zone has withdrawn the route",
];

test("watch reports the effects of a new filter with their cause, and snapshot diff agrees", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const before = join(createTempDirectory(), "before.snap");
  await runOvnIc(sandbox, "snapshot", "save", before);
  const text = await startWatch(sandbox);
  const json = await startWatch(sandbox, "--json", "--kind=advertised-route");
  await nbctl("az2", "set", "Logical_Router", "lr1", "options:ic-route-deny-adv=10.0.0.0/8");
  await text.says(...WITHDRAWN);
  await waitUntil(() => json.lines.length > 0, "an event is printed as JSON");
  await Promise.all([text.end(), json.end()]);
  expect(json.lines.map(parseJsonOutput)).toMatchObject([
    { kind: "advertised route", zone: "az2", change: "removed", cause: { reason: "deny-list" } },
  ]);
  const diff = await runOvnIc(sandbox, "snapshot", "diff", before);
  expect(diff.stdout).toContain("az2: route 10.0.2.0/24 via 169.254.100.2 on ts1 withdrawn\n");
});

test("watch reports that it waits for an unknown switch or router", async () => {
  const { sandbox } = await startTwoZones();
  const { notices, says, end } = await startWatch(sandbox, "--switch=ts1,ts9,!ts8", "--router=az1/lr1,lr9");
  await waitUntil(() => notices.length >= 3, "the notices are printed");
  expect(notices.slice(1)).toEqual([
    'ovn-icctl watch: transit switch or transit router "ts9" not found; waiting for it to appear',
    'ovn-icctl watch: router "lr9" not found; waiting for it to appear',
  ]);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts9"]);
  await says("transit switch ts9 added");
  await end();
});

test("watch reports a disabled port and an ACL that closes paths as findings of their tenants, until they are undone", async () => {
  const sandbox = await getTenants();
  const nbctl = (command: string) => sandbox.run("ovn-nbctl", command.split(" "), "az2");
  const text = await startWatch(sandbox, "--half-life=0");
  const json = await startWatch(sandbox, "--json", "--kind=finding", "--switch=ts-t2");
  const waitForLine = ({ lines }: typeof text, pattern: RegExp) =>
    waitUntil(() => lines.some((line) => pattern.test(line)), `watch prints ${pattern}`);
  await nbctl("lrp-set-enabled lrp-vpc-t2-ts-t2 disabled");
  await waitForLine(
    text,
    /^az2: finding IC0412:\S+ \(error\) reported: router port lrp-vpc-t2-ts-t2 is disabled/,
  );
  await waitForLine(json, /"added".*IC0412/);
  await nbctl("acl-add net-t1 to-lport 100 ip4 drop");
  await waitForLine(text, /finding IC0655:.*\) reported: .*ACL/);
  await nbctl("acl-del net-t1 -- lrp-set-enabled lrp-vpc-t2-ts-t2 enabled");
  await waitForLine(text, /finding IC0655:.* no longer reported/);
  await waitForLine(json, /"removed".*IC0412/);
  await Promise.all([text.end(), json.end()]);
  expect(json.lines.map(parseJsonOutput)).toContainEqual(
    expect.objectContaining({ kind: "finding", new: "error", tenants: [{ transit: "ts-t2", tag: null }] }),
  );
  expect(json.lines.join("\n")).not.toContain("-t1");
});

test("watch prints the name of a Neutron router once, and not within the identity of a finding", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  await nbctl("az2", "set", "Logical_Router", "lr1", "name=lr2", 'external_ids:"neutron:router_name"=web');
  const { lines, end } = await startWatch(sandbox, "--verbose", "--half-life=0");
  await nbctl("az2", "set", "Logical_Router", "lr2", "enabled=false");
  for (const pattern of [
    /learned route .* in lr2 \(web\) removed/,
    /finding IC0412:\S+ \(\w+\) reported: router lr2 \(web\) is disabled/,
  ])
    await waitUntil(() => lines.some((line) => pattern.test(line)), `watch prints ${pattern}`);
  await end();
});

test("watch --switch reports the routers of one tenant, and --router=!ROUTER the others", async () => {
  const sandbox = await getTenants();
  // The filters cut off a whole zone, which is a finding of both tenants.
  const others = await startWatch(sandbox, "--verbose", "--router=!az1/vpc-t2", "--kind=!finding");
  const { lines, says, end } = await startWatch(sandbox, "--switch=az1/ts-t2", "--kind=!finding");
  for (const router of ["vpc-t1", "vpc-t2"])
    await sandbox.run(
      "ovn-nbctl",
      ["set", "Logical_Router", router, "options:ic-route-deny-adv=10.0.0.0/8"],
      "az2",
    );
  await says(
    "az2: option vpc-t2 ic-route-deny-adv (10.0.0.0/8) set",
    "az1: learned route 10.2.0.0/24 via 169.254.100.2 in vpc-t2 removed: the advertising zone has withdrawn the route",
  );
  await end();
  expect(lines.join("\n")).not.toContain("-t1");
  // A later change shows that the second command has processed the changes of both tenants.
  await sandbox.run(
    "ovn-nbctl",
    ["set", "Logical_Router", "vpc-t1", "options:ic-route-deny-adv=10.0.0.0/8"],
    "az1",
  );
  await others.says(
    ...["az2", "az1"].map((zone) => `${zone}: option vpc-t1 ic-route-deny-adv (10.0.0.0/8) set`),
  );
  await others.end();
  expect(others.lines.join("\n")).not.toContain("-t2");
});

test("watch and snapshot diff select a tenant of a hub by its name", async () => {
  const sandbox = await getTenants();
  const directory = createTempDirectory();
  const addNetwork = (router: string, n: number) =>
    sandbox.run("ovn-nbctl", ["lrp-add", router, `net${n}`, "0a:00:00:00:99:01", `10.${n}.0.1/24`], "az1");
  for (const [i, name] of ["hub", "red", "blue"].entries()) {
    await sandbox.run("ovn-nbctl", ["lr-add", name], "az1");
    await addNetwork(name, 90 + i);
    const own = name === "hub" && {
      transit_switches: { hub: { shared: true, other_config: { subnet: "169.254.200.0/24" } } },
    };
    const port = own ? {} : { options: { "ic-route-filter-learn": "10.90.0.0/24" } };
    const zones = { az1: { routers: { [name]: { transit_switches: { hub: port } } } } };
    writeFileSync(join(directory, `${name}.json`), JSON.stringify({ version: 1, name, ...own, zones }));
  }
  const applied = await expireWaits(/^verification: .*not claimed/, () =>
    runOvnIc(sandbox, "apply", directory, "--yes"),
  );
  expect(applied.stdout + applied.stderr).toContain("Applied");
  const routes = ["90.0.0/24@az1/red", "90.0.0/24@az1/blue", "91.0.0/24@az1/hub", "92.0.0/24@az1/hub"];
  const learned = await runOvnIc(sandbox, "wait", ...routes.map((route) => `--route=10.${route}`));
  expect(learned.status).toBe(0);
  const before = join(createTempDirectory(), "before.snap");
  await runOvnIc(sandbox, "snapshot", "save", before);

  const { lines, end } = await startWatch(sandbox, "--switch=hub/red", "--kind=learned-route", "--json");
  await addNetwork("blue", 93);
  expect(await runOvnIc(sandbox, "wait", "--route=10.93.0.0/24@az1/hub")).toMatchObject({ status: 0 });
  const compare = async (tenant: string) => {
    const { stdout } = await runOvnIc(sandbox, "snapshot", "diff", before, `--switch=${tenant}`, "--json");
    return parseJsonOutput(stdout);
  };
  expect(await compare("hub/red")).toMatchObject({ differences: [] });
  expect(await compare("hub/blue")).toMatchObject({
    differences: [{ kind: "advertised route" }, { kind: "learned route" }],
  });
  await addNetwork("red", 94);
  await waitUntil(() => lines.length > 0, "an event is printed");
  await end();
  expect(lines.map(parseJsonOutput)).toMatchObject([
    { change: "added", tenant: "hub/red", prefix: "10.94.0.1/24" },
  ]);
});

test("watch reports a database outage and only the changes made during it", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const { lines, says, end } = await startWatch(sandbox, "--zone=!az7", "--kind=!finding");
  const server = sandbox.processes.get("ic-nb");
  if (server === undefined) throw new Error("no such server");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await says("transit switch ts2 added");
  await server.stop();
  await waitUntil(
    () => lines.some((line) => line.startsWith("database OVN_IC_Northbound unavailable: ")),
    "away",
  );
  await server.start();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts3"]);
  await says("database OVN_IC_Northbound available again", "transit switch ts3 added");
  expect(lines).toHaveLength(4);
  await end();
});

test("watch and snapshot diff report added, changed and removed service monitors and address sets", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false, schemas: writeNewestSchemas() });
  // The installed ovn-ic-sbctl may be older than these tables.
  const sbctl = async (command: string) => {
    const result = await runProgram([...programCommand("ovn-ic-sbctl"), ...command.split(" ")], {
      ...process.env,
      ...sandbox.env,
    });
    expect(result).toMatchObject({ stderr: "", status: 0 });
    return result.stdout;
  };
  const zone = (await sbctl("create Availability_Zone name=az2")).trim();
  const { says, end } = await startWatch(sandbox);
  const snapshot = join(createTempDirectory(), "snapshot");
  const expectReported = async (command: string, lines: readonly string[]) => {
    rmSync(snapshot, { force: true });
    await runOvnIc(sandbox, "snapshot", "save", snapshot);
    await sbctl(command);
    await says(...lines);
    expect((await runOvnIc(sandbox, "snapshot", "diff", snapshot)).stdout).toBe(`${lines.join("\n")}\n`);
    const { stdout } = await runOvnIc(sandbox, "snapshot", "diff", snapshot, "--json");
    expect(parseJsonOutput(stdout)).toMatchObject({
      differences: [
        { kind: "service monitor", zone: "az2" },
        { kind: "address set", zone: "az2" },
      ],
    });
  };
  const monitor = "az2: service monitor 10.0.1.5 tcp/80 on vm1 in az1";
  const monitorUuid = randomUUID();
  await expectReported(
    `--id=${monitorUuid} create Service_Monitor ip=10.0.1.5 port=80 protocol=tcp logical_port=vm1 ` +
      "source_availability_zone=az2 target_availability_zone=az1 -- " +
      `create Address_Set name=web addresses=10.0.2.1 availability_zone=${zone}`,
    [`${monitor} (unknown) added`, "az2: address set web (10.0.2.1) added"],
  );
  const setUuid = (await sbctl("--bare --columns=_uuid list Address_Set")).trim();
  await expectReported(
    `set Service_Monitor ${monitorUuid} status=online -- add Address_Set ${setUuid} addresses 10.0.2.2`,
    [`${monitor}: unknown -> online`, "az2: address set web: 10.0.2.1 -> 10.0.2.1, 10.0.2.2"],
  );
  await expectReported(`destroy Service_Monitor ${monitorUuid} -- destroy Address_Set ${setUuid}`, [
    `${monitor} (online) removed`,
    "az2: address set web (10.0.2.1, 10.0.2.2) removed",
  ]);
  await end();
});
