// Changes with access only to az1, because az2 is a peer or is lost.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  ROOT,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import {
  listLearnedRoutes,
  selectRows,
  setGateway,
  startTwoZones,
  syncOnce,
} from "#test/harness/zones/zones";

async function startDeployment() {
  const zones = await startTwoZones();
  const { sandbox, settled } = zones;
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const runIn = (zone: string, line: string) => {
    const { nb, sb } = sandbox.azs.get(zone) ?? {};
    const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
    return runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], env);
  };
  return { ...zones, run, runIn };
}

const refusal = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });

test("changes that affect a peer need no override, and are validated against the peer's rows", async () => {
  const { sandbox, runIn, nbctl, settled } = await startDeployment();
  const run = (line: string) => runIn("az1", `${line} --yes`);
  expect
    .soft(await run("attach lr1 ts1 --address=169.254.100.2/24"))
    .toMatchObject(refusal("--allow IC0408"));
  expect.soft(await run("az decommission az2")).toMatchObject(refusal("its controller is running"));
  expect.soft(await run("az drain az2 --force")).toMatchObject(refusal("--allow unreachable-zone=az2"));
  expect
    .soft(await run("az drain az2 --allow unreachable-zone=az2"))
    .toMatchObject(refusal("its controller responds"));
  const applied = {
    status: 0,
    stderr: "",
    stdout: expect.stringContaining("Not checked: the NB and SB of peer az2.\n"),
  };
  for (const line of ["az drain az1", "az undrain az1", "detach lr1 ts1"])
    expect.soft(await run(line)).toMatchObject(applied);
  expect.soft(await run("attach lr1 ts1 --switch-port=ts1-az2")).toMatchObject(refusal("ts1-az2"));
  const attached = await run("attach lr1 ts1 --json");
  expect(attached).toMatchObject({ status: 0 });
  expect(parseJsonOutput(attached.stdout)).toMatchObject({ verification: { peers: ["az2"] } });

  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  for (const zone of ["az1", "az2"]) {
    await nbctl(zone, "lr-add", "lr2");
    await settled();
    expect(await runIn(zone, "attach lr2 ts2 --yes")).toMatchObject({ status: 0 });
  }
  expect(await run("attach lr2 ts1")).toMatchObject(refusal("--allow join-domains"));
});

test("apply --zone leaves other zones their addresses and ports, and the last zone prunes the switch", async () => {
  const { sandbox, run, runIn, nbctl } = await startDeployment();
  for (const zone of ["az1", "az2"]) await nbctl(zone, "lr-add", "lr2");
  const file = join(createTempDirectory(), "manifest.json");
  const attach = (ts2: object) => ({ routers: { lr2: { transit_switches: { ts2 } } } });
  const zones = { az1: attach({}), az2: attach({ networks: ["169.254.7.1/24"] }) };
  const transit_switches = { ts2: { other_config: { subnet: "169.254.7.0/24" } } };
  writeFileSync(file, JSON.stringify({ version: 1, transit_switches, zones }));
  expect.soft(await runIn("az1", `apply ${file} --yes`)).toMatchObject(refusal("--zone az1"));
  for (const zone of ["az1", "az2"])
    expect(await runIn(zone, `apply ${file} --zone ${zone} --yes`)).toMatchObject({ status: 0 });

  writeFileSync(file, JSON.stringify({ version: 1 }));
  const prune = `apply ${file} --prune --yes`;
  expect(await runIn("az1", prune)).toMatchObject(refusal("az2: ts2 would be deleted"));
  expect(await run(`${prune} --zone az1`)).toMatchObject({ status: 0 });
  expect(await selectRows(sandbox, "ic.sb", "Port_Binding", "transit_switch")).toEqual([
    ["ts1"],
    ["ts1"],
    ["ts2"],
  ]);
  expect(await runIn("az2", `${prune} --zone az2`)).toMatchObject({ status: 0 });
  expect(await selectRows(sandbox, "ic.nb", "Transit_Switch", "name")).toEqual([["ts1"]]);
});

