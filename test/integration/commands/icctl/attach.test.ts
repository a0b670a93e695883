import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import {
  addRouter,
  createTestController,
  selectRows,
  settle,
  startTestSandbox,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

const NO_CHANGES = { stdout: "No changes.\n", stderr: "", status: 0 };

/** Extracts the commands from a plan that was printed with --commands. */
const getPlanCommands = (plan: string): string => plan.slice(0, plan.indexOf("\nPlan:"));

/** The result of a successful attach. The sandbox has no ovn-controller that could claim the new port. */
const UNCLAIMED = { status: 0, stderr: expect.stringMatching(/^Applied, but not fully verified:\n.*claim/) };

/** The result of repeating such an attach. */
const STILL_UNCLAIMED = {
  ...NO_CHANGES,
  stderr: expect.stringMatching(/^An earlier change is not fully verified:\n.*claim/),
};

/** Claims a gateway port as soon as it exists, as ovn-controller would. */
async function claimPort(sandbox: Sandbox, zone: string, port: string, chassis: string): Promise<void> {
  await sandbox.run("ovn-sbctl", ["wait-until", "Port_Binding", `cr-${port}`], zone);
  await sandbox.run("ovn-sbctl", ["lsp-bind", `cr-${port}`, chassis], zone);
}

test("attach fails immediately if a database is missing", { timeout: 20_000 }, async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const nowhere = ["--ic-nb-db=unix:/nowhere.sock", "--timeout=60"];
  expect(await runOvnIc(sandbox, "attach", "az1/lr1", "ts1", ...nowhere)).toEqual({
    stdout: "",
    stderr:
      "ovn-icctl attach: cannot read OVN_IC_Northbound: unix:/nowhere.sock: No such file or directory\n",
    status: 1,
  });
});

