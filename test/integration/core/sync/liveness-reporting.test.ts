/**
 * The controller responds to challenges only while it can work, and otherwise publishes the reason. The tests
 * trigger the periodic checks themselves, so the results do not depend on the machine's speed.
 */

import { X509Certificate } from "node:crypto";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { makeCertificates } from "ovsdb-client-ts/testing";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { shareTls } from "#core/connection/remotes";
import { assessCronJob } from "#core/model/liveness/cron-job";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import type { Sandbox } from "#sandbox/index";
import { switchToBackupMode } from "#test/harness/databases/backup-mode";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { IcSbServer } from "#test/harness/databases/ic-sb-server";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { addRouter } from "#test/harness/zones/zones";
import { deadline, getRemotes, startInstance, startZone } from "./liveness-instance.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));

afterEach(() => void vi.useRealTimers());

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
    "--",
    "lsp-add",
    "ts9",
    "own",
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
  const zone = await startInstance(sandbox, { tls: shareTls(sandbox.getIcAccess("az2").tls) });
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
    tls: shareTls({ privateKey: pki.serverKey, certificate: pki.serverCert, caCert: pki.ca }),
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
    recorded.push(assessCronJob(zone.controller.view.nb.NB_Global.first(), Date.now()) !== null);
    await zone.controller.close();
  }
  expect(recorded).toEqual([false, true, true, false]);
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
