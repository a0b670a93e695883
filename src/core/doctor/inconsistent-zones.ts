/**
 * Zones of which nothing can be told by their rows: what one database has is missing in another, and the
 * advice would be to delete it. Each with the reason.
 */

import type { FleetState } from "../state/fleet-state.ts";
import { detectForeignIcDatabases } from "./shared/foreign-ic-databases.ts";
import { detectDatabaseMismatches } from "./shared/mismatched-databases.ts";
import { detectMiswiredControllers } from "./shared/miswired-controllers.ts";

export function findInconsistentZones(fleet: FleetState): ReadonlyMap<string, string> {
  return new Map([
    ...detectMiswiredControllers(fleet).flatMap(({ zone, other }) =>
      [zone, other].map(
        ({ name }) => [name, "a controller works with databases of two zones (IC0213)"] as const,
      ),
    ),
    ...detectForeignIcDatabases(fleet).map(
      ({ zone }) => [zone.name, "the interconnection databases are others than its own (IC0211)"] as const,
    ),
    ...detectDatabaseMismatches(fleet).map(
      ({ zone }) => [zone.name, "its databases are not of one zone (IC0210)"] as const,
    ),
  ]);
}