test("two attached routers learn each other's routes, and attach is idempotent", async () => {
  const { sandbox } = await startTwoZones();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  const args = ["az1/lr1", "ts2"];
  const planned = await runOvnIc(sandbox, "attach", ...args, "--dry-run", "--commands");
  expect(planned).toMatchObject({ stderr: "", status: 2 });
  expect(planned.stdout).toContain("--id=@new1 create Logical_Router_Port name=lrp-lr1-ts2");
  expect((await runOvnIc(sandbox, "attach", "az1/lr11", "ts2")).stderr).toBe(
    'ovn-icctl attach: unknown router "lr11" in zone az1\n' +
      `hint: did you mean "lr1"? To create lr11 instead, run: ovn-nbctl --db=${sandbox.azs.get("az1")?.nb} lr-add lr11\n`,
  );
  expect((await runOvnIc(sandbox, "attach", "az1/lr1", "ts11")).stderr).toContain(
    'hint: did you mean "ts1"?',
  );
  expect(await runOvnIc(sandbox, "attach", ...args)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("use --yes"),
  });
  expect(await runOvnIc(sandbox, "attach", ...args, "--yes")).toMatchObject(UNCLAIMED);
  expect(await runOvnIc(sandbox, "attach", ...args, "--yes")).toEqual(STILL_UNCLAIMED);
  const alone = await runOvnIc(sandbox, "attach", ...args, "--yes", "--wait");
  expect(alone.stdout).toMatch(
    /\n10\.0\.1\.0\/24 is advertised by az1\/lr1, but no other router is meant to learn it\.\n$/,
  );
  expect(alone.status).toBe(0);
  // The new routes share their prefixes with the routes via ts1, so attach waits for the gateway.
  const [second] = await Promise.all([
    runOvnIc(sandbox, "attach", "az2/lr1", "ts2", "--yes", "--wait"),
    claimPort(sandbox, "az2", "lrp-lr1-ts2", "gw2"),
  ]);
  expect(second.stdout).toMatch(/\n10\.0\.2\.0\/24 is learned by az1\/lr1\.\n$/);
  expect(second.status).toBe(0);
  const json = parseJsonOutput(
    (await runOvnIc(sandbox, "attach", ...args, "--mac=0a:00:00:00:00:99", "--dry-run", "--json")).stdout,
  );
  expect(json).toMatchObject({
    command: "attach",
    status: "planned",
    steps: [
      {
        zone: "az1",
        argv: ["ovn-nbctl", "set", "Logical_Router_Port", "lrp-lr1-ts2", 'mac="0a:00:00:00:00:99"'],
        written: false,
      },
    ],
  });
  expect(await runOvnIc(sandbox, "detach", ...args, "--yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await runOvnIc(sandbox, "detach", ...args, "--yes")).toEqual(NO_CHANGES);
});

test("attach accepts explicit defaults, and a new address replaces the reserved one", async () => {
  const { sandbox } = await startTwoZones();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  const attach = (...options: string[]) => runOvnIc(sandbox, "attach", "az1/lr1", "ts2", "--yes", ...options);
  const port = async () =>
    (await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "name,networks,mac,options")).find(
      ([name]) => name === "lrp-lr1-ts2",
    );
  const auto = ["--address=auto", "--mac=auto", "--gateway=auto", "--advertise=all", "--learn=all"];
  expect(await attach(...auto)).toMatchObject(UNCLAIMED);
  const made = ["lrp-lr1-ts2", "169.254.101.1/24", "0a:00:a9:fe:65:01", {}];
  expect(await port()).toEqual(made);
  expect(await attach(...auto)).toEqual(STILL_UNCLAIMED);
  const address = "--address=169.254.101.9/24";
  expect(await attach(address, "--advertise=10.0.0.0/8")).toMatchObject({ status: 0 });
  expect(await attach(address, "--advertise=all")).toMatchObject({ status: 0 });
  expect(await port()).toEqual(made.with(1, "169.254.101.9/24"));
  const [ids] = await selectRows(sandbox, "ic.nb", "Transit_Switch", "external_ids,name").then((all) =>
    all.filter(([, name]) => name === "ts2"),
  );
  expect(ids?.[0]).toEqual({ "ovn-ic-address:169.254.101.9/24": "az1/lr1" });
  expect((await runOvnIc(sandbox, "attach", "az2/lr1", "ts2", address, "--dry-run")).stderr).toContain(
    "if the reservation is stale, run ovn-icctl ipam free ts2 169.254.101.9/24",
  );
});

test("the printed commands have the same effect as attach", async () => {
  const { sandbox } = await startTwoZones();
  await sandbox.run("ovn-ic-nbctl", [
    "ts-add",
    "ts2",
    "--",
    "set",
    "Transit_Switch",
    "ts2",
    "other_config:subnet=169.254.7.0/24,fd00:7::/64",
  ]);
  const args = ["az1/lr1", "ts2", "--gateway=gw1:7", "--advertise=10.0.0.0/8", "--tag=a b"];
  const { stdout } = await runOvnIc(sandbox, "attach", ...args, "--dry-run", "--commands");
  const type = (script: string) =>
    execFileSync("in_az1", ["bash", "-ec", script], { env: { ...process.env, ...sandbox.env } });
  type(getPlanCommands(stdout));
  expect(await runOvnIc(sandbox, "attach", ...args, "--yes")).toEqual(STILL_UNCLAIMED);
  const away = await runOvnIc(sandbox, "detach", "az1/lr1", "ts2", "--dry-run", "--commands");
  expect(away.stdout).toContain("--id=@old1 get Logical_Router_Port lrp-lr1-ts2 \\\n");
  type(getPlanCommands(away.stdout));
  expect(await runOvnIc(sandbox, "detach", "az1/lr1", "ts2", "--yes")).toEqual(NO_CHANGES);
});

