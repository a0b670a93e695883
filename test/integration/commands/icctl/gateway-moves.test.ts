// A drain, its refusals and its rollback, for the fast tier. gateway-drain.test.ts has the other cases.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { acknowledgeNbCfg } from "#test/harness/zones/gateway-claims";
import { selectRows } from "#test/harness/zones/zones";
import {
  assignGateways,
  LAGGING_AZ2,
  SILENT_GW1,
  SILENT_PEER,
  startDeployment,
} from "./gateway-deployment.ts";

test("draining two of three gateways moves the port in the other zone, and undraining restores the rows", async () => {
  const { sandbox, run, nbctl, sbctl, settled, readRemoteGateway } = await startDeployment(
    ...assignGateways({ gw1: 2, gwb: 1, gwc: 0 }),
  );
  const readRows = () => selectRows(sandbox, "az1.nb", "Gateway_Chassis", "name,priority,external_ids");
  const original = await readRows();
  expect(await run("gateway drain gw11 --yes")).toMatchObject({
    stderr: expect.stringContaining('unknown gateway "gw11"\nhint: did you mean "gw1"?'),
    status: 1,
  });

  const drained = await run("gateway drain gw1 --yes --json");
  expect(drained).toMatchObject({ stderr: "", status: 0 });
  expect(parseJsonOutput(drained.stdout)).toMatchObject({ verification: { result: "verified" } });
  expect(await readRemoteGateway()).toBe("gwb");
  expect(await run("gateway drain gw1 --yes")).toMatchObject({
    stdout: "No changes.\n",
    stderr: "",
    status: 0,
  });
  expect(await run("gateway drain host-gwb --yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await readRemoteGateway()).toBe("gwc");

  const refused = await run("gateway drain gwc --yes");
  expect(refused.stderr).toContain("port lr1-ts1 has no usable standby gateway");
  expect(refused.stderr).toMatch(/hint: no waiver is sufficient, because a precondition .* use --force/);
  expect(refused.status).toBe(1);
  expect((await run("gateway drain az1")).stderr).toMatch(/"az1" is a zone.*\n.*ovn-icctl az drain az1/);
  const attached = await run("attach az1/lr1 ts1 --gateway gw1 --yes");
  expect(attached.stderr).toContain("port ts1-az1 would become active on drained gateway gw1");
  expect(attached.status).toBe(1);
  expect(await run("attach az1/lr1 ts1 --gateway gw1:2 --gateway gwb:1 --gateway gwc:0 --yes")).toMatchObject(
    {
      stdout: "No changes.\n",
      status: 0,
    },
  );

  const undrained = await run("gateway undrain gw1 --yes --json");
  expect(parseJsonOutput(undrained.stdout)).toMatchObject({ verification: { result: "verified" } });
  expect(await readRemoteGateway()).toBe("gw1");
  expect(await run("gateway undrain gwb --yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await readRows()).toEqual(original);

  // A drain is refused if a port would move to a chassis that is not a gateway, or cannot move.
  const expectRefusal = async (reason: string) => {
    await settled();
    expect(await run("gateway drain gw1 --yes")).toMatchObject({
      stderr: expect.stringContaining(reason),
      status: 1,
    });
  };
  await sbctl("az1", "remove", "Chassis", "gwb", "other_config", "is-interconn");
  await expectRefusal("(IC0405:");
  await nbctl("az1", "--wait=sb", "set", "Logical_Router", "lr1", "options:chassis=gw1");
  await expectRefusal("router lr1 is pinned to gw1 by options:chassis");
});

test("a port does not move away from the gateway that a zone without a controller uses", async () => {
  const { sandbox, run, sbctl, az1, az2, readPriorities } = await startDeployment(
    ...assignGateways({ gw1: 20, gwb: 10 }),
  );
  const list = async () => (await run("gateway list --zone az1")).stdout.replace(/\s+/g, " ");
  const expectRefusal = async (line: string, reason: string) =>
    expect(await run(line)).toMatchObject({ stderr: expect.stringContaining(reason), status: 1 });
  await az2.close();
  expect(await list()).toContain("no failover (the controller of zone az2 is stopped or paused)");
  for (const line of ["gateway drain gw1 --yes", "attach az1/lr1 ts1 --gateway gwb --dry-run"])
    await expectRefusal(line, "error: az2: the controller is stopped or paused");
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });

  const forced = await run("gateway drain gw1 --yes --force", LAGGING_AZ2);
  expect(forced.stderr).toContain(
    "Rolled back, because the change did not take effect in time:\n" +
      "  restored the gateway settings of port ts1-az1, because zone az2 still used gateway gw1; gw1 is not drained\n",
  );
  expect(forced.stderr).not.toContain("after the rollback");
  expect(forced.status).toBe(4);
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });

  // If gw1 does not respond, the drain needs no other zone, and the port stays on gwb.
  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  expect(await run("gateway drain gw1 --yes", SILENT_GW1, LAGGING_AZ2)).toMatchObject({
    stderr: expect.stringContaining("warning: az2: the controller is stopped or paused"),
    status: 4,
  });
  await acknowledgeNbCfg(sandbox, "az1", "gw1");
  await expect
    .poll(list, { timeout: WAIT_TIMEOUT_MS })
    .toContain("DOWN (its copy in zone az2 has gw1 instead of gwb)");
  expect(await list()).toContain("Gateway gw1 is drained, but another zone still sends traffic to it.");
  expect(await run("gateway undrain gw1 --yes")).toMatchObject({ status: 0 });

  await az1.close();
  await expectRefusal("gateway drain gw1 --dry-run", "error: az1: the controller is stopped or paused");
});

