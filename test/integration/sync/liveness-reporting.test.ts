/**
 * The controller responds to challenges only while it can work, and otherwise publishes the reason. The tests
 * trigger the periodic checks themselves, so the results do not depend on the machine's speed.
 */
import { X509Certificate } from "node:crypto";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Session } from "ovsdb-client-ts";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { LivenessCause } from "#core/connection/component-liveness";
import type { DatabaseName } from "#core/model/databases";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/databases";
import type { ChallengeLocks } from "#core/model/liveness-protocol";
import {
  getIcSbChallengeLocks,
  readControllerStatus,
  SB_CHALLENGE_LOCKS,
} from "#core/model/liveness-protocol";
import type { ControllerConfig } from "#core/sync/controller/options";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { switchToBackupMode } from "#test/harness/databases/backup-mode";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { getSandboxRemotes, getZoneRemotes } from "#test/harness/databases/names";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { IcSbServer } from "#test/harness/liveness/ic-sb-server";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { addRouter, createTestController, startTestSandbox, writeDatabase } from "#test/harness/zones/zones";

const deadline = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
afterEach(() => void vi.useRealTimers());

const startZone = (options: SandboxOptions = {}) =>
  startTestSandbox({ azs: ["az1"], northd: false, ...options });

const getRemotes = (sandbox: Sandbox) =>
  getZoneRemotes("az1", (database) => getSandboxRemotes(sandbox).get(database) ?? "");

/** Starts an instance of az1, and waits until it has loaded NB and SB. */
async function startInstance(sandbox: Sandbox, options: Partial<ControllerConfig> = {}) {
  const controller = createTestController(sandbox, "az1", options);
  const { connections } = controller;
  const stalled = new Set<DatabaseName>();
  const history: (string | null)[] = [];
  const readStatus = () => readControllerStatus(controller.view.nb.NB_Global.first());
  connections.nb.onChanges(() => {
    const { problem } = readStatus();
    if (problem !== (history.at(-1) ?? null)) history.push(problem);
  });
  /** Completes enough round trips on the working connections for a response or a write. */
  const sync = async () => {
    const working = DATABASE_NAMES.filter((name) => !stalled.has(name) && connections[name].client.connected);
    for (let round = 0; round < 5; round++)
      await Promise.allSettled(working.map((name) => connections[name].client.sync()));
  };
  controller.start();
  await controller.waitUntil(
    () => connections.nb.replica.complete && connections.sb.replica.complete,
    deadline(),
  );
  return {
    controller,
    stalled,
    /** Each value that the published reason has had. */
    history,
    readStatus,
    sync,
    waitUntilSettled: () => controller.waitUntil(() => controller.settled, deadline()),
    async runChecks(seconds: number) {
      for (let second = 0; second < seconds; second++) {
        vi.advanceTimersByTime(1000);
        await sync();
      }
    },
    /** Sends one challenge, and returns whether it was answered within the given number of checks. */
    async responds(database: "sb" | "icSb", checks = 0) {
      const locks: ChallengeLocks = database === "sb" ? SB_CHALLENGE_LOCKS : getIcSbChallengeLocks("az1");
      await sync();
      const session = new Session({
        remotes: getRemotes(sandbox)[database],
        database: SCHEMAS[database].name,
      });
      session.start();
      const [request, response] = [session.lock(locks.request), session.lock(locks.responses[0] ?? "")];
      await response.acquire({ signal: deadline() });
      let responded = false;
      response.onChange(() => {
        responded = true;
      });
      await request.steal();
      await request.release();
      await sync();
      await this.runChecks(checks);
      await session.request("echo", []);
      const result = responded;
      await session.close();
      return result;
    },
  };
}

async function startProxiedInstance(sandbox: Sandbox) {
  const zoneProxies = await startZoneProxies("az1", (id) => getSandboxRemotes(sandbox).get(id) ?? "");
  onTestFinished(() => zoneProxies.stop());
  const instance = await startInstance(sandbox, { remotes: zoneProxies.remotes });
  await instance.waitUntilSettled();
  return { ...instance, proxies: zoneProxies.proxies };
}

