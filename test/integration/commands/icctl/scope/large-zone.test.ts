// Commands in a zone in which most tenants are not interconnected. The same commands on a snapshot are the reference.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { addChassis } from "#sandbox/layouts/commands";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { expireWaits } from "#test/harness/expiring-waits";
import type { RunningMonitor } from "#test/harness/icctl/monitor";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes, omitSourceOption } from "#test/harness/programs/source-option";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { buildUnattachedTenants } from "#test/harness/zones/unattached-tenants";
import { startTwoZones } from "#test/harness/zones/zones";
import { PUBLIC_NETWORK_COMMANDS } from "./tenant-changes.ts";

const getTenants = shareTenants({ tenants: 3 });
const nbctl = async (...commands: string[]) =>
  (await getTenants()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], "az1");

/** Matches the VM ports, port group, address sets and ACLs of a tenant that no test names. */
const BYSTANDER_ROWS = /u30-vm|pg_u30/;

/** Returns an environment in which az1 is behind proxies, and a test of what they have forwarded. */
async function observeZone() {
  const sandbox = await getTenants();
  let config = readFileSync(sandbox.env.OVN_IC_CONFIG ?? "", "utf8");
  let hasReadBystander = false;
  for (const database of ["az1.nb", "az1.sb"] as const) {
    const target = getSandboxRemotes(sandbox).get(database) ?? "";
    const proxy = await startProxy({ target });
    onTestFinished(() => proxy.stop());
    proxy.onMessage(({ text }) => {
      hasReadBystander ||= BYSTANDER_ROWS.test(text);
    });
    config = config.replace(target, proxy.remote);
  }
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(file, config);
  return { env: { ...sandbox.env, OVN_IC_CONFIG: file }, hasReadBystander: () => hasReadBystander };
}

async function run(...args: string[]) {
  const { env, hasReadBystander } = await observeZone();
  const { status, stdout, stderr } = await runProgram([...OVN_ICCTL_COMMAND, ...args], {
    ...process.env,
    ...env,
  });
  return { status, stdout, stderr, hasReadBystander: hasReadBystander() };
}

/** The file is in the sandbox, so that several tests can use it. */
async function takeSnapshot(name: string): Promise<string> {
  const file = join((await getTenants()).dir, `${name}.snap`);
  expect(await run("snapshot", "save", file)).toMatchObject({ status: 0, hasReadBystander: true });
  return file;
}

function writeManifest(zone: object): string {
  const file = join(createTempDirectory(), "manifest.json");
  writeFileSync(
    file,
    JSON.stringify({ version: 1, name: "new", transit_switches: { "ts-new": {} }, zones: { az1: zone } }),
  );
  return file;
}

async function addUnattachedTenants(sandbox: Sandbox): Promise<void> {
  const databases = new DatabaseClients(getSandboxRemotes(sandbox));
  await databases
    .transact("az1.nb", buildUnattachedTenants({ tenants: 200, vms: 2 }))
    .finally(() => databases.close());
}

/** Connects routers to an external network until the test ends. Router N gets port `upN` with 203.0.113.N. */
async function addPublicNetwork(...routers: string[]): Promise<void> {
  const connect = (router: string, host: number) => [
    `lrp-add ${router} up${host} 0a:02:00:00:00:0${host} 203.0.113.${host}/24`,
    `lsp-add public to${host}`,
    `set Logical_Switch_Port to${host} type=router addresses=router options:router-port=up${host}`,
  ];
  await nbctl(...PUBLIC_NETWORK_COMMANDS, ...routers.flatMap((router, i) => connect(router, i + 1)));
  onTestFinished(async () => {
    await nbctl("ls-del public", ...routers.map((_, i) => `lrp-del up${i + 1}`));
  });
}

function waitForFinding(monitor: RunningMonitor, code: string): Promise<void> {
  const listFindings = async () => Object.keys(await monitor.read("ovn_ic_doctor_findings"));
  return waitUntil(async () => (await listFindings()).join().includes(code), `the monitor reports ${code}`);
}

