// `sync --dry-run` must list exactly the changes that `sync --once` then writes.
import { statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PlannedTransaction, RowDescription } from "#core/sync/plan/index";
import { describeRows } from "#core/sync/plan/index";
import { PlanAllowlist } from "#core/sync/simulation/index";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  selectRows,
  startTestSandbox,
  syncOnce,
} from "#test/harness/zones/zones";

/** Lists one entry per row write, in a stable order. */
function toSortedRowKeys(written: readonly RowDescription[]): string[] {
  return written.map(({ database, table, action, name }) => `${database} ${table} ${action} ${name}`).sort();
}

async function runDryRun(sandbox: Sandbox): Promise<readonly RowDescription[]> {
  return JSON.parse((await runSyncCommand(sandbox, "--dry-run", "--json")).stdout).rows;
}

/**
 * Syncs az1, including northd's follow-up changes. Asserts that the writes match the dry-run plan, and
 * returns the plan.
 */
async function applyAndCompareWithPlan(sandbox: Sandbox): Promise<readonly RowDescription[]> {
  const plan = await runDryRun(sandbox);
  const done: RowDescription[] = [];
  for (;;) {
    const written = describeRows(await syncOnce(sandbox, "az1"));
    if (written.length === 0) break;
    done.push(...written);
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
  }
  expect(toSortedRowKeys(plan)).toEqual(toSortedRowKeys(done));
  expect(await runDryRun(sandbox)).toEqual([]);
  return plan;
}

describe("a saved plan", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("is applied only if it is still current", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    const file = join(sandbox.dir, "az1.plan");
    expect(await runSyncCommand(sandbox, "--dry-run", "--out", file)).toMatchObject({
      status: 2,
      stderr: "",
    });
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(await runSyncCommand(sandbox, "--dry-run", "--out", file)).toMatchObject({
      status: 1,
      stderr: `ovn-icctl sync: ${file} already exists; use --overwrite to replace it\n`,
    });

    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    const before = countTransactions(sandbox);
    const moved = await runSyncCommand(sandbox, "--plan", file);
    expect(moved).toMatchObject({ status: 2, stdout: "" });
    expect(moved.stderr).toMatch(
      /the databases have changed since .*; not in the plan: .*\+ Logical_Switch ts2/,
    );
    expect(countTransactions(sandbox)).toEqual(before);

    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts2"]);
    expect(await runSyncCommand(sandbox, "--plan", file)).toEqual({
      status: 0,
      stdout: expect.stringMatching(/^az1: 3 inserted, 2 changed in /),
      stderr: "",
    });
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat()).toEqual(["ts1"]);
    expect((await runSyncCommand(sandbox, "--plan", file)).stderr).toContain(
      "no longer needed: + Availability_Zone az1",
    );
  });
});

describe("a permit", { timeout: WAIT_TIMEOUT_MS }, () => {
  it("allows planned writes and blocks later ones", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    const permit = new PlanAllowlist(await runDryRun(sandbox));
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    const vetoTransaction = (one: PlannedTransaction) =>
      permit.findUnplannedRows(one).length > 0 ? "not planned" : null;
    const az1 = createTestController(sandbox, "az1", { vetoTransaction });
    az1.start();
    await az1.waitUntil(() => az1.stuck, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat()).toEqual(["ts1"]);
    expect(az1.status.problems).toMatchObject([
      { name: "ts2", text: expect.stringContaining("not planned") },
    ]);
  });
});

describe("a dry run lists every write", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("for a new zone, added peers, a removed switch and a rename", async () => {
    const sandbox = await startTestSandbox();
    await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
    const switches = Array.from({ length: 8 }, (_, i) => `ts${i + 1}`);
    await sandbox.run("ovn-ic-nbctl", joinCtlCommands(...switches.map((name) => `ts-add ${name}`)));
    const first = await applyAndCompareWithPlan(sandbox);
    const inserted = first.filter(({ action }) => action === "insert").map(({ table }) => table);
    expect(inserted.filter((table) => table === "Logical_Switch")).toHaveLength(8);
    const datapath = first.find(({ table }) => table === "Datapath_Binding");
    expect(datapath?.columns.tunnel_key).toEqual({ new: 16711682, choice: "lowest free" });
    const gateway = first.find(({ table }) => table === "Gateway");
    expect(gateway?.columns).toMatchObject({
      availability_zone: { new: "(new Availability_Zone az1)" },
      encaps: { new: ["(new Encap 10.255.0.1)"] },
    });

    await syncOnce(sandbox, "az2");
    await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
    await sandbox.run("ovn-nbctl", ["--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", "gw2"], "az2");
    await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", "gw2"], "az2");
    await syncOnce(sandbox, "az2");
    const joined = await applyAndCompareWithPlan(sandbox);
    expect(toSortedRowKeys(joined)).toContain(
      "OVN_Northbound Logical_Router_Static_Route insert 10.0.2.1/24 via 169.254.100.2",
    );
    expect(joined.filter(({ after }) => after !== undefined)).toMatchObject([
      { table: "Port_Binding", name: "ts1-az2", after: "northd has bound the port" },
    ]);

    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
    expect(toSortedRowKeys(await applyAndCompareWithPlan(sandbox))).toContain(
      "OVN_Northbound Logical_Switch delete ts1",
    );

    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=rome"], "az1");
    expect(await applyAndCompareWithPlan(sandbox)).not.toEqual([]);
  });
});
