/** Saves the IC databases, replaces their files with empty ones, and restores them. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { OvsSchema, OvsTable } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { extendSchema, reduceSchema } from "#core/model/rbac/index";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import type { Sandbox } from "#sandbox/index";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { runOrThrow } from "#test/harness/programs/process";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { expectEventually } from "#test/harness/wait";
import {
  attachToSwitch,
  createTestController,
  listAdvertisedRoutes,
  listLearnedRoutes,
  startTwoSyncedZones,
  startTwoZones,
} from "#test/harness/zones/zones";

type IcSchemas = Readonly<Record<"icNb" | "icSb", OvsSchema>>;

const DATABASES = [
  ["icNb", "nb"],
  ["icSb", "sb"],
] as const;

function writeSchemas(schemas: IcSchemas): string {
  const directory = writeNewestSchemas();
  for (const [database, suffix] of DATABASES)
    writeFileSync(join(directory, `ovn-ic-${suffix}.ovsschema`), JSON.stringify(schemas[database]));
  return directory;
}

async function recreateDatabases(sandbox: Sandbox, schemas: IcSchemas): Promise<void> {
  const directory = writeSchemas(schemas);
  for (const [, suffix] of DATABASES) {
    const server = sandbox.processes.get(`ic-${suffix}`);
    const file = join(sandbox.layout.icDir, `ovn_ic_${suffix}_db.db`);
    await server?.stop();
    rmSync(file);
    await runOrThrow(["ovsdb-tool", "create", file, join(directory, `ovn-ic-${suffix}.ovsschema`)]);
    await server?.start();
  }
}

async function convertDatabases(sandbox: Sandbox, schemas: IcSchemas): Promise<void> {
  const directory = writeSchemas(schemas);
  for (const [database, suffix] of DATABASES) {
    const schemaFile = join(directory, `ovn-ic-${suffix}.ovsschema`);
    await runOrThrow(["ovsdb-client", "convert", sandbox[database], schemaFile]);
  }
}

/**
 * Returns the output of `ovsdb-client dump` for both databases, without the status of the listeners and the UUIDs
 * of the global rows.
 */
async function dumpDatabases(sandbox: Sandbox): Promise<unknown[]> {
  const dump = (remote: string) => runOrThrow(["ovsdb-client", "dump", "--format=json", remote]);
  const lines = (await Promise.all([dump(sandbox.icNb), dump(sandbox.icSb)])).join("").trim().split("\n");
  return lines.map((line) => {
    const { caption, headings, data }: { caption: string; headings: string[]; data: unknown[][] } =
      JSON.parse(line);
    const isKept = (i: number) =>
      !/^(Connection table (status|is_connected)|IC_.B_Global table _uuid)$/.test(
        `${caption} ${headings[i]}`,
      );
    return {
      caption,
      headings,
      rows: data.map((row) => JSON.stringify(row.filter((_, i) => isKept(i)))).sort(),
    };
  });
}

async function save(sandbox: Sandbox) {
  const file = join(createTempDirectory(), "a.snap");
  expect(await runOvnIc(sandbox, "snapshot", "save", file)).toMatchObject({ status: 0 });
  const restore = (...args: string[]) => runOvnIc(sandbox, "snapshot", "restore", file, "--yes", ...args);
  return { file, restore, saved: await dumpDatabases(sandbox) };
}

/** Writes the same file with the tables and columns that `status` reads, as older releases did. */
async function reduceSnapshot(sandbox: Sandbox, file: string): Promise<string> {
  const { dumps, timestamp } = await readSnapshot(readFileSync(file));
  const [icNb, icSb] = [await dumpDatabase("icNb", sandbox.icNb), await dumpDatabase("icSb", sandbox.icSb)];
  writeFileSync(`${file}.old`, await writeSnapshot({ ...dumps, icNb, icSb }, timestamp));
  return `${file}.old`;
}

const transact = (remote: string, { name }: OvsSchema, operations: object[]) =>
  runOrThrow(["ovsdb-client", "transact", remote, JSON.stringify([name, ...operations])]);

