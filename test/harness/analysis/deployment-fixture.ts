/**
 * A healthy deployment, by default of two zones, for the tests of analyses to modify. Rows are identified by name, as in
 * test/harness/memory.
 */

import { serialize } from "node:v8";
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { assessDatabase } from "#core/connection/database-liveness";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { CronJob } from "#core/model/liveness/cron-job";
import { extendSchema, RBAC_POLICIES, reduceSchema } from "#core/model/rbac/index";
import { getOrCreate } from "#core/util/maps";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { DatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import type { DatabaseId } from "#test/harness/databases/names";
import { encodeTables } from "#test/harness/deployment/dumps";
import { FixtureDatabase, labelToUuid } from "#test/harness/memory/fixture-database";

export type Row = Readonly<Record<string, unknown>>;
type ParentColumn = readonly [table: string, name: string, column: string];
type Tables = Record<string, Row[]>;

const TRANSIT_TUNNEL_KEY = 16711682;

function buildZoneTables(n: number, all: readonly number[]): { readonly nb: Tables; readonly sb: Tables } {
  const [az, gw, lr] = [`az${n}`, `gw${n}`, `lr${n}`];
  const others = all.filter((other) => other !== n);
  const getLearned = (other: number) => `10.0.${other}.1/24`;
  const nb: Tables = {
    NB_Global: [
      {
        name: az,
        external_ids: { "interconn-nb": labelToUuid("icNb", "IC_NB_Global", "IC_NB_Global") },
        options: { "ic-route-adv": "true", "ic-route-learn": "true", max_tunid: "16711680" },
      },
    ],
    Logical_Switch: [
      {
        name: "ts1",
        ports: all.map((zone) => `ts1-az${zone}`),
        other_config: { "interconn-ts": "ts1", "requested-tnl-key": String(TRANSIT_TUNNEL_KEY) },
      },
    ],
    Logical_Switch_Port: [
      {
        name: `ts1-${az}`,
        type: "router",
        addresses: ["router"],
        options: { "router-port": `${lr}-ts1`, "requested-tnl-key": String(n) },
      },
      ...others.map((other) => ({
        name: `ts1-az${other}`,
        type: "remote",
        up: true,
        addresses: [zonePortAddress(other)],
        options: { "requested-tnl-key": String(other) },
      })),
    ],
    Logical_Router: [{ name: lr, ports: [`${lr}-ts1`, `${lr}-ls1`], static_routes: others.map(getLearned) }],
    Logical_Router_Port: [
      { name: `${lr}-ts1`, mac: zoneMac(n), networks: [`169.254.100.${n}/24`] },
      { name: `${lr}-ls1`, mac: `aa:aa:aa:aa:0${n}:01`, networks: [`10.0.${n}.1/24`] },
    ],
    Logical_Router_Static_Route: others.map((other) => ({
      _uuid: getLearned(other),
      ip_prefix: getLearned(other),
      nexthop: `169.254.100.${other}`,
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", `az${other}`) },
      options: { origin: "connected" },
    })),
  };
  const datapathOf = (table: string, name: string, key: number): Row => ({
    _uuid: name,
    tunnel_key: key,
    nb_uuid: labelToUuid("nb", table, name),
  });
  const sb: Tables = {
    Encap: all.map((gatewayNumber) => ({
      _uuid: `gw${gatewayNumber}`,
      ...tunnel(gatewayNumber),
      chassis_name: `gw${gatewayNumber}`,
    })),
    Chassis: [
      { name: gw, hostname: `host${n}`, encaps: [gw], other_config: { "is-interconn": "true" } },
      ...others.map((other) => ({
        name: `gw${other}`,
        hostname: `host${other}`,
        encaps: [`gw${other}`],
        other_config: { "is-remote": "true" },
      })),
    ],
    Datapath_Binding: [
      datapathOf("Logical_Switch", "ts1", TRANSIT_TUNNEL_KEY),
      datapathOf("Logical_Router", lr, 1),
    ],
    Port_Binding: [
      buildPortBinding(`ts1-${az}`, "patch", "ts1", n, { options: { peer: `${lr}-ts1` } }),
      buildPortBinding(`${lr}-ts1`, "patch", lr, 1, { mac: [zonePortAddress(n)] }),
      buildPortBinding(`cr-${lr}-ts1`, "chassisredirect", lr, 2, { chassis: gw }),
      ...others.map((other) =>
        buildPortBinding(`ts1-az${other}`, "remote", "ts1", other, { chassis: `gw${other}` }),
      ),
    ],
  };
  return { nb, sb };
}

const zoneMac = (n: number) => `aa:aa:aa:aa:aa:0${n}`;
const zonePortAddress = (n: number) => `${zoneMac(n)} 169.254.100.${n}/24`;
const tunnel = (n: number): Row => ({ type: "geneve", ip: `10.255.0.${n}` });

function buildPortBinding(name: string, type: string, datapath: string, key: number, more: Row): Row {
  return { logical_port: name, type, datapath, tunnel_key: key, ...more };
}

function buildIcTables(all: readonly number[]): { readonly icNb: Tables; readonly icSb: Tables } {
  const icSb: Tables = {
    IC_SB_Global: [{ nb_ic_cfg: 1 }],
    Availability_Zone: all.map((n) => ({ name: `az${n}`, nb_ic_cfg: 1 })),
    Encap: all.map((n) => ({ _uuid: `gw${n}`, ...tunnel(n), gateway_name: `gw${n}` })),
    Gateway: all.map((n) => ({
      name: `gw${n}`,
      hostname: `host${n}`,
      availability_zone: `az${n}`,
      encaps: [`gw${n}`],
    })),
    Datapath_Binding: [
      {
        transit_switch: "ts1",
        type: "transit-switch",
        nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts1"),
        tunnel_key: TRANSIT_TUNNEL_KEY,
      },
    ],
    Port_Binding: all.map((n) => ({
      logical_port: `ts1-az${n}`,
      transit_switch: "ts1",
      availability_zone: `az${n}`,
      tunnel_key: n,
      address: zonePortAddress(n),
      gateway: `gw${n}`,
      type: "transit-switch-port",
      nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts1"),
      external_ids: { "router-id": labelToUuid("nb", "Logical_Router", `lr${n}`) },
    })),
    Route: all.map((n) => ({
      _uuid: `az${n}`,
      transit_switch: "ts1",
      availability_zone: `az${n}`,
      ip_prefix: `10.0.${n}.1/24`,
      nexthop: `169.254.100.${n}`,
      origin: "connected",
      external_ids: {
        "lr-id": labelToUuid("nb", "Logical_Router", `lr${n}`),
        "nb-id": labelToUuid("nb", "Logical_Router_Port", `lr${n}-ls1`),
      },
    })),
  };
  return {
    icNb: {
      IC_NB_Global: [{ nb_ic_cfg: 1, sb_ic_cfg: 1 }],
      Transit_Switch: [{ name: "ts1" }],
    },
    icSb,
  };
}

type ZoneComponents = Omit<ZoneLiveness, "zone" | "configIndex">;

export const WORKING = { state: "working", text: "responded" } as const;
export const STOPPED = { state: "not-working", cause: "stopped", text: "is stopped or paused" } as const;
export const UNRESPONSIVE = {
  state: "not-working",
  cause: "unresponsive",
  text: "is not responding",
} as const;

const WORKING_ZONE: ZoneComponents = {
  activeController: null,
  controller: WORKING,
  northd: WORKING,
  gateways: [],
};

/** Rows of the two IC databases and each zone's NB and SB. */
export class DeploymentFixture {
  readonly #tables: ReadonlyMap<DatabaseId, Tables>;
  /** The liveness of each zone. Delete an entry to make the state unknown. */
  readonly liveness = new Map<string, ZoneComponents>();
  readonly #zones: readonly `az${number}`[];

  #hasRbac = false;

  constructor(zoneCount = 2) {
    const all = Array.from({ length: zoneCount }, (_, i) => i + 1);
    const { icNb, icSb } = buildIcTables(all);
    const tables = new Map<DatabaseId, Tables>([
      ["ic.nb", icNb],
      ["ic.sb", icSb],
    ]);
    for (const n of all) {
      const { nb, sb } = buildZoneTables(n, all);
      tables.set(`az${n}.nb`, nb).set(`az${n}.sb`, sb);
      this.liveness.set(`az${n}`, WORKING_ZONE);
    }
    this.#tables = tables;
    this.#zones = all.map((n) => `az${n}` as const);
  }

  /** Updates the columns of a row. New map entries are merged into the existing map. */
  set(database: DatabaseId, table: string, name: string, columns: Row): this {
    const rows = this.#rows(database, table);
    const at = rows.findIndex((row) => getRowName(row) === name);
    const old = rows[at];
    if (old === undefined) throw new Error(`${database} has no ${table} ${name}`);
    const merged = Object.entries(columns).map(([column, value]) => {
      const before = old[column];
      return [column, isMap(before) && isMap(value) ? omitRemovedKeys({ ...before, ...value }) : value];
    });
    rows[at] = { ...old, ...Object.fromEntries(merged) };
    return this;
  }

  add(database: DatabaseId, table: string, ...rows: readonly Row[]): this {
    this.#rows(database, table).push(...rows);
    return this;
  }

  /** Adds rows, and appends them to a column of their parent. A row without a name gets one, such as `lr1-nat0`. */
  append(database: DatabaseId, parent: ParentColumn, table: string, ...rows: readonly Row[]): this {
    const [, name, column] = parent;
    for (const row of rows) {
      let index = 0;
      while (this.has(database, table, `${name}-${column}${index}`)) index++;
      const _uuid = getRowName(row) || `${name}-${column}${index}`;
      this.add(database, table, { ...row, _uuid }).link(database, parent, _uuid);
    }
    return this;
  }

  /** Appends an existing row to a column of its parent. */
  link(database: DatabaseId, [table, name, column]: ParentColumn, member: unknown): this {
    const parent = this.#rows(database, table).find((row) => getRowName(row) === name);
    return this.set(database, table, name, { [column]: [...[parent?.[column] ?? []].flat(), member] });
  }

  /** Removes a row from a column of its parent. */
  unlink(database: DatabaseId, [table, name, column]: ParentColumn, member: unknown): this {
    const parent = this.#rows(database, table).find((row) => getRowName(row) === name);
    const members = [parent?.[column] ?? []].flat();
    return this.set(database, table, name, { [column]: members.filter((own) => own !== member) });
  }

  /** Checks whether a table has a row with the given name. */
  has(database: DatabaseId, table: string, name: string): boolean {
    return this.#rows(database, table).some((row) => getRowName(row) === name);
  }

  /** Deletes the named rows, or all rows if no name is given. */
  drop(database: DatabaseId, table: string, ...names: readonly string[]): this {
    const rows = this.#rows(database, table);
    const kept = rows.filter((row) => names.length > 0 && !names.includes(String(getRowName(row))));
    rows.splice(0, rows.length, ...kept);
    return this;
  }

  #rows(database: DatabaseId, table: string): Row[] {
    const tables = this.#tables.get(database) ?? {};
    const rows = tables[table] ?? [];
    tables[table] = rows;
    return rows;
  }

  /** Sets the liveness of a zone's components. The other components are working. */
  setLiveness(zone: string, components: Partial<ZoneComponents>): this {
    this.liveness.set(zone, { ...WORKING_ZONE, ...components });
    return this;
  }

  /** Makes a zone run `sync` from cron every minute. */
  runFromCron(zone: string, state: CronJob["state"]): this {
    const ageSeconds = { "on-time": 30, overdue: 600, "no-interval": 600, unknown: null }[state];
    const lastRun =
      ageSeconds === null ? null : new Date(Date.parse(DUMP_TIME) - ageSeconds * 1000).toISOString();
    const intervalSeconds = state === "no-interval" ? null : 60;
    return this.setLiveness(zone, {
      activeController: "cron",
      controller: { state: "unknown", text: "runs only from cron", hint: "wait", isUntestable: true },
      cronJob: { state, intervalSeconds, lastRun, ageSeconds, resolutionSeconds: 0 },
    });
  }

  stopController(zone: string): this {
    return this.setLiveness(zone, { controller: STOPPED });
  }

  /** Makes a zone look as if it had always run OVN's controller from the given release, such as `23.03.1`. */
  runOvnController(zone: "az1" | "az2", release: string): this {
    if (release < "23.09") this.set("ic.sb", "Route", zone, { external_ids: { "lr-id": undefined } });
    return this.set(`${zone}.nb`, "NB_Global", zone, {
      external_ids: { "interconn-nb": undefined },
      options: { northd_internal_version: `${release}-20.27.0-70.6` },
    });
  }

  /** Enables RBAC, sets the owner of every row, and restricts the controllers of the given zones. */
  enableRbac(...restricted: readonly ("az1" | "az2")[]): this {
    this.#hasRbac = true;
    const options = { "ovn-ic-rbac": "true" };
    this.set("ic.nb", "IC_NB_Global", "", { options }).set("ic.sb", "IC_SB_Global", "", { options });
    for (const n of [1, 2] as const) {
      const zone = `az${n}` as const;
      const rows = { Gateway: `gw${n}`, Encap: `gw${n}`, Port_Binding: `ts1-${zone}`, Route: zone };
      for (const [table, name] of Object.entries(rows)) this.set("ic.sb", table, name, { rbac_owner: zone });
      this.set(`${zone}.nb`, "NB_Global", zone, {
        options: { "ovn-ic-rbac-restricted": String(restricted.includes(zone)) },
      });
    }
    return this;
  }

  /** The rows as database dumps. */
  get dumps(): DeploymentDumps {
    const read = (database: DatabaseId, name: DatabaseName) =>
      getDump(name, this.#tables.get(database) ?? {}, this.#hasRbac);
    const names = this.#zones;
    return {
      icNb: read("ic.nb", "icNb"),
      icSb: read("ic.sb", "icSb"),
      zones: names.map((name) => ({ name, nb: read(`${name}.nb`, "nb"), sb: read(`${name}.sb`, "sb") })),
      liveness: {
        incremented: false,
        zones: names.flatMap((zone, configIndex) => {
          const components = this.liveness.get(zone);
          return components === undefined ? [] : { zone, configIndex, ...components };
        }),
        icNb: assessDatabase([]),
        icSb: assessDatabase([]),
      },
    };
  }
}

function getRowName(row: Row): unknown {
  return row["_uuid"] ?? row["name"] ?? row["logical_port"] ?? "";
}

function isMap(value: unknown): value is Row {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Merges maps. An undefined value deletes the key. */
function omitRemovedKeys(map: Row): Row {
  return Object.fromEntries(Object.entries(map).filter(([, value]) => value !== undefined));
}

/** Timestamp of the server probes. */
export const DUMP_TIME = "2026-12-18T00:00:00.000Z";

const SERVER_STATE = {
  model: "standalone",
  leader: true,
  connected: true,
  cid: null,
  sid: null,
  index: null,
};

/** The dumps of earlier fixtures. Most cases change only one or two of the six databases. */
const dumpsByRows = new Map<string, DatabaseDump>();

function getDump(database: DatabaseName, given: Tables, hasRbac: boolean): DatabaseDump {
  const key = serialize([database, given, hasRbac]).toString("latin1");
  const dump = dumpsByRows.get(key) ?? buildDump(database, given, hasRbac);
  dumpsByRows.set(key, dump);
  return dump;
}

/** The dumps share their schemas, because a schema is much larger than the rows of a fixture, and is slow to parse. */
const serverSchemas = new Map<string, { readonly schema: OvsSchema; readonly json: JsonObject }>();

function getServerSchema(database: DatabaseName, hasRbac: boolean) {
  return getOrCreate(serverSchemas, `${database} ${hasRbac}`, () => {
    const described: OvsSchema = SCHEMAS[database];
    const isIc = described.name in RBAC_POLICIES;
    const schema = isIc ? (hasRbac ? extendSchema : reduceSchema)(described) : described;
    // The cast is safe because a schema is an object.
    return { schema, json: parseJson(JSON.stringify(schema)) as JsonObject };
  });
}

/** Builds the dump that a server with the newest schema would return. */
function buildDump(database: DatabaseName, given: Tables, hasRbac: boolean): DatabaseDump {
  const { schema, json } = getServerSchema(database, hasRbac);
  const memory = new FixtureDatabase<OvsSchema>(database, schema);
  memory.edit(Object.entries(given).flatMap(([table, rows]) => rows.map((row) => ({ insert: table, row }))));
  const remote = `unix:${database}.sock`;
  const server = { ...SERVER_STATE, schemaVersion: schema.version };
  const servers = [{ remote, state: server, reason: null, certificates: [] }];
  const probe = { timestamp: DUMP_TIME, servers, index: null, files: [], unverified: false };
  // The age of a gateway's record counts to the time of the dump.
  const timestamp = "Chassis_Private" in given ? DUMP_TIME : "";
  const tables = encodeTables(memory.serverSchema, (name) => memory.store(name));
  return { database, remote, timestamp, schema: json, server, tables, probe };
}
