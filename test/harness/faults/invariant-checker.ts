/**
 * Checks these invariants during faults:
 * - IC-SB rows do not share values that must be unique.
 * - A route that is always configured (a permanent route) is never withdrawn from IC-SB or from a router.
 * - A controller modifies only the rows that it owns.
 */
import type { AnyRow, OvsSchema, TableRequests } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/tables/databases";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import type { FaultDatabaseId, FaultZoneName } from "./fault-deployment.ts";
import { ZONES } from "./fault-deployment.ts";
import type { ZoneProxies } from "./zone-proxies.ts";

/**
 * Matches the row of a permanent route through ts1. A permanent route is always configured and must never be
 * withdrawn.
 */
const PERMANENT_ROUTE_PATTERN =
  /"(10\.0\.[12]\.1\/24|172\.16\.[12]\.0\/24)".*"nexthop":"169\.254\.100\.[12]"/;
/** For each table, the combinations of columns whose values must be unique. */
const UNIQUE_COLUMNS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  Availability_Zone: [["name"]],
  Gateway: [["name"]],
  Datapath_Binding: [["transit_switch"], ["tunnel_key"]],
  Port_Binding: [["logical_port"], ["transit_switch", "tunnel_key"]],
  Route: [["transit_switch", "availability_zone", "route_table", "ip_prefix", "nexthop"]],
};

interface ObservedRow {
  readonly table: string;
  row: AnyRow;
}

interface ObservedWrite {
  readonly zone: FaultZoneName;
  readonly database: DatabaseName;
  readonly operation: Operation;
  /** Whether the transaction asserts the IC-SB lock. */
  readonly leader: boolean;
}

interface Operation {
  readonly op: string;
  readonly table: string;
  /** The affected row. */
  readonly uuid: string;
  readonly text: string;
}

export class InvariantChecker {
  readonly #violations = new Set<string>();
  readonly #clients: OvsdbClient<OvsSchema>[] = [];
  /** The last state of every row, including deleted rows. */
  readonly #rows = new Map<string, ObservedRow>();
  #written: ObservedWrite[] = [];
  /**
   * The routes that belong, or once belonged, to a router created by the CMS. A controller is allowed to
   * delete any route that is not in this set.
   */
  readonly #routes = new Set<string>();
  /** The number of transactions that controllers sent. */
  transactions = 0;

  constructor(remote: (database: FaultDatabaseId) => string) {
    this.#monitorTables(icSb, remote("ic.sb"), ["Availability_Zone", "Gateway", "Encap", "Route"]);
    this.#monitorTables(icSb, remote("ic.sb"), ["Port_Binding", "Datapath_Binding"]);
    for (const zone of ZONES) {
      const tables = [
        "Logical_Router",
        "Logical_Router_Static_Route",
        "Logical_Switch",
        "Logical_Switch_Port",
      ];
      this.#monitorTables(nb, remote(`${zone}.nb`), tables);
      this.#monitorTables(sb, remote(`${zone}.sb`), ["Chassis", "Port_Binding"]);
    }
  }

  /** Inspects the traffic through a controller's proxies. */
  watch(proxies: ZoneProxies): void {
    proxies.onMessage((database, { from, text }) => {
      if (from !== "client" || !text.includes('"transact"')) return;
      this.transactions++;
      const operations = parseOperations(text);
      const leader = operations.some(({ op, text }) => op === "assert" && text.includes("ovn_ic_sb"));
      for (const operation of operations)
        this.#written.push({ zone: proxies.zone, database, operation, leader });
    });
  }