it("responds and publishes nothing while it works, and leaves `paused` until a standby takes over", async () => {
  const sandbox = await startZone();
  const first = await startInstance(sandbox);
  await first.waitUntilSettled();
  await first.runChecks(10);
  expect([await first.responds("sb"), await first.responds("icSb")]).toEqual([true, true]);
  expect(first.controller.checkReadiness()).toBeNull();
  expect(first.history).toEqual([]);

  first.controller.pause();
  expect([await first.responds("sb"), await first.responds("icSb")]).toEqual([false, false]);
  expect([first.history, first.controller.checkReadiness()]).toEqual([["paused"], "paused"]);

  const second = await startInstance(sandbox);
  await second.waitUntilSettled();
  expect([second.readStatus().problem, await second.responds("icSb")]).toEqual([null, true]);
  first.controller.resume();
  await first.controller.waitUntil(() => first.controller.state === "standby", deadline());
  expect(first.controller.checkReadiness()).toBeNull();
});

it("responds in IC-SB although the connection of its dead predecessor is still open", async () => {
  const sandbox = await startZone();
  const dead = await startProxiedInstance(sandbox);
  expect(await dead.responds("icSb")).toBe(true);
  for (const name of DATABASE_NAMES) dead.proxies[name].stall();
  dead.proxies.sb.cut();
  const successor = await startInstance(sandbox);
  await successor.waitUntilSettled();
  // Each challenge returns the request lock to the dead connection.
  for (let i = 0; i < 2; i++) expect(await successor.responds("icSb", 1)).toBe(true);
});

it("publishes a long outage once, and nothing for a short one", async () => {
  const zone = await startProxiedInstance(await startZone());
  const { icNb } = zone.controller.connections;
  const interrupt = async (seconds: number) => {
    zone.proxies.icNb.stall();
    zone.proxies.icNb.cut();
    await waitUntil(() => !icNb.client.connected, "IC-NB is disconnected");
    expect([await zone.responds("sb"), await zone.responds("icSb")]).toEqual([true, false]);
    expect(zone.controller.checkReadiness()).toMatch(/^cannot connect to IC-NB: /);
    await zone.runChecks(seconds);
    zone.proxies.icNb.cut();
    await zone.runChecks(seconds > 5 ? seconds : 0);
    zone.proxies.icNb.resume();
    await zone.waitUntilSettled();
    expect(await zone.responds("icSb")).toBe(true);
  };
  await interrupt(5);
  expect(zone.history).toEqual([]);
  await interrupt(10);
  expect(zone.history).toEqual([expect.stringMatching(/^cannot connect to IC-NB: /), null]);
});

it.each([
  ["nb", "NB", []],
  ["icNb", "IC-NB", ["IC-NB does not respond", null]],
  ["icSb", "IC-SB", ["IC-SB does not respond", null]],
] as const)("does not respond in IC-SB while %s is frozen", async (name, label, history) => {
  const zone = await startProxiedInstance(await startZone());
  await zone.sync();
  zone.stalled.add(name);
  zone.proxies[name].stall();
  expect([await zone.responds("sb"), await zone.responds("icSb")]).toEqual([true, false]);
  await zone.runChecks(10);
  expect(zone.controller.checkReadiness()).toBe(`${label} does not respond`);

  zone.stalled.delete(name);
  zone.proxies[name].resume();
  await expectEventually(() => zone.responds("icSb"), true);
  await zone.waitUntilSettled();
  expect(zone.history).toEqual(history);
});