test("20 concurrent callers get distinct addresses and keep them on a second call", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", [
    "ts-add",
    "ts1",
    "--",
    "set",
    "Transit_Switch",
    "ts1",
    "other_config:subnet=169.254.1.0/27",
  ]);
  const callers = Array.from({ length: 20 }, (_, i) => `caller ${i}`);
  const ask = () =>
    Promise.all(callers.map((caller) => runOvnIc(sandbox, "ipam", "next", "ts1", "--owner", caller)));
  const answers = await ask();
  expect(new Set(answers.map(({ stdout }) => stdout)).size).toBe(20);
  expect(answers.every(({ status }) => status === 0)).toBe(true);
  expect(await ask()).toMatchObject(answers.map(({ stdout, status }) => ({ stdout, status })));
  const full = Array.from({ length: 10 }, () => runOvnIc(sandbox, "ipam", "next", "ts1"));
  expect(await Promise.all(full)).toHaveLength(10);
  expect(await runOvnIc(sandbox, "ipam", "next", "ts1")).toEqual({
    stdout: "",
    stderr: "ovn-icctl ipam next: 169.254.1.0/27 has no free address\n",
    status: 1,
  });
});

test("an invalid request prints a one-line error and writes nothing", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1", "az2"] });
  const az1 = createTestController(sandbox, "az1");
  az1.start();
  await addRouter(sandbox, "az1", 1);
  await settle(sandbox, az1);
  const output = async (...args: string[]) => (await runOvnIc(sandbox, ...args)).stderr;
  // The zone is inferred if only one zone has the router.
  for (const router of ["lr1", "az1/lr1"])
    expect(await output("attach", router, "ts1", "--yes")).toMatch(
      /^ovn-icctl attach: unknown transit switch "ts1"\nhint: check the name\. To create ts1 instead, run: ovn-ic-nbctl --db=\S+ ts-add ts1\n$/,
    );
  expect(await output("attach", "lr9", "ts1")).toBe(
    'ovn-icctl attach: unknown router "lr9"\nhint: did you mean "lr1"?\nhint: searched zones az1, az2\n',
  );
  await sandbox.run("ovn-nbctl", ["lr-add", "lr1"], "az2");
  expect(await output("attach", "lr1", "ts1")).toBe(
    "ovn-icctl attach: router lr1 exists in several zones: az1, az2\nhint: use ZONE/ROUTER\n",
  );
  expect(await output("attach", "az9/lr1", "ts1", "--yes")).toMatch(
    /^ovn-icctl attach: unknown zone "az9"\nhint: .*--az az9,nb=REMOTES,sb=REMOTES\n$/,
  );
  expect(await output("attach", "az1/lr1", "ts1", "--address=10.0.0.1")).toContain(
    "with a prefix length, e.g. 169.254.100.1/24; got 10.0.0.1",
  );
});

test("attach creates the same rows as OVN's tutorial", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], routes: false });
  await addRouter(sandbox, "az1", 1);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const controller = createTestController(sandbox, "az1");
  controller.start();
  await settle(sandbox, controller);
  const columns = {
    NB_Global: "name,options",
    Logical_Router: "name,options,static_routes",
    Logical_Router_Port: "name,mac,networks,options,peer,enabled,external_ids",
    Gateway_Chassis: "name,chassis_name,priority,options,external_ids",
    Logical_Switch: "name,other_config",
    Logical_Switch_Port: "name,type,addresses,options,external_ids,port_security",
  };
  const all = () =>
    Promise.all(Object.entries(columns).map(([table, names]) => selectRows(sandbox, "az1.nb", table, names)));
  const before = await all();
  const nbctl = (...lines: string[]) => sandbox.run("ovn-nbctl", joinCtlCommands(...lines), "az1");
  const tutorial = [
    "lrp-add lr1 lrp-lr1-ts1 aa:aa:aa:aa:aa:01 169.254.100.1/24",
    "lsp-add ts1 lsp-ts1-az1-lr1",
    "lsp-set-addresses lsp-ts1-az1-lr1 router",
    "lsp-set-type lsp-ts1-az1-lr1 router",
    "lsp-set-options lsp-ts1-az1-lr1 router-port=lrp-lr1-ts1",
    "lrp-set-gateway-chassis lrp-lr1-ts1 gw1 20",
    "set NB_Global . options:ic-route-adv=true",
    "set NB_Global . options:ic-route-learn=true",
  ];
  for (const line of tutorial) await nbctl(line);
  await settle(sandbox, controller);
  const byHand = await all();
  await nbctl(
    "lrp-del lrp-lr1-ts1",
    "lsp-del lsp-ts1-az1-lr1",
    "remove NB_Global . options ic-route-adv ic-route-learn",
  );
  await settle(sandbox, controller);
  expect(await all()).toEqual(before);
  expect(await runOvnIc(sandbox, "attach", "lr1", "ts1", "--mac=aa:aa:aa:aa:aa:01", "--yes")).toMatchObject(
    UNCLAIMED,
  );
  await settle(sandbox, controller);
  expect(await all()).toEqual(byHand);
});

