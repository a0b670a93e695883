/** The liveness probe in a zone with several controller instances. */
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { LivenessCause } from "#core/connection/component-liveness";
import type { DatabaseName } from "#core/model/tables/databases";
import { SCHEMAS } from "#core/model/tables/databases";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import type { Sandbox } from "#sandbox/index";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { writeDatabase } from "#test/harness/zones/zones";
import { getRemotes, startInstance, startZone } from "#test/integration/core/sync/liveness-instance";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
afterEach(() => void vi.useRealTimers());

/** Probes the controller of az1. A probe with a short timeout is repeated until its result has the given cause or text. */
async function probeUntil(sandbox: Sandbox, cause: LivenessCause | "working" | "not-tested" | RegExp) {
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
  expect(await probeUntil(sandbox, "not-tested")).toMatchObject({ activeController: "ovn" });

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
