import { MAX_OWNER_FINDING_ROWS, ownedRowRef, summarizeRows } from "#analysis/doctor/facts/zones/rbac";
import { defineCheck } from "#analysis/doctor/model/check";
import { icSbctlFix } from "#analysis/fixes/fixes";
import { describeMisownership, joinKey, listMisownedRows } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";

export const rowOwnerMismatch = defineCheck({
  code: "IC0218",
  name: "row-owner-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "an IC-SB row refers to a zone other than its RBAC owner",
  requires: ["icSb"],
  *find({ ic }) {
    for (const group of groupByKeys(listMisownedRows(ic), ({ owner, zone }) => [
      joinKey(owner, zone),
    ]).values()) {
      const { owner = "", zone = "" } = group[0] ?? {};
      const all = group.map(({ table, row }) => ownedRowRef(table, row));
      const rows = all.slice(0, MAX_OWNER_FINDING_ROWS);
      const finding = describeMisownership(owner, zone);
      yield {
        zone: null,
        text: `${owner} has published ${summarizeRows(all)} ${finding}: ovn-ic-tools ignores such rows`,
        rows,
        key: [owner, zone],
        fix: rows.map(({ table, uuid }) => icSbctlFix("--if-exists", "destroy", table, uuid)),
      };
    }
  },
});
