/**
 * A deployment with one zone and the IC databases, populated with data for every feature. Each database can
 * use the schema from any release. SB is written directly, because no northd version supports all these
 * schemas.
 */
import type { JsonValue, OvsdbClient, OvsSchema } from "ovsdb-client-ts";
import type { Server } from "#client/test/fixtures/index";
import type { DatabaseName } from "#core/model/tables/databases";
import type { JsonRow } from "#test/harness/databases/transact";
import {
  getRowUuid,
  getSelectedRows,
  insert,
  namedUuid,
  ovsdbMap,
  ovsdbSet,
  selectAll,
  transact,
} from "#test/harness/databases/transact";

/** One server with all four databases. */
export class MixedSchemaDeployment {
  readonly server: Server;
  readonly clients: Readonly<Record<DatabaseName, OvsdbClient<OvsSchema>>>;

  constructor(server: Server, clients: Readonly<Record<DatabaseName, OvsdbClient<OvsSchema>>>) {
    this.server = server;
    this.clients = clients;
  }

  has(database: DatabaseName, table: string, column?: string): boolean {
    const found = this.clients[database].serverSchema.tables.get(table);
    return found !== undefined && (column === undefined || found.columns.has(column));
  }

  /** Returns whether a column's enum allows a value. */
  allows(database: DatabaseName, table: string, column: string, value: string): boolean {
    return (
      this.clients[database].serverSchema.tables.get(table)?.columns.get(column)?.key.enum?.includes(value) ??
      false
    );
  }

  transact(database: DatabaseName, operations: readonly JsonValue[]): Promise<JsonRow[]> {
    return transact(this.clients[database], operations);
  }

  /** Returns an insert operation without unsupported columns, or nothing if the table is missing. */
  insert(database: DatabaseName, table: string, name: string, row: JsonRow): JsonValue[] {
    if (!this.has(database, table)) return [];
    const known = Object.entries(row).filter(([column]) => this.has(database, table, column));
    return [insert(table, name, Object.fromEntries(known))];
  }

  async rows(database: DatabaseName, table: string): Promise<string[]> {
    if (!this.has(database, table)) return [];
    const [result] = await this.transact(database, [selectAll(table)]);
    return getSelectedRows(result).map((row) => JSON.stringify(row));
  }

  /** Returns whether a row of the table contains all of `texts`. */
  async found(database: DatabaseName, table: string, ...texts: string[]): Promise<boolean> {
    return (await this.rows(database, table)).some((row) => texts.every((text) => row.includes(text)));
  }

  async uuid(database: DatabaseName, table: string, name: string): Promise<string> {
    const where: JsonValue = [["name", "==", name]];
    const [result] = await this.transact(database, [{ op: "select", table, where, columns: ["_uuid"] }]);
    const [row = {}] = getSelectedRows(result);
    return getRowUuid(row);
  }
}

/** Populates the IC databases with a remote zone that uses every feature. */
export async function fillIcDatabases(deployment: MixedSchemaDeployment): Promise<void> {
  await deployment.transact("icNb", [
    ...deployment.insert("icNb", "IC_NB_Global", "g", { nb_ic_cfg: 7 }),
    ...deployment.insert("icNb", "Transit_Switch_Port", "tsp1", {
      name: "tsp1",
      type: "",
      addresses: ovsdbSet("unknown"),
    }),
    ...deployment.insert("icNb", "Transit_Switch", "ts1", {
      name: "ts1",
      ports: deployment.has("icNb", "Transit_Switch_Port") ? ovsdbSet(namedUuid("tsp1")) : ovsdbSet(),
    }),
    ...deployment.insert("icNb", "Transit_Router_Port", "trp1", {
      name: "trp1",
      mac: "00:00:00:00:00:01",
      networks: ovsdbSet("192.168.1.1/24"),
      chassis: "gw1",
      tr_uuid: deployment.has("icNb", "Transit_Router") ? namedUuid("tr1") : ovsdbSet(),
    }),
    ...deployment.insert("icNb", "Transit_Router", "tr1", {
      name: "tr1",
      ports: ovsdbSet(namedUuid("trp1")),
    }),
  ]);
  await deployment.transact("icSb", [
    ...deployment.insert("icSb", "IC_SB_Global", "g", {}),
    ...deployment.insert("icSb", "Availability_Zone", "az2", { name: "az2" }),
    ...deployment.insert("icSb", "Encap", "e2", { type: "geneve", ip: "10.255.0.2", gateway_name: "gw2" }),
    ...deployment.insert("icSb", "Gateway", "gw2", {
      name: "gw2",
      availability_zone: namedUuid("az2"),
      encaps: namedUuid("e2"),
    }),
    ...deployment.insert("icSb", "Port_Binding", "p2", {
      logical_port: "ts1-lr2",
      transit_switch: "ts1",
      availability_zone: namedUuid("az2"),
      tunnel_key: 77,
      gateway: "gw2",
      address: "aa:aa:aa:aa:11:02 169.254.100.2/24",
      type: "transit-switch-port",
    }),
    ...deployment.insert("icSb", "Route", "r2", {
      transit_switch: "ts1",
      availability_zone: namedUuid("az2"),
      ip_prefix: "10.0.2.0/24",
      nexthop: "169.254.100.2",
      origin: "connected",
    }),
    ...deployment.insert("icSb", "Address_Set", "as2", {
      name: "as2",
      availability_zone: namedUuid("az2"),
      addresses: ovsdbSet("10.0.2.9"),
    }),
    ...deployment.insert("icSb", "Service_Monitor", "sm2", {
      type: "load-balancer",
      ip: "10.0.1.5",
      port: 80,
      protocol: "tcp",
      logical_port: "ts1-lr1",
      src_ip: "10.0.2.1",
      src_mac: "aa:aa:aa:aa:00:02",
      source_availability_zone: "az2",
      target_availability_zone: "az1",
    }),
  ]);
}