test("apply --zone keeps a switch on which a peer has reserved an address but not registered its port", async () => {
  const { sandbox, runIn } = await startDeployment();
  const keys = ["external_ids:ovn-ic-apply=default", 'external_ids:"ovn-ic-address:169.254.7.2/24"=az2/lr2'];
  await sandbox.run("ovn-ic-nbctl", ["create", "Transit_Switch", "name=ts2", ...keys]);
  const file = join(createTempDirectory(), "manifest.json");
  writeFileSync(file, JSON.stringify({ version: 1 }));
  const prune = (zone: string) => runIn(zone, `apply ${file} --prune --dry-run --zone ${zone}`);
  expect(await prune("az1")).toMatchObject({ status: 0 });
  expect(await prune("az2")).toMatchObject({ stdout: expect.stringContaining("- transit switch ts2") });
});

test("a waived zone that responds is validated, and a waiver covers only its finding", async () => {
  const { run, nbctl } = await startDeployment();
  await nbctl("az2", "lr-route-add", "lr1", "172.16.0.0/16", "169.254.100.1");
  const detach = (reason: string) => run(`detach az1/lr1 ts1 --dry-run --allow ${reason}`);
  expect
    .soft(await detach("unreachable-zone=az2 --allow IC0408"))
    .toMatchObject(refusal("use --allow IC0620:az2/lr1/172.16.0.0/16/169.254.100.1"));
  expect
    .soft(await detach("IC0620"))
    .toMatchObject({ status: 2, stderr: expect.stringMatching(/^warning: az2/) });
  for (const reason of ["IC9999", "unreachable-zone=az9"])
    expect(await detach(reason)).toMatchObject(refusal("unknown reason"));
});

test("the identity that a refusal prints accepts a NAT rule in a later run, but not a policy", async () => {
  const { run, nbctl } = await startDeployment();
  expect(await run("detach az1/lr1 ts1 --yes")).toMatchObject({ status: 0 });
  await nbctl("az1", "lr-nat-add", "lr1", "snat", "198.51.100.7", "10.0.1.0/24");
  const attach = "attach az1/lr1 ts1 --gateway=gw1 --dry-run";
  const identity = "IC0627:az1/lr1/snat/198.51.100.7/10.0.1.0/24";
  expect.soft(await run(attach)).toMatchObject(refusal(`(${identity})`));
  expect.soft(await run(`${attach} --allow ${identity}`)).toMatchObject({ status: 2 });
  expect.soft(await run(`${attach} --allow ${identity}0`)).toMatchObject(refusal(`${identity}0 is unused`));

  await nbctl("az1", "lr-policy-add", "lr1", "100", "ip4.dst==10.0.2.128/25", "reroute", "10.0.1.99");
  expect(await run(`${attach} --allow ${identity}`)).toMatchObject(refusal(":az1/lr1/policy=100/"));
});

test("the guide withdraws the routes of a lost site, which advertises them again when it returns", async () => {
  const { sandbox, run, az2 } = await startDeployment();
  const listPorts = () => selectRows(sandbox, "ic.sb", "Port_Binding", "_uuid,tunnel_key,address");
  const signalSite = async (signal: NodeJS.Signals) => {
    for (const name of ["az2/nb", "az2/sb"]) await sandbox.processes.get(name)?.kill(signal);
  };
  await az2.close();
  await signalSite("SIGSTOP");
  onTestFinished(() => signalSite("SIGCONT"));

  // Without a timeout, any wait for az2 would never end.
  const waived = "--allow unreachable-zone=az2 --yes --timeout=0";
  expect.soft(await run(`attach az1/lr1 ts1 --gateway=gw9 ${waived}`)).toMatchObject(refusal("gw9"));
  expect
    .soft(await run(`attach az1/lr1 ts1 --address=169.254.100.9/24 --wait ${waived}`))
    .toMatchObject({ status: 0 });

  const ports = await listPorts();
  const guide = readFileSync(join(ROOT, "docs/recovery.md"), "utf8");
  const drained = await run(`${/^## A site is lost$.*?^ovn-icctl (.*?)$/ms.exec(guide)?.[1]} --yes`);
  expect(drained).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/stopped forwarding.*no other zone advertises 10.0.2.0\/24 on ts1/s),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect(await listPorts()).toEqual(ports);

  await signalSite("SIGCONT");
  await syncOnce(sandbox, "az2");
  await expect.poll(() => listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
});
