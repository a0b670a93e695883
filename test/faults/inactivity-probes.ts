/**
 * Adds TCP remotes that use inactivity probes. TCP is needed because ovsdb-server does not probe unix
 * sockets.
 */
import { runProgram } from "#client/src/testing/programs";
import { GLOBAL_TABLES, getSchemaName, toDatabaseName } from "../harness/databases/names.ts";
import type { FaultDatabaseId, FaultDeployment } from "../harness/faults/fault-deployment.ts";

/**
 * The default inactivity probe interval in ovsdb-server. After sending a probe, the server waits for the same
 * interval to receive a reply.
 */
export const DEFAULT_PROBE_MS = 5000;

/** Adds a TCP remote with a probe interval of one second, and returns the remote. */
export async function addProbedRemote(
  deployment: FaultDeployment,
  database: FaultDatabaseId,
): Promise<string> {
  const table = GLOBAL_TABLES[toDatabaseName(database)];
  const row = { target: "ptcp:0:127.0.0.1", inactivity_probe: 1000 };
  const connections = ["set", [["named-uuid", "c"]]];
  await deployment.transact(database, [
    { op: "insert", table: "Connection", row, "uuid-name": "c" },
    { op: "update", table, where: [], row: { connections } },
  ]);
  const control = deployment.file(database).replace(/db$/, "ctl");
  const remote = `db:${getSchemaName(database)},${table},connections`;
  await runProgram("ovs-appctl", ["-t", control, "ovsdb-server/add-remote", remote]);
  for (;;) {
    const select = { op: "select", table: "Connection", where: [], columns: ["status"] };
    const [result] = await deployment.transact(database, [select]);
    const port = /"bound_port","(\d+)"/.exec(JSON.stringify(result))?.[1];
    if (port !== undefined) return `tcp:127.0.0.1:${port}`;
  }
}

/** Changes the probe interval for the remotes that were created by `addProbedRemote`. */
export async function setProbeInterval(
  deployment: FaultDeployment,
  databases: readonly FaultDatabaseId[],
  probe: number,
): Promise<void> {
  for (const database of databases)
    await deployment.transact(database, [
      { op: "update", table: "Connection", where: [], row: { inactivity_probe: probe } },
    ]);
}
