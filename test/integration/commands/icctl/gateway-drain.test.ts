// `gateway drain` and `gateway undrain` on real servers. Zone az1 has the gateways gw1, gwb and gwc.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { drainGateway } from "#operations/index";
import { ChangeSession } from "#operations/pipeline/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { createExpiringLimits, expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { runOrThrow } from "#test/harness/programs/process";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { acknowledgeNbCfg, followGatewayPriorities } from "#test/harness/zones/gateway-claims";
import { startTwoSyncedZones, startTwoZones, syncOnce } from "#test/harness/zones/zones";
import {
  assignGateways,
  LAGGING_AZ2,
  SILENT_GW1,
  SILENT_PEER,
  startDeployment,
} from "./gateway-deployment.ts";

test("a standby with another encapsulation provides no failover, and a drain onto it needs --force", async () => {
  const { run, sbctl, settled, readRemoteGateway } = await startDeployment(
    ...assignGateways({ gw1: 2, gwb: 1 }),
  );
  const encap = await sbctl("az1", "--bare", "--columns=_uuid", "find", "Encap", "chassis_name=gwb");
  await sbctl("az1", "set", "Encap", encap.trim(), "type=vxlan");
  await settled();
  expect((await run("gateway list")).stdout).toContain("no failover (2 paths would be broken on gwb");
  expect(await run("gateway drain gw1 --yes")).toMatchObject({
    stderr: expect.stringMatching(/error: .* would be broken: .* no encapsulation type in common/),
    status: 1,
  });
  expect(await readRemoteGateway()).toBe("gw1");
  expect(await run("gateway drain gw1 --yes --force")).toMatchObject({
    stdout: expect.stringMatching(/ paths? lost \(closed\): .* no encapsulation type in common/),
    status: 0,
  });
  expect(await readRemoteGateway()).toBe("gwb");
});

test("a drain of an HA chassis group names the other port that moves, and survives export and apply", async () => {
  const { run, readPriorities, readRemoteGateway } = await startDeployment(
    "--id=@a create HA_Chassis chassis_name=gw1 priority=30",
    "--id=@b create HA_Chassis chassis_name=gwb priority=20",
    "--id=@g create HA_Chassis_Group name=edge ha_chassis=@a,@b",
    "set Logical_Router_Port lr1-ts1 ha_chassis_group=@g",
    "lr-add lr2",
    '--id=@p create Logical_Router_Port name=uplink mac="aa:aa:aa:aa:bb:01" networks=192.0.2.1/24 ha_chassis_group=@g',
    "add Logical_Router lr2 ports @p",
    "ls-add public",
    "lsp-add public public-lr2",
    "set Logical_Switch_Port public-lr2 type=router addresses=router options:router-port=uplink",
    "lr-nat-add lr2 snat 192.0.2.1 10.9.0.0/24",
  );
  const manifest = (await run("export")).stdout;
  const drained = await run("gateway drain gw1 --yes");
  expect(drained.stderr).toContain("warning: az1: port uplink will also move");
  expect(drained.stderr).toContain("connections may stall or be reset when the ports of router lr2 move");
  expect(drained.status).toBe(0);
  expect((await run("export")).stdout).toBe(manifest);

  const file = join(createTempDirectory(), "manifest.yaml");
  writeFileSync(file, manifest.replace("gw1: 30", "gw1: 40"));
  // The manifest does not list the uplink, which uses the same group.
  expect(await run(`apply ${file} --yes`)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/group edge, which other ports also use.*refused because of 1 error/s),
  });
  expect(await run(`apply ${file} --yes --force`)).toMatchObject({ status: 0 });
  expect(await readPriorities("HA_Chassis")).toEqual({ gw1: 0, gwb: 20 });
  expect(await readRemoteGateway()).toBe("gwb");
  expect(await run("gateway undrain gw1 --yes")).toMatchObject({
    stdout: expect.stringContaining("the underlay of gateway gw1"),
    status: 0,
  });
  expect(await readPriorities("HA_Chassis")).toEqual({ gw1: 40, gwb: 20 });
});

