import { ROUTE_TABLES } from "../explain/index.ts";
import type { DatabaseName } from "../model/index.ts";
import type { DatabaseSelection } from "../state/database-dump.ts";

/** What is read to follow packets: all that decides about routes, and what else can stop or change them. */
export const TRACE_TABLES: Readonly<Record<DatabaseName, DatabaseSelection>> = {
  ...ROUTE_TABLES,
  nb: {
    ...ROUTE_TABLES.nb,
    Logical_Switch_Port: true,
    Logical_Router_Policy: true,
    NAT: true,
    ACL: true,
    Port_Group: true,
  },
  sb: { ...ROUTE_TABLES.sb, Port_Binding: true, Address_Set: ["name", "addresses"] },
};
