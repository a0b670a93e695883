/**
 * IC0210: the southbound database that was named for a zone is not that of its northbound one. What one has
 * is missing in the other then, and the advice would be to delete it.
 */

import type { Finding, LoadedZone } from "../diagnostics/check.ts";
import { restartNorthdFix } from "../diagnostics/fixes.ts";
import { nbGlobalRef } from "../model/index.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { listTranslatedDatapaths } from "./northd-progress.ts";

interface DatabaseMismatch {
  readonly zone: LoadedZone;
  /** Whose southbound database it is; null: that of no zone that was read. */
  readonly owner: string | null;
}

export function detectDatabaseMismatches({ zones }: FleetState): DatabaseMismatch[] {
  const read = [...zones.values()].flatMap((zone) =>
    zone.view === null ? [] : [{ ...zone, view: zone.view }],
  );
  return read.flatMap((zone): DatabaseMismatch[] => {
    const made = listTranslatedDatapaths(zone.view);
    const isMadeOf = ({ view: { nb } }: LoadedZone) =>
      [...made].some((uuid) => nb.Logical_Switch.get(uuid) ?? nb.Logical_Router.get(uuid));
    if (made.size === 0 || isMadeOf(zone)) return [];
    const owner = read.find(isMadeOf)?.name ?? null;
    // Of a zone from which all was deleted just now, ovn-northd may have the rest.
    const { Logical_Switch: switches, Logical_Router: routers } = zone.view.nb;
    return owner === null && switches.size + routers.size === 0 ? [] : [{ zone, owner }];
  });
}

/** @param rawFleet with the zones that no other check looks at, because of this one */
export function* findMismatchedDatabases(_fleet: FleetState, rawFleet: FleetState): Generator<Finding> {
  for (const { zone, owner } of detectDatabaseMismatches(rawFleet)) {
    const { name, view, dumps } = zone;
    const where = dumps !== null && isDatabaseDump(dumps.sb) ? ` (${dumps.sb.remote})` : "";
    const whose =
      owner === null ? "it is another zone's, or ovn-northd has long ended" : `it is zone ${owner}'s`;
    yield {
      zone: name,
      text: `the southbound database that was named for zone ${name}${where} has nothing of its northbound one: ${whose}`,
      rows: [nbGlobalRef(view)],
      fix: owner === null ? [{ ...restartNorthdFix(name), condition: "both are the zone's own" }] : [],
    };
  }
}