/** Populates the local zone before the controller starts. */
export async function fillZone(deployment: MixedSchemaDeployment): Promise<void> {
  const on = ["adv", "learn", "adv-lb", "learn-lb"].map((name) => [`ic-route-${name}`, "true"]);
  const options = ovsdbMap({ ...Object.fromEntries(on), "ic-as-adv": "true", "ic-as-learn": "true" });
  const link = ovsdbMap({ "router-port": "lr1-ts1" });
  await deployment.transact("nb", [
    ...deployment.insert("nb", "NB_Global", "g", { name: "az1", options }),
    ...deployment.insert("nb", "Load_Balancer", "lb1", {
      name: "lb1",
      vips: ovsdbMap({ "172.30.0.1:80": "10.0.1.5:80" }),
    }),
    ...deployment.insert("nb", "Logical_Router_Port", "net", {
      name: "lr1-ls",
      mac: "aa:aa:aa:aa:01:01",
      networks: ovsdbSet("10.0.1.1/24"),
    }),
    ...deployment.insert("nb", "Logical_Router_Port", "up", {
      name: "lr1-ts1",
      mac: "aa:aa:aa:aa:11:01",
      networks: ovsdbSet("169.254.100.1/24"),
      options: ovsdbMap({ "ic-route-tag": "t1" }),
    }),
    ...deployment.insert("nb", "Logical_Router_Static_Route", "r1", {
      ip_prefix: "172.16.0.0/16",
      nexthop: "10.0.1.9",
    }),
    ...deployment.insert("nb", "Logical_Router", "lr1", {
      name: "lr1",
      ports: ovsdbSet(namedUuid("net"), namedUuid("up")),
      static_routes: ovsdbSet(namedUuid("r1")),
      load_balancer: ovsdbSet(namedUuid("lb1")),
    }),
    ...deployment.insert("nb", "Logical_Switch_Port", "p1", {
      name: "ts1-lr1",
      type: "router",
      options: link,
    }),
    ...deployment.insert("nb", "Logical_Switch", "ts1", {
      name: "ts1",
      ports: ovsdbSet(namedUuid("p1")),
      other_config: ovsdbMap({ "interconn-ts": "ts1" }),
    }),
  ]);
  const router = await deployment.uuid("nb", "Logical_Router", "lr1");
  await deployment.transact("sb", [
    ...deployment.insert("sb", "SB_Global", "g", {
      options: ovsdbMap({ svc_monitor_mac: "aa:aa:aa:aa:00:01" }),
    }),
    ...deployment.insert("sb", "Encap", "e1", { type: "geneve", ip: "10.255.0.1", chassis_name: "gw1" }),
    ...deployment.insert("sb", "Chassis", "gw1", {
      name: "gw1",
      encaps: namedUuid("e1"),
      other_config: ovsdbMap({ "is-interconn": "true" }),
    }),
    ...deployment.insert("sb", "Datapath_Binding", "lr1", {
      tunnel_key: 1,
      external_ids: ovsdbMap({ "logical-router": router }),
      nb_uuid: ["uuid", router],
    }),
    ...deployment.insert("sb", "Datapath_Binding", "ts1", { tunnel_key: 2 }),
    ...deployment.insert("sb", "Port_Binding", "p1", {
      logical_port: "ts1-lr1",
      type: "patch",
      datapath: namedUuid("ts1"),
      tunnel_key: 1,
      options: ovsdbMap({ peer: "lr1-ts1" }),
      up: true,
    }),
    ...deployment.insert("sb", "Port_Binding", "p2", {
      logical_port: "ts1-lr2",
      type: "remote",
      datapath: namedUuid("ts1"),
      tunnel_key: 77,
    }),
    ...deployment.insert("sb", "Port_Binding", "up", {
      logical_port: "lr1-ts1",
      type: "patch",
      datapath: namedUuid("lr1"),
      tunnel_key: 1,
      mac: ovsdbSet("aa:aa:aa:aa:11:01 169.254.100.1/24"),
      options: ovsdbMap({ peer: "ts1-lr1" }),
    }),
    ...deployment.insert("sb", "Learned_Route", "d1", {
      datapath: namedUuid("lr1"),
      logical_port: namedUuid("up"),
      ip_prefix: "10.77.0.0/16",
      nexthop: "10.0.1.77",
    }),
    ...deployment.insert("sb", "Address_Set", "as1", {
      name: "as1",
      addresses: ovsdbSet("10.0.1.9"),
      options: ovsdbMap({ "ic-adv": "true" }),
    }),
    ...deployment.insert("sb", "Service_Monitor", "sm1", {
      type: "load-balancer",
      ip: "10.0.2.5",
      port: 80,
      protocol: "tcp",
      logical_port: "vm2",
      src_ip: "10.0.1.1",
      src_mac: "aa:aa:aa:aa:00:01",
      remote: true,
      options: ovsdbMap({ "az-name": "az2" }),
    }),
  ]);
}
