/** Judges a suggested command by the resulting rows, independently of `classifyFix`. */

import type { JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { listRoutes } from "#analysis/explain/index";
import { isLearnedRoute } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

/** Offers routes to az1 that the filters of the cases reject. */
export function addProbeRoutes(fixture: DeploymentFixture): DeploymentFixture {
  for (const prefix of ["0.0.0.0/0", "10.9.1.0/24", "172.16.1.0/24", "192.168.1.0/24", "fd09::/64"])
    fixture.add("ic.sb", "Route", {
      _uuid: `probe ${prefix}`,
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: prefix,
      nexthop: "169.254.100.22",
      origin: "static",
      external_ids: { "ic-route-tag": "red" },
    });
  return fixture;
}

/** Applies the parts of an `ovn-nbctl` command that set or remove an option. All filters are options. */
function applyOptions(dumps: DeploymentDumps, { zone, argv }: Fix): DeploymentDumps {
  const pattern = /(?:set (\w+) (\S+) options:([^=]+)="?([^" ]*)|remove (\w+) (\S+) options (\S+))/g;
  const zones = dumps.zones.map((zoneDumps) => {
    if (zoneDumps.name !== zone || !isDatabaseDump(zoneDumps.nb)) return zoneDumps;
    const tables = { ...zoneDumps.nb.tables };
    for (const match of argv.join(" ").matchAll(pattern)) {
      const [table = "", record = "", key = "", value] = match.slice(1).filter((part) => part !== undefined);
      tables[table] = (tables[table] ?? []).map((row) => setOption(row, record, key, value));
    }
    return { ...zoneDumps, nb: { ...zoneDumps.nb, tables } };
  });
  return { ...dumps, zones };
}

function setOption(row: JsonValue, record: string, key: string, value: string | undefined): JsonValue {
  if (!isJsonObject(row) || ![".", row["name"], [row["_uuid"]].flat()[1]].includes(record)) return row;
  const pairs = [[row["options"]].flat()[1] ?? []].flat();
  const kept = pairs.filter((pair) => [pair].flat()[0] !== key);
  return { ...row, options: ["map", value === undefined ? kept : [...kept, [key, value]]] };
}

const FILTER_REASONS = /^(deny-list|allow-list|tag|too-many-routes|prefix-too-short|overlaps-|default-route)/;

/** Lists the routes that a filter rejects before a command, but not after it. */
export function listAdmittedRoutes(dumps: DeploymentDumps, fix: Fix): string[] {
  if (!/\boptions\b/.test(fix.argv.join(" "))) return [];
  const [before = [], after = []] = [dumps, applyOptions(dumps, fix)].map((state) =>
    listRoutes(new DeploymentState(state))
      .filter(({ reason = "" }) => FILTER_REASONS.test(reason))
      .map(({ zone, prefix }) => `${zone} ${prefix}`),
  );
  return before.filter((route) => !after.includes(route));
}

/** Checks whether a command edits a row or an option that decides how packets are forwarded. */
export function changesForwarding({ loadedZones }: DeploymentState, { zone, argv }: Fix): boolean {
  const command = argv.join(" ");
  const route = loadedZones
    .get(zone)
    ?.view.nb.Logical_Router_Static_Route.get(/ static_routes (\S+)/.exec(command)?.[1]);
  if (route !== undefined) return !isLearnedRoute(route) && route.nexthop !== "discard";
  return (
    / (lr-(policy|route|nat)|acl)-(add|del) | (set|add|remove|clear|destroy) (\w+_(Route|Policy)|NAT|ACL) /.test(
      command,
    ) ||
    /options[: ](ic-route-(deny|black|filter|aggregate)|route_table|\S*(snat|acl|no-learning))/.test(command)
  );
}