test("a round trip on the oldest release restores all rows, and prints the command for an insecure listener", async () => {
  const text = readFileSync(new URL("../../../harness/schemas/22.03.8.json", import.meta.url), "utf8");
  const release: OvsSchema[] = Object.values(JSON.parse(text));
  const find = ({ name }: OvsSchema) =>
    release.find((schema) => schema.name === name) ?? expect.unreachable(name);
  const schemas = { icNb: find(SCHEMAS.icNb), icSb: find(SCHEMAS.icSb) };
  const sandbox = await startTwoSyncedZones({ schemas: writeSchemas(schemas) });
  await sandbox.run("ovn-ic-nbctl", ["set-ssl", "/keys/private.pem", "/keys/cert.pem", "/keys/ca.pem"]);
  const { restore, saved } = await save(sandbox);
  await sandbox.run("ovn-ic-sbctl", ["--inactivity-probe=7000", "set-connection", "ptcp:6646:127.0.0.1"]);
  const withListener = await save(sandbox);
  await recreateDatabases(sandbox, schemas);
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await dumpDatabases(sandbox)).toEqual(saved);

  const { status, stderr } = await withListener.restore();
  expect(stderr).toContain("IC-SB: listener ptcp:6646:127.0.0.1 is not restored");
  expect(status).toBe(6);
  const [command = ""] = /ovn-ic-sbctl .*/.exec(stderr) ?? [];
  expect(command).toContain("inactivity_probe=7000");
  await runOrThrow(["sh", "-c", command], { ...process.env, ...sandbox.env });
  expect(await withListener.restore()).toMatchObject({ status: 0, stdout: "No changes.\n" });
});

async function runCronJob(sandbox: Sandbox, zone: string): Promise<number | null> {
  return (await runOvnIc(sandbox, "sync", `--zone=${zone}`, "--cron=60", "--quiet")).status;
}

const listPorts = (sandbox: Sandbox) => sandbox.run("ovn-nbctl", ["lsp-list", "ts2"], "az2");

test.each([
  ["no rows", false],
  ["only a global row", true],
])(
  "after a restore into an IC-NB with %s, a cron zone keeps a newer switch and its port",
  async (_, isInitialized) => {
    const sandbox = await startTwoSyncedZones();
    const { restore } = await save(sandbox);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await runCronJob(sandbox, "az2");
    await attachToSwitch(sandbox, "az2", 2, "ts2");
    expect(await runCronJob(sandbox, "az2")).toBe(0);
    const ports = await listPorts(sandbox);
    await recreateDatabases(sandbox, SCHEMAS);
    if (isInitialized) await sandbox.run("ovn-ic-nbctl", ["init"]);
    const suspension = expect.stringMatching(/az2: .*suspended.* ts2/);
    expect(await restore("--dry-run")).toMatchObject({ status: 2, stderr: suspension });
    expect(await restore()).toMatchObject({ status: 6, stderr: suspension });
    expect(await runCronJob(sandbox, "az2")).toBe(1);
    expect(await listPorts(sandbox)).toBe(ports);

    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    expect(await runCronJob(sandbox, "az2")).toBe(0);
    expect(await listPorts(sandbox)).toBe(ports);
  },
);

test("restore refuses the IC databases of another deployment whose zones have the same names", async () => {
  const [sandbox, other] = await Promise.all([startTwoSyncedZones(), startTwoSyncedZones()]);
  const { restore } = await save(sandbox);
  await other.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  expect(await restore(`--ic-nb-db=${other.icNb}`, `--ic-sb-db=${other.icSb}`)).toMatchObject({ status: 1 });
  expect(await other.run("ovn-ic-nbctl", ["ts-list"])).toContain("ts2");
});

