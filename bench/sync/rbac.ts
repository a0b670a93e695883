/** Controller variants that connect to the IC databases over TLS, with and without RBAC. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OvsSchema } from "ovsdb-client-ts";
import { ovsdbClient, runProgram, transact } from "#client/src/testing/programs";
import { extendSchema, OWNER_COLUMN } from "#core/model/rbac/index";
import { getCredentials } from "#sandbox/directory";
import { buildRbacOperations, chooseRestrictedPorts, createCertificates, formatTlsArgs } from "#sandbox/rbac";
import { GLOBAL_TABLES, SCHEMA_FILES } from "#test/harness/databases/names";
import type { ControllerVariant } from "./controller-process.ts";
import type { Servers } from "./databases.ts";
import type { Dataset } from "./dataset.ts";
import { LOCAL_ZONE_NAME, makeUuid, remoteZoneName } from "./dataset.ts";
import { RBAC_VARIANT_NAME } from "./variant-names.ts";

/** Returns two copies of a variant that use TLS for the IC databases. Only the first is restricted by RBAC. */
export async function createRbacVariants(base: ControllerVariant): Promise<ControllerVariant[]> {
  const [icDir, dir] = [mkdtempSync("/tmp/ov-bench-"), mkdtempSync("/tmp/ov-bench-")];
  process.once("exit", () => {
    for (const path of [icDir, dir]) rmSync(path, { recursive: true });
  });
  await createCertificates(icDir, [{ name: LOCAL_ZONE_NAME, dir }], (args) => runProgram("openssl", args));
  const ports = await chooseRestrictedPorts();

  const prepare = async (servers: Servers, dataset: Dataset, hasRbac: boolean) => {
    for (const name of ["icNb", "icSb"] as const) {
      const server = servers[name];
      const fileName = `${SCHEMA_FILES[name]}.ovsschema`;
      const stock: OvsSchema = JSON.parse(readFileSync(join(base.schemas, fileName), "utf8"));
      // Both variants convert the database, so that the servers start the run in the same state.
      const schema = hasRbac ? extendSchema(stock) : stock;
      writeFileSync(join(icDir, fileName), JSON.stringify(schema));
      await ovsdbClient("convert", server.remote, join(icDir, fileName));
      const table = GLOBAL_TABLES[name];
      const rbac = [
        ...buildRbacOperations(schema, table, ports[name]),
        ...(name === "icSb" ? stampOwners(dataset) : []),
      ];
      await transact(server.remote, schema.name, { op: "insert", table, row: {} }, ...(hasRbac ? rbac : []));
      const listener = hasRbac ? `db:${schema.name},${table},connections` : `pssl:${ports[name]}:127.0.0.1`;
      await server.appctl("ovsdb-server/add-remote", listener);
    }
  };

  return [true, false].map((hasRbac) => ({
    ...base,
    name: hasRbac ? RBAC_VARIANT_NAME : "TLS only",
    serverArgs: formatTlsArgs(getCredentials(icDir, icDir)),
    prepare: (servers, dataset) => prepare(servers, dataset, hasRbac),
    command(servers, directory) {
      const { args, ...rest } = base.command(servers, directory);
      const remotes = [`--ic-nb-db=ssl:127.0.0.1:${ports.icNb}`, `--ic-sb-db=ssl:127.0.0.1:${ports.icSb}`];
      return { ...rest, args: [...args, ...remotes, ...formatTlsArgs(getCredentials(dir, icDir))] };
    },
  }));
}

/** Returns the operations that record the owner of the remote zones' rows. */
function stampOwners({ otherZones }: Dataset): object[] {
  return Array.from({ length: otherZones }, (_, zone) =>
    ["Gateway", "Port_Binding", "Route"].map((table) => ({
      op: "update",
      table,
      where: [["availability_zone", "==", ["uuid", makeUuid("zone", zone)]]],
      row: { [OWNER_COLUMN]: remoteZoneName(zone) },
    })),
  ).flat();
}
