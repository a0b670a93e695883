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
  const record = ["get", "Logical_Switch_Port", "ts1-az1", "external_ids:interconn-refreshed-key"];
  expect(await sandbox.run("ovn-nbctl", record, "az1")).toBe(`"${key.trim()}"\n`);
  expect(await sandbox.run("ovn-sbctl", ["get", "Port_Binding", "lr1-ts1", "options"], "az1")).toBe(
    "{peer=ts1-az1}\n",
  );
  expect(parseJsonOutput((await runSyncCommand(sandbox, "--json")).stdout)).toMatchObject({
    transactions: 0,
  });
}

test("a pass completes the refresh, and its dry run predicts the changes", async () => {
  const sandbox = await startZoneWithNewPort();
  // The fourth update is the removal of the option, if ovn-northd is slow.
  for (const options of [["--dry-run"], []]) {
    const { stdout } = await runSyncCommand(sandbox, "--json", ...options);
    expect(parseJsonOutput(stdout)).toMatchObject({
      inserted: 2,
      updated: expect.toBeOneOf([3, 4]),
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
  await northd?.start();
  expect(await runSyncCommand(sandbox)).toMatchObject({ status: 0 });
  await expectRefreshed(sandbox);
});

test("a pass removes an option that stays", async () => {
  const sandbox = await startZoneWithNewPort();
  await runSyncCommand(sandbox);
  await sandbox.processes.get("az1/northd")?.stop();
  await sandbox.run("ovn-sbctl", ["set", "Port_Binding", "lr1-ts1", "options:interconn-refresh=1"], "az1");
  expect(await runSyncCommand(sandbox)).toMatchObject({ status: 0 });
  await expectRefreshed(sandbox);
});
