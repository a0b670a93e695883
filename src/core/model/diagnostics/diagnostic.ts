import type { Uuid } from "ovsdb-client-ts";
import type { Gateway, PortBinding as IcPortBinding, Route as IcRoute } from "../../schema/ic-sb.ts";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
} from "../../schema/nb.ts";
import type { Chassis } from "../../schema/sb.ts";
import type { DatabaseName } from "../tables/databases.ts";
import type { ReasonCode } from "./reason-codes.ts";

/** A reference to a row, with its display name. */
export interface RowRef {
  readonly database: DatabaseName;
  readonly table: string;
  readonly uuid: Uuid;
  readonly name: string;
}

/** The row that caused a decision and, optionally, the relevant option in that row. */
export type DecidingRow = RowRef & {
  readonly option?: string;
  readonly value?: string;
  /**
   * The route tag of the advertising port, or null if the port has no tag. Set only if `option` is a tag
   * rule, because the mistake can be in either the rule or the tag.
   */
  readonly routeTag?: string | null;
};

/** Returns the clause that follows a tag rule in an explanation. It is empty for other options. */
export function describeRouteTag({ routeTag: tag }: Pick<DecidingRow, "routeTag">): string {
  return tag === undefined ? "" : `; the advertising port has ${tag === null ? "no tag" : `tag ${tag}`}`;
}

/** A message about a row that is invalid, suspicious or rejected by a rule. */
export interface Diagnostic {
  /** The machine-readable reason, such as `deny-list`. */
  readonly reason: ReasonCode;
  /** The human-readable message. */
  readonly text: string;
  /**
   * The message without the zone prefix and without the suggested fix. This field is set only if `text`
   * contains one of those parts.
   */
  readonly summary?: string;
  readonly subject: RowRef;
  /** The row and option that caused the decision. */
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

export function staticRouteRef(route: LogicalRouterStaticRoute): RowRef {
  return {
    database: "nb",
    table: "Logical_Router_Static_Route",
    uuid: route._uuid,
    name: route.ip_prefix,
  };
}

export function loadBalancerRef({ _uuid: uuid, name }: LoadBalancer): RowRef {
  return { database: "nb", table: "Load_Balancer", uuid, name };
}

export function chassisRef({ _uuid: uuid, name }: Chassis): RowRef {
  return { database: "sb", table: "Chassis", uuid, name };
}

export function icGatewayRef({ _uuid: uuid, name }: Gateway): RowRef {
  return { database: "icSb", table: "Gateway", uuid, name };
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

/** Returns only the `RowRef` fields of a larger object. */
export function toRowRef({ database, table, uuid, name }: RowRef): RowRef {
  return { database, table, uuid, name };
}