beforeAll(async () => {
  await addUnattachedTenants(await getTenants());
  await nbctl(
    "set Logical_Router_Port lrp-vpc-u1-net-u1 networks=10.77.0.1/24",
    "lsp-set-addresses u1-vm1 '0a:00:00:01:01:0b 10.77.0.11'",
    "set Logical_Switch_Port t1-az1-vm1 external_ids:'\"neutron:port_name\"'=web",
    "lr-nat-del vpc-u1",
    "lr-route-del vpc-u1",
    "lsp-del u1-vm2",
    "lr-route-add vpc-t2 0.0.0.0/0 10.1.0.11",
    "create Address_Set name=banned addresses=10.2.0.11",
    "pg-add outsiders u2-vm1",
    "acl-add net-t2 to-lport 100 'ip4.src == $banned' drop",
    "acl-add net-t3 to-lport 100 'ip4.src == $outsiders_ip4 || inport == @outsiders' drop",
  );
}, WAIT_TIMEOUT_MS);

describe.sequential("3 attached and 200 other tenants", () => {
  let snapshot: string | undefined;

  test.each([
    "doctor -v",
    "reachability",
    "trace t2-az2-vm1 t2-az1-vm1",
    "trace t3-az2-vm1 10.1.0.11",
    "trace web t1-az2-vm1",
    "trace u2-vm1 u2-vm2",
    "route list",
    "route explain 10.2.0.0/24",
    "gateway list",
    "topology",
    "export",
    "export --router=vpc-u2",
  ])("%s answers as from a snapshot, without reading other tenants", async (line) => {
    snapshot ??= await takeSnapshot("initial");
    const stored = asLiveResult(await run(...line.split(" "), `--from=${snapshot}`));
    const live = maskRemotes(await run(...line.split(" ")));
    // The order of equivalent rows depends on the request.
    const sortWords = (text: string) => text.split(/[\s,.]+/).sort();
    expect(sortWords(live.stdout), live.stdout).toEqual(sortWords(stored.stdout));
    expect(live).toMatchObject({ status: stored.status, stderr: stored.stderr, hasReadBystander: false });
  });

  test.each(["trace 10.77.0.11 10.77.0.1", "route explain 10.77.0.0/24", "route explain 10.77.0.11"])(
    "%s finds the address in a tenant that is not interconnected",
    async (line) => {
      expect((await run(...line.split(" "))).stdout).toContain("vpc-u1");
    },
  );

  test.each([
    ["status", 0],
    ["wait --route=10.2.0.0/24@az1/vpc-t1", 0],
    ["doctor --fix --dry-run", 0],
    ["doctor --fix --router=vpc-u2 --dry-run", 0],
    ["az safe-to-remove az2", 2],
    ["az drain az1 --dry-run", 2],
    ["gateway drain az1-gw1 --dry-run", 2],
    ["detach az1/vpc-t1 ts-t1 --dry-run", 2],
    ["attach az1/vpc-u1 ts-t1 --dry-run", 2],
    ["attach az1/vpc-x1 ts-t1 --dry-run", 1],
  ])("%s exits with %i without reading other tenants", async (line, status) => {
    expect(await run(...line.split(" "))).toMatchObject({ status, hasReadBystander: false });
  });

  test("gateway drain warns that another tenant's port stays only if the port is active on the gateway", async () => {
    const drain = () => run("gateway", "drain", "az1-gw1", "--dry-run");
    expect(JSON.stringify(await drain())).not.toContain("will stay active");
    const port = "lrp-vpc-u9-net-u9";
    await nbctl(`lrp-set-gateway-chassis ${port} az1-gw1`);
    await (await getTenants()).run("ovn-sbctl", ["lsp-bind", `cr-${port}`, "az1-gw1"], "az1");
    onTestFinished(async () => {
      await nbctl(`clear Logical_Router_Port ${port} gateway_chassis`);
    });
    expect(JSON.stringify(await drain())).toContain(`port ${port} will stay active on az1-gw1`);
  });

  test("gateway drain names another tenant's port that shares the gateway rows of a transit port", async () => {
    const [port, transitPort] = ["lrp-vpc-u6-net-u6", "lrp-vpc-t1-ts-t1"];
    const rows = await nbctl(`get Logical_Router_Port ${transitPort} gateway_chassis`);
    await nbctl(`set Logical_Router_Port ${port} 'gateway_chassis=${rows.trim()}'`);
    await (await getTenants()).run("ovn-sbctl", ["lsp-bind", `cr-${port}`, "az1-gw1"], "az1");
    onTestFinished(async () => {
      await nbctl(`clear Logical_Router_Port ${port} gateway_chassis`);
    });
    const { stdout, stderr } = await run("gateway", "drain", "az1-gw1", "--dry-run");
    expect(stdout + stderr).toContain(`port ${port} will also move`);
  });

  test("export accepts a transit switch with the name of a zone", async () => {
    expect(await run("export", "--switch=az1/ts-t1")).toEqual(await run("export", "--switch=ts-t1"));
  });

  test("status and the monitor report that a hung ovn-northd has missed one unattached switch and one deletion", async () => {
    await nbctl("ls-add early");
    const sandbox = await getTenants();
    const monitor = await startMonitor(sandbox.env, "--interval=1", "--timeout=5");
    const [pid] = [...sandbox.processes].flatMap(([name, { pid }]) => (/az1.*northd/.test(name) ? pid : []));
    process.kill(Number(pid), "SIGSTOP");
    onTestFinished(async () => {
      process.kill(Number(pid), "SIGCONT");
      await nbctl("ls-del late");
    });
    await sandbox.run("ovn-nbctl", ["ls-del", "early", "--", "ls-add", "late"], "az1");
    expect(await expireWaits(/^changes:/, () => run("status"))).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("ovn-northd has not processed switch late"),
      hasReadBystander: false,
    });
    await waitForFinding(monitor, "IC0209");
  });

  test("trace follows an external network to another tenant's NAT address and to a duplicate address", async () => {
    await addPublicNetwork("vpc-t3", "vpc-u4", "vpc-u5");
    await nbctl(
      "lr-nat-add vpc-u4 dnat_and_snat 203.0.113.9 10.1.0.12",
      "set Logical_Router_Port up3 networks=203.0.113.1/24",
    );
    const from = `--from=${await takeSnapshot("external")}`;
    for (const target of ["203.0.113.9", "az1/203.0.113.2"]) {
      const stored = asLiveResult(await run("trace", "t3-az1-vm1", target, from));
      expect(stored.stdout).toContain("vpc-u4");
      expect(maskRemotes(await run("trace", "t3-az1-vm1", target))).toEqual(stored);
    }
  });

  test.each([
    ["a backend of a router", "t1-az2-vm1", "10.1.0.99", "203.0.113.2", "lr-lb-add vpc-t1 web"],
    ["a backend of a switch", "t1-az1-vm1", "10.96.0.1", "203.0.113.2", "ls-lb-add net-t1 web"],
    ["a VIP", "t1-az1-vm1", "203.0.113.60", "10.1.0.12", "lr-lb-add vpc-u8 web"],
  ])(
    "trace follows an external network to %s in another tenant",
    async (name, source, vip, backend, assign) => {
      await addPublicNetwork("vpc-t1", "vpc-u8");
      await nbctl(`lb-add web ${vip}:80 ${backend}:80`, assign, "lrp-set-gateway-chassis up2 az1-gw1");
      onTestFinished(async () => {
        await nbctl("lb-del web");
      });
      const trace = ["trace", source, vip, "--tcp=80"];
      const stored = asLiveResult(await run(...trace, `--from=${await takeSnapshot(name)}`));
      expect(stored.stdout).toMatch(/vpc-u8|up2/);
      expect(maskRemotes(await run(...trace))).toEqual(stored);
    },
  );

  test("apply refuses a violated assertion about a router that is not interconnected", async () => {
    await addPublicNetwork("vpc-t1", "vpc-u1");
    await nbctl("lr-route-add vpc-u1 10.1.0.0/24 203.0.113.1");
    onTestFinished(async () => {
      await nbctl("lr-route-del vpc-u1");
    });
    const assertions = [{ from: "az1/vpc-u1", to: "az1/vpc-t1", expect: "unreachable" }];
    const file = join(createTempDirectory(), "manifest.json");
    writeFileSync(file, JSON.stringify({ version: 1, transit_switches: { "ts-t1": { assertions } } }));
    expect(await run("apply", file, "--yes")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/IC0652.*Nothing was written/s),
      hasReadBystander: false,
    });
  });

  test("apply attaches a router that is not interconnected, and refuses the name of another tenant's port", async () => {
    const attach = (spec: object) =>
      writeManifest({
        routers: { "vpc-u1": { transit_switches: { "ts-new": { networks: ["169.254.9.1/24"], ...spec } } } },
      });
    expect(await run("apply", attach({}), "--dry-run")).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("lrp-vpc-u1-ts-new"),
      hasReadBystander: false,
    });
    expect(await run("apply", attach({ switch_port: "u3-vm1" }), "--dry-run")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("u3-vm1"),
    });
  });

  test("attach refuses a router port to which a leftover port of another tenant's switch refers", async () => {
    const attach = () => run("attach", "az1/vpc-u1", "ts-t1", "--dry-run");
    expect(await attach()).toMatchObject({ status: 2 });
    await nbctl(
      "lsp-add net-u7 leftover",
      "set Logical_Switch_Port leftover type=router addresses=router options:router-port=lrp-vpc-u1-ts-t1",
    );
    onTestFinished(async () => void (await nbctl("lsp-del leftover")));
    expect(await attach()).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("leftover"),
      hasReadBystander: false,
    });
  });

  test("the monitor follows a router that is attached later, and reports its paths as lost after its switch port is deleted", async () => {
    const sandbox = await getTenants();
    const { env, hasReadBystander } = await observeZone();
    const monitor = await startMonitor(env, "--interval=600", "--timeout=5");
    const countPaths = () => monitor.read("ovn_ic_paths");
    expect(await countPaths()).toEqual({ reachable: 4, blocked: 2 });
    expect(await runOvnIc(sandbox, "attach", "az1/vpc-u1", "ts-t1", "--yes")).toMatchObject({ status: 0 });
    await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lrp-vpc-u1-ts-t1", "az1-gw1"], "az1");
    // Only a path that the monitor has seen working can be lost.
    await expectEventually(countPaths, { reachable: 8, blocked: 2 });
    const baseline = await takeSnapshot("attached");
    // Without its gateways and its reserved address, the router no longer looks attached.
    await nbctl(
      "lsp-del lsp-ts-t1-az1-vpc-u1",
      "set Logical_Router_Port lrp-vpc-u1-ts-t1 gateway_chassis=[] options={} external_ids={}",
    );
    expect(
      await runOvnIc(sandbox, "ipam", "free", "ts-t1", "169.254.100.3", "--yes", "--force"),
    ).toMatchObject({ status: 0 });
    await waitUntil(
      async () => "ts-t1" in (await monitor.read("ovn_ic_transit_lost_paths")),
      "the loss is reported",
    );
    expect(hasReadBystander()).toBe(false);

    const listLosses = async (...options: string[]) =>
      maskRemotes(await run("doctor", `--baseline=${baseline}`, "--check=IC0655", ...options)).stdout;
    await waitUntil(
      async () => !(await nbctl("lr-route-list vpc-u1")).includes("learned"),
      "the routes are removed",
    );
    expect(await listLosses()).toContain("IC0655");
    expect(await listLosses()).toEqual(
      omitSourceOption(await listLosses(`--from=${await takeSnapshot("lost")}`)),
    );
  });
});

