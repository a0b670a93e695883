/** Tests the output and exit status of the `sync` command when the zone cannot be synchronized. */
import { describe, expect, it } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  listLearnedRoutes,
  selectRows,
  startTestSandbox,
  startTwoSyncedZones,
} from "#test/harness/zones/zones";

function renameZone(sandbox: Sandbox, name: string): Promise<string> {
  return sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", `name="${name}"`], "az1");
}

describe("ovn-ic sync", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("writes nothing and reports not in sync if the zone has no name", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await renameZone(sandbox, "");
    const before = countTransactions(sandbox);
    const stderr =
      "ovn-icctl sync: NB_Global.name is empty: interconnection is disabled for this zone; to enable it, run: ovn-nbctl set NB_Global . name=<NAME>\n";
    for (const options of [[], ["--quiet"], ["--dry-run"]])
      expect(await runSyncCommand(sandbox, ...options)).toEqual({ status: 1, stdout: "", stderr });
    const json = await runSyncCommand(sandbox, "--json");
    expect(json).toMatchObject({ status: 1, stderr });
    expect(parseJsonOutput(json.stdout)).toMatchObject({ zone: "", status: "error" });
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("reports one representative work item and exits if a server is a backup", async () => {
    const sandbox = await startTwoSyncedZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2", "--", "ts-add", "ts3"]);
    const control = sandbox.azs.get("az1")?.nb.replace(/^unix:(.*)\.sock$/, "$1.ctl") ?? "";
    const tell = (...words: string[]) => sandbox.run("ovs-appctl", ["-t", control, ...words]);
    await tell("ovsdb-server/set-active-ovsdb-server", "unix:nobody");
    await tell("ovsdb-server/connect-active-ovsdb-server");
    const { status, stderr } = await runSyncCommand(sandbox);
    expect(status).toBe(1);
    // The error is reported twice: when it occurs and in the final summary.
    expect(stderr.match(/read only mode/g)).toHaveLength(2);
    await tell("ovsdb-server/disconnect-active-ovsdb-server");
    expect(await runSyncCommand(sandbox)).toMatchObject({ status: 0 });
  });

  it("after an offline rename, names the row that owns its gateways and ports and keeps learned routes", async () => {
    const sandbox = await startTwoSyncedZones();
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
    await renameZone(sandbox, "north");
    const held =
      "this zone is named north, but Availability_Zone az1 still owns its gateway gw1 and port ts1-az1: ";
    const plan = await runSyncCommand(sandbox, "--dry-run");
    expect(plan).toMatchObject({ status: 1 });
    expect(plan.stderr).toContain(held);
    const done = await runSyncCommand(sandbox);
    expect(done.status).toBe(1);
    expect(done.stdout).toContain("OVN_IC_Southbound Availability_Zone: 1 inserted");
    expect(done.stderr.split("\n").filter((line) => line.includes(held))).toHaveLength(1);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
    const json = await runSyncCommand(sandbox, "--json");
    expect(json.status).toBe(1);
    expect(parseJsonOutput(json.stdout)).toMatchObject({
      status: "error",
      transactions: 0,
      notes: expect.arrayContaining([
        expect.objectContaining({
          reason: "former-zone-owns-rows",
          subject: expect.objectContaining({ database: "icSb", table: "Availability_Zone", name: "az1" }),
        }),
      ]),
    });

    const [, way = ""] = /rename the row: ovn-ic-sbctl (.*)$/m.exec(done.stderr) ?? [];
    await sandbox.run("ovn-ic-sbctl", way.split(" "));
    const mended = await runSyncCommand(sandbox);
    expect(mended.status).toBe(0);
    expect(mended.stderr).not.toContain("still owns");
    expect(await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).toEqual([["az2"], ["north"]]);
    expect((await selectRows(sandbox, "ic.sb", "Gateway", "name")).flat()).toEqual(["gw1", "gw2"]);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
  });

  it("after an offline rename to another zone's name, leaves that zone's rows unchanged", async () => {
    const sandbox = await startTwoSyncedZones();
    const before = countTransactions(sandbox);
    await renameZone(sandbox, "az2");
    for (let runs = 0; runs < 3; runs++) {
      const done = await runSyncCommand(sandbox);
      expect(done).toMatchObject({ status: 1, stdout: "" });
      expect(done.stderr).toContain("Availability_Zone az1 still owns its gateway gw1 and port ts1-az1: ");
      expect(done.stderr).toMatch(/Another zone uses the name az2 \(Availability_Zone [0-9a-f-]{36}\)/);
    }
    // Only az1's own NB and SB have changed, as a result of the rename.
    const after = countTransactions(sandbox);
    const changed = Object.keys(after).filter(
      (file) => after[file] !== before[file] && !/^az1.*(nb|sb)/.test(file),
    );
    expect(changed).toEqual([]);
    expect(await listLearnedRoutes(sandbox, "az1")).toEqual(["10.0.2.1/24 169.254.100.2"]);
    await renameZone(sandbox, "az1");
    const mended = await runSyncCommand(sandbox);
    expect(mended.status).toBe(0);
    expect(mended.stderr).not.toContain("still owns");
  });

  it.each(["--ovnnb-db", "--ovnsb-db", "--ic-nb-db", "--ic-sb-db"])(
    "exits with 1 if %s is unreachable",
    async (option) => {
      const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
      const sync = (mode: string) =>
        expireWaits(/^sync: .*No such file/, () =>
          runSyncCommand(sandbox, mode, `${option}=unix:/nonexistent`),
        );
      const { status, stdout } = await sync("--json");
      expect(status).toBe(1);
      expect(parseJsonOutput(stdout)).toMatchObject({ status: "error", transactions: 0 });
      expect(await sync("--dry-run")).toMatchObject({ status: 1, stdout: "" });
    },
  );

  it("rejects --timeout with --watch", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const refused = await runSyncCommand(sandbox, "--watch", "--timeout=5");
    expect(refused).toMatchObject({ status: 1, stdout: "" });
    expect(refused.stderr).toContain("'--timeout <SECONDS>' cannot be used with option '--watch'");
  });

  it("--quiet --dry-run reports only through its exit status", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    expect(await runSyncCommand(sandbox, "--quiet", "--dry-run")).toEqual({
      status: 2,
      stdout: "",
      stderr: "",
    });
    expect((await runSyncCommand(sandbox, "--quiet", "--dry-run", "--json")).stdout).toContain(
      '"status":"changes"',
    );
    await runSyncCommand(sandbox);
    expect(await runSyncCommand(sandbox, "--quiet", "--dry-run")).toEqual({
      status: 0,
      stdout: "",
      stderr: "",
    });
  });
});
