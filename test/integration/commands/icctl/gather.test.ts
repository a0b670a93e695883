import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

test("gather writes a snapshot with findings, versions and controller status", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run("ovn-ic-nbctl", ["set-ssl", "/keys/private.pem", "/keys/cert.pem", "/keys/ca.pem"]);
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off"] });
  const file = join(createTempDirectory(), "case.snap");
  const env = { ...process.env, ...sandbox.env, OVN_RUNDIR: daemon.env["OVN_RUNDIR"] };
  const gathered = await runProgram([...OVN_IC_COMMAND, "gather", file], env);
  expect(gathered).toMatchObject({ status: 0, stderr: "" });
  expect(gathered.stdout).toMatch(/: 6 databases, 3 reports \(doctor, versions, controller\), \d+ KiB\n$/);
  expect(gunzipSync(readFileSync(file)).toString()).not.toContain("private.pem");
  const show = async (...args: string[]) =>
    (await runProgram([...OVN_IC_COMMAND, "snapshot", "show", file, ...args], env)).stdout;
  expect(parseJsonOutput(await show("--json"))).toMatchObject({
    reports: ["doctor", "versions", "controller"],
  });
  expect(parseJsonOutput(await show("--report=doctor"))).toMatchObject({ command: "doctor" });
  expect(await show("--report=controller")).toMatch(/^\$ ovn-appctl -t \S+ status\nStatus: standby$/m);
  expect(await runProgram([...OVN_IC_COMMAND, "status", "--from", file], env)).toMatchObject({ stderr: "" });
});

test("gather redacts secrets, and restore refuses the redacted bundle", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await sandbox.run("ovn-ic-nbctl", [
    "ts-add",
    "ts1",
    "--",
    "set",
    "Transit_Switch",
    "ts1",
    "external_ids:db-password=hunter2",
  ]);
  const file = join(createTempDirectory(), "case.snap");
  expect(await runOvnIc(sandbox, "gather", file)).toMatchObject({ status: 0 });
  const text = gunzipSync(readFileSync(file)).toString();
  expect(text).toContain('["db-password","<redacted>"]');
  expect(text).not.toContain("hunter2");
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("is a support bundle with redacted values"),
  });
});

test("gather and snapshot save do not replace a file while a database is unreadable", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const file = join(createTempDirectory(), "daily.snap");
  expect(await runOvnIc(sandbox, "snapshot", "save", file)).toMatchObject({ status: 0 });
  const complete = readFileSync(file);
  await sandbox.processes.get("ic-nb")?.stop();
  for (const command of [["gather"], ["snapshot", "save"]]) {
    expect(await runOvnIc(sandbox, ...command, file, "--overwrite")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("was not replaced: the new snapshot is incomplete"),
    });
  }
  expect(readFileSync(file)).toEqual(complete);
});
