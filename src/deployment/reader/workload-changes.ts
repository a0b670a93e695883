/** Recognizes the changes that a platform makes whenever a VM or pod is created, moved or deleted. */

import type { Change } from "ovsdb-client-ts";
import { symmetricDifference } from "#core/model/index";
import { parsePortGroupSetName } from "#core/model/workloads/generated-address-sets";
import type { ReplicatedDatabase } from "./replicated-database.ts";

/** Checks whether a change concerns only VM ports, their bindings and hosts, or the members of their port groups. */
export function isWorkloadChange(source: ReplicatedDatabase, change: Change): boolean {
  const { table, old, new: row, changed } = change;
  const changesOnly = (column: string) => old !== null && row !== null && [...changed].join() === column;
  switch (`${source.database} ${table}`) {
    case "nb Logical_Switch_Port":
    case "sb Port_Binding":
      return !old?.type && !row?.type;
    case "nb Logical_Switch":
    case "nb Port_Group": {
      // A port that is missing from the replica counts as a VM port, because all ports that lead to other
      // datapaths are replicated (see `listAttachedRows`).
      const ports = source.rows("nb").table("Logical_Switch_Port");
      // The cast is safe because the column is a set of references.
      const [before, after] = [old?.ports, row?.ports] as [readonly string[], readonly string[]];
      return (
        changesOnly("ports") && symmetricDifference(before, after).every((uuid) => !ports.get(uuid)?.type)
      );
    }
    case "sb HA_Chassis_Group":
      return changesOnly("ref_chassis");
    case "sb Address_Set":
      return changesOnly("addresses") && parsePortGroupSetName(String(row?.name)) !== undefined;
    default:
      return false;
  }
}