test("attach and apply leave the route options unset if another routing domain has an attached router", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await nbctl(
    "az1",
    ...joinCtlCommands("remove NB_Global . options ic-route-adv ic-route-learn", "lr-add blue", "lr-add red"),
  );
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  const { stderr, status } = await runOvnIc(sandbox, "attach", "az1/blue", "ts2", "--yes");
  expect(stderr).toContain(
    "routes will not be exchanged, because the zone does not set ic-route-adv and ic-route-learn",
  );
  expect(stderr).toMatch(
    /also of router lr1.*set NB_Global . options:ic-route-adv=true options:ic-route-learn=true/s,
  );
  expect(status).toBe(0);
  const manifest = join(createTempDirectory(), "red.yaml");
  writeFileSync(
    manifest,
    "version: 1\nname: red\nzones: { az1: { routers: { red: { transit_switches: { ts2: {} } } } } }\n",
  );
  expect(await runOvnIc(sandbox, "apply", manifest, "--yes")).toMatchObject({ status: 0 });
  expect(await nbctl("az1", "get", "NB_Global", ".", "options")).not.toMatch(/ic-route-(adv|learn)=/);
});

test("attaching a zone's only attached router to a second switch leaves the route options unset", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await nbctl("az1", "remove", "NB_Global", ".", "options", "ic-route-adv", "ic-route-learn");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  const { stderr } = await runOvnIc(sandbox, "attach", "az1/lr1", "ts2", "--yes");
  expect(stderr).toContain("also of router lr1 on every transit switch");
  expect(await nbctl("az1", "get", "NB_Global", ".", "options")).not.toMatch(/ic-route-(adv|learn)=/);
});

test("concurrently attached routers get distinct addresses, and switches get distinct subnets", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await addRouter(sandbox, "az1", 1);
  await sandbox.run("ovn-nbctl", ["lr-del", "lr1"], "az1");
  const routers = ["r1", "r2", "r3", "r 4"];
  for (const router of routers) await sandbox.run("ovn-nbctl", ["lr-add", router], "az1");
  for (const ts of ["ts1", "ts2"]) await sandbox.run("ovn-ic-nbctl", ["ts-add", ts]);
  const controller = createTestController(sandbox, "az1");
  controller.start();
  await settle(sandbox, controller);
  const [all] = await Promise.all([
    Promise.all(routers.map((router) => runOvnIc(sandbox, "attach", router, "ts1", "--yes"))),
    ...routers.map((router) => claimPort(sandbox, "az1", `lrp-${router}-ts1`, "gw1")),
  ]);
  expect(all.map(({ status }) => status)).toEqual([0, 0, 0, 0]);
  expect(await runOvnIc(sandbox, "attach", "r1", "ts2", "--yes")).toMatchObject({ status: 0 });
  const networks = await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "networks");
  const expected = [100, 100, 100, 100, 101].map((third, i) => [`169.254.${third}.${(i % 4) + 1}/24`]);
  expect(networks).toEqual(expected);
});

