/** One ovsdb-server with all four databases, for tests that need connections but no OVN programs. */
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import { onTestFinished } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { reduceSchema } from "#core/model/rbac/index";
import type { JsonRow } from "./transact.ts";
import { getRowUuid, getSelectedRows, selectAll, transact } from "./transact.ts";

/** Connects a client that closes when the test ends. */
export async function connectTestClient(database: DatabaseName, remotes: string) {
  const client = await OvsdbClient.connect<OvsSchema>({ schema: SCHEMAS[database], remotes });
  onTestFinished(() => client.close());
  return client;
}

/** Starts a server whose databases have only their global rows. It stops when the test ends. */
export async function startCombinedServer(zone = "az1") {
  const server = await startStandalone({
    schema: SCHEMAS.nb,
    extraSchemas: [SCHEMAS.sb, SCHEMAS.icNb, reduceSchema(SCHEMAS.icSb)],
  });
  onTestFinished(() => server.stop());
  const { remote } = server;
  const run = async (database: DatabaseName, ...operations: JsonValue[]) => {
    await using client = await OvsdbClient.connect<OvsSchema>({ schema: SCHEMAS[database], remotes: remote });
    return await transact(client, operations);
  };
  /** Returns the UUID of the new row. */
  const insert = async (database: DatabaseName, table: string, row: JsonRow = {}) => {
    const [result] = await run(database, { op: "insert", table, row });
    return getRowUuid({ _uuid: result?.uuid ?? null });
  };
  const [icNbUuid] = await Promise.all([
    insert("icNb", "IC_NB_Global"),
    insert("icSb", "IC_SB_Global"),
    insert("nb", "NB_Global", { name: zone }),
  ]);
  return {
    server,
    remote,
    remotes: { nb: remote, sb: remote, icNb: remote, icSb: remote },
    icNbUuid,
    run,
    insert,
    /** Changes all rows of a table. */
    update: (database: DatabaseName, table: string, row: JsonRow) =>
      run(database, { op: "update", table, where: [], row }),
    select: async (database: DatabaseName, table: string) =>
      getSelectedRows((await run(database, selectAll(table)))[0]),
  };
}
