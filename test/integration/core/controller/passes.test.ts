/** Tests the outcomes of `syncZone` and `simulateZone` in a zone without OVN programs. */
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import type { SyncZoneOptions } from "#core/index";
import { createController, SCHEMAS, simulateZone, syncZone } from "#core/index";
import { ZONE_LOCK } from "#core/model/index";
import {
  CURRENT_PROBLEM_LOCK,
  SB_CHALLENGE_LOCKS,
  STANDBY_CHALLENGE_LOCKS,
} from "#core/model/liveness/liveness-protocol";
import { CONTROLLER_PROBLEM_KEY, CRON_LAST_RUN_KEY, NORTHD_VERSION_OPTION } from "#core/schema/keys/index";
import { ChallengeResponder } from "#core/sync/controller/challenge-responder";
import { describeHolderFault } from "#core/sync/pass/lock-holder";
import { isRelayWarning } from "#core/sync/pass/sync-zone";
import { IC_SB_LOCK } from "#core/sync/plan/index";
import { connectTestClient, startCombinedServer } from "#test/harness/databases/combined-server";
import { ovsdbMap } from "#test/harness/databases/transact";
import { createTestClock } from "#test/harness/test-clock";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { stopClock } from "./test-connections.ts";

test("a dry run reports changes and writes nothing, and finds none after a pass", async () => {
  const { remotes, insert, select } = await startCombinedServer();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  expect(await simulateZone({ remotes })).toMatchObject({ zone: "az1", status: "changes", impact: [] });
  expect(await select("icSb", "Availability_Zone")).toEqual([]);
  const pass = await syncZone({ remotes });
  expect(pass).toMatchObject({
    status: "in-sync",
    rows: expect.arrayContaining([expect.objectContaining({ name: "ts1" })]),
  });
  expect(pass).not.toHaveProperty("impact");
  expect(await simulateZone({ remotes })).toMatchObject({ status: "in-sync", transactions: 0, rows: [] });
});

test.each(["once", "cron"] as const)("only a pass in the mode cron records its time: %s", async (mode) => {
  const { remotes, select } = await startCombinedServer();
  await syncZone({ remotes, mode, ...(mode === "cron" && { cronInterval: 0 }) });
  expect(JSON.stringify(await select("nb", "NB_Global")).includes(CRON_LAST_RUN_KEY.name)).toBe(
    mode === "cron",
  );
});

test.each<SyncZoneOptions>([
  { timeout: 0 },
  { cronInterval: 60 },
  { mode: "cron", cronInterval: -1 },
  { mode: "cron", cronInterval: Number.POSITIVE_INFINITY },
])("%o is rejected before any connection", (options) =>
  expect(syncZone(options)).rejects.toMatchObject({ code: "invalid-argument" }),
);

const PASSES = Object.entries({ syncZone, simulateZone });

test.each(PASSES)("%s fails in a zone without a name", async (_, run) => {
  const { remotes } = await startCombinedServer("");
  await expect(run({ remotes })).rejects.toMatchObject({
    code: "failed-precondition",
    result: { status: "error" },
  });
});

test.each(PASSES)("%s names an unreachable database when it times out", async (_, run) => {
  const remotes = { ...(await startCombinedServer()).remotes, icSb: "unix:/nonexistent" };
  const clock = createTestClock([/^sync: OVN_IC_Southbound .*No such file/]);
  await expect(run({ remotes, clock })).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringMatching(
      /^not connected after 60 seconds: OVN_IC_Southbound .*; nothing was written$/,
    ),
  });
});

test("a pass warns about an unreachable database while it waits", async () => {
  const remotes = { ...(await startCombinedServer()).remotes, icSb: "unix:/nonexistent" };
  const clock = createTestClock([/^connection notice: OVN_IC_Southbound .*No such file/]);
  const abort = new AbortController();
  const onWarning = vi.fn(() => abort.abort());
  await expect(syncZone({ remotes, clock, onWarning }, abort.signal)).rejects.toMatchObject({
    code: "unreachable",
  });
  expect(onWarning.mock.calls).toEqual([[expect.stringMatching(/^waiting for OVN_IC_Southbound/)]]);
});

test("a dry run that is aborted while a connected server is silent times out", async () => {
  const { remote, remotes } = await startCombinedServer();
  const proxy = await startProxy({ target: remote });
  onTestFinished(() => proxy.stop());
  let isStalled = false;
  proxy.onMessage(({ text }) => {
    isStalled ||= text.includes('"monitor_cond_since"') && text.includes("Availability_Zone");
    if (isStalled) proxy.stall();
  });
  const abort = new AbortController();
  const onProgress = (text: string) => {
    if (isStalled && text === "waiting for OVN_IC_Southbound") abort.abort();
  };
  const dryRun = simulateZone({ remotes: { ...remotes, icSb: proxy.remote }, onProgress }, abort.signal);
  await expect(dryRun).rejects.toMatchObject({ code: "timeout", result: { status: "not-converged" } });
});

test.each([
  ["SIGTERM", "SIGTERM"],
  ["the timeout", new DOMException("", "TimeoutError")],
  ["cancellation", new Error("stop")],
])("an aborted pass names %s as the cause", async (cause, reason) => {
  const none = "unix:/nonexistent";
  const pass = syncZone(
    { remotes: { nb: none, sb: none, icNb: none, icSb: none } },
    AbortSignal.abort(reason),
  );
  await expect(pass).rejects.toThrow(`not connected after ${cause}: `);
});

