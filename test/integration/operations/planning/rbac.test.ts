/** Tests the RBAC functions on bare servers. The tests of `ovn-icctl rbac` add controllers and clusters. */
import { readFileSync } from "node:fs";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { makeCertificates, startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { OWNER_COLUMN, ZONE_ROLE } from "#core/model/rbac/index";
import type { ChangeOptions, ChangeResult } from "#operations/pipeline/index";
import type { RbacPlan } from "#operations/rbac/change";
import { IcDatabase } from "#operations/rbac/database";
import { disableRbac } from "#operations/rbac/disable";
import type { EnableRbacSpec } from "#operations/rbac/enable";
import { enableRbac } from "#operations/rbac/enable";
import { readRbacStatus } from "#operations/rbac/status";
import { readZoneAccess } from "#operations/rbac/zones";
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

const STOCK: Record<"nb" | "icNb" | "icSb", OvsSchema> = JSON.parse(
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
