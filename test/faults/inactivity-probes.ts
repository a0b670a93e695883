/**
 * Adds TCP remotes that use inactivity probes. TCP is needed because ovsdb-server does not probe unix
 * sockets.
 */
import { runProgram } from "#client/src/testing/programs";
import { GLOBAL_TABLES, getSchemaName, toDatabaseName } from "../harness/databases/names.ts";
import type { FaultDatabaseId, FaultDeployment } from "../harness/faults/fault-deployment.ts";
import { waitUntil } from "../harness/wait.ts";

/**
 * The default inactivity probe interval in ovsdb-server. After sending a probe, the server waits for the same
 * interval to receive a reply.
 */
export const DEFAULT_PROBE_MS = 5000;

const toTarget = (address: string) => `ptcp:0:${address}`;

/** Listens on each IP address, with the probes disabled. Returns the remotes by address. */
export async function addTcpRemotes(
  deployment: FaultDeployment,
  database: FaultDatabaseId,
  addresses: readonly string[],
): Promise<Map<string, string>> {
  const table = GLOBAL_TABLES[toDatabaseName(database)];
  const remotes = new Map<string, string>();
  for (const address of addresses) {
    const row = { target: toTarget(address), inactivity_probe: 0 };
    await deployment.transact(database, [
      { op: "insert", table: "Connection", row, "uuid-name": "c" },
      { op: "mutate", table, where: [], mutations: [["connections", "insert", ["named-uuid", "c"]]] },
    ]);
  }
  const control = deployment.file(database).replace(/db$/, "ctl");
  const remote = `db:${getSchemaName(database)},${table},connections`;
  await runProgram("ovs-appctl", ["-t", control, "ovsdb-server/add-remote", remote]);
  for (const address of addresses)
    await waitUntil(async () => {
      const where = [["target", "==", toTarget(address)]];
      const select = { op: "select", table: "Connection", where, columns: ["status"] };
      const [result] = await deployment.transact(database, [select]);
      const port = /"bound_port","(\d+)"/.exec(JSON.stringify(result))?.[1];
      if (port !== undefined) remotes.set(address, `tcp:${address}:${port}`);
      return port !== undefined;
    }, `${database} listens on ${address}`);
  return remotes;
}

/** Sets the probe interval of the connections to one address of `addTcpRemotes`. 0 disables the probes. */
export async function setProbeInterval(
  deployment: FaultDeployment,
  databases: readonly FaultDatabaseId[],
  address: string,
  probe: number,
): Promise<void> {
  const where = [["target", "==", toTarget(address)]];
  for (const database of databases)
    await deployment.transact(database, [
      { op: "update", table: "Connection", where, row: { inactivity_probe: probe } },
    ]);
}