  /** Returns the violations since the last call. */
  takeViolations(): string[] {
    for (const written of this.#written) this.#checkWrite(written);
    this.#written = [];
    const violations = [...this.#violations];
    this.#violations.clear();
    return violations;
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  #monitorTables<S extends OvsSchema>(schema: S, remotes: string, tables: readonly string[]): void {
    const client = new OvsdbClient<OvsSchema>({ remotes, schema, backoff: { min: 5, max: 50 } });
    const requests: TableRequests<OvsSchema> = Object.fromEntries(tables.map((table) => [table, {}]));
    const replica = client.replica(requests);
    replica.subscribe((changes) => {
      for (const change of changes) {
        const row = (change.new ?? change.old) as AnyRow | null;
        if (row === null) continue;
        this.#rows.set(change.uuid, { table: change.table, row });
        if (change.table === "Logical_Router" && row.name === "lr1") this.#trackRoutes(row.static_routes);
        if (change.new === null) this.#checkDeletion(change.table, row);
      }
      if (schema.name === icSb.name)
        for (const table of tables) this.#checkUnique(table, replica.table(table));
    });
    client.start();
    this.#clients.push(client);
  }

  #trackRoutes(routes: unknown): void {
    for (const uuid of Array.isArray(routes) ? routes : []) this.#routes.add(String(uuid));
  }

  #checkDeletion(table: string, row: AnyRow): void {
    const isRoute =
      table === "Route" || (table === "Logical_Router_Static_Route" && this.#routes.has(row._uuid));
    if (isRoute && PERMANENT_ROUTE_PATTERN.test(toJson(row)))
      this.#violations.add(`withdrawn: ${table} ${toJson(row)}`);
  }

  #checkUnique(table: string, rows: Iterable<unknown>): void {
    for (const columns of UNIQUE_COLUMNS[table] ?? []) {
      const values = [...(rows as Iterable<AnyRow>)].map((row) => toJson(columns.map((name) => row[name])));
      const duplicate = values.find((value, i) => values.indexOf(value) !== i);
      if (duplicate !== undefined) this.#violations.add(`twice: ${table} ${columns.join()} ${duplicate}`);
    }
  }

  #checkWrite({ zone, database, operation, leader }: ObservedWrite): void {
    const { op, table, uuid } = operation;
    if (!["update", "mutate", "delete"].includes(op)) return;
    const row = this.#rows.get(uuid)?.row;
    if (row === undefined) return; // The row is in IC-NB or was never observed.
    const allowed =
      database === "icSb"
        ? leader || table === "IC_SB_Global" || this.#isOfZone(zone, table, row)
        : isAllowedZoneWrite(operation, row, (other) => this.#rows.get(other)?.row);
    if (!allowed) this.#violations.add(`foreign: ${zone} ${database} ${operation.text} on ${toJson(row)}`);
  }

  #isOfZone(zone: FaultZoneName, table: string, row: AnyRow): boolean {
    if (table === "Availability_Zone") return row.name === zone;
    if (table === "Encap") return String(row.gateway_name).startsWith(`gw${zone.slice(2)}`);
    return this.#rows.get(String(row.availability_zone))?.row.name === zone;
  }
}

/** Returns whether a controller may make this change to an NB or SB row. */
function isAllowedZoneWrite(
  { op, table, text: words }: Operation,
  row: AnyRow,
  findRow: (uuid: string) => AnyRow | undefined,
): boolean {
  const config = toJson(row.other_config ?? row.options ?? "");
  switch (table) {
    case "Logical_Switch":
      return config.includes("interconn-ts");
    case "Logical_Switch_Port":
      return (
        row.type === "remote" ||
        // The CMS recreates every switch except ts1, so a zone that is behind may withdraw their ports.
        (!String(row.name).startsWith("ts1-") &&
          /"row":\{"enabled":false\}|"interconn-withdrawn"/.test(words)) ||
        (op === "mutate" && !/"(insert|delete)",\["map",\[\["(?!requested-tnl-key)/.test(words))
      );
    case "Logical_Router": {
      const routes = [...words.matchAll(/"static_routes","delete",(.*?\]\]?\]?)/g)].flatMap(([, set = ""]) =>
        [...set.matchAll(/[0-9a-f]{8}-[-0-9a-f]{27}/g)].map(([uuid]) => findRow(uuid)),
      );
      return op === "mutate" && routes.every((route) => route === undefined || isLearned(route));
    }
    case "Logical_Router_Static_Route":
      return isLearned(row);
    case "Chassis":
      return config.includes("is-remote");
    default:
      return table === "Port_Binding" && op === "update";
  }
}

function isLearned(row: AnyRow): boolean {
  return toJson(row.external_ids).includes("ic-learned-route");
}

function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, member) => (member instanceof Map ? [...member] : member));
}

function parseOperations(message: string): Operation[] {
  const { params }: { params: unknown[] } = JSON.parse(message);
  return params.slice(1).map((json) => {
    const operation: { op?: unknown; table?: unknown; where?: unknown } = Object(json);
    const uuid = /\["_uuid","==",\["uuid","([^"]+)"\]\]/.exec(JSON.stringify(operation.where ?? ""))?.[1];
    return {
      op: String(operation.op),
      table: String(operation.table ?? ""),
      uuid: uuid ?? "",
      text: JSON.stringify(json),
    };
  });
}
