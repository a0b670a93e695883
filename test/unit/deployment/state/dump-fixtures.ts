/** Builds database dumps from literal rows, without a server. */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseDump, DumpFailure } from "#deployment/state/database-dump";
import type { DeploymentDumps, ZoneDumps } from "#deployment/state/deployment-state";

let uuidCounter = 0;

/** Returns a unique UUID. */
export function nextUuid(): string {
  uuidCounter++;
  return `00000000-0000-4000-8000-${String(uuidCounter).padStart(12, "0")}`;
}

export type Rows = Readonly<Record<string, readonly Readonly<Record<string, JsonValue>>[]>>;

/** Builds a dump with the newest schema. */
export function buildDump(database: DatabaseName, rows: Rows): DatabaseDump {
  const schema = parseJson(JSON.stringify(SCHEMAS[database])) as JsonObject;
  const tables = Object.entries(rows).map(([table, list]) => [
    table,
    list.map((row) => ({ _uuid: ["uuid", nextUuid()], ...row })),
  ]);
  const timestamp = "2026-11-29T00:00:00.000Z";
  return {
    database,
    remote: `unix:${database}.sock`,
    timestamp,
    schema,
    server: null,
    tables: Object.fromEntries(tables),
  };
}

export function buildUnreachable(database: DatabaseName, reason = "no server"): DumpFailure {
  return { database, remote: `unix:${database}.sock`, kind: "unreachable", reason };
}

/** Builds a registered zone with a gateway, a port, an advertised route and a learned route. */
export function buildDeploymentDumps(
  change: { readonly icSb?: Rows; readonly icNb?: Rows; readonly nb?: Rows } = {},
): DeploymentDumps {
  const [az1, az2, encap] = [nextUuid(), nextUuid(), nextUuid()];
  const icSb: Rows = {
    IC_SB_Global: [{ nb_ic_cfg: 4 }],
    Availability_Zone: [
      { _uuid: ["uuid", az1], name: "az1", nb_ic_cfg: 4 },
      { _uuid: ["uuid", az2], name: "az2", nb_ic_cfg: 4 },
    ],
    Encap: [{ _uuid: ["uuid", encap], type: "geneve", ip: "10.255.0.1", gateway_name: "gw1" }],
    Gateway: [{ name: "gw1", availability_zone: ["uuid", az1], encaps: ["set", [["uuid", encap]]] }],
    Port_Binding: [
      {
        logical_port: "ts1-lr1",
        transit_switch: "ts1",
        availability_zone: ["uuid", az1],
        gateway: "gw1",
        tunnel_key: 1,
      },
    ],
    Route: [buildIcRoute(az1, "10.0.1.0/24"), buildIcRoute(az2, "10.0.2.0/24")],
    ...change.icSb,
  };
  const nb: Rows = {
    NB_Global: [
      {
        name: "az1",
        options: [
          "map",
          [
            ["ic-route-adv", "true"],
            ["ic-route-learn", "true"],
          ],
        ],
      },
    ],
    Logical_Router_Static_Route: [
      {
        ip_prefix: "10.0.2.0/24",
        nexthop: "169.254.100.2",
        external_ids: ["map", [["ic-learned-route", nextUuid()]]],
      },
    ],
    ...change.nb,
  };
  const zone: ZoneDumps = {
    name: "az1",
    nb: buildDump("nb", nb),
    sb: buildDump("sb", { SB_Global: [{}] }),
  };
  return {
    icNb: buildDump("icNb", {
      IC_NB_Global: [{ nb_ic_cfg: 4 }],
      Transit_Switch: [{ name: "ts1" }],
      ...change.icNb,
    }),
    icSb: buildDump("icSb", icSb),
    zones: [zone],
  };
}

function buildIcRoute(zone: string, prefix: string): Readonly<Record<string, JsonValue>> {
  return {
    availability_zone: ["uuid", zone],
    transit_switch: "ts1",
    ip_prefix: prefix,
    nexthop: "169.254.100.1",
    origin: "connected",
    route_table: "",
  };
}
