import { join } from "node:path";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import {
  attachToSwitch,
  listAdvertisedRoutes,
  selectRows,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

test("restore preserves UUIDs and tunnel keys and never lowers the sequence number", async () => {
  const { sandbox } = await startTwoZones({}, { schemas: writeNewestSchemas() });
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
  await ask(3);
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts7"]);
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--dry-run")).toMatchObject({ status: 2 });
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    status: 0,
    stderr: "",
  });
  expect(await switches()).toBe(before);
  expect(await asked()).toEqual([[8]]);
  await ask(9);
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toMatchObject({
    stdout: "No changes.\n",
  });
  expect(await asked()).toEqual([[9]]);
});

test("restore keeps a newer transit switch while a zone has ports on it", async () => {
  const { sandbox, settled } = await startTwoZones();
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  await attachToSwitch(sandbox, "az1", 1, "ts2");
  await settled();
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes")).toEqual({
    stdout: "",
    stderr:
      "ovn-icctl snapshot restore: ts2 is not in the snapshot, but az1 has ports on it; use --force to delete it\n",
    status: 1,
  });
  expect(await runOvnIc(sandbox, "snapshot", "restore", file, "--yes", "--force")).toMatchObject({
    status: 0,
  });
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
    "ovn-icctl snapshot restore: deleted zone az2 will be recreated with 1 route, which other zones will learn; use --except az2 to skip it\n",
  );
  expect(planned.status).toBe(2);
  expect(await restore("--yes")).toMatchObject({ status: 0 });
  expect(await listAdvertisedRoutes(sandbox, "az2")).toHaveLength(1);
});
