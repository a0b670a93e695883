import type { RowOf, RowRef, ZoneOwnedTable } from "#core/model/index";
import { getRowName } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { detectController } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

/**
 * Checks whether a zone's controller uses the restricted listeners. The option that the controller publishes
 * remains in NB after OVN's controller has taken over, so the controller type is checked too.
 */
export function isControllerRestricted(zone: LoadedZone): boolean {
  return zone.view.restricted && detectController(zone).kind === "ovn-ic-tools";
}

/** The maximum number of rows in a finding about row owners. A zone can have 100,000 rows. */
export const MAX_OWNER_FINDING_ROWS = 20;

/** Returns a reference to an IC-SB row that has an owner column. */
export function ownedRowRef(table: string, row: RowOf<"icSb", ZoneOwnedTable | "Encap">): RowRef {
  return { database: "icSb", table, uuid: row._uuid, name: getRowName(row) };
}

/** Formats a list of rows by naming only the first row, as in `Gateway gw1 and 2 more rows`. */
export function summarizeRows([first, ...others]: readonly RowRef[]): string {
  const more = others.length === 0 ? "" : ` and ${formatCountedNoun(others.length, "more row")}`;
  return `${first?.table} ${first?.name}${more}`;
}
