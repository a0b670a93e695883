// `sync --dry-run` must list exactly the changes that `sync --once` then writes.
import { describe, expect, it } from "vitest";
import { simulateZone } from "#core/sync/pass/sync-zone";
import type { RowDescription } from "#core/sync/plan/index";
import { describeRows } from "#core/sync/plan/index";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  setGateway,
  startTestSandbox,
  startTwoSyncedZones,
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
    await setGateway(sandbox, "az2", "gw2");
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

describe("the rows that a dry run reads", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  /** Returns the plan of az1. Throws if a server sends a VM port or its binding, which exceed the size of a message. */
  async function simulateBesideVm(sandbox: Sandbox): Promise<string[]> {
    const maxMessageSize = 90_000;
    const commands = joinCtlCommands("ls-add other", `lsp-add other ${"v".repeat(maxMessageSize)}`);
    await sandbox.run("ovn-nbctl", ["--wait=sb", ...commands], "az1");
    const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
    const remotes = { nb, sb, icNb: sandbox.icNb, icSb: sandbox.icSb };
    return toSortedRowKeys((await simulateZone({ remotes, maxMessageSize })).rows);
  }

  it("omit the VM ports of a converged zone", async () => {
    expect(await simulateBesideVm(await startTwoSyncedZones())).toEqual([]);
  });

  it("include the load balancer of a newly attached router, but no VM port", async () => {
    const sandbox = await startTestSandbox({ schemas: writeNewestSchemas() });
    await addRouter(sandbox, "az1", 1);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await syncOnce(sandbox, "az1");
    await attachToSwitch(sandbox, "az1", 1);
    const commands = [
      "lb-add lb 192.0.2.7 10.0.1.9",
      "lr-lb-add lr1 lb",
      "set NB_Global . options:ic-route-adv-lb=true",
    ];
    await sandbox.run("ovn-nbctl", joinCtlCommands(...commands), "az1");
    const rows = await simulateBesideVm(sandbox);
    expect(rows).toContainEqual(expect.stringMatching(/Route insert .*192\.0\.2\.7/));
  });
});
