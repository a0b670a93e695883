// Writes the records of `gateway ping --watch` to SB, and runs the commands that read them.
import { join } from "node:path";
import { expect, test } from "vitest";
import { formatTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";

const getSandbox = shareTenants({ tenants: 1 });
/** The tenants t1 and t3 use the same tunnel. */
const getThreeTenants = shareTenants({ tenants: 3 });
/** az1-gw2 is active for t2, and is the standby of t1. */
const getTwoTenants = shareTenants({ tenants: 2 });
const getPipedTenants = shareTenants({ tenants: 2 });

function formatRecord(state: "up" | "down"): string {
  const time = Date.now();
  const tunnel = { gateway: "az2-gw1", state, since: time, dropsLargePackets: false, cause: null };
  const text = formatTunnelRecord({ time, tunnels: [tunnel], bfd: { sessions: 0, up: 0 } });
  return `external_ids:${TUNNEL_RECORD_KEY}=${JSON.stringify(text)}`;
}

test("status, the monitor and a snapshot report a recorded tunnel until it is muted, dismissed or up again", async () => {
  const sandbox = await getSandbox();
  const sbctl = (zone: string, ...words: string[]) => sandbox.run("ovn-sbctl", words, zone);
  const planDrain = () => runOvnIc(sandbox, "az", "drain", "az2", "--dry-run");
  const plan = await planDrain();
  expect(plan.stdout).toContain("path");
  const monitor = await startMonitor(sandbox.env);
  const fromMonitor = `--from=http://${monitor.address}`;
  const readStatus = (...words: string[]) => runOvnIc(sandbox, "status", ...words);
  const waitForMonitor = (status: number) =>
    expectEventually(async () => (await readStatus(fromMonitor)).status, status);
  expect((await readStatus()).stdout).toMatch(
    /tunnel az1-gw1\/az2-gw1\s+\(run\s+ovn-icctl\s+gateway\s+ping\s+--watch\)/,
  );

  // The high sequence number keeps the gateway from looking unresponsive.
  await sbctl("az1", "create", "Chassis_Private", "name=az1-gw1", "nb_cfg=1000", formatRecord("down"));
  await sbctl("az1", "create", "Chassis_Private", "name=hv1");
  const text = "the tunnel between gateways az1-gw1 and az2-gw1 is down";
  const failed = { status: 2, stdout: expect.stringContaining(text) };
  expect(await readStatus()).toMatchObject(failed);
  await waitForMonitor(failed.status);
  expect(await readStatus(fromMonitor)).toMatchObject(failed);
  expect(await monitor.read("ovn_ic_tunnel_recorded")).toEqual({
    "az1-gw1 az2-gw1 down": 1,
    "az2-gw1 az1-gw1 down": 1,
  });
  expect(Object.keys(await monitor.read("ovn_ic_fault"))).toEqual([
    expect.stringContaining("IC0112:az1-gw1/az2-gw1"),
  ]);
  expect(await planDrain()).toEqual(plan);
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect(await readStatus("--from", file)).toMatchObject(failed);
  expect(await dumpDatabase("sb", sandbox.azs.get("az1")?.sb ?? "")).toMatchObject({
    tables: { Chassis_Private: [{ name: "az1-gw1" }] },
  });

  await runOvnIc(sandbox, "doctor", "mute", "tunnel-down");
  const muted = parseJsonOutput((await readStatus("--json")).stdout);
  expect(muted).toMatchObject({ state: "healthy", paths: { broken: 0 }, tunnels: [{ state: "down" }] });
  await runOvnIc(sandbox, "doctor", "unmute", "tunnel-down");

  const nbctl = (...words: string[]) => sandbox.run("ovn-nbctl", words, "az2");
  const router = (await nbctl("--bare", "--columns=name", "list", "Logical_Router")).trim();
  await nbctl("--wait=sb", "lr-policy-add", router, "100", "icmp4.type == 0 || icmp6.type == 129", "drop");
  expect(parseJsonOutput((await readStatus("--json")).stdout)).toMatchObject({
    tunnels: [{ state: "unknown", dropsProbes: true }],
  });
  expect((await readStatus()).stdout).not.toContain("--watch");
  await expectEventually(() => monitor.read("ovn_ic_tunnel_recorded"), { "az1-gw1 az2-gw1 dismissed": 1 });
  expect(await monitor.read("ovn_ic_gateway_recorded")).toEqual({ "az1-gw1": 1 });
  for (const source of [[], [fromMonitor]])
    await expectEventually(
      async () => (await runOvnIc(sandbox, "doctor", ...source)).stdout.includes("IC0115"),
      true,
    );
  await nbctl("--wait=sb", "lr-policy-del", router);
  await waitForMonitor(failed.status);

  await sbctl("az1", "set", "Chassis_Private", "az1-gw1", formatRecord("up"));
  const healthy = { status: 0, stdout: expect.not.stringContaining("tunnel") };
  expect(await readStatus()).toMatchObject(healthy);
  await waitForMonitor(healthy.status);
  expect(await readStatus(fromMonitor)).toMatchObject(healthy);
});

test("status --switch dismisses a missing reply only if the probes of the other tenant are dropped too", async () => {
  const sandbox = await getThreeTenants();
  const record = ["name=az1-gw1", "nb_cfg=1000", formatRecord("down")];
  await sandbox.run("ovn-sbctl", ["create", "Chassis_Private", ...record], "az1");
  const nbctl = (...words: string[]) => sandbox.run("ovn-nbctl", ["--wait=sb", ...words], "az2");
  const readTunnels = async () =>
    parseJsonOutput((await runOvnIc(sandbox, "status", "--switch=ts-t1", "--json")).stdout);
  const dropReplies = (router: string) =>
    nbctl("lr-policy-add", router, "100", "icmp4.type == 0 || icmp6.type == 129", "drop");
  await dropReplies("vpc-t1");
  expect(await readTunnels()).toMatchObject({ tunnels: [{ state: "down" }] });
  await dropReplies("vpc-t3");
  expect(await readTunnels()).toMatchObject({ tunnels: [{ state: "unknown", dropsProbes: true }] });
});

test("the commands for one tenant use the fault that its standby has for another tenant, until it is muted", async () => {
  const sandbox = await getTwoTenants();
  const text = formatTunnelRecord({ time: Date.now(), tunnels: [], bfd: { sessions: 1, up: 0 } });
  const record = ["name=az1-gw2", "nb_cfg=1000", `external_ids:${TUNNEL_RECORD_KEY}=${JSON.stringify(text)}`];
  await sandbox.run("ovn-sbctl", ["create", "Chassis_Private", ...record], "az1");
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const listPorts = async () =>
    parseJsonOutput((await run("gateway list --switch=ts-t1 --zone=az1 --json")).stdout);
  const moves = ["gateway drain az1-gw1 --dry-run", "attach az1/vpc-t1 ts-t1 --gateway=az1-gw2:5 --dry-run"];
  const refused = { status: 1, stderr: expect.stringContaining("--allow IC0114:az1-gw2") };
  for (const move of moves) expect(await run(move)).toMatchObject(refused);
  expect(await listPorts()).toMatchObject({ ports: [{ state: "no-failover" }] });

  await run("doctor mute IC0114");
  for (const move of moves) expect(await run(move)).toMatchObject({ status: 2 });
  expect(await listPorts()).toMatchObject({ ports: [{ state: "redundant" }] });
});

test("a selection with a tunnel fault reads a snapshot from a pipe", async () => {
  const sandbox = await getPipedTenants();
  const record = ["create", "Chassis_Private", "name=az1-gw1", "nb_cfg=1000", formatRecord("down")];
  await sandbox.run("ovn-sbctl", record, "az1");
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  for (const command of [["status"], ["gateway", "list"]]) {
    const args = [...OVN_ICCTL_COMMAND, ...command, "--switch=ts-t1", "--from"];
    const piped = await runProgram(["sh", "-c", 'cat "$0" | "$@" /dev/stdin', file, ...args]);
    expect(piped.stderr).toBe("");
    expect(piped.status).toBe((await runProgram([...args, file])).status);
  }
});
