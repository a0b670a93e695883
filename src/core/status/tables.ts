/** The tables and columns that `computeStatus` reads. */
import type { RowSelection, TableSelection } from "../state/table-selection.ts";

/** Of ports only those that are switched off: as a rule there are none. */
const selectDisabledRows = (...columns: readonly string[]): RowSelection => ({
  columns: ["name", "enabled", ...columns],
  where: { column: "enabled", values: [false] },
});

/** What a status is made of if routes are counted, of which there may be 100,000. */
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
 * What tells whether there are routes. All zones share the server of the global database, which has something
 * else to do than to list 100,000 rows each time that somebody looks whether all is well.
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
 * What tells, besides, whether a zone without a port has asked for one, and whether the northbound
 * interconnection database lacks what a zone has from another. A zone may have many switches, so that this is
 * read only if there is such a zone (`requiresPortDetails`).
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

/** Of ports that a zone's own people have put on a transit switch. */
export const LOCAL_PORT_TYPES = ["router", "switch"];
