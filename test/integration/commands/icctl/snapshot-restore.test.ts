import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { Sandbox } from "#sandbox/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  attachToSwitch,
  listAdvertisedRoutes,
  listLearnedRoutes,
  selectRows,
  startTwoSyncedZones,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

const IC_NB_TABLES = ["Transit_Switch", "IC_NB_Global"];
const IC_SB_TABLES = [
  "Route",
  "Port_Binding",
  "Gateway",
  "Availability_Zone",
  "Datapath_Binding",
  "IC_SB_Global",
];

function destroyAll(sandbox: Sandbox, program: "ovn-ic-nbctl" | "ovn-ic-sbctl", tables: readonly string[]) {
  return sandbox.run(
    program,
    tables.flatMap((table) => ["--", "--all", "destroy", table]),
  );
}

test("restore preserves UUIDs and tunnel keys, never lowers the sequence number, and lists the lost ports", async () => {
  const { sandbox, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const file = join(createTempDirectory(), "a.snap");
  const asked = () => selectRows(sandbox, "ic.nb", "IC_NB_Global", "nb_ic_cfg");
  const ask = (nb_ic_cfg: number) =>
    writeDatabase(SCHEMAS.icNb, sandbox.icNb, (txn) => {
      for (const { _uuid } of txn.rows("IC_NB_Global")) txn.update("IC_NB_Global", _uuid, { nb_ic_cfg });
    });
  await ask(7);
  await runOvnIc(sandbox, "snapshot", "save", file);
  const switches = () => sandbox.run("ovn-ic-nbctl", ["ts-list"]);
  const before = await switches();
  const readIdentity = () => sandbox.run("ovn-ic-nbctl", ["get", "IC_NB_Global", ".", "_uuid"]);
  const identity = await readIdentity();
  await ask(3);
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts7"]);
  await settled();
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--dry-run")).toMatchObject({ status: 2 });
  const { status, stderr } = await runOvnIc(sandbox, "snapshot", "restore", file, "--yes");
  expect(stderr).toContain("az1: cannot restore port ts1-az1 on ts1");
  expect(stderr).toContain("Applied, but manual steps remain:");
  expect(status).toBe(6);
  for (const [, zone, command = ""] of stderr.matchAll(/run in (\w+): ovn-nbctl --db=\S+ (.*)/g))
    await sandbox.run("ovn-nbctl", command.split(" "), zone);
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  expect(await switches()).toBe(before);
  expect(await readIdentity()).toBe(identity);
  expect(await asked()).toEqual([[8]]);
  await ask(9);
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    stdout: "No changes.\n",
    stderr: "",
  });
  expect(await asked()).toEqual([[9]]);
});

test("restore keeps a newer transit switch that a zone uses, even if IC-SB has lost the port", async () => {
  const { sandbox, settled, az1, az2 } = await startTwoZones();
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  await attachToSwitch(sandbox, "az1", 1, "ts2");
  await settled();
  await Promise.all([az1.close(), az2.close()]);
  await destroyAll(sandbox, "ovn-ic-sbctl", IC_SB_TABLES);
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    stderr: expect.stringContaining("az1: ts2 would be deleted, but port ts2-az1 is still attached to it"),
    status: 1,
  });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toContain("(ts2)");
  const forced = await runOvnIc(sandbox, "snapshot", "restore", file, "--yes", "--force", "--json");
  expect(JSON.parse(forced.stdout)).toMatchObject({ status: "applied" });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts1\)\n$/);
});