test("a drain of a dead gateway is not rolled back, and fails, also when it is repeated, until the port has moved in every zone", async () => {
  const { sandbox, run, stopClaiming, sbctl, az2 } = await startDeployment(
    ...assignGateways({ gw1: 20, gwb: 10 }),
  );
  const expectPending = async (reason: string) => {
    const { stdout, status } = await run(
      "gateway drain gw1 --yes --force --json",
      SILENT_GW1,
      new RegExp(`^verification: (az\\d: |${reason})`),
    );
    expect(parseJsonOutput(stdout)).toMatchObject({ verification: { result: "pending" } });
    expect(stdout).toContain(reason);
    expect(status).not.toBe(0);
    return stdout;
  };
  await stopClaiming();
  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  await expectPending("port lr1-ts1 is still active on drained gateway gw1");
  expect((await run("doctor", SILENT_GW1)).stdout.replace(/\s+/g, " ")).toContain("do not shut down gw1");
  await az2.close();
  await sbctl("az1", ...joinCtlCommands("lsp-unbind cr-lr1-ts1", "lsp-bind cr-lr1-ts1 gwb"));
  expect(await expectPending("port ts1-az1 is on gateway gwb, but its copy in zone az2 has gw1")).toMatch(
    /earlier drain of gw1 is incomplete.*undrain/s,
  );
  await sandbox.processes.get("az2/sb")?.stop();
  await expectPending("the port bindings in az2 are unknown");
  expect(await run("gateway drain gw1 --yes --allow unreachable-zone=az2")).toMatchObject({
    stderr: expect.stringContaining("az2: the zone's databases were not read"),
    status: 0,
  });
  await acknowledgeNbCfg(sandbox, "az1", "gw1");
  expect(await run("gateway undrain gw1 --dry-run")).toMatchObject({ status: 2 });
});

test("an unresponsive gateway of another zone blocks a drain, but not an undrain or a move off a failed gateway", async () => {
  const { run, sbctl, readRemoteGateway } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  const silent = /^gateway gw2:/;
  const fault = "az2: ovn-controller on gateway gw2 is not responding";
  const warned = { stderr: expect.stringContaining(`warning: ${fault}`), status: 0 };
  await sbctl("az2", "create", "Chassis_Private", "name=gw2");
  expect(await run("gateway drain gw1 --yes", silent)).toMatchObject({
    stderr: expect.stringMatching(`error: ${fault}.*would keep sending traffic to the previous gateway`),
    status: 1,
  });
  expect(await readRemoteGateway()).toBe("gw1");

  const waived = await run("gateway drain gw1 --yes --allow IC0108", silent);
  expect(waived).toMatchObject(warned);
  expect(waived.stderr).toContain("Applied, but not fully verified");
  expect(await run("gateway undrain gw1 --yes", silent)).toMatchObject(warned);
  expect(await readRemoteGateway()).toBe("gw1");

  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  expect(await run("gateway drain gw1 --yes", silent, SILENT_GW1)).toMatchObject(warned);
  expect(await readRemoteGateway()).toBe("gwb");
});

test("a drain is rolled back if a zone that has not followed becomes unreadable, and reports no loss there", async () => {
  const { sandbox, az2, readPriorities } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  const limits = createExpiringLimits(
    /^verification: az2: .*can no longer be read/,
    /^(controller|northd) az2:/,
  );
  await using session = await ChangeSession.open(getEndpoints(sandbox), limits);
  const loseNb = async () => {
    await sandbox.processes.get("az2/nb")?.stop();
    await session.catchUpDatabase({ database: "nb", zone: 1 }, 1);
  };
  await az2.close();
  const reporter = { onPlan: loseNb };
  const { verification } = await drainGateway(session, "gw1", { force: true, reporter });
  expect(verification).toMatchObject({ result: "rolled-back" });
  expect(JSON.stringify(verification)).not.toContain("az2 loses");
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });
});

