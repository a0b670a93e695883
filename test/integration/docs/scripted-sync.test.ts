// Runs the commands from docs/synchronization.md and contrib/systemd against a sandbox.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { DetachedDaemon, OVN_IC_COMMAND, ROOT, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox } from "#test/harness/zones/zones";

const CRONTAB_PATTERN = /^(?:\* ){5}(.*)$/m;

const extract = (path: string, pattern: RegExp) =>
  pattern.exec(readFileSync(join(ROOT, path), "utf8"))?.[1] ?? "false";

/** Runs a command line with the sandbox's config file. The environment is minimal, as it is under cron. */
function runScheduled(sandbox: Sandbox, line: string) {
  const command = line.replace("/etc/ovn/ovn-ic.toml", sandbox.env["OVN_IC_CONFIG"] ?? "");
  const PATH = `${BIN_DIRECTORY}:${dirname(process.execPath)}:/usr/bin:/bin`;
  return runProgram(["/bin/sh", "-c", command], { PATH, OVN_IC_SYNC_OPTS: "--zone=az1" });
}

test.each([
  ["the crontab line", extract("docs/synchronization.md", CRONTAB_PATTERN)],
  ["the systemd service", extract("contrib/systemd/ovn-ic-sync.service", /^ExecStart=(.*)$/m)],
])("%s syncs one zone silently, and exits 3 while a daemon is active", async (_, line) => {
  const sandbox = await startTestSandbox({ northd: false });
  expect(await runScheduled(sandbox, line)).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await sandbox.run("ovn-ic-sbctl", ["show"])).toBe("availability-zone az1\n");
  const readIds = () => sandbox.run("ovn-nbctl", ["get", "NB_Global", ".", "external_ids"], "az1");
  expect(await readIds()).toContain("interconn-mode=cron");

  const zone = sandbox.azs.get("az1");
  const databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off"], databases });
  await waitUntil(() => daemon.log.some((text) => text.includes("now active")), "the daemon is active");
  expect(await runScheduled(sandbox, line)).toMatchObject({ status: 3 });
  await waitUntil(async () => !(await readIds()).includes("interconn-mode"), "the daemon removes the record");
});

test("the README shows the same crontab line", () => {
  expect(extract("README.md", CRONTAB_PATTERN)).toBe(extract("docs/synchronization.md", CRONTAB_PATTERN));
});

test("sync rejects more than one zone", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  expect(await runOvnIc(sandbox, "sync", "--zone=az1,az2")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("cannot reconcile several zones in one run: az1, az2"),
  });
});
