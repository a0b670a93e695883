import { expect, test } from "vitest";
import { OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { listAdvertisedRoutes, listLearnedRoutes, startTwoZones } from "#test/harness/zones/zones";

test("a zone is drained, comes back, is drained and decommissioned; others have nothing left of it", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  expect(await az("safe-to-remove", "az2")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("it advertises 1 route"),
  });
  expect((await az("decommission", "az2", "--yes")).stderr).toContain(
    "az2: it is needed: it advertises 1 route",
  );
  expect(await az("drain", "az2", "--yes")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("All others have let go.\n"),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect((await runOvnIc(sandbox, "route", "explain", "10.0.2.0/24")).stdout).toContain(
    "Next, in az2: ovn-ic az undrain az2\n",
  );
  expect(await az("safe-to-remove", "az2")).toEqual({
    status: 0,
    stdout: "Nothing depends on az2.\n",
    stderr: "",
  });
  expect(await az("undrain", "az2", "--yes")).toMatchObject({ status: 0 });
  expect(await az("drain", "az2", "--yes")).toMatchObject({ status: 0 });
  expect(await az("decommission", "az2", "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("az2: its controller runs: stop it first"),
  });
  await az2.close();
  expect(await az("decommission", "az2", "--yes", "--timeout=3")).toMatchObject({ status: 0 });
  expect((await az("list")).stdout).toMatch(/^ZONE.*\naz1 .*\naz2 +0 +0 +0 +not registered\n$/);
  const again = { status: 0, stdout: expect.stringMatching(/^Nothing is left to be done\.\nAll others/) };
  expect(await az("decommission", "az2", "--yes")).toMatchObject({ ...again, stderr: "" });
  expect(await az("decommission", "az22", "--yes")).toMatchObject({
    ...again,
    stderr: "ovn-icctl az decommission: nobody knows a zone az22: ovn-ic az list has those that there are\n",
  });
});

test("a command that fails while it is connecting ends", async () => {
  const { sandbox } = await startTwoZones();
  const environment = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: undefined };
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const args = ["az", "rename", "az2", "rome", "--dry-run", `--az=az1,nb=${nb},sb=${sb}`];
  expect(await runProgram([...OVN_IC_COMMAND, ...args], environment)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('unknown zone "az2"'),
  });
});

test("a zone is renamed, and what it had under its old name is its own again", async () => {
  const { sandbox, az2, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  expect((await az("rename", "az2", "az1", "--yes")).stderr).toContain("az1 is another zone's name");
  expect((await az("rename", "az2", "", "--yes")).stderr).toContain("a zone without a name takes no part");
  expect((await az("adopt", "az1", "az2", "--yes")).stderr).toContain("az1: its controller runs");
  expect(await az("rename", "az2", "rome", "--yes")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "rome")).toHaveLength(1);
  await az2.close();
  await nbctl("az2", "set", "NB_Global", ".", "name=paris");
  expect(await az("adopt", "rome", "paris", "--yes", "--timeout=3")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "paris")).toHaveLength(1);
  expect((await az("adopt", "rome", "london", "--yes")).stderr).toContain(
    "there is neither a zone rome nor a zone london",
  );
});

test("old databases can't tell whether a controller runs: then nothing is taken from a zone, unless forced", async () => {
  const { sandbox, settled } = await startTwoZones();
  expect(await runOvnIc(sandbox, "az", "drain", "az2", "--yes")).toMatchObject({ status: 0 });
  for (const args of [
    ["decommission", "az2"],
    ["adopt", "az2", "az3"],
  ]) {
    const { status, stderr } = await runOvnIc(sandbox, "az", ...args, "--yes");
    expect(stderr).toContain("az2: these databases are too old to tell whether its controller runs");
    expect(status).toBe(1);
  }
  await settled();
  expect((await runOvnIc(sandbox, "az", "list")).stdout).toMatch(/\naz2 +1 +1 +0 +drained\n$/);
});

test("databases that are away are named, and nothing is said of what they would have", async () => {
  const { sandbox } = await startTwoZones();
  const away = "--ic-sb-db=unix:/nonexistent";
  for (const args of [
    ["az", "list"],
    ["az", "safe-to-remove", "az1"],
    ["snapshot", "restore", "/dev/null"],
  ])
    expect(await runOvnIc(sandbox, ...args, away, "--timeout=1")).toMatchObject({ stdout: "", status: 1 });
  expect(await runOvnIc(sandbox, "export", "--ic-nb-db=unix:/nonexistent")).toEqual({
    stdout: "",
    stderr: "ovn-icctl export: cannot read IC-NB\nhint: run `ovn-icctl status` for details\n",
    status: 1,
  });
});