test("a read takes few requests although ovn-northd is stopped and a switch is created during each request", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  await addUnattachedTenants(sandbox);
  await settled();
  await sandbox.processes.get("az1/northd")?.stop();
  const config = sandbox.env.OVN_IC_CONFIG ?? "";
  const creations: Promise<unknown>[] = [];
  for (const database of ["az1.nb", "az1.sb"] as const) {
    const target = getSandboxRemotes(sandbox).get(database) ?? "";
    const proxy = await startProxy({ target });
    onTestFinished(() => proxy.stop());
    proxy.onMessage(({ text }) => {
      if (!text.includes('"monitor_cond_change"')) return;
      proxy.stall();
      const name = `new${creations.length}`;
      const commands = joinCtlCommands(`ls-add ${name}`, `lsp-add ${name} ${name}-vm`);
      creations.push(nbctl("az1", ...commands).finally(() => proxy.resume()));
    });
    writeFileSync(config, readFileSync(config, "utf8").replace(target, proxy.remote));
  }
  expect(await runOvnIc(sandbox, "route", "list")).toMatchObject({ status: 0 });
  expect(await Promise.all(creations)).not.toHaveLength(0);
  // A read that follows each new switch takes hundreds.
  expect(creations.length).toBeLessThan(50);
});

test("attach links an unattached switch to a transit router on the gateway with the fewest ports of all routers", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  await addUnattachedTenants(sandbox);
  await sandbox.run("ovn-sbctl", joinCtlCommands(...addChassis("busy", "192.0.2.99", true)), "az1");
  const assign = [6, 7, 8].map((n) => `lrp-set-gateway-chassis lrp-vpc-u${n}-net-u${n} busy`);
  await nbctl("az1", "--wait=sb", ...joinCtlCommands(...assign));
  await runOvnIc(sandbox, "nbctl", "tr-add", "tr1");
  await settled();
  const { stdout, stderr } = await runOvnIc(
    sandbox,
    "attach",
    "az1/net-u9",
    "tr1",
    "--address=10.60.0.1/24",
    "--dry-run",
  );
  expect(stdout, stderr).toMatch(/^ {2}\+ port \S+ on tr1: /m);
  expect(stdout).not.toContain("busy");
});
