// Converts a running NB to a schema with a new column and a new enumeration value. No ovn-northd reads the rows.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { traceTraffic } from "#analysis/reachability/index";
import { ConnectionPool } from "#core/connection/connection-pool";
import {
  LiveDeployment,
  needInterconnection,
  readDatabaseFiles,
  readDeployment,
  readDumps,
} from "#deployment/reader/index";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { addPolicies } from "#test/harness/analysis/fixture-mutations";
import { transact } from "#test/harness/databases/transact";
import { WAIT_TIMEOUT_MS as timeout, waitUntil } from "#test/harness/wait";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";

/** Starts a server with the rows of a dump. */
async function serve(dump: DumpResult) {
  if (!isDatabaseDump(dump)) throw new Error(dump.reason);
  const schema = JSON.parse(JSON.stringify(dump.schema));
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const client = await OvsdbClient.connect({ remotes: server.remote, database: server.database });
  onTestFinished(() => client.close());
  const insert = (table: string, { _uuid, ...row }: JsonObject): JsonValue => ({
    op: "insert",
    table,
    uuid: Array.isArray(_uuid) ? String(_uuid[1]) : "",
    row,
  });
  await transact(
    client,
    Object.entries(dump.tables).flatMap(([table, rows]) =>
      rows.filter(isJsonObject).map((row) => insert(table, row)),
    ),
  );
  return { server, client, schema, endpoint: { remotes: server.remote, tls: {} } };
}

/** Returns the verdict from vm1 to vm2, and the findings about the schema. */
function summarize(state: DeploymentState): string {
  const checks = DOCTOR_CHECKS.filter(({ code }) => code === "IC0911" || code === "IC0915");
  const { verdict } = traceTraffic(state, { source: "vm1", target: "vm2" });
  return [verdict, ...runChecks(state, checks).findings.map(({ id }) => id)].join(" ");
}

test("a new column and a new action are unknown in every source of a deployment", async () => {
  const fixture = createDeploymentWithVms();
  addPolicies(1, { match: "ip4", action: "allow" })(fixture);
  const { dumps } = fixture;
  const [icNb, icSb, zones] = await Promise.all([
    serve(dumps.icNb),
    serve(dumps.icSb),
    Promise.all(
      dumps.zones.map(async ({ name, nb, sb }) => ({ name, nb: await serve(nb), sb: await serve(sb) })),
    ),
  ]);
  const endpoints = {
    icNb: icNb.endpoint,
    icSb: icSb.endpoint,
    zones: zones.map(({ name, nb, sb }) => ({ name, nb: nb.endpoint, sb: sb.endpoint })),
  };
  const source = { endpoints, timeout, liveness: "none" } as const;
  const files = [icNb, icSb, ...zones.flatMap(({ nb, sb }) => [nb, sb])].flatMap(({ server: { dir } }) =>
    readdirSync(dir).flatMap((name) => (name.endsWith(".db") ? join(dir, name) : [])),
  );
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  const live = new LiveDeployment(pool.openAll(endpoints), needInterconnection(), { pool, timeout });
  await Promise.all(live.replicas.databases.map((database) => database.load(pool, timeout)));
  const expectEverywhere = async (expected: string) => {
    const snapshot = await readSnapshot(
      await writeSnapshot(await readDumps(source), new Date().toISOString()),
    );
    for (const own of [source, snapshot, await readDatabaseFiles(files)])
      expect(summarize(await readDeployment(own, needInterconnection()))).toBe(expected);
    await waitUntil(async () => summarize(await live.read()) === expected, `the replicas show ${expected}`);
  };
  await expectEverywhere("reachable");

  const { client, schema } = zones[0]?.nb ?? expect.unreachable();
  const { columns } = schema.tables.Logical_Router_Policy;
  columns.action.type.key.enum[1].push("teleport");
  columns.hours = { type: { key: "integer", min: 0, max: "unlimited" } };
  await client.session.request("convert", [schema.name, { ...schema, version: "99.0.0" }]);
  const update = async (row: JsonObject) => {
    await using writer = await OvsdbClient.connect({
      remotes: endpoints.zones[0]?.nb.remotes ?? "",
      database: schema.name,
    });
    await transact(writer, [{ op: "update", table: "Logical_Router_Policy", where: [], row }]);
  };
  await expectEverywhere("reachable");

  await update({ hours: ["set", [8, 9]] });
  await expectEverywhere("unknown IC0915:az1/OVN_Northbound/Logical_Router_Policy/hours");
  await update({ hours: ["set", []] });
  await expectEverywhere("reachable");
  await update({ action: "teleport" });
  await expectEverywhere("unknown");
});