test("restore warns about a decommissioned zone and can exclude it", async () => {
  const { sandbox, az2 } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  await az2.close();
  expect(await runOvnIc(sandbox, "az", "decommission", "az2", "--force", "--yes")).toMatchObject({
    status: 0,
  });
  const restore = (...args: string[]) => runOvnIc(sandbox, "snapshot", "restore", file, ...args);
  expect(await restore("--except=az2", "--yes")).toMatchObject({ stderr: "", status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "az2")).toEqual([]);
  expect((await restore("--except=az9", "--yes")).stderr).toContain('unknown zone "az9"\nhint: did you mean');
  const planned = await restore("--dry-run");
  expect(planned.stderr).toBe(
    "warning: az2: the zone is not in IC-SB and will be recreated with 1 route\n    hint: if the zone was decommissioned, skip it with --except az2\n" +
      "warning: az2: the controller is stopped or paused; the change cannot be fully verified\n    hint: ovn-icctl status --probe\n",
  );
  expect(planned.status).toBe(2);
  expect(await restore("--yes")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "az2")).toHaveLength(1);
});

test("restore recovers lost IC databases without --force, although a zone has an unrelated error", async () => {
  const { sandbox, az1, az2, nbctl, settled } = await startTwoZones();
  const file = join(createTempDirectory(), "a.snap");
  await nbctl("az1", "lr-route-add", "lr1", "10.9.0.0/16", "169.254.100.2");
  await settled();
  await runOvnIc(sandbox, "snapshot", "save", file);
  const restore = async () => {
    const { status, stderr } = await runOvnIc(sandbox, "snapshot", "restore", file, "--yes");
    expect(status, stderr).toBe(0);
    expect(await runOvnIc(sandbox, "doctor", "--check=IC0211")).toMatchObject({ status: 0 });
    expect(await listAdvertisedRoutes(sandbox, "az2")).toHaveLength(1);
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1);
  };
  await destroyAll(sandbox, "ovn-ic-nbctl", IC_NB_TABLES);
  await restore();
  await settled();
  await Promise.all([az1.close(), az2.close()]);
  await destroyAll(sandbox, "ovn-ic-sbctl", IC_SB_TABLES);
  await restore();
  await destroyAll(sandbox, "ovn-ic-nbctl", IC_NB_TABLES);
  await destroyAll(sandbox, "ovn-ic-sbctl", IC_SB_TABLES);
  await restore();
});

test("restore is verified when the controllers that a lost IC-NB had suspended resume", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  await destroyAll(sandbox, "ovn-ic-nbctl", IC_NB_TABLES);
  for (const zone of ["az1", "az2"])
    await expect
      .poll(() => nbctl(zone, "get", "NB_Global", ".", "external_ids"), { timeout: WAIT_TIMEOUT_MS })
      .toContain("interconn-problem");
  await destroyAll(sandbox, "ovn-ic-sbctl", IC_SB_TABLES);
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    stdout: expect.stringContaining("Applied and verified."),
    stderr: expect.stringContaining("warning: az1: the controller is not working"),
  });
});

test("write commands refuse a snapshot or an IC-NB of another deployment with the same names", async () => {
  const [sandbox, other] = await Promise.all([startTwoSyncedZones(), startTwoSyncedZones()]);
  const directory = createTempDirectory();
  const [file, manifest] = [join(directory, "other.snap"), join(directory, "manifest.yaml")];
  await runOvnIc(other, "snapshot", "save", file);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "unused"]);
  const restore = () => runOvnIc(sandbox, "snapshot", "restore", file, "--yes");
  const refused = { status: 1, stderr: expect.stringContaining("appears to belong to another deployment") };
  expect(await restore()).toMatchObject(refused);
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toContain("(unused)");

  writeFileSync(manifest, "version: 1\ntransit_switches: {ts5: }\n");
  for (const args of [
    ["apply", manifest],
    ["attach", "az1/lr1", "ts1", "--tag=red"],
  ])
    expect(await runOvnIc(sandbox, ...args, "--yes", `--ic-nb-db=${other.icNb}`), args[0]).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/error: az1: .*another deployment/),
    });

  await destroyAll(sandbox, "ovn-ic-nbctl", IC_NB_TABLES);
  await destroyAll(sandbox, "ovn-ic-sbctl", IC_SB_TABLES);
  expect(await restore()).toMatchObject(refused);
});