test("a pass that is aborted during a write has not converged, and reports its progress until then", async () => {
  const { remote, remotes, insert } = await startCombinedServer();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  const proxy = await startProxy({ target: remote });
  onTestFinished(() => proxy.stop());
  let isStalled = false;
  proxy.onMessage(({ from, text }) => {
    isStalled ||= from === "client" && text.includes('"op":"insert"');
    if (isStalled) proxy.stall();
  });
  const abort = new AbortController();
  let progress = "";
  const onProgress = (text: string) => {
    progress = text;
    if (isStalled) abort.abort("SIGINT");
  };
  expect(
    await syncZone({ remotes: { ...remotes, nb: proxy.remote }, onProgress }, abort.signal),
  ).toMatchObject({
    status: "not-converged",
    message: expect.stringMatching(/^changes still pending after SIGINT: waiting for .*OVN_Northbound/),
  });
  expect(progress).toMatch(/^az1: \d+ operations committed, \d+ work items queued$/);
});

test("a server without the database ends the pass, and only that database is reported", async () => {
  const { remotes } = await startCombinedServer();
  await using other = await startStandalone({ schema: SCHEMAS.nb });
  await expect(
    syncZone({ remotes: { ...remotes, icNb: "unix:/nonexistent", icSb: other.remote } }),
  ).rejects.toMatchObject({
    code: "invalid-config",
    message: expect.stringMatching(/^not connected: OVN_IC_Southbound [^;]*; nothing was written$/),
  });
});

test("a split IC database fails a pass, but is only a warning for a cron job", async () => {
  const [first, second] = await Promise.all([startCombinedServer(), startCombinedServer()]);
  const remotes = { ...first.remotes, icSb: `${first.remote},${second.remote}` };
  await expect(syncZone({ remotes })).rejects.toThrow(/^IC-SB is split/);
  expect(await first.select("icSb", "Availability_Zone")).toEqual([]);
  const onWarning = vi.fn();
  expect(await syncZone({ remotes, mode: "cron", onWarning })).toMatchObject({ status: "in-sync" });
  expect(onWarning).toHaveBeenCalledWith(expect.stringMatching(/^IC-SB is split/));
});

test("a pass has not converged while the holder of the IC-SB lock allocates no tunnel key", async () => {
  const { remote, remotes, insert } = await startCombinedServer();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  await (await connectTestClient("icSb", remote)).lock(IC_SB_LOCK).acquire();
  expect(await syncZone({ remotes, clock: createTestClock([/^bindings: the controller/]) })).toMatchObject({
    status: "not-converged",
    message: expect.stringMatching(/has not allocated a tunnel key for .*ts1/),
  });
});

test("a pass waits for the binding of a remote port only if the zone has had an ovn-northd", async () => {
  const { remotes, insert, update } = await startCombinedServer();
  await insert("icNb", "Transit_Switch", { name: "ts1" });
  const zone = await insert("icSb", "Availability_Zone", { name: "az2" });
  await insert("icSb", "Port_Binding", {
    logical_port: "p2",
    transit_switch: "ts1",
    availability_zone: ["uuid", zone],
    tunnel_key: 1,
    address: "00:00:00:00:00:02 169.254.0.2/24",
  });
  const clock = createTestClock([/^bindings: ovn-northd/]);
  expect(await syncZone({ remotes, clock })).toMatchObject({ status: "in-sync" });
  await update("nb", "NB_Global", { options: ovsdbMap({ [NORTHD_VERSION_OPTION.name]: "26.03.0" }) });
  expect(await syncZone({ remotes, clock })).toMatchObject({
    status: "not-converged",
    message: expect.stringContaining("ovn-northd has not created a binding for remote port p2"),
  });
});

test("a pass defers to a working lock holder, and fails if that holder has a current problem", async () => {
  const { remote, remotes, update } = await startCombinedServer();
  const holder = await connectTestClient("sb", remote);
  await holder.lock(ZONE_LOCK).acquire();
  await update("nb", "NB_Global", { external_ids: ovsdbMap({ [CONTROLLER_PROBLEM_KEY.name]: "no IC-SB" }) });
  expect(await syncZone({ remotes })).toMatchObject({ status: "standby", rows: [] });
  new ChallengeResponder(holder.session, () => {}).setLocks(SB_CHALLENGE_LOCKS);
  await holder.lock(CURRENT_PROBLEM_LOCK).acquire();
  await expect(syncZone({ remotes })).rejects.toMatchObject({
    code: "failed",
    message: expect.stringContaining("holds the zone lock is not working: no IC-SB"),
  });
});

test.each([
  [[ZONE_LOCK, SB_CHALLENGE_LOCKS.request], "the controller that holds the zone lock"],
  [[ZONE_LOCK, STANDBY_CHALLENGE_LOCKS.request], "a controller that holds or waits for the zone lock"],
  [[SB_CHALLENGE_LOCKS.request], null],
])("a silent holder of the locks %j is reported as %j", async (names, subject) => {
  const { remote, remotes } = await startCombinedServer();
  const holder = await connectTestClient("sb", remote);
  for (const name of names) await holder.lock(name).acquire();
  const standby = createController({ remotes, readOnly: true });
  onTestFinished(() => standby.close());
  standby.start();
  await standby.waitUntil(() => standby.state === "standby", AbortSignal.timeout(WAIT_TIMEOUT_MS));
  // The polls are counted, so the stopped timers keep the requests from expiring.
  stopClock("setTimeout", "clearTimeout");
  expect(await describeHolderFault(standby, { timeout: 100 })).toEqual(
    subject && expect.stringContaining(`${subject} has not responded for 0.1 seconds`),
  );
});

test("only a warning of the module ovsdb_cs is about a relay", () => {
  expect([
    isRelayWarning("warn", "ovsdb_cs"),
    isRelayWarning("info", "ovsdb_cs"),
    isRelayWarning("warn", "reconnect"),
  ]).toEqual([true, false, false]);
});