test("an acknowledgement that is ahead of a restored IC-NB does not count as the response of a stopped peer", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  await az2.close();
  for (const row of ["Availability_Zone az2", "IC_SB_Global ."])
    await runOrThrow([...programCommand("ovn-ic-sbctl"), "set", ...row.split(" "), "nb_ic_cfg=1000"], {
      ...process.env,
      ...sandbox.env,
    });
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
  const { stdout } = await expireWaits(SILENT_PEER, () =>
    runProgram([...programCommand("ovn-icctl"), "status", "--probe", "--json"], env),
  );
  expect(stdout).toContain("is not responding (nb_ic_cfg 1000, expected 1001)");
});

test("a rollback restores the HA chassis group of a port", async () => {
  const { run, az2, readPriorities, nbctl } = await startDeployment(
    "--id=@a create HA_Chassis chassis_name=gw1 priority=30",
    "--id=@b create HA_Chassis chassis_name=gwb priority=20",
    "--id=@g create HA_Chassis_Group name=edge ha_chassis=@a,@b",
    "set Logical_Router_Port lr1-ts1 ha_chassis_group=@g",
  );
  await az2.close();
  expect(await run("attach az1/lr1 ts1 --gateway gwc --yes --force", LAGGING_AZ2)).toMatchObject({
    stderr: expect.stringContaining("restored the gateway settings of port ts1-az1"),
    status: 4,
  });
  expect(await readPriorities("HA_Chassis")).toEqual({ gw1: 30, gwb: 20 });
  expect(await readPriorities("Gateway_Chassis")).toEqual({});
  expect(await nbctl("az1", "get", "Logical_Router_Port", "lr1-ts1", "ha_chassis_group")).not.toContain("[]");
});

test("a drain or undrain succeeds only if each peer confirms it or is waived", async () => {
  const {
    runInAz1: run,
    nbctl,
    sbctl,
    settled,
    az2,
    readPriorities,
    readRemoteGateway,
  } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  expect(await run("gateway drain gw1 --yes")).toMatchObject({
    stdout: expect.stringMatching(
      /az2: .*confirmed by the peer's controller.*\n.*gwb.*ovn-icctl gateway ping/,
    ),
    status: 0,
  });
  expect(await readRemoteGateway()).toBe("gwb");
  expect(await run("gateway undrain gw1 --yes")).toMatchObject({
    stdout: expect.stringContaining("confirmed by the peer's controller"),
    status: 0,
  });
  expect(await readRemoteGateway()).toBe("gw1");

  // The peer responds, but does not follow.
  await nbctl("az2", "--wait=sb", "set", "Logical_Switch_Port", "ts1-az1", "options:requested-chassis=gw1");
  await settled();
  expect(await run("gateway drain gw1 --yes", /^move in az2:/)).toMatchObject({
    stderr: expect.stringMatching(/Rolled back.*az2: the move is not confirmed/s),
    status: 4,
  });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });

  await az2.close();
  expect(await run("gateway drain gw1 --yes", SILENT_PEER)).toMatchObject({
    stderr: expect.stringContaining("--allow unreachable-zone=az2"),
    status: 1,
  });
  const warned = {
    stderr: expect.stringContaining("warning: az2: traffic from this peer may be lost"),
    status: 0,
  };
  expect(await run("gateway drain gw1 --yes --allow unreachable-zone=az2")).toMatchObject(warned);
  const undrained = await run("gateway undrain gw1 --yes", SILENT_PEER);
  expect(undrained.stderr).toMatch(/warning: az2: traffic .* may be lost.*az2: the move is not confirmed/s);
  expect(undrained.stderr).toContain("ovn-icctl gateway drain gw1 --allow unreachable-zone=az2");
  expect(undrained.status).toBe(4);
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });
  expect(await run("gateway undrain gw1 --yes", SILENT_PEER)).toMatchObject({ status: 4 });
  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  expect(await run("gateway drain gw1 --yes", SILENT_PEER, SILENT_GW1)).toMatchObject({
    ...warned,
    status: 4,
  });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 0, gwb: 10 });
}, 180_000);