test("with a zone that runs from cron, only an undrain moves a port without a waiver, and no move is rolled back", async () => {
  const { run, az2, readPriorities } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  await az2.close();
  const sync = async () => expect(await run("sync --cron=300 --zone az2")).toMatchObject({ status: 0 });
  await sync();
  for (const line of ["gateway drain gw1", "attach az1/lr1 ts1 --gateway gwb"])
    expect(await run(`${line} --yes`)).toMatchObject({
      stderr: expect.stringMatching(/error: az2: the zone runs from cron.*--allow cron-zone=az2/s),
      status: 1,
    });
  expect(await run("gateway drain gw1 --yes --allow cron-zone=az2", LAGGING_AZ2)).toMatchObject({
    status: 4,
  });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 0, gwb: 10 });
  await sync();
  expect(await run("gateway undrain gw1 --yes", LAGGING_AZ2)).toMatchObject({
    stderr: expect.stringContaining("ovn-icctl gateway drain gw1 --allow cron-zone=az2"),
    status: 4,
  });
  await sync();
  expect(
    await run("attach az1/lr1 ts1 --gateway gwb --yes --allow cron-zone=az2", LAGGING_AZ2),
  ).toMatchObject({
    stderr: expect.stringContaining("still bound to its old gateway gw1"),
    status: 4,
  });
});

test("with a stopped peer, attach and apply are refused, and a forced move gets its previous gateways back", async () => {
  const {
    runInAz1: run,
    sbctl,
    az2,
    readPriorities,
  } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  const file = join(createTempDirectory(), "manifest.yaml");
  writeFileSync(file, (await run("export")).stdout.replace("gwb: 10", "gwb: 30"));
  await az2.close();
  const attach = "attach az1/lr1 ts1 --gateway gwc:30 --gateway gwb:5";
  for (const line of [attach, `apply ${file}`]) {
    expect(await run(`${line} --yes`, SILENT_PEER)).toMatchObject({
      stderr: expect.stringContaining("--allow unreachable-zone=az2"),
      status: 1,
    });
    expect(await run(`${line} --yes --force`, SILENT_PEER)).toMatchObject({
      stderr: expect.stringMatching(/Rolled back.*az2: the move is not confirmed/s),
      status: 4,
    });
    expect(await readPriorities("Gateway_Chassis")).toEqual({ gw1: 20, gwb: 10 });
  }

  // A move off a failed gateway is neither refused nor rolled back.
  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  expect(await run(`${attach} --yes`, SILENT_PEER, SILENT_GW1)).toMatchObject({
    stderr: expect.stringContaining(
      "attach az1/lr1 ts1 --gateway gw1:20 --gateway gwb:10 --allow unreachable-zone=az2",
    ),
    status: 4,
  });
  expect(await readPriorities("Gateway_Chassis")).toEqual({ gwc: 30, gwb: 5 });
}, 180_000);

test("without the IC databases, undrain reports that a gateway is not drained, and calls no name unknown", async () => {
  const { sandbox, run } = await startDeployment(...assignGateways({ gw1: 20, gwb: 10 }));
  for (const name of ["ic-sb", "ic-nb"]) await sandbox.processes.get(name)?.stop();
  expect(await run("gateway undrain host-gwb --yes")).toMatchObject({
    stderr: expect.stringContaining("gateway gwb is not drained"),
    status: 1,
  });
  expect(await run("gateway undrain gw9 --yes")).toMatchObject({
    stderr: expect.stringContaining("cannot read OVN_IC_Southbound"),
    status: 1,
  });
});
