/** Claims the gateway ports of a zone whenever its SB changes, as the zone's ovn-controllers would. */
import { connect } from "node:net";
import type { JsonValue } from "ovsdb-client-ts";
import { Connection } from "#client/src/jsonrpc/connection";
import type { DatabaseClients } from "#test/harness/databases/database-clients";
import type { JsonRow } from "#test/harness/databases/transact";
import { getSelectedRows, ovsdbSet } from "#test/harness/databases/transact";
import { findReferencedRow, readKey, readSet } from "./wire-values.ts";

const MONITORED_COLUMNS = {
  Port_Binding: ["type", "options", "ha_chassis_group", "chassis"],
  HA_Chassis_Group: ["ha_chassis"],
  HA_Chassis: ["chassis", "priority"],
  Chassis: ["name", "other_config"],
};

export class FakeOvnController {
  readonly #databases: DatabaseClients;
  readonly #database: `${string}.sb`;
  readonly #monitor: Connection;
  #lastPass: Promise<void> = Promise.resolve();
  #isPassQueued = false;

  constructor(databases: DatabaseClients, zone: string) {
    this.#databases = databases;
    this.#database = `${zone}.sb`;
    const path = databases.remote(this.#database).replace(/^unix:/, "");
    // A failure is reported by the next call of `claimPorts`.
    this.#monitor = new Connection(connect({ path }), {
      notification: () => void this.claimPorts().catch(() => {}),
    });
  }

  async start(): Promise<void> {
    const tables = Object.entries(MONITORED_COLUMNS).map(([table, columns]) => [table, { columns }]);
    await this.#monitor.request("monitor", ["OVN_Southbound", null, Object.fromEntries(tables)]);
  }

  /**
   * Resolves after the ports have been processed. The processing includes the effects of all earlier commits.
   */
  claimPorts(): Promise<void> {
    if (this.#isPassQueued) return this.#lastPass;
    this.#isPassQueued = true;
    this.#lastPass = this.#lastPass.then(() => {
      this.#isPassQueued = false;
      return this.#runPass();
    });
    return this.#lastPass;
  }

  async stop(): Promise<void> {
    this.#monitor.close();
    await this.#lastPass;
  }

  async #runPass(): Promise<void> {
    const selects = Object.entries(MONITORED_COLUMNS).map(([table, columns]) => ({
      op: "select",
      table,
      where: [],
      columns: ["_uuid", ...columns],
    }));
    const results = await this.#databases.transact(this.#database, selects);
    const [ports = [], groups = [], members = [], chassis = []] = results.map(getSelectedRows);
    const local = chassis.filter((row) => readKey(row.other_config, "is-remote") !== "true");
    const selectChassis = (port: JsonRow): JsonRow | undefined => {
      if (port.type === "l3gateway")
        return local.find(({ name }) => name === readKey(port.options, "l3gateway-chassis"));
      return readSet(findReferencedRow(groups, port.ha_chassis_group)?.ha_chassis)
        .map((uuid) => findReferencedRow(members, uuid) ?? {})
        .sort((left, right) => Number(right.priority) - Number(left.priority))
        .map((member) => findReferencedRow(local, member.chassis))
        .find((row) => row !== undefined);
    };
    const updates = ports.flatMap((port): JsonValue[] => {
      if (port.type !== "chassisredirect" && port.type !== "l3gateway") return [];
      const owner = selectChassis(port)?._uuid;
      if (readSet(owner)[0] === readSet(port.chassis)[0]) return [];
      const row = { chassis: owner ?? ovsdbSet(), up: owner !== undefined };
      return [{ op: "update", table: "Port_Binding", where: [["_uuid", "==", port._uuid ?? null]], row }];
    });
    if (updates.length > 0) await this.#databases.transact(this.#database, updates);
  }
}
