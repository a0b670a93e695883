// `--timeout` in real time. The other tests expire their waits with a test clock.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { acquireWriterLock } from "#operations/pipeline/commit/writer-lock";
import type { Sandbox } from "#sandbox/index";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

test("each command gives up on frozen servers", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const manifest = join(sandbox.dir, "manifest.json");
  writeFileSync(manifest, JSON.stringify({ version: 1, transit_switches: { ts1: {} } }));
  for (const server of sandbox.processes.values()) {
    server.kill("SIGSTOP");
    onTestFinished(() => void server.kill("SIGCONT"));
  }
  for (const line of [
    `apply ${manifest} --yes`,
    "attach az1/lr1 ts1 --yes",
    "az decommission az1 --yes",
    "az drain az1 --yes",
    "detach az1/lr1 ts1 --yes",
    "doctor",
    "export",
    "gateway drain gw1 --yes",
    "gateway undrain gw1 --yes",
    "ipam next ts1",
    "rbac disable --yes",
    "route list",
    "status",
  ]) {
    const { status, stdout, stderr } = await runOvnIc(sandbox, ...line.split(" "), "--timeout=0.1");
    expect.soft(status, line).toBeGreaterThan(0);
    expect.soft(stdout + stderr, line).toMatch(/within 100 ms|cannot (read|connect)/);
  }
});

/** Repeats a command with longer timeouts until it prints `text`, because the timeout also limits its reads. */
async function expectReport(sandbox: Sandbox, line: string, text: string): Promise<void> {
  let seconds = 0.25;
  const run = async () => {
    seconds *= 2;
    const { stdout, stderr } = await runOvnIc(sandbox, ...line.split(" "), `--timeout=${seconds}`);
    return stdout + stderr;
  };
  await expect.poll(run).toContain(text);
}

test("the timeout ends a probe, a verification and the wait for the writer lock", async () => {
  const { sandbox, sbctl, az2 } = await startTwoZones();
  await sbctl("az1", "create", "Chassis_Private", "name=gw1");
  await expectReport(sandbox, "status --probe --json", "is not responding (nb_cfg 0");

  await az2.close();
  await expectReport(sandbox, "az drain az1 --yes --force", "has not been removed");

  const options = { timeout: WAIT_TIMEOUT_MS, onWaiting: () => {} };
  const lock = await acquireWriterLock({ remotes: sandbox.icNb, tls: {} }, options);
  onTestFinished(() => lock.release());
  await expectReport(sandbox, "az undrain az1 --yes", "another command still holds it");
});
