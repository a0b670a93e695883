import {
  isControllerRestricted,
  MAX_OWNER_FINDING_ROWS,
  ownedRowRef,
  summarizeRows,
} from "#analysis/doctor/facts/zones/rbac";
import { defineCheck } from "#analysis/doctor/model/check";
import { enableRbacFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import { isOwnedByZone, ZONE_OWNED_TABLES } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";

export const rowOwnerMissing = defineCheck({
  code: "IC0219",
  leadsTo: "IC0101",
  name: "row-owner-missing",
  subject: "interconnection",
  severity: "error",
  title: "a restricted controller cannot change its zone's rows, because they have no RBAC owner",
  *findIn(state) {
    const { name, row: zone, view } = state;
    if (zone === undefined || !isControllerRestricted(state)) return;
    const encaps = view.icSbIndexes.gatewayByZone
      .find(zone._uuid)
      .flatMap((gateway) => view.icSb.Encap.follow(gateway.encaps));
    const rows = [
      ...ZONE_OWNED_TABLES.flatMap((table) =>
        [...view.icSb[table]]
          .filter((row) => row[OWNER_COLUMN] === "" && isOwnedByZone(row, zone))
          .map((row) => ownedRowRef(table, row)),
      ),
      ...encaps.filter((row) => row[OWNER_COLUMN] === "").map((row) => ownedRowRef("Encap", row)),
    ];
    if (rows.length === 0) return;
    yield {
      zone: name,
      text: `the restricted controller of zone ${name} cannot change or delete ${summarizeRows(rows)}: the RBAC owner is not set`,
      rows: rows.slice(0, MAX_OWNER_FINDING_ROWS),
      key: [],
      faults: [createLagId(name)],
      fix: [enableRbacFix()],
    };
  },
});