test("attach rejects settings that are invalid for the router before writing", async () => {
  const { sandbox } = await startTwoZones();
  const output = async (option: string) =>
    (await runOvnIc(sandbox, "attach", "az1/lr1", "ts1", option, "--dry-run")).stderr.replace(/\s+/g, " ");
  expect(await output("--mac=nonsense")).toContain("Expected a MAC address");
  expect(await output("--gateway=gw1:99999")).toContain("up to 32767");
  expect(await output("--gateway=gw9")).toContain("gw9 of port lr1-ts1 on router lr1 does not exist");
  expect(await output("--gateway=gw2")).toContain(
    "gw2 of port lr1-ts1 on router lr1 belongs to another zone",
  );
  expect(await output("--advertise=all,10.0.0.0/8")).toContain("cannot be combined with other values");
  expect(await output("--address=169.254.100.2/24")).toContain(
    "ts1-az2 of zone az2 on ts1 both have 169.254.100.2",
  );
  expect(await output("--address=10.0.1.7/24")).toContain(
    "10.0.1.7/24 of port lr1-ts1 overlaps the network of port lr1-ls1 on lr1",
  );
  expect(await output("--router-port=other")).toContain("already attached with port lr1-ts1");
});

test("switches attached to a transit router get ports and routes in every zone", async () => {
  const { sandbox, settled } = await startTwoZones({}, { ovnRoot: ensureOvnRoot("sid") });
  await writeDatabase(SCHEMAS.icNb, sandbox.icNb, (txn) => {
    txn.insert("Transit_Router", { name: "tr1" });
  });
  const attach = (zone: string, ...options: string[]) =>
    runOvnIc(sandbox, "attach", `${zone}/ls1`, "tr1", "--yes", ...options);
  expect((await attach("az1")).stderr).toContain("tr1 needs an address in the switch's subnet");
  for (const n of [1, 2])
    expect(await attach(`az${n}`, `--address=10.0.${n}.254/24`)).toMatchObject({ status: 0, stderr: "" });
  expect(await attach("az1")).toEqual(NO_CHANGES);
  await settled();
  for (const zone of ["az1", "az2"]) {
    const ports = await selectRows(sandbox, `${zone}.nb`, "Logical_Router_Port", "name,networks");
    expect(ports).toContainEqual(["trp-tr1-az1-ls1", "10.0.1.254/24"]);
    expect(ports).toContainEqual(["trp-tr1-az2-ls1", "10.0.2.254/24"]);
  }
  const trace = await sandbox.run(
    "ovn-trace",
    [
      "--minimal",
      "ls1",
      'inport=="ls1-lr1" && eth.src==aa:aa:aa:aa:01:01 && eth.dst==0a:00:0a:00:01:fe && ip4.src==10.0.1.1 && ip4.dst==10.0.2.254 && ip.ttl==64 && icmp4.type==8',
    ],
    "az1",
  );
  expect(trace).toContain("icmp4.type = 0");
  expect(await runOvnIc(sandbox, "detach", "az1/ls1", "tr1", "--yes")).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect(await runOvnIc(sandbox, "detach", "az1/ls1", "tr1", "--yes")).toEqual(NO_CHANGES);
  await settled();
  const left = await selectRows(sandbox, "az2.nb", "Logical_Router_Port", "name");
  expect(left.flat().filter((name) => String(name).startsWith("trp-"))).toEqual(["trp-tr1-az2-ls1"]);
});

test("attach reports routes that other zones do not learn, with the reason", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  await nbctl("az1", "set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-filter-learn=192.0.2.0/24");
  const { stdout, status } = await runOvnIc(sandbox, "attach", "az2/lr1", "ts1", "--yes", "--wait");
  expect(stdout).toContain("\n10.0.2.0/24 from az2/lr1 is not learned by az1/lr1: allow-list (");
  expect(status).toBe(5);
});

