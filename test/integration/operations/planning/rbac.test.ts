/** Tests the RBAC functions on bare servers. The tests of `ovn-icctl rbac` add controllers. */
import { readFileSync } from "node:fs";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { makeCertificates, startCluster, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { extendSchema, OWNER_COLUMN, ZONE_ROLE } from "#core/model/rbac/index";
import { CONTROLLER_MODE_KEY } from "#core/schema/keys/index";
import type { ChangeOptions, ChangeResult } from "#operations/pipeline/index";
import type { RbacPlan } from "#operations/rbac/change";
import { IcDatabase } from "#operations/rbac/database";
import { disableRbac } from "#operations/rbac/disable";
import type { EnableRbacSpec } from "#operations/rbac/enable";
import { enableRbac } from "#operations/rbac/enable";
import { readRbacStatus } from "#operations/rbac/status";
import { readOwnerSupport, readZoneAccess } from "#operations/rbac/zones";
import { chooseRestrictedPorts, formatTlsArgs } from "#sandbox/rbac";
import {
  getSelectedRows,
  insert,
  namedUuid,
  ovsdbMap,
  selectAll,
  transact,
} from "#test/harness/databases/transact";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const STOCK: Record<"nb" | "sb" | "icNb" | "icSb", OvsSchema> = JSON.parse(
  readFileSync("test/harness/schemas/26.09.0.json", "utf8"),
);
const VERIFIED = { status: "applied", verification: { result: "verified" } };
const FORCED_DRY_RUN = { dryRun: true, force: true };

async function startServer(schema: OvsSchema, extraArgs: string[] = []) {
  const server = await startStandalone({ schema, extraArgs });
  onTestFinished(() => server.stop());
  // A conversion closes the connections, so each transaction has its own.
  const run = async (...operations: JsonValue[]) => {
    const client = await OvsdbClient.connect({ remotes: server.remote, database: schema.name });
    return transact(client, operations).finally(() => client.close());
  };
  return { endpoint: { remotes: server.remote, tls: {} }, run };
}

/** Starts IC databases with a route of az1 and of az2, and an NB for az1, which runs this project's controller. */
async function startDeployment() {
  const tls = await makeCertificates(createTempDirectory());
  const keys = formatTlsArgs({ privateKey: tls.serverKey, certificate: tls.serverCert, caCert: tls.ca });
  const [icNb, icSb, nb, ports] = await Promise.all([
    startServer(STOCK.icNb, ["--remote=db:OVN_IC_Northbound,IC_NB_Global,connections", ...keys]),
    startServer(STOCK.icSb, ["--remote=db:OVN_IC_Southbound,IC_SB_Global,connections", ...keys]),
    startServer(STOCK.nb),
    chooseRestrictedPorts(),
  ]);
  await nb.run(
    insert("NB_Global", "global", { name: "az1", external_ids: ovsdbMap({ "interconn-nb": "uuid" }) }),
  );
  await icSb.run(
    ...["az1", "az2"].flatMap((name) => [
      insert("Availability_Zone", name, { name }),
      insert("Route", `${name}_route`, {
        availability_zone: namedUuid(name),
        origin: "static",
        ip_prefix: name,
      }),
    ]),
    insert("Encap", "encap", { type: "geneve", ip: "192.0.2.1", gateway_name: "gw1" }),
    insert("Gateway", "gw1", {
      name: "gw1",
      availability_zone: namedUuid("az1"),
      encaps: namedUuid("encap"),
    }),
  );
  const zones = [{ name: "az1", nb: nb.endpoint, sb: null }];
  const connection = { endpoints: { icNb: icNb.endpoint, icSb: icSb.endpoint, zones }, timeout: 30_000 };
  const files = new Map<string, string>();
  const spec: EnableRbacSpec = {
    icNbListen: `pssl:${ports.icNb}:127.0.0.1`,
    icSbListen: `pssl:${ports.icSb}:127.0.0.1`,
    schemas: {
      locate: (name) => name,
      read: (path) => files.get(path) ?? null,
      write: (path, text) => void files.set(path, text),
    },
  };
  const enable = (changes: Partial<EnableRbacSpec> = {}, options: ChangeOptions<RbacPlan> = {}) =>
    enableRbac(connection, { ...spec, ...changes }, options);
  const listOwners = async (table: string) =>
    getSelectedRows((await icSb.run(selectAll(table)))[0])
      .map((row) => row[OWNER_COLUMN])
      .sort();
  return { icNb, icSb, nb, tls, ports, connection, files, spec, enable, listOwners };
}

const listSteps = ({ plan }: ChangeResult<RbacPlan>) =>
  plan.steps.map(({ database, action }) => `${database.label} ${action}`);
const updateAll = (table: string, row: Record<string, JsonValue>) => ({
  op: "update",
  table,
  where: [],
  row,
});

test("enable opens the listeners last, and disable closes them first", async () => {
  const { connection, tls, ports, spec, enable, listOwners } = await startDeployment();
  expect(await readRbacStatus(connection)).toMatchObject({ state: "disabled", findings: [], listeners: [] });
  const enabled = await enable();
  expect(enabled).toMatchObject(VERIFIED);
  expect(listSteps(enabled)).toEqual([
    ...["IC-NB write-schema", "IC-SB write-schema"],
    ...["IC-NB convert", "IC-NB role", "IC-NB option"],
    ...["IC-SB convert", "IC-SB role", "IC-SB option", "IC-SB owners"],
    ...["IC-NB listener", "IC-SB listener"],
  ]);
  // The controller of az2 is unknown, so its route gets no owner.
  expect([await listOwners("Route"), await listOwners("Encap")]).toEqual([["", "az1"], ["az1"]]);
  expect(await readRbacStatus(connection)).toMatchObject({
    state: "enabled",
    listeners: [spec.icNbListen, spec.icSbListen].map((target) => ({
      target,
      role: ZONE_ROLE,
      restricted: true,
    })),
    zones: [
      { name: "az1", rowsWithoutOwner: 0 },
      { name: "az2", rowsWithoutOwner: 1, connection: "unknown", reason: "its NB is not configured" },
    ],
  });
  expect(await enable({}, { dryRun: true })).toMatchObject({ ...VERIFIED, status: "unchanged" });

  const icSb = {
    remotes: `ssl:127.0.0.1:${ports.icSb}`,
    tls: { privateKey: tls.clientKey, certificate: tls.clientCert, caCert: tls.ca },
  };
  const restricted = { ...connection, endpoints: { ...connection.endpoints, icSb } };
  expect(await new IcDatabase("icSb", restricted).isRestricted()).toBe(true);
  await expect(disableRbac(restricted)).rejects.toThrow(`${icSb.remotes} is a restricted listener for zones`);

  const disabled = await disableRbac(connection, { force: true });
  expect(disabled).toMatchObject(VERIFIED);
  expect(listSteps(disabled)).toEqual(
    ["listener", "option", "convert"].flatMap((action) => [`IC-NB ${action}`, `IC-SB ${action}`]),
  );
  expect(await readRbacStatus(connection)).toMatchObject({ state: "disabled", listeners: [] });
});

test("status reports each kind of drift and a loss, and enable repairs them", async () => {
  const { icNb, icSb, connection, spec, enable, listOwners } = await startDeployment();
  await enable();
  await icNb.run(updateAll("IC_NB_Global", { options: ovsdbMap({}) }));
  await icSb.run(updateAll("RBAC_Permission", { update: "name" }));
  expect(await readRbacStatus(connection)).toMatchObject({
    state: "drifted",
    findings: [
      "IC-NB: RBAC is not recorded as enabled, so its loss would not be detected",
      `IC-SB: the role ${ZONE_ROLE} is missing or differs from the policy`,
    ],
  });
  expect(listSteps(await enable())).toEqual(["IC-NB option", "IC-SB role"]);

  await new IcDatabase("icSb", connection).convert(STOCK.icSb);
  expect(await readRbacStatus(connection)).toMatchObject({
    state: "lost",
    findings: [
      "IC-SB: the schema no longer has the RBAC tables",
      `IC-SB: listener ${spec.icSbListen} no longer has the role ${ZONE_ROLE}`,
    ],
    listeners: [{ restricted: true }, { restricted: false }],
    zones: [{ connection: "unrestricted" }, { connection: "unrestricted" }],
  });
  expect(await enable()).toMatchObject(VERIFIED);
  // The repair restricts the listener's clients, so az2 could no longer set the owner itself.
  expect(await listOwners("Route")).toEqual(["az1", "az2"]);
});

test("disable has an error for a zone that reports a restricted connection", async () => {
  const { nb, connection, enable } = await startDeployment();
  await enable();
  const report = async (value: string) => {
    await nb.run(updateAll("NB_Global", { options: ovsdbMap({ "ovn-ic-rbac-restricted": value }) }));
    const [access] = await readZoneAccess(["az1"], connection);
    const { plan } = await disableRbac(connection, FORCED_DRY_RUN);
    return [access?.connection, plan.errors.flatMap(({ zone }) => zone ?? [])];
  };
  expect(await report("true")).toEqual(["restricted", ["az1"]]);
  expect(await report("false")).toEqual(["unrestricted", []]);
  expect(await report("")).toEqual(["unknown", []]);
});

test("enable refuses unsuitable listeners and a newer schema file", async () => {
  const { icSb, files, spec, enable } = await startDeployment();
  await expect(enable({ icSbListen: "ptcp:6656" })).rejects.toThrow('invalid listener "ptcp:6656"');
  await expect(enable({ icSbListen: spec.icNbListen })).rejects.toThrow("need different ports");
  await icSb.run(
    insert("Connection", "listener", { target: spec.icSbListen }),
    insert("IC_SB_Global", "global", { connections: namedUuid("listener") }),
  );
  const { plan } = await enable({}, FORCED_DRY_RUN);
  expect(plan.errors).toMatchObject([
    { text: expect.stringContaining(`${spec.icSbListen} is an existing listener`) },
  ]);
  expect(plan.steps.at(-1)?.description).toBe(
    `restrict listener ${spec.icSbListen}; its clients are disconnected`,
  );
  await expect(enable({ icNbListen: spec.icSbListen })).rejects.toThrow("is already in use");

  files.set("ovn-ic-nb-rbac.ovsschema", JSON.stringify({ ...STOCK.icNb, version: "99.0.0" }));
  await expect(enable()).rejects.toMatchObject({
    message: expect.stringContaining("ovn-ic-nb-rbac.ovsschema has 99.0.0"),
    hints: [expect.stringContaining("lacks the RBAC tables"), expect.any(String)],
  });
});

test("disable cannot rule out a restricted zone on a cluster, unless the zone reports its connection", async () => {
  const cluster = await startCluster({ schema: extendSchema(STOCK.icSb), size: 1 });
  onTestFinished(() => cluster.stop());
  const [icNb, nb] = await Promise.all([startServer(STOCK.icNb), startServer(STOCK.nb)]);
  const icSb = { remotes: cluster.remotes, tls: {} };
  const zones = [{ name: "az1", nb: nb.endpoint, sb: null }];
  const connection = { endpoints: { icNb: icNb.endpoint, icSb, zones }, timeout: 30_000 };
  const client = await OvsdbClient.connect({ remotes: cluster.remotes, database: cluster.database });
  onTestFinished(() => client.close());
  const listErrors = async () =>
    (await disableRbac(connection, FORCED_DRY_RUN)).plan.errors.map(({ zone, text }) => `${zone}: ${text}`);
  const describeDoubt = (zone: string, reason: string) =>
    `${zone}: the controller may use a restricted listener (${reason}), and clustered servers do not report their clients`;

  await transact(
    client,
    ["az1", "az2"].map((name) => insert("Availability_Zone", name, { name })),
  );
  expect(await listErrors()).toEqual([]);
  await transact(client, [
    insert("Connection", "listener", { target: "pssl:6656", role: ZONE_ROLE }),
    insert("IC_SB_Global", "global", { connections: namedUuid("listener") }),
  ]);
  await nb.run(insert("NB_Global", "global", { name: "az1" }));
  const az2 = describeDoubt("az2", "its NB is not configured");
  expect(await listErrors()).toEqual([describeDoubt("az1", "not reported by its controller"), az2]);
  await nb.run(updateAll("NB_Global", { options: ovsdbMap({ "ovn-ic-rbac-restricted": "false" }) }));
  expect(await listErrors()).toEqual([az2]);
});

/** Starts IC databases that have the RBAC tables only in IC-SB. They do not open the listeners in their rows. */
async function startWithoutListeners() {
  const [icNb, icSb, nb] = await Promise.all([
    startServer(STOCK.icNb),
    startServer(extendSchema(STOCK.icSb)),
    startServer(STOCK.nb),
  ]);
  await nb.run(insert("NB_Global", "global", { name: "az1" }));
  const zones = [{ name: "az1", nb: nb.endpoint, sb: null }];
  const connection = { endpoints: { icNb: icNb.endpoint, icSb: icSb.endpoint, zones }, timeout: 30_000 };
  return { icNb, icSb, nb, connection };
}

test("disable removes only the zones' listeners, and has an error for one that has clients", async () => {
  const { icSb, connection } = await startWithoutListeners();
  const listeners = {
    admin: { target: "pssl:1", is_connected: true },
    busy: { target: "pssl:2", is_connected: true, role: ZONE_ROLE },
    marked: { target: "pssl:3", external_ids: ovsdbMap({ "ovn-ic-rbac": "true" }) },
  };
  await icSb.run(
    ...Object.entries(listeners).map(([name, row]) => insert("Connection", name, row)),
    insert("IC_SB_Global", "global", { connections: ["set", Object.keys(listeners).map(namedUuid)] }),
    insert("Availability_Zone", "az2", { name: "az2" }),
  );
  const { plan } = await disableRbac(connection, FORCED_DRY_RUN);
  expect(plan.steps.map(({ description }) => description)).toEqual([
    "remove listener pssl:2",
    "remove listener pssl:3",
    expect.stringContaining("restore the stock schema"),
  ]);
  expect(plan.errors).toMatchObject([{ text: "IC-SB: pssl:2 has clients, which would be disconnected" }]);
});

test("status reports a database without RBAC, and the rows that a restricted zone cannot change", async () => {
  const { icSb, nb, connection } = await startWithoutListeners();
  const addRoute = (zone: string, ip_prefix: string, owner = "") =>
    insert("Route", `route${ip_prefix}`, {
      availability_zone: namedUuid(zone),
      origin: "static",
      ip_prefix,
      [OWNER_COLUMN]: owner,
    });
  await icSb.run(
    ...["az1", "az2"].map((name) => insert("Availability_Zone", name, { name })),
    ...[addRoute("az1", "1"), addRoute("az1", "2"), addRoute("az1", "3", "az1"), addRoute("az2", "4")],
  );
  await nb.run(updateAll("NB_Global", { options: ovsdbMap({ "ovn-ic-rbac-restricted": "true" }) }));
  const { state, findings, zones } = await readRbacStatus(connection);
  expect(state).toBe("drifted");
  expect(findings.filter((text) => !text.startsWith("IC-SB"))).toEqual([
    "IC-NB: RBAC is not enabled",
    "zone az1 cannot change or delete 2 rows without an owner",
  ]);
  // The report of az1 is discarded, because its controller cannot be tested without its SB.
  expect(zones).toMatchObject([
    { rowsWithoutOwner: 2, connection: "unknown", reason: expect.stringMatching(/^its controller /) },
    { rowsWithoutOwner: 1, connection: "unknown", reason: "its NB is not configured" },
  ]);
});

test("a zone supports owners only if its NB has the mark of this project's controller", async () => {
  const { nb, connection } = await startWithoutListeners();
  expect(await readOwnerSupport(connection)).toEqual(new Map([["az1", false]]));
  await nb.run(updateAll("NB_Global", { external_ids: ovsdbMap({ "interconn-nb": "uuid" }) }));
  expect(await readOwnerSupport(connection)).toEqual(new Map([["az1", true]]));

  const zones = [{ name: "az1", nb: { remotes: `${nb.endpoint.remotes}.closed`, tls: {} }, sb: null }];
  const unreachable = { ...connection, endpoints: { ...connection.endpoints, zones } };
  expect(await readOwnerSupport(unreachable)).toEqual(new Map());
  expect(await readZoneAccess(["az1"], unreachable)).toMatchObject([{ reason: "cannot read its NB" }]);
});

test("a rejected transaction and an unreachable server are reported with the database", async () => {
  const { icNb, connection } = await startWithoutListeners();
  await expect(new IcDatabase("icSb", connection).commit([{ op: "abort" }])).rejects.toThrow(
    "cannot write to IC-SB: aborted",
  );
  const endpoints = {
    ...connection.endpoints,
    icNb: { remotes: `${icNb.endpoint.remotes}.closed`, tls: {} },
  };
  await expect(readRbacStatus({ ...connection, endpoints })).rejects.toMatchObject({
    message: expect.stringMatching(/^cannot read IC-NB: /),
    code: "unreachable",
  });
});

test("enable refuses to restrict the listener that it connects through, and keeps another unrestricted one", async () => {
  const { icSb, tls, ports, connection, spec, enable } = await startDeployment();
  await icSb.run(
    insert("Connection", "own", { target: spec.icSbListen }),
    insert("Connection", "other", { target: "ptcp:0:127.0.0.1" }),
    insert("IC_SB_Global", "global", { connections: ["set", ["own", "other"].map(namedUuid)] }),
  );
  const { plan } = await enable({}, FORCED_DRY_RUN);
  expect(plan.steps.filter(({ description }) => description.startsWith("restrict"))).toHaveLength(1);
  const own = {
    remotes: `ssl:127.0.0.1:${ports.icSb}`,
    tls: { privateKey: tls.clientKey, certificate: tls.clientCert, caCert: tls.ca },
  };
  await expect(
    enableRbac({ ...connection, endpoints: { ...connection.endpoints, icSb: own } }, spec),
  ).rejects.toThrow("this command uses it to connect to IC-SB");
});

test("enable replaces an outdated schema file, and fails verification if that file does not change", async () => {
  const { spec, enable } = await startDeployment();
  const { plan, verification } = await enable({ schemas: { ...spec.schemas, read: () => "{}" } });
  expect(plan.steps[0]?.description).toMatch(/^replace ovn-ic-nb-rbac.ovsschema /);
  expect(verification).toMatchObject({
    result: "failed",
    findings: ["IC-NB", "IC-SB"].map((label) => ({
      text: expect.stringContaining(`${label}: this step is still needed: replace`),
    })),
  });
});

test("status discards the report of a zone whose controller is stopped, unless it runs from cron", async () => {
  const { icSb, nb, connection } = await startWithoutListeners();
  const sb = await startServer(STOCK.sb);
  await icSb.run(insert("Availability_Zone", "az1", { name: "az1" }));
  const zones = [{ name: "az1", nb: nb.endpoint, sb: sb.endpoint }];
  const readZone = async (external_ids: Record<string, string>) => {
    const options = ovsdbMap({ "ovn-ic-rbac-restricted": "true" });
    await nb.run(updateAll("NB_Global", { options, external_ids: ovsdbMap(external_ids) }));
    const status = await readRbacStatus({ ...connection, endpoints: { ...connection.endpoints, zones } });
    return { ...status.zones[0], findings: status.findings.filter((text) => text.includes("az1")) };
  };
  const ownController = { "interconn-nb": "uuid" };
  expect(await readZone(ownController)).toMatchObject({
    connection: "unknown",
    reason: "it does not synchronize",
    findings: [expect.stringContaining("stopped")],
  });
  const cron = { [CONTROLLER_MODE_KEY.name]: "cron" };
  expect(await readZone({ ...ownController, ...cron })).toMatchObject({
    connection: "restricted",
    findings: [],
  });
  expect(await readZone(cron)).toMatchObject({ connection: "unknown", reason: "it runs OVN's controller" });
});
