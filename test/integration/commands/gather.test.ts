import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { startTwoSyncedZones } from "#test/harness/zones/zones";

test("gather writes a snapshot with findings, versions and controller status", async () => {
  const sandbox = await startTwoSyncedZones();
  await sandbox.run("ovn-ic-nbctl", ["set-ssl", "/keys/private.pem", "/keys/cert.pem", "/keys/ca.pem"]);
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off"] });
  const file = join(createTempDirectory(), "case.snap");
  const env = { ...process.env, ...sandbox.env, OVN_RUNDIR: daemon.env["OVN_RUNDIR"] };
  const gathered = await runProgram([...OVN_IC_COMMAND, "gather", file], env);
  expect(gathered).toMatchObject({ status: 0, stderr: "" });
  expect(gathered.stdout).toMatch(/: 6 databases, reports doctor, versions, controller, \d+ KiB\n$/);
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
