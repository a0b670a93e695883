import { join } from "node:path";
import { expect, test } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { startTwoSyncedZones } from "#test/harness/zones/zones";

test("ipam list without a switch counts the addresses of all switches, live and in a snapshot", async () => {
  const sandbox = await startTwoSyncedZones();
  const run = (...args: string[]) => runOvnIc(sandbox, ...args);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2", "--", "ts-add", "ts10"]);
  await sandbox.run("ovn-ic-nbctl", [
    "set",
    "Transit_Switch",
    "ts2",
    'other_config:subnet="10.9.0.0/30,fd00::/64"',
  ]);
  for (const owner of ["a", "b"]) await run("ipam", "next", "ts2", "--owner", owner);
  expect(parseJsonOutput((await run("ipam", "list", "--json")).stdout)).toMatchObject({
    switches: [
      {
        transitSwitch: "ts1",
        subnets: [{ network: "169.254.100.0/24", declared: false, used: 2, free: "252" }],
      },
      {
        transitSwitch: "ts2",
        subnets: [
          { network: "10.9.0.0/30", used: 2, reserved: 2, free: "0" },
          { network: "fd00::/64", free: "18446744073709551613" },
        ],
      },
      { transitSwitch: "ts10", subnets: [] },
    ],
  });
  expect(await run("ipam", "next", "ts2")).toMatchObject({ status: 1 });

  const directory = createTempDirectory();
  const [whole, partial] = [join(directory, "whole.snap"), join(directory, "partial.snap")];
  await run("snapshot", "save", whole);
  for (const args of [[], ["--json"], ["ts2"], ["az1/ts1", "--json"]]) {
    const live = await run("ipam", "list", ...args);
    expect(live.status).toBe(0);
    expect(await run("ipam", "list", ...args, "--from", whole)).toMatchObject({
      status: 0,
      stdout: live.stdout,
    });
  }

  // Without IC-SB, the addresses of the ports would appear to be free.
  await sandbox.processes.get("ic-sb")?.stop();
  await run("gather", partial);
  expect(await run("ipam", "list", "--from", partial)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("IC-SB"),
  });
});
