// Every value that the `--timeout` option accepts must be a valid delay for a Node.js timer.
import { expect, test } from "vitest";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { startTwoSyncedZones } from "#test/harness/zones/zones";

test("--timeout accepts no limit, fractional milliseconds and several months", async () => {
  const { env } = await startTwoSyncedZones();
  const inZone = { ...process.env, ...env, OVN_NB_DB: env.OVN_NB_DB_az1, OVN_SB_DB: env.OVN_SB_DB_az1 };
  for (const line of [
    "route list --timeout=0",
    "route list --timeout=9999999",
    "az drain az1 --dry-run --force --timeout=9999999",
    "wait --route=10.0.2.0/24@az1 --timeout=9999999",
    "sync --timeout=64.1",
    "sync --timeout=9999999",
    "nbctl --timeout=9999999 ts-list",
  ]) {
    const { status, stderr } = await runProgram([...OVN_IC_COMMAND, ...line.split(" ")], inZone);
    expect.soft(stderr, line).not.toMatch(/time|delay/i);
    expect.soft(status, `${line}: ${stderr}`).toBe(line.includes("--dry-run") ? 2 : 0);
  }
});
