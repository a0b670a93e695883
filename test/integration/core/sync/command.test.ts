import type { ChildProcess } from "node:child_process";
import { describe, expect, it, onTestFinished } from "vitest";
import { startCluster, startProxy } from "#client/test/fixtures/index";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { isSbLockHeld } from "#test/harness/databases/locks";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { expireWaits } from "#test/harness/expiring-waits";
import { parseJsonOutput } from "#test/harness/json-output";
import { programShellCommand } from "#test/harness/programs/built-programs";
import { collectOutput, runSyncCommand, startSyncCommand } from "#test/harness/programs/sync-command";
import { runOnTerminal } from "#test/harness/programs/terminal";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { addRouter, createTestController, selectRows, startTestSandbox } from "#test/harness/zones/zones";

/** Starts `sync --watch` and waits until it is active. */
async function startSyncWatch(sandbox: Sandbox): Promise<ChildProcess> {
  const child = startSyncCommand(sandbox, ["--watch"]);
  await new Promise<void>((resolve) =>
    child.stdout?.on("data", (data) => String(data).includes("active") && resolve()),
  );
  return child;
}

describe("ovn-ic sync", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("takes no lock and writes nothing if IC-SB is split", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
    await using stray = await startCluster({ schema: SCHEMAS.icSb, size: 1 });
    const sb = await startProxy({ target: sandbox.azs.get("az1")?.sb ?? "" });
    onTestFinished(() => sb.stop());
    const messages: string[] = [];
    sb.onMessage(({ text }) => messages.push(text));
    const before = countTransactions(sandbox);
    const args = [`--ovnsb-db=${sb.remote}`, `--ic-sb-db=${sandbox.icSb},${stray.remotes}`];
    expect(await runSyncCommand(sandbox, ...args)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/^ovn-icctl sync: IC-SB is split/),
    });
    expect(messages.filter((text) => text.includes('"method":"lock"'))).toEqual([]);
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("prints planned changes, applies them and then reports no changes", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await addRouter(sandbox, "az1", 1);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    // ovn-northd may still be writing the router to SB.
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
    const before = countTransactions(sandbox);
    const plan = await runSyncCommand(sandbox, "--dry-run");
    expect(plan).toMatchObject({ status: 2, stderr: "" });
    expect(plan.stdout).toContain(
      `OVN_IC_Southbound (${sandbox.env["OVN_IC_SB_DB"]})\n  + Availability_Zone az1 (availability-zone: NB_Global.name is az1)\n`,
    );
    const json = await runSyncCommand(sandbox, "--dry-run", "--json");
    expect(parseJsonOutput(json.stdout)).toMatchObject({
      version: 1,
      zone: "az1",
      status: "changes",
      impact: expect.any(Array),
      rows: expect.arrayContaining([
        expect.objectContaining({ table: "Availability_Zone", action: "insert" }),
        expect.objectContaining({ table: "Logical_Switch", action: "insert", name: "ts1" }),
      ]),
    });
    expect(countTransactions(sandbox)).toEqual(before);

    const done = await runSyncCommand(sandbox);
    expect(done).toMatchObject({ status: 0, stderr: "" });
    expect(done.stdout).toMatch(
      /^az1: \d+ inserted, \d+ changed in \d+ transactions\n {2}OVN_IC_Southbound Availability_Zone: 1 inserted\n/,
    );
    expect((await selectRows(sandbox, "ic.sb", "Gateway", "name")).flat()).toEqual(["gw1"]);

    const after = countTransactions(sandbox);
    expect(await runSyncCommand(sandbox, "--once")).toEqual({
      status: 0,
      stdout: "az1: in sync, no changes\n",
      stderr: "",
    });
    expect(await runSyncCommand(sandbox, "--quiet")).toEqual({ status: 0, stdout: "", stderr: "" });
    expect(await runSyncCommand(sandbox, "--dry-run")).toEqual({
      status: 0,
      stdout: "az1: in sync, no changes\n",
      stderr: "",
    });
    const report = parseJsonOutput((await runSyncCommand(sandbox, "--json")).stdout);
    expect(report).toMatchObject({ version: 1, zone: "az1", status: "in-sync", transactions: 0 });
    expect(countTransactions(sandbox)).toEqual(after);
  });

  it("defers to the active instance and takes over when it exits", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const active = await startSyncWatch(sandbox);
    const refused = await runSyncCommand(sandbox);
    expect(refused).toEqual({
      status: 3,
      stdout: "",
      stderr: "ovn-icctl sync: another controller is active for this zone\n",
    });
    const ended = collectOutput(active);
    active.kill("SIGTERM");
    expect((await ended).status).toBe(0);
    expect((await runSyncCommand(sandbox)).status).toBe(0);
  });

  it("releases its locks when killed", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const active = await startSyncWatch(sandbox);
    const ended = collectOutput(active);
    active.kill("SIGKILL");
    await ended;
    expect((await runSyncCommand(sandbox)).status).toBe(0);
  });

  it("--watch prints the reason when it hands over to a standby", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const child = startSyncCommand(sandbox, ["--watch", "--ic-sb-db=unix:/nonexistent"]);
    const ended = collectOutput(child);
    const sb = sandbox.azs.get("az1")?.sb ?? "";
    await waitUntil(() => isSbLockHeld(sb, ZONE_LOCK), "sync holds the zone lock");
    const standby = createTestController(sandbox, "az1");
    standby.start();
    await standby.waitUntil(() => standby.state === "active", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    child.kill("SIGTERM");
    expect((await ended).stderr).toContain("releasing the zone lock to a standby that can use all databases");
  });

  it("reports which database is unreachable", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const result = await expireWaits(/^sync: OVN_IC_Southbound .*No such file/, () =>
      runSyncCommand(sandbox, "--ic-sb-db=unix:/nonexistent"),
    );
    expect(result.status).toBe(1);
    expect(result.stderr).toMatch(
      /^ovn-icctl sync: not connected after 60 seconds: OVN_IC_Southbound \(.*unix:\/nonexistent.*No such file or directory\); nothing was written\nhint: check the remotes:\n( {2}.*, from .*\n){4}$/,
    );
  });

  it("applies all other changes and exits when only rejected changes remain", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await addRouter(sandbox, "az1", 1);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await sandbox.run(
      "ovn-ic-sbctl",
      joinCtlCommands(
        "--id=@e create Encap type=geneve ip=10.255.0.1 gateway_name=foreign",
        "--id=@z create Availability_Zone name=az3",
        "create Gateway name=foreign availability_zone=@z encaps=@e",
      ),
    );
    const result = await runSyncCommand(sandbox, "--timeout=60");
    expect(result.status).toBe(1);
    expect(result.stderr).toMatch(/cannot reconcile: gateways: gw1: icSb: .*constraint violation/s);
    expect(result.stdout).toContain("OVN_IC_Southbound Datapath_Binding: 1 inserted");
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat()).toContain("ts1");
    const json = await runSyncCommand(sandbox, "--json");
    expect(json.status).toBe(1);
    expect(parseJsonOutput(json.stdout)).toMatchObject({
      status: "error",
      problems: [{ reconciler: "gateways" }],
    });
  });

  it("uses color on a terminal unless disabled", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const onTerminal = (env: NodeJS.ProcessEnv) => {
      const zone = sandbox.azs.get("az1");
      const remotes = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
      const line = `${programShellCommand("ovn-ic")} sync --dry-run`;
      return runOnTerminal(line, { ...process.env, TERM: "xterm", ...remotes, ...env });
    };
    const painted = await onTerminal({ NO_COLOR: "" });
    expect(painted).toContain("\u001b[1mOVN_IC_Southbound\u001b[22m");
    expect(painted).toContain("\u001b[32m+ Availability_Zone az1\u001b[39m");
    const bare = await onTerminal({ NO_COLOR: "1" });
    expect(bare).toContain("+ Availability_Zone az1");
    expect(bare).not.toContain("\u001b");
  });
});
