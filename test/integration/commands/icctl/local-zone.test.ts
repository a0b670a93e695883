// Runs commands as on a central node, which can read the IC databases and only its own zone.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { expireWaits } from "#test/harness/expiring-waits";
import { startMonitor } from "#test/harness/icctl/monitor";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

function getNodeEnv({ env, azs }: Sandbox, zone: string): NodeJS.ProcessEnv {
  return {
    ...env,
    OVN_IC_CONFIG: undefined,
    HOME: "/nonexistent",
    OVN_NB_DB: azs.get(zone)?.nb,
    OVN_SB_DB: azs.get(zone)?.sb,
  };
}

function runIn(sandbox: Sandbox, zone: string, ...args: string[]) {
  return runProgram([...OVN_ICCTL_COMMAND, ...args], getNodeEnv(sandbox, zone));
}

const containing = (text: string) => expect.stringContaining(text);

test("--from and --az combine zones of one deployment, but not of different ones", async () => {
  const [{ sandbox, nbctl, settled }, { sandbox: foreign }] = await Promise.all([
    startTwoZones(),
    startTwoZones(),
  ]);
  const save = async (deployment: Sandbox, zone: string) => {
    const file = join(createTempDirectory(), "a.snap");
    expect(await runIn(deployment, zone, "snapshot", "save", file)).toMatchObject({ status: 0, stderr: "" });
    return `--from=${file}`;
  };
  const whole = await runOvnIc(sandbox, "export");
  const [az1, az2] = [await save(sandbox, "az1"), await save(sandbox, "az2")];
  expect(await runOvnIc(sandbox, "export", az1, az2, az1)).toEqual(whole);
  expect(await runOvnIc(sandbox, "export", az1, await save(foreign, "az2"))).toMatchObject({
    status: 1,
    stderr: containing("they have no IC database in common"),
  });

  const remotes = `nb=${sandbox.azs.get("az2")?.nb},sb=${sandbox.azs.get("az2")?.sb}`;
  expect(await runIn(sandbox, "az1", "export", `--az=az2,${remotes}`)).toEqual(whole);
  const onlyAz2 = await runIn(sandbox, "az2", "export");
  expect(await runIn(sandbox, "az2", "export", `--az=alias,${remotes}`)).toEqual(onlyAz2);
  const ic = [`--ic-nb-db=${sandbox.env["OVN_IC_NB_DB"]}`, `--ic-sb-db=${sandbox.env["OVN_IC_SB_DB"]}`];
  expect(await runIn(foreign, "az1", "export", `--az=az2,${remotes}`, ...ic)).toEqual(onlyAz2);

  await nbctl("az2", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9");
  await settled();
  const later = await save(sandbox, "az2");
  expect(await runOvnIc(sandbox, "status", later, az1)).toMatchObject({
    stdout: containing(`ovn-icctl doctor ${later} ${az1}`),
    stderr: containing("differ; using the later ones"),
  });
});

test("wait checks a peer only through IC-SB", async () => {
  const { sandbox } = await startTwoZones();
  const { status, stdout } = await runIn(sandbox, "az1", "wait", "--all", "--route=10.0.1.0/24@az2");
  expect(status).toBe(0);
  expect(stdout).toContain("peer az2 is registered; its NB and SB were not checked");
  expect(stdout).toContain("10.0.1.0/24 is advertised to peer az2; its routers were not checked");
  expect(
    await expireWaits(/^wait: .*is not (registered|advertised)/, () =>
      runIn(sandbox, "az1", "wait", "--any", "--zone=az9", "--route=10.9.0.0/24@az2/lr1"),
    ),
  ).toMatchObject({
    status: 4,
    stderr: containing("10.9.0.0/24 is not advertised to peer az2"),
  });
});

test("with schemas before 24.03, a silent peer is unknown only if it has responded to an earlier probe", async () => {
  const { sandbox, az2, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const probe = () => runIn(sandbox, "az1", "status", "--probe", "--zone=az2", "--fail-on=warning");
  const wait = () => runIn(sandbox, "az1", "wait", "--zone=az2");
  expect(await wait()).toMatchObject({ status: 0, stdout: containing("its controller responded") });
  await az2.close();
  const [lost, waited] = await expireWaits([/^controller az2:/, /^wait: .*an earlier probe/], () =>
    Promise.all([probe(), wait()]),
  );
  expect(waited).toMatchObject({ status: 1, stderr: containing("has responded to an earlier probe") });
  expect(lost).toMatchObject({ status: 2, stdout: containing("# contact the operator of az2") });
  expect(lost.stdout).toMatch(/^.*az2 \(peer\) did not respond to the probe, and may have failed/);

  expect(lost.stdout).not.toMatch(/ovn-ic-nbctl (--db=\S+ )?remove/);

  const records = await sandbox.run("ovn-ic-nbctl", ["get", "IC_NB_Global", ".", "external_ids"]);
  const [key = ""] = /interconn-responder-[\w-]+/.exec(records) ?? [];
  await sandbox.run("ovn-ic-nbctl", ["remove", "IC_NB_Global", ".", "external_ids", key]);
  expect(await wait()).toMatchObject({
    status: 0,
    stderr: containing("warning: the controller of zone az2"),
  });
  const silent = await probe();
  expect(silent.stdout).toMatch(/^.*az2 is a peer that did not respond to the probe\./);
  expect(silent.status).toBe(0);
}, 120_000);

test("a transit address that a peer also uses is reported as a duplicate, and not as a missing route", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) {
    await nbctl(`az${n}`, "set", "Logical_Router_Port", "lr1-ts1", "networks=169.254.100.1/24");
    await setGateway(sandbox, `az${n}`, `gw${n}`);
  }
  await settled();
  // The order of the ports in IC-SB is random, so each zone reads them.
  for (const zone of ["az1", "az2"]) {
    const { stdout } = await runIn(sandbox, zone, "doctor");
    expect(stdout.match(/^error \w+/gm), stdout).toEqual(["error IC0408"]);
    const status = parseJsonOutput((await runIn(sandbox, zone, "status", "--json")).stdout);
    expect(status).toMatchObject({ paths: { peer: 2, broken: 0 } });
  }
});