it("publishes a suspension and a missing zone name, and removes them when they end", async () => {
  const sandbox = await startZone();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const zone = await startInstance(sandbox);
  await zone.waitUntilSettled();
  const set = (...args: string[]) => sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", ...args], "az1");
  const expectPublished = async (reason: RegExp) => {
    expect(await zone.responds("icSb")).toBe(false);
    await zone.runChecks(2);
    expect(zone.readStatus().problem).toMatch(reason);
    expect(zone.controller.checkReadiness()).toBe(zone.readStatus().problem);
  };
  await set(
    "external_ids:interconn-nb=other",
    "--",
    "ls-add",
    "ts9",
    "--",
    "set",
    "Logical_Switch",
    "ts9",
    "other_config:interconn-ts=ts9",
  );
  await expectPublished(/^IC-NB was recreated or replaced .* ts9: synchronization is suspended/);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts9"]);
  await zone.waitUntilSettled();
  await set('name=""');
  await expectPublished(/^NB_Global.name is empty/);
  await set("name=az1");
  expect([await zone.responds("icSb"), zone.readStatus().problem]).toEqual([true, null]);
});

it("publishes the error of an IC-SB that cannot write its file, until no write is needed", async () => {
  const sandbox = await startZone();
  await sandbox.processes.get("ic-sb")?.stop();
  const server = new IcSbServer(sandbox, getDatabaseFile(sandbox.icSb).replace(/\.db$/, ""));
  onTestFinished(() => server.kill());
  await server.start();
  const zone = await startInstance(sandbox);
  await zone.waitUntilSettled();
  await server.preventWrites();
  await addRouter(sandbox, "az1", 1);
  await zone.controller.waitUntil(() => zone.controller.status.problems.length > 0, deadline());
  expect(await zone.responds("icSb")).toBe(false);
  await zone.runChecks(6);
  expect(zone.history).toEqual([expect.stringMatching(/^cannot write to IC-SB: .*I\/O error/)]);

  await sandbox.run("ovn-sbctl", ["chassis-del", "gw1"], "az1");
  await zone.waitUntilSettled();
  expect([await zone.responds("icSb"), zone.readStatus().problem]).toEqual([true, null]);
});

it("publishes a certificate for another zone", async () => {
  const sandbox = await startZone({ azs: ["az1", "az2"], rbac: true, unrestrictedZones: [] });
  const zone = await startInstance(sandbox, { tls: sandbox.getIcAccess("az2").tls });
  await zone.controller.waitUntil(() => zone.controller.stuck, deadline());
  expect(await zone.responds("icSb")).toBe(false);
  await zone.runChecks(2);
  expect(zone.history).toEqual([expect.stringContaining("the common name (CN) in its certificate is az2")]);
});

it("publishes an expired certificate at startup, and the expiry date of its replacement", async () => {
  const sandbox = await startZone();
  const pki = await makeCertificates(sandbox.dir);
  const valid = join(sandbox.dir, "valid.pem");
  copyFileSync(pki.serverCert, valid);
  await pki.expire();
  const readExpiry = () => new Date(new X509Certificate(readFileSync(pki.serverCert)).validTo).toISOString();
  const zone = await startInstance(sandbox, {
    remotes: { ...getRemotes(sandbox), icNb: "ssl:127.0.0.1:1", icSb: "ssl:127.0.0.1:1" },
    tls: { privateKey: pki.serverKey, certificate: pki.serverCert, caCert: pki.ca },
  });
  await zone.runChecks(8);
  expect(zone.history).toEqual([`the certificate ${pki.serverCert} expired on ${readExpiry()}`]);
  expect(zone.readStatus().certificateExpiry).toBe(readExpiry());

  copyFileSync(valid, pki.serverCert);
  await zone.runChecks(8);
  expect(zone.readStatus()).toMatchObject({
    problem: expect.stringMatching(/^cannot connect to IC-NB: .*; cannot connect to IC-SB: /),
    certificateExpiry: readExpiry(),
  });
});

