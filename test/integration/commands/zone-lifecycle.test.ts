// Life of a zone, an interconnection that follows a file, and a snapshot that comes back: on real servers.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import {
  attachToSwitch,
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

const ovnIc = (sandbox: Sandbox, ...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, ...args], { ...process.env, ...sandbox.env });

test("a zone is drained, comes back, is drained and decommissioned; others have nothing left of it", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => ovnIc(sandbox, "az", ...args);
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
  expect((await ovnIc(sandbox, "route", "explain", "10.0.2.0/24")).stdout).toContain(
    "Next, in az2: ovn-ic az drain az2 --undo\n",
  );
  expect(await az("safe-to-remove", "az2")).toEqual({
    status: 0,
    stdout: "Nothing depends on az2.\n",
    stderr: "",
  });
  expect(await az("drain", "az2", "--undo", "--yes")).toMatchObject({ status: 0 });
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
    stderr: "ovn-ic az decommission: nobody knows a zone az22: ovn-ic az list has those that there are\n",
  });
});

test("a command that fails while it is connecting ends", async () => {
  const { sandbox } = await startTwoZones();
  const environment = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: undefined };
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const args = ["az", "rename", "az2", "rome", "--dry-run", `--az=az1,nb=${nb},sb=${sb}`];
  expect(await runProgram([...OVN_IC_COMMAND, ...args], environment)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("nobody said where the databases of zone az2 are"),
  });
});