test("a peer is not a fault for the listing commands, export and monitor, but its unbound port is", async () => {
  const { sandbox, sbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const run = (line: string) => runIn(sandbox, "az1", ...line.split(" "));
  const stdout = containing("Not checked: the NB and SB of peer az2");
  for (const command of ["gateway list --zone=az2 --fail-on=warning", "route list", "topology"])
    expect(await run(command), command).toEqual({ status: 0, stdout, stderr: "" });
  const file = join(createTempDirectory(), "az1");
  expect(await run(`gather ${file}.snap`)).toMatchObject({ status: 0, stderr: "" });
  const exported = await run("export");
  expect(exported).toMatchObject({ status: 0, stderr: containing("omits peer az2") });
  writeFileSync(file, exported.stdout);
  expect(await run(`apply ${file} --zone=az1 --prune --dry-run`)).toMatchObject({ status: 0 });

  const monitor = await startMonitor(getNodeEnv(sandbox, "az1"));
  expect(await monitor.read("ovn_ic_zone_state")).toEqual({ "az1 healthy": 1, "az2 peer": 1 });
  expect(await monitor.read("ovn_ic_paths")).toEqual({ peer: 2 });
  expect(await monitor.read("ovn_ic_transit_ports")).toEqual({ "az1 no-failover": 1, "az2 peer": 1 });
  expect(monitor.readLog()).not.toContain("error:");
  await sbctl("az2", "lsp-unbind", "cr-lr1-ts1");
  await waitUntil(() => /error: IC\d+ peer az2: /.test(monitor.readLog()), "the peer's fault is logged");
  expect(await monitor.read("ovn_ic_peer")).toEqual({ az2: 1 });
});
