/**
 * Finds the enumerated values that only a newer schema has. Such a value can make a rule apply to any packet, so it affects
 * all packets of its switch or router. The action of a policy is an exception, because it needs the policy's match.
 */

import type { AnyRow, DatabaseSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  listLoadBalancers,
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
  SCHEMAS,
} from "#core/model/index";
import { isNewerThanTable } from "#core/model/releases/releases";
import { isKnownPortType } from "#core/model/tables/enumerations";
import { isKnownOrigin } from "#core/model/tables/southbound-enumerations";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalSwitch } from "#core/schema/nb";
import { listSwitchAcls } from "./switch-acls.ts";
import { listServiceMonitors, toRowRef } from "./unknown-columns.ts";

/** A row with a value that is not simulated. */
export interface UnknownValue {
  readonly row: RowRef;
  /** `COLUMN=VALUE`. */
  readonly setting: string;
}

/** Returns a row of a switch or router that has an unknown value, or null. */
export const findUnknownValue = memoizePerPass((view: ZoneView, owner: LogicalSwitch | LogicalRouter) => {
  const find = (database: "nb" | "sb", table: string, listRows: () => readonly AnyRow[]) => {
    const { serverSchema } = view.sources[database];
    const added = serverSchema && listAddedValues(serverSchema).get(table);
    return added?.length ? findRow(database, table, listRows(), added) : null;
  };
  const { nb } = view;
  const listRoutes = (router: LogicalRouter) => listStaticRoutes(view, router);
  const own =
    "acls" in owner
      ? (find("nb", "ACL", () => listSwitchAcls(view, owner)) ??
        find("nb", "QoS", () => nb.QoS.follow(owner.qos_rules)))
      : (find("nb", "NAT", () => nb.NAT.follow(owner.nat)) ??
        find("nb", "Logical_Router_Static_Route", () => listRoutes(owner)) ??
        findUnknownOrigin(view, owner) ??
        find("nb", "BFD", () => nb.BFD.follow(listRoutes(owner).flatMap(({ bfd }) => bfd ?? []))));
  return (
    own ??
    find("nb", "Load_Balancer", () => listLoadBalancers(view, owner)) ??
    find("sb", "Service_Monitor", () =>
      listLoadBalancers(view, owner).flatMap((row) => listServiceMonitors(view, row)),
    )
  );
});

/** The controller copies the origin of an IC-SB route to an option, from which a newer ovn-northd can derive a priority. */
function findUnknownOrigin(view: ZoneView, router: LogicalRouter): UnknownValue | null {
  if (!isNewerThanTable(view)) return null;
  for (const route of listStaticRoutes(view, router)) {
    const origin = ORIGIN_OPTION.get(route);
    if (origin && !isKnownOrigin(origin))
      return {
        row: toRowRef("nb", "Logical_Router_Static_Route", route),
        setting: `options:${ORIGIN_OPTION.name}=${origin}`,
      };
  }
  return null;
}

/** Returns a port of a switch that has an unknown type. */
export const findPortOfUnknownType = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).find(({ type }) => !isKnownPortType(type)),
);

type AddedValue = readonly [column: string, value: unknown];

/** Lists, for each table, the values of a server's enumerations that the declared schema lacks. */
const listAddedValues = memoizeByIdentity((served: DatabaseSchema) => {
  const declared = parseConstantSchema(served.name === SCHEMAS.nb.name ? SCHEMAS.nb : SCHEMAS.sb);
  return new Map(
    [...declared.tables].map(([table, { columns }]) => [
      table,
      [...columns.values()].flatMap(({ name, key }) =>
        (served.tables.get(table)?.columns.get(name)?.key.enum ?? [])
          .filter((value) => key.enum?.includes(value) === false)
          .map((value): AddedValue => [name, value]),
      ),
    ]),
  );
});

function findRow(
  database: "nb" | "sb",
  table: string,
  rows: readonly AnyRow[],
  added: readonly AddedValue[],
): UnknownValue | null {
  for (const row of rows)
    for (const [column, value] of added) {
      const datum = row[column];
      if (datum instanceof Map ? datum.has(value) : datum === value)
        return { row: toRowRef(database, table, row), setting: `${column}=${value}` };
    }
  return null;
}
