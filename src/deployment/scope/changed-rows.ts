/** Finds the rows from which an incremental search starts. `PartialRows.earlier` has the changes. */

import { getDatapathNbUuid } from "#core/model/index";
import type { LinkFollower } from "./link-follower.ts";
import { DATAPATH_TABLES } from "./scoped-database.ts";
import type { ScopedDeployment } from "./scoped-deployment.ts";
import { listDatabases } from "./scoped-deployment.ts";

type ChangeFollower = Pick<
  LinkFollower,
  "addBackend" | "addOwners" | "addPortName" | "addTransit" | "selectWithReferences"
>;

/** Adds the domains of the IC rows that have changed, and of the changed rows that the earlier search has selected. */
export function addChangedRows(databases: ScopedDeployment, links: ChangeFollower): void {
  for (const { source } of listDatabases(databases)) source.confirmDeletions();
  for (const { table, row } of databases.icNb.listChanged())
    if (table.endsWith("_Port")) links.addPortName(String(row.name));
    else links.addTransit(String(row.name));
  for (const { table, row } of databases.icSb.listChanged())
    if (table === "Service_Monitor") links.addBackend(String(row.logical_port));
    else links.addTransit(String(row.transit_switch));
  for (const zone of databases.zones) {
    const { nb, sb } = zone;
    for (const { table, row } of nb.listChanged()) {
      if (!nb.wasSelected(table, row._uuid)) continue;
      links.addOwners(zone, table, row._uuid);
      if (table === "Logical_Switch_Port") links.addPortName(String(row.name), [zone]);
      else links.selectWithReferences(nb, table, row);
    }
    // A group has no datapath. Its change is listed only if an earlier search has looked for its name.
    for (const { table, row } of sb.listChanged()) if (table === "HA_Chassis_Group") sb.select(table, row);
    const datapaths = sb
      .listChanged()
      .filter(({ table }) => table !== "HA_Chassis_Group")
      .filter(({ table, row }) => table === "Datapath_Binding" || !sb.wasSelected(table, row._uuid))
      .map(({ row }) => String(row.datapath ?? row._uuid));
    for (const uuid of sb.follow("Datapath_Binding", datapaths).map(getDatapathNbUuid))
      for (const table of DATAPATH_TABLES)
        if (uuid && nb.wasSelected(table, uuid)) links.addOwners(zone, table, uuid);
  }
}
