/** The tables and columns that `computeStatus` reads. */
import type { RowSelection, TableSelection } from "../state/table-selection.ts";

/** Selects only disabled ports. Usually no ports are disabled. */
const selectDisabledRows = (...columns: readonly string[]): RowSelection => ({
  columns: ["name", "enabled", ...columns],
  where: { column: "enabled", values: [false] },
});

/**
 * The tables needed to compute the status with route counts. In a large deployment, this selection reads
 * 100,000 routes.
 */
export const COUNTED_STATUS_TABLES: TableSelection = {
  icNb: { IC_NB_Global: true, Transit_Switch: ["name"], Transit_Router: ["name"] },
  icSb: {
    IC_SB_Global: true,
    Availability_Zone: true,
    Gateway: true,
    Encap: true,
    Port_Binding: [
      "logical_port",
      "transit_switch",
      "availability_zone",
      "address",
      "gateway",
      "external_ids",
    ],
    Route: ["availability_zone"],
  },
  nb: {
    NB_Global: true,
    Logical_Router: ["name", "enabled"],
    Logical_Router_Port: selectDisabledRows("mac"),
    Logical_Switch_Port: selectDisabledRows(),
    Logical_Router_Static_Route: ["external_ids"],
  },
  sb: { SB_Global: true, Chassis: true, Encap: true },
};

/**
 * The tables needed to compute the status without route counts. This selection is intended for health checks,
 * which run often and must not make the IC-SB server list every route.
 */
export const STATUS_TABLES: TableSelection = {
  ...COUNTED_STATUS_TABLES,
  icSb: { ...COUNTED_STATUS_TABLES.icSb, Route: { columns: ["availability_zone"], distinct: true } },
  nb: {
    ...COUNTED_STATUS_TABLES.nb,
    Logical_Router_Static_Route: { columns: ["options"], distinct: true },
  },
};

/**
 * Adds tables to a selection for two checks. The first check determines whether a zone without ports in IC-SB
 * has any ports configured. The second check determines whether IC-NB was replaced. These tables can be
 * large, so read them only if `requiresPortDetails` returns true.
 */
export function withPortDetailTables(selection: TableSelection): TableSelection {
  const port = ["name", "chassis"];
  return {
    ...selection,
    icNb: { ...selection.icNb, Transit_Switch_Port: port, Transit_Router_Port: port },
    nb: {
      ...selection.nb,
      Logical_Switch: ["other_config", "ports"],
      Logical_Router: ["name", "enabled", "options"],
      Logical_Router_Port: ["name", "peer", "options"],
      Logical_Switch_Port: {
        columns: ["name", "type", "options", "enabled"],
        where: { column: "type", values: LOCAL_PORT_TYPES },
      },
    },
  };
}

/** Types of the ports that an administrator adds to a transit switch, as opposed to remote ports. */
export const LOCAL_PORT_TYPES = ["router", "switch"];