test("after a restore, running daemons keep a newer switch, and resume when it is recreated", async () => {
  const { sandbox, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  const { restore } = await save(sandbox);
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await settled();
  await attachToSwitch(sandbox, "az2", 2, "ts2");
  await settled();
  const ports = await listPorts(sandbox);
  await recreateDatabases(sandbox, SCHEMAS);
  expect(await restore()).toMatchObject({
    status: 6,
    stderr: expect.stringMatching(/az2: .*suspended.* ts2/),
  });
  expect(await listPorts(sandbox)).toBe(ports);

  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"], "az1");
  await expectEventually(
    async () => String(await listLearnedRoutes(sandbox, "az2")).includes("172.16."),
    true,
  );
  expect(await listPorts(sandbox)).toBe(ports);
});

test("after a restore, a cron zone keeps a learned route that is newer than the snapshot", async () => {
  const sandbox = await startTwoSyncedZones();
  for (const zone of ["az1", "az2"]) await runCronJob(sandbox, zone);
  const { restore } = await save(sandbox);
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9"], "az2");
  for (const zone of ["az2", "az1"]) await runCronJob(sandbox, zone);
  await recreateDatabases(sandbox, SCHEMAS);
  expect([0, 4]).toContain((await restore()).status);
  await runCronJob(sandbox, "az1");
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(2);
});

test("restore names the local sockets if the empty servers have no listeners", async () => {
  const sandbox = await startTwoSyncedZones();
  const { file } = await save(sandbox);
  await recreateDatabases(sandbox, { icNb: SCHEMAS.icNb, icSb: SCHEMAS.icSb });
  const restore = (...args: string[]) =>
    runProgram([...OVN_ICCTL_COMMAND, "snapshot", "restore", file, "--yes", ...args], {
      ...process.env,
      ...sandbox.env,
      OVN_RUNDIR: sandbox.layout.icDir,
    });
  const { status, stderr } = await restore("--ic-nb-db=tcp:127.0.0.1:1", "--ic-sb-db=tcp:127.0.0.1:1");
  expect(status).toBe(1);
  expect(stderr).toContain("Connection refused\nhint: empty servers have no listeners");
  expect(await restore(...(stderr.match(/--ic-[ns]b-db=\S+/g) ?? []))).toMatchObject({ status: 0 });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toContain("(ts1)");
});

test("a zone that is not configured and has no gateway is restored without --force", async () => {
  const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
  const route = ["transit_switch=ts1", "ip_prefix=10.0.9.0/24", "nexthop=169.254.100.9", "origin=static"];
  await sandbox.run("ovn-ic-sbctl", [
    ...["--", "--id=@zone", "create", "Availability_Zone", "name=az9"],
    ...["--", "create", "Route", "availability_zone=@zone", ...route],
  ]);
  const { restore } = await save(sandbox);
  await recreateDatabases(sandbox, SCHEMAS);
  expect(await restore()).toMatchObject({ status: 0, stderr: expect.stringContaining("IC0101") });
  expect(await sandbox.run("ovn-ic-sbctl", ["list", "Route"])).toContain("10.0.9.0/24");
});

/** Adds a root table and a non-root table that refer to `table`, and columns of `table` that refer to them. */
function addFutureTables(schema: OvsSchema, table: string): OvsSchema {
  const reference = (refTable: string, refType: "strong" | "weak") =>
    ({ type: "uuid", refTable, refType }) as const;
  const columns: OvsTable["columns"] = {
    future: { type: "string" },
    api_token: { type: "string" },
    counters: { type: { key: "string", value: "integer", min: 0, max: "unlimited" } },
    rules: { type: { key: "string", value: reference("Rule", "strong"), min: 0, max: "unlimited" } },
    policy: { type: { key: reference("Policy", "weak"), min: 0, max: 1 } },
  };
  const tables: OvsSchema["tables"] = {
    [table]: { ...schema.tables[table], columns: { ...schema.tables[table]?.columns, ...columns } },
    Rule: {
      columns: { priority: { type: "integer", mutable: false }, hits: { type: "integer", ephemeral: true } },
    },
    Policy: {
      columns: { owner: { type: { key: reference(table, "strong") } }, password: { type: "string" } },
      isRoot: true,
    },
  };
  return { name: schema.name, version: "9.0.0", tables: { ...schema.tables, ...tables } };
}

test("undeclared tables and columns are saved, compared, redacted and restored, or reported as unsupported", async () => {
  const schemas = {
    icNb: addFutureTables(SCHEMAS.icNb, "Transit_Switch"),
    icSb: addFutureTables(SCHEMAS.icSb, "Availability_Zone"),
  };
  const sandbox = await startTwoSyncedZones({ schemas: writeSchemas(schemas) });
  for (const [database, table, name] of [
    ["icNb", "Transit_Switch", "ts1"],
    ["icSb", "Availability_Zone", "az2"],
  ] as const) {
    const where = [["name", "==", name]];
    const [{ rows }] = JSON.parse(
      await transact(sandbox[database], schemas[database], [{ op: "select", table, where }]),
    );
    const row = {
      future: "kept-value",
      api_token: "hunter2",
      counters: ["map", [["a", 1]]],
      rules: ["map", [["first", ["named-uuid", "rule"]]]],
      policy: ["named-uuid", "policy"],
    };
    const reply = await transact(sandbox[database], schemas[database], [
      { op: "insert", table: "Rule", "uuid-name": "rule", row: { priority: 5 } },
      {
        op: "insert",
        table: "Policy",
        "uuid-name": "policy",
        row: { owner: rows[0]._uuid, password: "hunter2" },
      },
      { op: "update", table, where, row },
    ]);
    expect(reply).not.toContain("error");
  }
  const { file, restore, saved } = await save(sandbox);
  const oldFile = await reduceSnapshot(sandbox, file);

  await runOvnIc(sandbox, "gather", `${file}.bundle`);
  const bundle = gunzipSync(readFileSync(`${file}.bundle`)).toString();
  expect(bundle).toContain("kept-value");
  expect(bundle).not.toContain("hunter2");

  expect(await runOvnIc(sandbox, "snapshot", "restore", oldFile, "--yes")).toMatchObject({
    stdout: "No changes.\n",
    stderr: expect.stringMatching(/IC-NB: the file does not contain Policy, .*Transit_Switch\.future/),
    status: 0,
  });

  const change = { op: "update", table: "Transit_Switch", where: [], row: { future: "new" } };
  await transact(sandbox.icNb, schemas.icNb, [change]);
  expect(await runOvnIc(sandbox, "snapshot", "diff", file)).toMatchObject({
    stdout: "column changed: OVN_IC_Northbound Transit_Switch.future\n",
    status: 2,
  });
  expect(await restore()).toMatchObject({ status: 0, stdout: expect.stringContaining("kept-value") });
  expect(await dumpDatabases(sandbox)).toEqual(saved);

  await recreateDatabases(sandbox, schemas);
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await dumpDatabases(sandbox)).toEqual(saved);

  await recreateDatabases(sandbox, { icNb: SCHEMAS.icNb, icSb: schemas.icSb });
  // A controller registers its zone again before the restore.
  await transact(sandbox.icSb, schemas.icSb, [
    { op: "insert", table: "Availability_Zone", row: { name: "az2" } },
  ]);
  const { status, stderr } = await restore();
  expect(stderr).toMatch(/IC-NB: cannot restore data .* column Transit_Switch\.future.* table Policy/s);
  expect(status).toBe(6);
  const zones = await runOrThrow([
    "ovsdb-client",
    "dump",
    sandbox.icSb,
    "Availability_Zone",
    "future",
    "policy",
  ]);
  expect(zones).toMatch(/kept-value +[0-9a-f-]{36}/);

  // The hint is to upgrade the database and to restore the snapshot again.
  await recreateDatabases(sandbox, { icNb: schemas.icNb, icSb: SCHEMAS.icSb });
  expect(await restore()).toMatchObject({ status: 6 });
  await convertDatabases(sandbox, schemas);
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await dumpDatabases(sandbox)).toEqual(saved);
});

