/** Rows and what is said about them, for people and for programs. */
import type { Uuid } from "ovsdb-client-ts";
import type { PortBinding as IcPortBinding, Route as IcRoute } from "../schema/ic-sb.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { DatabaseName } from "./databases.ts";
import type { ReasonCode } from "./reason-codes.ts";

/** A row, as far as people need it to find it. */
export interface RowRef {
  readonly database: DatabaseName;
  readonly table: string;
  readonly uuid: Uuid;
  readonly name: string;
}

/** A row that decides, and its option if that does. */
export type DecidingRow = RowRef & { readonly option?: string; readonly value?: string };

/** A message about a row that is invalid, suspicious or rejected by a rule. */
export interface Diagnostic {
  /** For programs: `deny-list`, `own-static-route-wins` … */
  readonly reason: ReasonCode;
  /** What was left out, for people. */
  readonly text: string;
  /** The same without its zone, and without what to do about it, where these are in the text. */
  readonly summary?: string;
  readonly subject: RowRef;
  /** The row and the option that decided it. */
  readonly decidedBy?: DecidingRow;
}

export function switchRef(row: LogicalSwitch): RowRef {
  return { database: "nb", table: "Logical_Switch", uuid: row._uuid, name: row.name };
}

export function routerRef(router: LogicalRouter): RowRef {
  return { database: "nb", table: "Logical_Router", uuid: router._uuid, name: router.name };
}

export function routerPortRef(port: LogicalRouterPort): RowRef {
  return { database: "nb", table: "Logical_Router_Port", uuid: port._uuid, name: port.name };
}

export function switchPortRef(port: LogicalSwitchPort): RowRef {
  return { database: "nb", table: "Logical_Switch_Port", uuid: port._uuid, name: port.name };
}

export function icPortRef({ _uuid: uuid, logical_port: name }: IcPortBinding): RowRef {
  return { database: "icSb", table: "Port_Binding", uuid, name };
}

export function icRouteRef(route: IcRoute): RowRef {
  return {
    database: "icSb",
    table: "Route",
    uuid: route._uuid,
    name: `${route.ip_prefix} via ${route.nexthop}`,
  };
}