it("records cron mode only in that mode, and a single run leaves the record", async () => {
  const sandbox = await startZone();
  const recorded: boolean[] = [];
  for (const mode of ["once", "cron", "once", "daemon"] as const) {
    const zone = await startInstance(sandbox, { mode });
    await zone.waitUntilSettled();
    recorded.push(zone.readStatus().runsFromCron);
    await zone.controller.close();
  }
  expect(recorded).toEqual([false, true, true, false]);
});

/** Probes the controller of az1. A probe with a short timeout is repeated until its result has the given cause or text. */
async function probeUntil(sandbox: Sandbox, cause: LivenessCause | "working" | RegExp) {
  const remotes = getRemotes(sandbox);
  const target = (name: DatabaseName) => ({ remotes: remotes[name], tls: {} });
  const zones = [{ name: "az1", nb: target("nb"), sb: target("sb") }];
  const targets = { icNb: target("icNb"), icSb: target("icSb"), zones };
  let result: ZoneLiveness | undefined;
  await waitUntil(async () => {
    [result] = (await probeLiveness(targets, { timeout: 300 })).zones;
    const { controller } = result ?? {};
    if (cause instanceof RegExp) return cause.test(controller?.text ?? "");
    return (controller?.state === "not-working" ? controller.cause : controller?.state) === cause;
  }, `the controller is ${cause}`);
  return result;
}

it("a standby that is granted the zone lock while it is frozen is not taken for OVN's controller", async () => {
  const sandbox = await startZone({ schemas: writeNewestSchemas() });
  await sandbox.run("ovn-ic-nbctl", ["init"]);
  const ovn = await sandbox.startController("az1", "c");
  const zoneProxies = await startZoneProxies("az1", (id) => getSandboxRemotes(sandbox).get(id) ?? "");
  onTestFinished(() => zoneProxies.stop());
  await startInstance(sandbox, { remotes: zoneProxies.remotes });
  await startInstance(sandbox);
  expect(await probeUntil(sandbox, "working")).toMatchObject({ activeController: "ovn" });

  zoneProxies.proxies.sb.stall();
  // The locks do not show whether the frozen standby still waits behind a working controller.
  const unknown = { activeController: null, controller: { state: "unknown" } };
  expect(await probeUntil(sandbox, /is frozen/)).toMatchObject(unknown);
  await ovn.stop();
  expect(await probeUntil(sandbox, /is frozen/)).toMatchObject(unknown);
  await writeDatabase(SCHEMAS.icNb, sandbox.icNb, (transaction) => {
    for (const { _uuid } of transaction.rows("IC_NB_Global"))
      transaction.update("IC_NB_Global", _uuid, { nb_ic_cfg: 1 });
  });
  expect(await probeUntil(sandbox, "unresponsive")).toMatchObject({ activeController: "ovn-ic-tools" });
  zoneProxies.proxies.sb.resume();
  expect(await probeUntil(sandbox, "working")).toMatchObject({ activeController: "ovn-ic-tools" });
});

it("the probe reports a published reason only if it is that of the active instance", async () => {
  const sandbox = await startZone();
  const first = await startInstance(sandbox);
  await first.waitUntilSettled();
  first.controller.pause();
  await expectEventually(async () => first.history, ["paused"]);
  const second = await startInstance(sandbox, {
    remotes: { ...getRemotes(sandbox), icNb: "unix:/nonexistent" },
  });
  const readText = async () => (await probeUntil(sandbox, "impaired"))?.controller.text;
  expect(await readText()).toMatch(/^is running, but does not respond through IC-SB/);
  await second.runChecks(6);
  expect(await readText()).toMatch(/^is not working: cannot connect to IC-NB/);
});

it("reports an error if NB rejects the status", async () => {
  const sandbox = await startZone();
  await switchToBackupMode(getRemotes(sandbox).nb);
  const errors: string[] = [];
  await startInstance(sandbox, { mode: "cron", onStatusError: (text) => errors.push(text) });
  await waitUntil(() => errors.length > 0, "an error is reported");
  expect(errors).toEqual([
    expect.stringMatching(/^cannot publish the controller's status in NB: .*not allowed/),
  ]);
});
