import { syncOnceFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { isStaleRowDeletion } from "#core/doctor/framework/stale-row-check";
import type { PlannedRowChange } from "#core/doctor/framework/zone-dry-run";
import { listUnregisteredGateways } from "#core/doctor/shared/gateways";
import { getControllerLag } from "#core/doctor/shared/zones";
import { formatCountedNoun } from "#core/util/counted-noun";

/** What only our controller writes, or only newer ones do, and nobody misses. */
const OPTIONAL_COLUMNS = /^(external_ids:|type$|nb_ic_uuid$|encap$)/;

export const zoneOutOfDate: ZoneCheck = {
  code: "IC0206",
  name: "zone-out-of-date",
  severity: "warning",
  title: "something is to be done, and no controller has done it",
  *findIn(zone, { changes, diagnostics }, fleet) {
    const { name, row } = zone;
    // What is left over, and a controller that doesn't run, are findings of their own.
    // The server refuses a tunnel address that another gateway has (IC0103).
    const isTaken = diagnostics.some(({ reason }) => reason === "encap-ip-taken");
    const isRefused = ({ table }: PlannedRowChange) => isTaken && (table === "Encap" || table === "Gateway");
    const pending = changes.filter(
      (change) => isSignificantChange(change) && !isStaleRowDeletion(change) && !isRefused(change),
    );
    const [first] = pending;
    if (row === undefined || first === undefined || getControllerLag(fleet, name) > 0) return;
    // The same controller, and that nobody reaches the zone is worse.
    if (listUnregisteredGateways(zone).length > 0) return;
    const what = `${first.action} ${first.table} ${first.name} (${first.why})`;
    const more = pending.length === 1 ? "" : `, and ${pending.length - 1} more`;
    yield {
      zone: name,
      text: `the controller of zone ${name} has ${formatCountedNoun(pending.length, "row")} to write: ${what}${more}`,
      rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
      fix: [syncOnceFix(name)],
    };
  },
};

function isSignificantChange({ action, columns }: PlannedRowChange): boolean {
  return action !== "update" || Object.keys(columns).some((column) => !OPTIONAL_COLUMNS.test(column));
}
