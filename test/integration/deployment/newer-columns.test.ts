import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { dumpDatabase } from "#deployment/reader/index";
import { insert, transact } from "#test/harness/databases/transact";
import { addColumns } from "#test/unit/operations/snapshot/ic-databases";

test.each([
  ["nb", "Logical_Router", true],
  ["icNb", "Transit_Switch", false],
] as const)("a dump of %s has a newer column of %s: %s", async (database, table, decidesForwarding) => {
  const schema = addColumns(SCHEMAS[database], table, { future: { type: "string" } });
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const client = await OvsdbClient.connect({ remotes: server.remote, database: schema.name });
  onTestFinished(() => client.close());
  await transact(client, [insert(table, "row", { name: "a", future: "x" })]);
  const row = expect.objectContaining({ future: "x" });
  expect(await dumpDatabase(database, server.remote)).toMatchObject({
    tables: { [table]: [decidesForwarding ? row : expect.not.objectContaining({ future: "x" })] },
  });
});