test("a zone is renamed, and what it had under its old name is its own again", async () => {
  const { sandbox, az2, nbctl } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const az = (...args: string[]) => ovnIc(sandbox, "az", ...args);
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

const MANIFEST = `version: 1
transit_switches:
  ts2: { other_config: { subnet: 169.254.2.0/24 } }
  ts3:
zones:
  az1:
    options: { ic-route-denylist: 192.0.2.0/24 }
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.1/24], gateway_chassis: { gw1: 5 } }
  az2:
    routers:
      lr1:
        transit_switches:
          ts2: { networks: [169.254.2.2/24], switch_port: lsp-ts2-az2, gateway_chassis: { gw2: 5 } }
`;

test("a file is applied, drift is noticed, and what is in it no more goes", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  writeFileSync(file, MANIFEST);
  expect(await ovnIc(sandbox, "apply", file, "--yes")).toMatchObject({ status: 0, stderr: "" });
  const check = () => ovnIc(sandbox, "apply", file, "--check");
  expect(await check()).toEqual({ stdout: "", stderr: "", status: 0 });
  await nbctl("az2", "lrp-del", "lrp-lr1-ts2");
  expect(await check()).toMatchObject({
    stdout: expect.stringContaining("az2: Logical_Router_Port lrp-lr1-ts2 is missing\n"),
    status: 2,
  });
  writeFileSync(file, "version: 1\nzones: { az1: , az2: }\n");
  expect(await ovnIc(sandbox, "apply", file, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts1\)\n$/);
});

test("what no file has made stays, and so does the switch that it is on", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  const apply = (text: string, ...args: string[]) => {
    writeFileSync(file, text);
    return ovnIc(sandbox, "apply", file, ...args);
  };
  const port = "{ networks: [169.254.2.1/24], ha_chassis_group: edge }";
  const made = `version: 1
transit_switches: { ts2: }
zones: { az1: { ha_chassis_groups: { edge: { gw1: 5 } }, routers: { lr1: { transit_switches: { ts2: ${port} } } } } }
`;
  expect(await apply(made, "--yes")).toMatchObject({ status: 0, stderr: "" });
  await nbctl("az1", "lr-add", "own");
  expect(await ovnIc(sandbox, "attach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  const nothing = "version: 1\nzones: { az1: }\n";
  expect(await apply(nothing, "--prune", "--yes")).toEqual({
    stdout: "",
    stderr: "ovn-ic apply: ts2 is not in the file, but router own of az1 stays on it: see ovn-ic detach\n",
    status: 1,
  });
  expect(await ovnIc(sandbox, "detach", "az1/own", "ts2", "--yes")).toMatchObject({ status: 0 });
  expect(await apply(nothing, "--prune", "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await apply(nothing, "--prune", "--check")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await selectRows(sandbox, "az1.nb", "HA_Chassis_Group", "name")).toEqual([]);
});

test("what is exported is what there is; a mistake in a file is told with its place", async () => {
  const { sandbox } = await startTwoZones();
  const directory = createTempDirectory();
  const exported = await ovnIc(sandbox, "export");
  const file = join(directory, "all.yaml");
  writeFileSync(file, exported.stdout);
  expect(await ovnIc(sandbox, "apply", file, "--check")).toEqual({ stdout: "", stderr: "", status: 0 });
  const wrong = join(directory, "wrong.yaml");
  writeFileSync(wrong, "version: 1\ntransit_switches:\n  ts1: { subnet: 1 }\n");
  expect(await ovnIc(sandbox, "apply", wrong)).toEqual({
    stdout: "",
    stderr: `ovn-ic apply: ${wrong}:3:10: transit_switches.ts1: there is no subnet here\n`,
    status: 1,
  });
  writeFileSync(wrong, "what is this?\n");
  expect((await ovnIc(sandbox, "apply", wrong)).stderr).toBe(
    `ovn-ic apply: ${wrong}:1:1: must have names with what belongs to them, as \`ovn-ic export\` prints it\n`,
  );
});

test("a snapshot is restored: the same rows with the same uuids and keys, and a sequence number that never goes back", async () => {
  const { sandbox } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const file = join(createTempDirectory(), "a.snap");
  const asked = () => selectRows(sandbox, "ic.nb", "IC_NB_Global", "nb_ic_cfg");
  const ask = (nb_ic_cfg: number) =>
    writeDatabase(SCHEMAS.icNb, sandbox.icNb, (txn) => {
      for (const { _uuid } of txn.rows("IC_NB_Global")) txn.update("IC_NB_Global", _uuid, { nb_ic_cfg });
    });
  await ask(7);
  await ovnIc(sandbox, "snapshot", "save", file);
  const switches = () => sandbox.run("ovn-ic-nbctl", ["ts-list"]);
  const before = await switches();
  await ask(3);
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts7"]);
  expect(await ovnIc(sandbox, "snapshot", "restore", file, "--dry-run")).toMatchObject({ status: 2 });
  expect(await ovnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({ status: 0, stderr: "" });
  expect(await switches()).toBe(before);
  expect(await asked()).toEqual([[8]]);
  await ask(9);
  expect(await ovnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    stdout: "Nothing is left to be done.\n",
  });
  expect(await asked()).toEqual([[9]]);
});

test("old databases can't tell whether a controller runs: then nothing is taken from a zone, unless forced", async () => {
  const { sandbox, settled } = await startTwoZones();
  expect(await ovnIc(sandbox, "az", "drain", "az2", "--yes")).toMatchObject({ status: 0 });
  for (const args of [
    ["decommission", "az2"],
    ["adopt", "az2", "az3"],
  ]) {
    const { status, stderr } = await ovnIc(sandbox, "az", ...args, "--yes");
    expect(stderr).toContain("az2: these databases are too old to tell whether its controller runs");
    expect(status).toBe(1);
  }
  await settled();
  expect((await ovnIc(sandbox, "az", "list")).stdout).toMatch(/\naz2 +1 +1 +0 +drained\n$/);
});

test("a transit switch that came after the snapshot stays while a zone has ports on it", async () => {
  const { sandbox, settled } = await startTwoZones();
  const file = join(createTempDirectory(), "a.snap");
  await ovnIc(sandbox, "snapshot", "save", file);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  await attachToSwitch(sandbox, "az1", 1, "ts2");
  await settled();
  expect(await ovnIc(sandbox, "snapshot", "restore", file, "--yes")).toEqual({
    stdout: "",
    stderr: "ovn-ic snapshot restore: the snapshot lacks ts2, and az1 has ports on it: --force removes it\n",
    status: 1,
  });
  expect(await ovnIc(sandbox, "snapshot", "restore", file, "--yes", "--force")).toMatchObject({ status: 0 });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts1\)\n$/);
});

test("a zone that was decommissioned since the snapshot is named before it comes back, and can be left out", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const file = join(createTempDirectory(), "a.snap");
  await ovnIc(sandbox, "snapshot", "save", file);
  await az2.close();
  expect(await ovnIc(sandbox, "az", "decommission", "az2", "--force", "--yes")).toMatchObject({ status: 0 });
  const restore = (...args: string[]) => ovnIc(sandbox, "snapshot", "restore", file, ...args);
  expect(await restore("--except=az2", "--yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "az2")).toEqual([]);
  expect((await restore("--except=az9", "--yes")).stderr).toContain(
    "--except az9: the snapshot has az1, az2",
  );
  const planned = await restore("--dry-run");
  expect(planned.stderr).toBe(
    "ovn-ic snapshot restore: zone az2 is gone, and comes back, with 1 route that others will learn: --except az2 leaves it out\n",
  );
  expect(planned.status).toBe(2);
  expect(await restore("--yes")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "az2")).toHaveLength(1);
});

test("databases that are away are named, and nothing is said of what they would have", async () => {
  const { sandbox } = await startTwoZones();
  const away = "--ic-sb-db=unix:/nonexistent";
  for (const args of [
    ["az", "list"],
    ["az", "safe-to-remove", "az1"],
    ["snapshot", "restore", "/dev/null"],
  ])
    expect(await ovnIc(sandbox, ...args, away, "--timeout=1")).toMatchObject({ stdout: "", status: 1 });
  expect(await ovnIc(sandbox, "export", "--ic-nb-db=unix:/nonexistent")).toEqual({
    stdout: "",
    stderr: "ovn-ic export: OVN_IC_Northbound can't be read: see ovn-ic status\n",
    status: 1,
  });
});

test("of two who apply a file at once one does it, and the other has nothing left to do", async () => {
  const { sandbox } = await startTwoZones();
  const file = join(createTempDirectory(), "ic.yaml");
  writeFileSync(
    file,
    "version: 1\ntransit_switches: { ts5: , ts6: }\nzones:\n  az1: { options: { ic-route-denylist: 192.0.2.0/24 } }\n",
  );
  const both = await Promise.all([1, 2].map(() => ovnIc(sandbox, "apply", file, "--yes")));
  expect(both.map(({ status }) => status)).toEqual([0, 0]);
  expect((await sandbox.run("ovn-ic-nbctl", ["ts-list"])).match(/ts[156]/g)?.sort()).toEqual([
    "ts1",
    "ts5",
    "ts6",
  ]);
  expect(await ovnIc(sandbox, "apply", file, "--check")).toEqual({ stdout: "", stderr: "", status: 0 });
});
