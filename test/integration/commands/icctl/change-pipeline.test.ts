// The behavior that all write commands share. `attach`, `detach` and `az drain` serve as examples.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, ROOT, runOvnIc } from "#test/harness/programs/ic-daemon";
import { claimGatewayPorts, followGatewayPriorities } from "#test/harness/zones/gateway-claims";
import {
  attachToSwitch,
  listLearnedRoutes,
  selectRows,
  setGateway,
  startTwoZones,
} from "#test/harness/zones/zones";

const UNCLAIMED_PORT = /^verification: .*not claimed/;
const NO_CHANGES = { stdout: "No changes.\n", stderr: "", status: 0 };

/** Starts two connected zones whose transit ports are bound to gateways. */
async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  return { ...zones, run };
}

test("a plan shows the endpoint, old and new values, totals and impact, and is then verified", async () => {
  const { sandbox, run } = await startDeployment();
  const plan = [
    `az1 OVN_Northbound (${sandbox.azs.get("az1")?.nb})`,
    "  ~ port lr1-ts1 of lr1 on ts1: ic-route-filter-learn (none) → 192.168.0.0/16",
    "",
    "Plan: 0 to add, 1 to change, 0 to delete.",
    "Impact:",
    "  az1 loses 1 route via ts1: 10.0.2.0/24",
    "  2 paths lost (closed): in az1, router lr1 has no route to 10.0.2.2; the route of az2 is rejected: " +
      "allow-list (Logical_Router_Port lr1-ts1 options:ic-route-filter-learn=192.168.0.0/16)",
    "    az1/lr1 10.0.1.0/24 to az2/lr1 10.0.2.0/24",
    "    az2/lr1 10.0.2.0/24 to az1/lr1 10.0.1.0/24",
    "  the monitor will report a failure: the change closes 2 paths",
    "Waivers:",
    "  closed-paths=az1/lr1",
    "",
  ].join("\n");
  const filter = "attach az1/lr1 ts1 --learn=192.168.0.0/16";
  const waiver = "--allow closed-paths=az1/lr1";
  expect(await run(`${filter} --yes`)).toMatchObject({ stderr: expect.stringContaining(waiver), status: 1 });
  expect(await run(`${filter} --dry-run --force`)).toMatchObject({ status: 2 });
  const command = `${filter} ${waiver}`;
  expect(await run(`${command} --dry-run`)).toMatchObject({ stdout: plan, status: 2 });
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  expect(await run(`${command} --yes`)).toMatchObject({
    stdout: `${plan}Applied and verified.\n`,
    status: 0,
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
});

test("a saved plan is applied only while its rows and impact are unchanged", async () => {
  const { sandbox, run, nbctl, settled } = await startDeployment();
  const file = join(createTempDirectory(), "plan.json");
  expect(await run(`az drain az1 --out ${file}`)).toMatchObject({
    stderr: "ovn-icctl az drain: --out requires --dry-run\n",
    status: 1,
  });
  expect(await run(`az drain az1 --dry-run --out ${file}`)).toMatchObject({ status: 2 });
  expect(parseJsonOutput(readFileSync(file, "utf8"))).toMatchObject({ status: "planned" });
  expect((await run(`az undrain az1 --plan ${file}`)).stderr).toContain("the plan is for ovn-icctl az drain");
  const mismatch = { stderr: expect.stringContaining("does not match the current plan"), status: 1 };
  expect(await run(`az drain az2 --plan ${file}`)).toMatchObject(mismatch);

  // The planned rows stay the same, but the drain would now withdraw a second route.
  await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
  await settled();
  expect(await run(`az drain az1 --plan ${file}`)).toMatchObject(mismatch);
  expect(await listLearnedRoutes(sandbox, "az2")).toHaveLength(2);

  await nbctl("az1", "lr-route-del", "lr1", "172.16.0.0/16");
  await settled();
  // The command never applies the rows that are stored in the plan file.
  writeFileSync(file, readFileSync(file, "utf8").replaceAll("ic-route-adv", "ic-route-learn"));
  expect(await run(`az drain az1 --plan ${file}`)).toMatchObject({ status: 0 });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  // The new plan is empty, so it must not be accepted as a match for the reviewed plan.
  expect(await run(`az drain az1 --plan ${file}`)).toMatchObject(mismatch);
});

test("a duplicate MAC address is refused, and the plan lists the paths whose result becomes unknown", async () => {
  const { run } = await startDeployment();
  const { stdout, status } = await run("attach az1/lr1 ts1 --mac=aa:aa:aa:aa:aa:02 --dry-run");
  expect(stdout).toMatch(/ {2}\d paths? with an unknown result: .* have the same MAC/);
  expect(status).toBe(1);
});

test("a new transit address changes the next hop of the routes that lead to it", async () => {
  const { sandbox, run } = await startDeployment();
  const { stdout, status } = await run("attach az1/lr1 ts1 --address=169.254.100.9/24 --yes");
  expect(stdout).toContain(
    "Impact:\n  az1 advertises a new next hop for 1 route on ts1: 10.0.1.0/24\n" +
      "  az2 changes the next hop of 1 route via ts1: 10.0.1.0/24\nApplied and verified.\n",
  );
  expect(status).toBe(0);
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual(["10.0.1.1/24 169.254.100.9"]);
});

test("a change is refused if it affects an unreadable zone, and --force reports the zone as unverified", async () => {
  const { sandbox, run, nbctl } = await startDeployment();
  await sandbox.processes.get("az2/nb")?.stop();
  // A filter on learned routes has no visible effect on az2.
  expect(await run("attach az1/lr1 ts1 --learn=10.0.0.0/8 --yes")).toMatchObject({ stderr: "", status: 0 });

  const refused = await run("az drain az1 --yes");
  expect(refused.stdout).toContain("  not simulated in az2\n");
  expect(refused.stderr).toMatch(
    /^error: az2: the change can affect this zone, but its databases cannot be read/,
  );
  expect(refused.stderr).toContain("Nothing was written.");
  expect(refused.status).toBe(1);
  expect(await nbctl("az1", "get", "NB_Global", ".", "options:ic-route-adv")).toBe('"true"\n');

  const forced = await run("az drain az1 --yes --force --json");
  expect(parseJsonOutput(forced.stdout)).toMatchObject({
    status: "applied",
    unknownZones: ["az2"],
    verification: { result: "unverified", findings: [{ zone: "az2" }] },
  });
});

test.each([
  ["static route", "lr-route-add lr1 172.16.0.0/16 169.254.100.1"],
  ["policy", "lr-policy-add lr1 100 ip4.dst==172.16.0.0/16 reroute 169.254.100.1"],
])("detaching the next hop of another zone's %s is refused", async (_, command) => {
  const { run, nbctl, settled } = await startDeployment();
  await nbctl("az2", ...command.split(" "));
  await settled();
  const { stderr, status } = await run("detach az1/lr1 ts1 --yes");
  expect(stderr).toMatch(/^error: az2: router lr1 routes 172.16.0.0.16 via 169.254.100.1 on ts1, .*IC0620/m);
  expect(status).toBe(1);
});

test("an error that existed before the change does not refuse it, even if the zone is renamed", async () => {
  const { run, nbctl, settled } = await startDeployment();
  await nbctl("az2", "lrp-set-enabled", "lr1-ts1", "disabled");
  await settled();
  expect((await run("doctor --check=port-disabled")).status).toBe(2);
  expect(parseJsonOutput((await run("az rename az2 west --yes --json")).stdout)).toMatchObject({
    errors: [],
    verification: { result: "verified" },
  });
});

test("a stopped controller refuses a change, and gives exit status 4 if the change is forced or repeated", async () => {
  const { run, az2 } = await startDeployment();
  await az2.close();
  const command = "attach az1/lr1 ts1 --advertise=192.168.0.0/16 --yes";
  expect(await run(command)).toMatchObject({
    stderr: expect.stringMatching(/^error: az2: the controller is stopped or paused.*Nothing was written/ms),
    status: 1,
  });
  for (const [line, verdict] of [
    [`${command} --force`, "Applied, but not in effect yet"],
    [command, "An earlier change is not fully in effect"],
  ] as const) {
    const { stderr, status } = await run(line);
    expect(stderr).toContain(`${verdict}:\n  az2: the controller is stopped or paused\n`);
    expect(stderr).toContain("az2: the learned route 10.0.1.0/24 has not been removed");
    expect(status).toBe(4);
  }
});

test("a drain of a zone needs ovn-northd only in the other zones, and is pending until their flows change", async () => {
  const { sandbox, run, nbctl } = await startDeployment();
  const readVerification = async (line: string) => {
    const { stdout, status } = await expireWaits(/^flows .*\/az1\//, () => run(`${line} --yes --json`));
    return { status, output: parseJsonOutput(stdout) };
  };
  const northd = sandbox.processes.get("az1/northd");
  await northd?.stop();
  expect(await run("az drain az2 --yes")).toMatchObject({
    stderr: expect.stringContaining("error: az1: ovn-northd is stopped or paused"),
    status: 1,
  });
  expect(await nbctl("az2", "get", "NB_Global", ".", "options:ic-route-adv")).toBe('"true"\n');

  const outdated = { zone: "az1", text: expect.stringContaining("the logical flows have not been updated") };
  for (const line of ["az drain az2 --force", "az drain az2"])
    expect(await readVerification(line)).toMatchObject({
      status: 4,
      output: {
        verification: {
          result: "pending",
          findings: expect.arrayContaining([expect.objectContaining(outdated)]),
        },
      },
    });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);

  expect(await readVerification("az drain az1")).toMatchObject({
    status: 0,
    output: { errors: [], verification: { result: "unverified" } },
  });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
  expect(await readVerification("az undrain az1")).toMatchObject({ status: 0, output: { errors: [] } });
});

test("a zone that runs from cron gives a warning, and a dry run increments no sequence number", async () => {
  const { run, nbctl, az2 } = await startDeployment();
  await az2.close();
  await nbctl("az2", "set", "NB_Global", ".", "external_ids:interconn-mode=cron");
  const readSequenceNumber = () => nbctl("az2", "get", "NB_Global", ".", "nb_cfg");
  const before = await readSequenceNumber();
  const stderr = expect.stringContaining("warning: az2: the controller runs only from cron");
  expect(await run("az drain az1 --dry-run")).toMatchObject({ stderr, status: 2 });
  expect(await readSequenceNumber()).toBe(before);
  expect(await run("az drain az1 --yes")).toMatchObject({ stderr, status: 4 });
});

test("an empty plan reports the errors of its own port, but not those of another port", async () => {
  const { run, nbctl, settled } = await startDeployment();
  await nbctl("az2", "lrp-set-enabled", "lr1-ts1", "disabled");
  await settled();
  expect(
    await expireWaits(/^verification: az2: router port lr1-ts1 is disabled/, () =>
      run("attach az2/lr1 ts1 --yes"),
    ),
  ).toMatchObject({
    stderr: expect.stringContaining("(IC0412)"),
    status: 6,
  });
  expect(await run("attach az1/lr1 ts1 --yes")).toEqual(NO_CHANGES);
});

test("a command waits for its own route tag, also if it is repeated, but not for the routes of another router", async () => {
  const { run, nbctl, az2 } = await startDeployment();
  await az2.close();
  await nbctl("az2", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9");
  expect(await run("attach az1/lr1 ts1 --yes")).toEqual(NO_CHANGES);
  await nbctl("az2", "lr-route-del", "lr1", "172.16.0.0/16");
  for (const line of ["attach az2/lr1 ts1 --tag=red --force", "attach az2/lr1 ts1 --tag=red"])
    expect((await expireWaits(/^verification: az2: /, () => run(`${line} --yes`))).stderr, line).toContain(
      "az2: Route 10.0.2.0/24 via 169.254.100.2 has not been updated",
    );
});

test("a stopped controller does not affect a transit switch on which its zone has no port", async () => {
  const { sandbox, run, nbctl, sbctl, settled, az2 } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await sbctl(
    "az1",
    ...joinCtlCommands("chassis-add gwb geneve 10.255.1.1", "set Chassis gwb other_config:is-interconn=true"),
  );
  await settled();
  await attachToSwitch(sandbox, "az1", 1, "ts2");
  await nbctl("az1", "lrp-set-gateway-chassis", "lr1-ts2", "gwb", "20");
  await nbctl("az1", "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts2", "gw1", "10");
  await followGatewayPriorities(sandbox, "az1");
  await settled();
  await az2.close();
  for (const line of ["gateway drain gwb", "detach az1/lr1 ts2"])
    expect(await run(`${line} --yes`), line).toMatchObject({
      stdout: expect.stringContaining("Applied and verified."),
      stderr: "",
    });
});

test("a multicast MAC address is refused", async () => {
  const { run } = await startDeployment();
  const { stderr, status } = await run("attach az1/lr1 ts1 --mac=01:00:5e:00:00:01 --yes");
  expect(stderr).toContain("address 01:00:5e:00:00:01 of port lr1-ts1 is a multicast address");
  expect(status).toBe(1);
});

test("a new MAC address that a stopped controller has not copied gives exit status 4", async () => {
  const { run, az2 } = await startDeployment();
  await az2.close();
  const { stderr, status } = await expireWaits(/^verification: az2: /, () =>
    run("attach az1/lr1 ts1 --mac=02:00:00:aa:aa:aa --yes --force"),
  );
  expect(stderr).toContain("Applied, but not in effect yet:\n  az2: the controller is stopped or paused\n");
  expect(status).toBe(4);
});

test.each([
  ["az1", "az1: gateway gw3 of port ts1-az1 has not been published in IC-SB"],
  ["az2", "az2: port ts1-az1 is still bound to its old gateway gw1"],
] as const)(
  "a forced gateway move while the controller of %s is stopped is rolled back with exit status 4",
  async (zone, text) => {
    const deployment = await startDeployment();
    const { sandbox, run, sbctl, settled } = deployment;
    await sbctl("az1", "chassis-add", "gw3", "geneve", "192.0.2.33");
    await sbctl("az1", "set", "Chassis", "gw3", "other_config:is-interconn=true");
    await settled();
    await deployment[zone].close();
    await followGatewayPriorities(sandbox, "az1");
    const { stderr, status } = await run("attach az1/lr1 ts1 --gateway=gw3 --yes --force");
    expect(stderr).toContain("restored the gateway settings of port ts1-az1");
    expect(stderr).toContain(`\n  ${zone}: the controller is stopped or paused\n`);
    expect(stderr).not.toContain("after the rollback");
    expect(stderr).toContain(text);
    expect(status).toBe(4);
  },
);

test("an unclaimed port is an error if its route is more specific than a route in use", async () => {
  const { sandbox, run, nbctl, settled } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await nbctl("az1", "set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-filter-learn=192.168.0.0/16");
  await nbctl("az1", "lr-route-add", "lr1", "10.0.2.0/23", "169.254.100.2");
  await settled();
  await expireWaits(UNCLAIMED_PORT, () => run("attach az1/lr1 ts2 --advertise=192.168.0.0/16 --yes"));
  await claimGatewayPorts(sandbox, "az1", "gw1");
  await settled();
  const { stdout, stderr, status } = await expireWaits(UNCLAIMED_PORT, () => run("attach az2/lr1 ts2 --yes"));
  expect(stdout).toContain("az1 learns 1 route via ts2: 10.0.2.0/24");
  expect(stderr).toMatch(/Applied, but new errors have appeared:\n {2}az2: .*\(IC0404\)/);
  expect(status).toBe(6);
});

test("an unclaimed port is an error only if existing traffic is routed to it", async () => {
  const { sandbox, run, settled } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  const first = await run("attach az1/lr1 ts2 --yes");
  expect(first.stderr).toContain("Applied, but not fully verified:\n  az1: gateway gw1 has not claimed port");
  expect(first.status).toBe(0);
  expect(parseJsonOutput((await run("attach az1/lr1 ts2 --yes --json")).stdout)).toMatchObject({
    status: "unchanged",
    verification: { result: "unverified", findings: [{ text: expect.stringContaining("has not claimed") }] },
  });
  // The unclaimed port does not belong to this attachment.
  expect(await run("attach az1/lr1 ts1 --yes")).toEqual(NO_CHANGES);

  // Both zones now send half of their traffic through ts2.
  await claimGatewayPorts(sandbox, "az1", "gw1");
  await settled();
  const second = await expireWaits(UNCLAIMED_PORT, () => run("attach az2/lr1 ts2 --yes"));
  expect(second.stderr).toMatch(/Applied, but new errors have appeared:\n {2}az2: .*\(IC0404\)/);
  expect(second.status).toBe(6);
  expect(await expireWaits(UNCLAIMED_PORT, () => run("attach az2/lr1 ts2 --yes"))).toMatchObject({
    stderr: expect.stringMatching(/The configured ports have errors:\n {2}az2: .*\(IC0404\)/),
    status: 6,
  });
  const detached = await run("detach az2/lr1 ts2 --yes");
  expect(detached.stdout).toContain("az1 loses a redundant path for 1 route via ts2: 10.0.2.0/24\n");
});

test("a rejected transaction releases the reserved address, and a rerun converges", async () => {
  const { sandbox, run, settled } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await claimGatewayPorts(sandbox, "az1", "gw1");
  await settled();
  const setReadOnly = (...words: string[]) =>
    sandbox.run("ovn-appctl", ["-t", join(sandbox.dir, "az1", "ovnnb_db.ctl"), ...words], "az1");
  // A backup server rejects all writes.
  await setReadOnly("ovsdb-server/set-active-ovsdb-server", "unix:/nowhere.sock");
  await setReadOnly("ovsdb-server/connect-active-ovsdb-server");
  const failed = await run("attach az1/lr1 ts2 --yes --json");
  expect(failed.stderr).toContain("Nothing was written.");
  expect(parseJsonOutput(failed.stdout)).toMatchObject({
    status: "failed",
    steps: [{ written: false }, { written: false }],
  });
  expect(await selectRows(sandbox, "ic.nb", "Transit_Switch", "external_ids")).toEqual([[{}], [{}]]);

  const manifest = join(createTempDirectory(), "ic.yaml");
  writeFileSync(
    manifest,
    "{version: 1, transit_switches: {ts3: }, zones: {az1: {options: {ic-route-adv-default: 'true'}}}}",
  );
  const partial = await run(`apply ${manifest} --yes`);
  expect(partial.stderr).toContain("Written: OVN_IC_Northbound\nNot written: az1 OVN_Northbound\n");
  expect(partial.status).toBe(1);

  await setReadOnly("ovsdb-server/disconnect-active-ovsdb-server");
  for (const line of [`apply ${manifest}`, "attach az1/lr1 ts2"]) {
    expect(await run(`${line} --yes`)).toMatchObject({ stderr: "", status: 0 });
    expect(await run(`${line} --dry-run`)).toMatchObject({ stdout: "No changes.\n", status: 0 });
  }
});

test("the plan for a zone with six gateways is the same in every run", async () => {
  const { sandbox, run, sbctl, settled } = await startDeployment();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  for (const n of [3, 4, 5, 6, 7])
    await sbctl(
      "az1",
      ...joinCtlCommands(
        `chassis-add gw${n} geneve 10.255.0.${n}`,
        `set Chassis gw${n} other_config:is-interconn=true`,
      ),
    );
  await settled();
  const [first, second] = await Promise.all([1, 2].map(() => run("attach az1/lr1 ts2 --dry-run --json")));
  expect(first?.stdout).toBe(second?.stdout);
});

test("only the pipeline commits an edit", () => {
  const files = execFileSync("grep", ["-rlE", "commitEdit\\(", "src"], {
    cwd: ROOT,
    encoding: "utf8",
  });
  expect(files).toBe("src/operations/pipeline/commit/commit-steps.ts\n");
});