test("routers attached to a transit router get peer ports that controllers preserve", async () => {
  const { sandbox, settled } = await startTwoZones({}, { ovnRoot: ensureOvnRoot("sid") });
  await writeDatabase(SCHEMAS.icNb, sandbox.icNb, (txn) => {
    txn.insert("Transit_Router", { name: "tr1" });
  });
  const run = (command: string, zone: string, ...options: string[]) =>
    runOvnIc(sandbox, command, `${zone}/lr1`, "tr1", "--yes", ...options);
  expect((await run("attach", "az1", "--wait")).stderr).toContain("transit routers do not exchange routes");
  expect((await run("attach", "az1", "--address=10.9.9.9/32")).stderr).toContain(
    "has no free address for the transit router",
  );
  const both = await Promise.all(["az1", "az2"].map((zone) => run("attach", zone)));
  expect(both.map(({ status }) => status)).toEqual([0, 0]);
  await settled();
  const networks: unknown[] = [];
  for (const zone of ["az1", "az2"]) {
    expect(await run("attach", zone)).toEqual(NO_CHANGES);
    const ports = await selectRows(sandbox, `${zone}.nb`, "Logical_Router_Port", "name,peer,networks");
    const own = ports.find(([name]) => name === "lrp-lr1-tr1");
    expect(own?.[1]).toBe(`trp-tr1-${zone}-lr1`);
    expect(ports.find(([name]) => name === own?.[1])?.[1]).toBe("lrp-lr1-tr1");
    networks.push(own?.[2]);
    const bindings = await selectRows(sandbox, `${zone}.sb`, "Port_Binding", "logical_port,type,options");
    expect(bindings).toContainEqual([own?.[1], "patch", { peer: "lrp-lr1-tr1" }]);
  }
  expect(networks[0]).not.toEqual(networks[1]);
  const [, others] = /(169\.254\.\d+)\./.exec(String(networks[0])) ?? [];
  expect((await run("attach", "az2", `--address=${others}.9/24`)).stderr).toMatch(/overlaps the network of/);
  for (const zone of ["az1", "az2"])
    expect(await run("detach", zone)).toMatchObject({ status: 0, stderr: "" });
  expect(await run("detach", "az1")).toEqual(NO_CHANGES);
  await settled();
  const left = await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "name");
  expect(left).toEqual([["lr1-ls1"], ["lr1-ts1"]]);
});

test("detach --router-port removes only that port and its reservation", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  const second = joinCtlCommands(
    "lrp-add lr1 second aa:aa:aa:aa:aa:09 169.254.100.9/24",
    "lsp-add ts1 ts1-second",
    "set Logical_Switch_Port ts1-second type=router addresses=router options:router-port=second",
  );
  await nbctl("az1", ...second);
  const reservations = [1, 9].map((n) => `external_ids:"ovn-ic-address:169.254.100.${n}/24"=az1/lr1`);
  await sandbox.run("ovn-ic-nbctl", ["set", "Transit_Switch", "ts1", ...reservations]);
  await settled();
  const run = (command: string, ...options: string[]) =>
    runOvnIc(sandbox, command, "az1/lr1", "ts1", "--yes", ...options);
  expect((await run("attach")).stderr).toContain("lr1 has several ports on ts1: lr1-ts1, second");
  expect(await run("detach", "--router-port=third")).toEqual({
    status: 1,
    stdout: "",
    stderr: "ovn-icctl detach: lr1 has no port third on ts1\nhint: its ports on ts1 are lr1-ts1, second\n",
  });
  expect(await run("detach", "--router-port=second")).toMatchObject({ status: 0, stderr: "" });
  expect(await selectRows(sandbox, "az1.nb", "Logical_Router_Port", "name")).toEqual([
    ["lr1-ls1"],
    ["lr1-ts1"],
  ]);
  expect(await selectRows(sandbox, "ic.nb", "Transit_Switch", "external_ids")).toEqual([
    [{ "ovn-ic-address:169.254.100.1/24": "az1/lr1" }],
  ]);
});