test("a restricted zone reconnects after a restore, and restore exits 2 while the zone is locked out", async () => {
  const sandbox = await startTwoSyncedZones({ rbac: true, schemas: writeNewestSchemas() });
  const { file, restore, saved } = await save(sandbox);
  const oldFile = await reduceSnapshot(sandbox, file);

  await recreateDatabases(sandbox, { icNb: reduceSchema(SCHEMAS.icNb), icSb: reduceSchema(SCHEMAS.icSb) });
  const stock = await restore();
  expect(stock.stderr).toContain("IC-SB: its schema lacks the RBAC tables");
  expect(stock.stderr).toMatch(
    /ovn-icctl rbac enable --ic-nb-listen=pssl:\d+:127.0.0.1 --ic-sb-listen=pssl:\d+/,
  );
  expect(stock.status).toBe(6);
  // Without its role, the listener would accept every write.
  expect(await sandbox.run("ovn-ic-sbctl", ["get-connection"])).toBe("");

  // `rbac enable` converts the schemas, but sets no owners for a zone whose NB it cannot read.
  expect(stock.stderr).toContain("restore the snapshot again");
  await convertDatabases(sandbox, { icNb: extendSchema(SCHEMAS.icNb), icSb: extendSchema(SCHEMAS.icSb) });
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await dumpDatabases(sandbox)).toEqual(saved);

  await recreateDatabases(sandbox, { icNb: extendSchema(SCHEMAS.icNb), icSb: extendSchema(SCHEMAS.icSb) });
  expect(await runOvnIc(sandbox, "snapshot", "restore", oldFile, "--yes")).toMatchObject({
    stderr: expect.stringContaining("IC-SB: it has no restricted listener"),
    status: 6,
  });

  await recreateDatabases(sandbox, { icNb: extendSchema(SCHEMAS.icNb), icSb: extendSchema(SCHEMAS.icSb) });
  const controller = createTestController(sandbox, "az2");
  controller.start();
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await dumpDatabases(sandbox)).toEqual(saved);
  await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.2.9"], "az2");
  await expectEventually(async () => (await listAdvertisedRoutes(sandbox, "az2")).length, 2);
  expect(controller.view.restricted).toBe(true);

  await controller.close();
  const control = join(sandbox.layout.icDir, "ovn_ic_nb_db.ctl");
  const remote = "db:OVN_IC_Northbound,IC_NB_Global,connections";
  await runOrThrow(["ovs-appctl", "-t", control, "ovsdb-server/remove-remote", remote]);
  expect(await restore()).toMatchObject({
    stderr: expect.stringMatching(/IC-NB: port \d+ on 127.0.0.1 is not open/),
    status: 6,
  });
});