test.for([
  {
    when: "before",
    outcome: "is rolled back",
    status: 4,
    text: "after the rollback, the outcome is unverified",
  },
  {
    when: "after",
    outcome: "stays until an undrain",
    status: 4,
    text: "not rolled back: IC-SB became unreachable",
  },
])(
  "a drain that loses IC-SB $when it shows the move $outcome",
  { timeout: 60_000 },
  async ({ when, status, text }) => {
    const {
      sandbox,
      runInAz1: run,
      stopClaiming,
      readPriorities,
      az1,
      az2,
    } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
    await (when === "before" ? stopClaiming() : az2.close());
    const loseIcSb = async () => {
      const wait = { timeout: WAIT_TIMEOUT_MS };
      await expect.poll(() => readPriorities("Gateway_Chassis"), wait).toEqual({ gw1: 0, gwb: 10 });
      if (when === "after")
        await az1.waitUntil(() => az1.view.icSbIndexes.portByName.get("ts1-az1")?.gateway === "gwb");
      for (const name of ["ic-sb", "ic-nb"]) await sandbox.processes.get(name)?.stop();
    };
    const afterLoss = loseIcSb().then(() => /^(verification|move in az2):/);
    const draining = run(
      "gateway drain gw1 --yes --force",
      afterLoss,
      ...(when === "after" ? [/^controller az2:/] : []),
    );
    await afterLoss;
    expect(await draining).toMatchObject({ stderr: expect.stringContaining(text), status });
    if (when === "after")
      expect(await run("gateway undrain gw1 --yes")).toMatchObject({
        stderr: expect.stringContaining("warning: az1: the change is not validated"),
        status: 4,
      });
    expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });
  },
);

test("the plan warns about an interruption for a port's first standby gateway, but not for its second", async () => {
  const { run } = await startDeployment(...assignGateways({ gw1: 20 }));
  const attach = "attach az1/lr1 ts1 --yes --gateway gw1:20 --gateway gwb:10";
  expect(await run(attach)).toMatchObject({
    stderr: expect.stringContaining(
      "az1: the first standby gateway can interrupt the traffic of port lr1-ts1",
    ),
    status: 0,
  });
  expect(await run(`${attach} --gateway gwc:5`)).toMatchObject({ stderr: "", status: 0 });
});

test("a killed drain is completed by a second run, and a priority that a platform resets is kept", async () => {
  const { sandbox, run, nbctl, stopClaiming, readPriorities, readRemoteGateway } = await startDeployment(
    ...assignGateways({ gw1: 20, gwb: 0 }),
  );
  await stopClaiming();
  const [program = "", ...args] = [...OVN_IC_COMMAND, "gateway", "drain", "gw1", "--yes"];
  const child = spawn(program, args, { env: { ...process.env, ...sandbox.env }, stdio: "ignore" });
  const exited = once(child, "exit");
  await expect
    .poll(() => readPriorities("Gateway_Chassis"), { timeout: WAIT_TIMEOUT_MS })
    .toEqual({ gw1: 0, gwb: 1 });
  child.kill("SIGKILL");
  await exited;
  const stopSecondClaims = await followGatewayPriorities(sandbox, "az1");
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ stdout: "No changes.\n", status: 0 });
  expect(await readRemoteGateway()).toBe("gwb");
  expect(await run("gateway undrain gw1 --yes")).toMatchObject({ status: 0 });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 0 });

  // Without claims, the drain keeps waiting until the priority is reset.
  await stopSecondClaims();
  const draining = run("gateway drain gw1 --yes");
  await expect
    .poll(() => readPriorities("Gateway_Chassis"), { timeout: WAIT_TIMEOUT_MS })
    .toEqual({ gw1: 0, gwb: 1 });
  await nbctl("az1", "lrp-set-gateway-chassis", "lr1-ts1", "gw1", "25");
  expect(await draining).toMatchObject({
    stderr: expect.stringContaining("gw1 is not drained: another client reset the gateway priorities"),
    status: 6,
  });
  await followGatewayPriorities(sandbox, "az1");
  const warned = {
    stderr: expect.stringContaining("another client set the gateway priorities of port lr1-ts1"),
  };
  expect(await run("gateway drain gw1 --dry-run")).toMatchObject({ ...warned, status: 2 });
  expect(await run("gateway undrain gw1 --yes")).toMatchObject({ ...warned, status: 0 });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 25, gwb: 0 });
});

