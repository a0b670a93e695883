// A single pass and the refresh of flows, with ovn-northd 23.03. The packets are tested in test/oracle/core/sync.
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { addRouter, attachToSwitch, startTestSandbox, syncOnce } from "#test/harness/zones/zones";

async function startZoneWithNewPort(): Promise<Sandbox> {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await addRouter(sandbox, "az1", 1);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await syncOnce(sandbox, "az1");
  await attachToSwitch(sandbox, "az1", 1);
  return sandbox;
}

async function expectRefreshed(sandbox: Sandbox): Promise<void> {
  const key = await sandbox.run("ovn-ic-sbctl", ["get", "Port_Binding", "ts1-az1", "tunnel_key"]);
  // ovn-northd must keep the value, or ovn-controller could miss the change.
  await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
  const mark = await sandbox.run("ovn-sbctl", ["get", "Port_Binding", "lr1-ts1", "virtual_parent"], "az1");
  expect(mark).toBe(`interconn-peer-key-${key}`);
  expect(parseJsonOutput((await runSyncCommand(sandbox, "--json")).stdout)).toMatchObject({
    transactions: 0,
  });
}

test("a pass completes the refresh, and its dry run predicts the changes", async () => {
  const sandbox = await startZoneWithNewPort();
  for (const options of [["--dry-run"], []]) {
    const { stdout } = await runSyncCommand(sandbox, "--json", ...options);
    expect(parseJsonOutput(stdout)).toMatchObject({
      inserted: 2,
      updated: 3,
      deleted: 0,
    });
  }
  await expectRefreshed(sandbox);
});

test("without ovn-northd, a pass leaves the refresh to the next one", async () => {
  const sandbox = await startZoneWithNewPort();
  const northd = sandbox.processes.get("az1/northd");
  await northd?.stop();
  expect(await expireWaits(/^bindings: .*tunnel key of/, () => runSyncCommand(sandbox))).toMatchObject({
    status: 4,
  });
  expect(await runSyncCommand(sandbox, "--dry-run")).toMatchObject({ status: 2 });
  await northd?.start();
  expect(await runSyncCommand(sandbox)).toMatchObject({ status: 0 });
  await expectRefreshed(sandbox);
});
