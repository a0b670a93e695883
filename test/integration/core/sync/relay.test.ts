/**
 * An OVSDB relay grants locks itself but forwards lock assertions to its source server. With a relay, two
 * controllers could therefore be active at once, or the server could reject every write from the active
 * controller.
 */
import type { Lock } from "ovsdb-client-ts";
import { describe, expect, it, onTestFinished } from "vitest";
import { startRelay } from "#client/test/fixtures/index";
import type { DatabaseName } from "#core/model/tables/databases";
import { SCHEMAS } from "#core/model/tables/databases";
import type { Sandbox } from "#sandbox/index";
import { DetachedDaemon, OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController, selectRows, settle, startTestSandbox } from "#test/harness/zones/zones";

const timeoutSignal = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

/**
 * Starts a relay for one database. Returns az1's remotes, with the relay in place of that database's server.
 */
async function startDatabaseRelay(sandbox: Sandbox, name: DatabaseName) {
  const zone = sandbox.azs.get("az1");
  if (zone === undefined) throw new Error("no zone az1");
  const direct = { nb: zone.nb, sb: zone.sb, icNb: sandbox.icNb, icSb: sandbox.icSb };
  const relay = await startRelay({ of: { database: SCHEMAS[name].name, remote: direct[name] } });
  onTestFinished(() => relay.stop());
  return { direct, relay, remotes: { ...direct, [name]: relay.remote } };
}

describe("a relay", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it.each(["sb", "icSb"] as const)(
    "of %s is rejected with a message and receives no writes",
    async (name) => {
      const sandbox = await startTestSandbox({ azs: ["az1"] });
      const { remotes, relay } = await startDatabaseRelay(sandbox, name);
      await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
      const lines: string[] = [];
      const log = (level: string, _module: string, text: string) => lines.push(`${level} ${text}`);
      const az1 = createTestController(sandbox, "az1", { remotes, log });
      const locks: Lock[] = [az1.connections[name].client.lock(name === "sb" ? "ovn_ic" : "ovn_ic_sb")];
      az1.start();
      const { session } = az1.connections[name].client;
      await az1.waitUntil(
        () => listOtherDatabases(name).every((database) => az1.connections[database].replica.complete),
        timeoutSignal(),
      );
      await expect
        .poll(() => session.lastError?.message ?? "", { timeout: WAIT_TIMEOUT_MS })
        .toContain("relay");
      expect(session.lastError?.message).toContain(relay.remote);
      expect(az1.state).toBe("connecting");
      expect(locks.map(({ held }) => held)).toEqual([false]);
      expect(az1.written).toEqual([]);
      // OVN's programs log the same message.
      expect(lines.join("\n")).toMatch(/relay database server cannot be a leader/);
      expect(await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).toEqual([]);
    },
  );

  it.each(["--ic-sb-db", "--ovnsb-db"])("as %s fails a single pass immediately", async (option) => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { relay } = await startDatabaseRelay(sandbox, option === "--ic-sb-db" ? "icSb" : "sb");
    const { status, stdout, stderr } = await runSyncCommand(sandbox, `${option}=${relay.remote}`);
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toContain(`${relay.remote}: relay database server cannot be a leader`);
  });

  it("is skipped if its source is also listed", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { remotes, direct } = await startDatabaseRelay(sandbox, "icSb");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    const az1 = createTestController(sandbox, "az1", {
      remotes: { ...remotes, icSb: `${remotes.icSb},${direct.icSb}` },
    });
    az1.start();
    await settle(sandbox, az1);
    expect(await selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch")).toEqual([["ts1"]]);
  });

  it("is also rejected for NB and IC-NB, which need no locks", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { remotes } = await startDatabaseRelay(sandbox, "icNb");
    const az1 = createTestController(sandbox, "az1", { remotes });
    az1.start();
    const { session } = az1.connections.icNb.client;
    await expect
      .poll(() => session.lastError?.message ?? "", { timeout: WAIT_TIMEOUT_MS })
      .toContain("relay");
    expect(az1.state).toBe("connecting");
  });
});

describe("a read relay", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("serves reads while writes go to the source", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { relay } = await startDatabaseRelay(sandbox, "icSb");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    expect(await runSyncCommand(sandbox, `--ic-sb-read=${relay.remote}`)).toMatchObject({
      status: 0,
      stderr: "",
    });
    expect(await selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch")).toEqual([["ts1"]]);
    const again = await runSyncCommand(sandbox, `--ic-sb-read=${relay.remote}`, "--json");
    expect(JSON.parse(again.stdout)).toMatchObject({ status: "in-sync", transactions: 0 });
  });

  it("that is a standalone server is rejected with a warning, and the pass reads from the source", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { status, stderr } = await runSyncCommand(sandbox, `--ic-sb-read=${sandbox.icSb}`);
    expect(status).toBe(0);
    expect(stderr).toContain(`${sandbox.icSb}: not a relay (service model: standalone)`);
  });

  it("appears in the daemon's status, also when unreachable", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    const { direct, relay } = await startDatabaseRelay(sandbox, "icSb");
    const databases = {
      OVN_NB_DB: direct.nb,
      OVN_SB_DB: direct.sb,
      OVN_IC_NB_DB: direct.icNb,
      OVN_IC_SB_DB: direct.icSb,
    };
    const args = ["-vconsole:off", `--ic-sb-read=${relay.remote}`];
    const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args, databases });
    const status = async () => (await daemon.appctl("status")).stdout;
    await expect
      .poll(status, { timeout: WAIT_TIMEOUT_MS })
      .toMatch(/^Status: active\nOVN_IC_Southbound is read from unix:\S+ \(relay, [\d.]+ m?s behind\)\n$/);
    await relay.kill("SIGKILL");
    await expect
      .poll(status, { timeout: WAIT_TIMEOUT_MS })
      .toBe(`Status: active\nOVN_IC_Southbound is read from ${direct.icSb} (no relay available)\n`);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await expect
      .poll(() => selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch"), {
        timeout: WAIT_TIMEOUT_MS,
      })
      .toEqual([["ts1"]]);
  });
});

function listOtherDatabases(name: DatabaseName): DatabaseName[] {
  return (["nb", "sb", "icNb", "icSb"] as const).filter((database) => database !== name);
}