test("a port moves only to a gateway that responds, and undrain fails until the port is back", async () => {
  const { sandbox, run, sbctl, stopClaiming, readPriorities, readRemoteGateway } = await startDeployment(
    ...assignGateways({ gw1: 30, gwb: 10, gwc: 10 }),
    "lrp-add lr1 uplink aa:aa:aa:aa:bb:01 192.0.2.1/24",
    "lrp-set-gateway-chassis uplink gw1 30",
    "ls-add public",
    "lsp-add public public-lr1",
    "set Logical_Switch_Port public-lr1 type=router addresses=router options:router-port=uplink",
  );
  const expectUnresponsive = async (verb: string, gateway: string) => {
    const before = await readPriorities("Gateway_Chassis");
    // This acknowledgement precedes the request, as after a restore of NB.
    await sbctl("az1", "create", "Chassis_Private", `name=${gateway}`, "nb_cfg=1000");
    expect(await run(`gateway ${verb} gw1 --yes`, new RegExp(`^gateway ${gateway}:`))).toMatchObject({
      stderr: expect.stringContaining(`error: az1: ovn-controller on gateway ${gateway} is not responding`),
      status: 1,
    });
    expect(await readPriorities("Gateway_Chassis")).toEqual(before);
    await acknowledgeNbCfg(sandbox, "az1", gateway);
  };
  await expectUnresponsive("drain", "gwc");
  // A drain does not need the gateway that it drains.
  const dead = (await sbctl("az1", "create", "Chassis_Private", "name=gw1")).trim();
  expect(await run("gateway drain gw1 --yes")).toMatchObject({
    stdout: expect.stringContaining("Applied and verified."),
    stderr: expect.stringContaining("port uplink will stay active on gw1"),
    status: 0,
  });
  expect(await readRemoteGateway()).toBe("gwc");

  await sbctl("az1", "destroy", "Chassis_Private", dead);
  await expectUnresponsive("undrain", "gw1");
  await stopClaiming();
  const undrained = await run("gateway undrain gw1 --yes --force", /^verification: /);
  expect(undrained.stderr).toContain("gw1 has not taken back port lr1-ts1, which is still active on gwc");
  expect(undrained.status).not.toBe(0);
});

test("a transit router port prevents a drain of its gateway, and cannot be added to a drained gateway", async () => {
  const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const commands = joinCtlCommands(
    "tr-add tr1",
    "trp-add tr1 tr1-az2 aa:aa:aa:aa:cc:02 192.0.2.2/24 chassis=gw2",
  );
  const env = { ...process.env, ...sandbox.env };
  expect(await runProgram([...programCommand("ovn-ic-nbctl"), ...commands], env)).toMatchObject({
    status: 0,
  });
  for (const zone of ["az1", "az2"]) await syncOnce(sandbox, zone);
  expect(await run("gateway drain gw2 --yes")).toMatchObject({
    stderr: expect.stringContaining("Transit_Router_Port tr1-az2 is bound to gw2 in IC-NB"),
    status: 1,
  });
  expect(await run("gateway drain gw1 --yes")).toMatchObject({ status: 0 });
  expect(await run("attach az1/lr1 tr1 --gateway gw1 --yes")).toMatchObject({
    stderr: expect.stringContaining("would become active on drained gateway gw1"),
    status: 1,
  });
});

test("a drain does not warn about the chassisredirect binding of a transit switch port", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoZones({}, { ovnRoot: ensureOvnRoot("sid") });
  await sbctl(
    "az1",
    ...joinCtlCommands("chassis-add gwb geneve 10.255.1.1", "set Chassis gwb other_config:is-interconn=true"),
  );
  await nbctl("az1", "--wait=sb", ...joinCtlCommands(...assignGateways({ gw1: 2, gwb: 1 })));
  await sbctl("az1", ...joinCtlCommands("lsp-bind cr-lr1-ts1 gw1", "lsp-bind cr-ts1-az1 gw1"));
  await settled();
  const { status, stdout, stderr } = await runOvnIc(sandbox, "gateway", "drain", "gw1", "--dry-run");
  expect(status).toBe(2);
  expect(stdout + stderr).not.toContain("will stay active");
});
