import { expect, test } from "vitest";
import { OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { listAdvertisedRoutes, listLearnedRoutes, startTwoZones } from "#test/harness/zones/zones";

test("draining, restoring and decommissioning a zone leaves no trace in other zones", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  expect(await az("safe-to-remove", "az2")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("az2 advertises 1 route"),
  });
  expect((await az("decommission", "az2", "--yes")).stderr).toContain(
    "az2: still in use: az2 advertises 1 route",
  );
  expect(await az("drain", "az2", "--yes")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("Routes withdrawn from all zones.\n"),
  });
  expect(await listLearnedRoutes(sandbox, "az1")).toEqual([]);
  expect((await runOvnIc(sandbox, "route", "explain", "10.0.2.0/24")).stdout).toContain(
    "Next, in az2: ovn-icctl az undrain az2\n",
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
    stderr: expect.stringContaining("az2: its controller is running; stop it first"),
  });
  await az2.close();
  expect(await az("decommission", "az2", "--yes", "--timeout=3")).toMatchObject({ status: 0 });
  expect((await az("list")).stdout).toMatch(/^ZONE.*\naz1 .*\naz2 +0 +0 +0 +not registered\n$/);
  const again = { status: 0, stdout: expect.stringMatching(/^No changes\.\nRoutes withdrawn/) };
  expect(await az("decommission", "az2", "--yes")).toMatchObject({ ...again, stderr: "" });
  expect(await az("decommission", "az22", "--yes")).toMatchObject({
    ...again,
    stderr: 'ovn-icctl az decommission: unknown zone "az22"\nhint: ovn-icctl az list\n',
  });
});

test("a command exits if it fails while connecting", async () => {
  const { sandbox } = await startTwoZones();
  const environment = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: undefined };
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const args = ["az", "rename", "az2", "rome", "--dry-run", `--az=az1,nb=${nb},sb=${sb}`];
  expect(await runProgram([...OVN_IC_COMMAND, ...args], environment)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('unknown zone "az2"'),
  });
});

test("a renamed zone keeps the rows registered under its old name", async () => {
  const { sandbox, az2, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => runOvnIc(sandbox, "az", ...args);
  expect((await az("rename", "az2", "az1", "--yes")).stderr).toContain("zone name az1 is already in use");
  expect((await az("rename", "az2", "", "--yes")).stderr).toContain("the new zone name must not be empty");
  expect((await az("adopt", "az1", "az2", "--yes")).stderr).toContain("az1: its controller is running");
  expect(await az("rename", "az2", "rome", "--yes")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "rome")).toHaveLength(1);
  await az2.close();
  await nbctl("az2", "set", "NB_Global", ".", "name=paris");
  expect(await az("adopt", "rome", "paris", "--yes", "--timeout=3")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "paris")).toHaveLength(1);
  expect((await az("adopt", "rome", "london", "--yes")).stderr).toContain(
    "neither zone rome nor zone london is registered",
  );
});

test("removing a zone's rows requires force if the schema cannot show controller liveness", async () => {
  const { sandbox, settled } = await startTwoZones();
  expect(await runOvnIc(sandbox, "az", "drain", "az2", "--yes")).toMatchObject({ status: 0 });
  for (const args of [
    ["decommission", "az2"],
    ["adopt", "az2", "az3"],
  ]) {
    const { status, stderr } = await runOvnIc(sandbox, "az", ...args, "--yes");
    expect(stderr).toContain(
      "az2: cannot check whether its controller is running: the IC database schemas are too old",
    );
    expect(status).toBe(1);
  }
  await settled();
  expect((await runOvnIc(sandbox, "az", "list")).stdout).toMatch(/\naz2 +1 +1 +0 +drained\n$/);
});

test("zone commands report unreachable databases without guessing their contents", async () => {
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
