import type { FleetCheck } from "#core/doctor/framework/check";
import { ENABLE_RBAC_FIX } from "#core/doctor/shared/rbac";
import { SCHEMAS } from "#core/model/index";
import { RBAC_ENABLED_OPTION, ZONE_ROLE } from "#core/rbac/index";
import { isDatabaseDump } from "#core/state/database-dump";

export const rbacNotEnforced: FleetCheck = {
  code: "IC0913",
  name: "rbac-not-enforced",
  severity: "error",
  title: "RBAC was enabled, but an IC database no longer enforces it",
  requires: [],
  *find({ ic, dumps }) {
    const globals = [
      ["icNb", ic.icNb.IC_NB_Global.first()],
      ["icSb", ic.icSb.IC_SB_Global.first()],
    ] as const;
    for (const [database, global] of globals) {
      if (global?.options.has(RBAC_ENABLED_OPTION) !== true) continue;
      const dump = dumps[database];
      const hasTables = ic.schemas.has(database, "RBAC_Role");
      // A second conversion, back to the extended schema, restores the tables but not their rows.
      if (!isDatabaseDump(dump) || (hasTables && dump.hasZoneRole !== false)) continue;
      const problem = hasTables ? `role ${ZONE_ROLE} is missing` : "the RBAC tables are missing";
      yield {
        zone: null,
        text: `${SCHEMAS[database].name}: RBAC was enabled, but ${problem}: zones are not isolated`,
        rows: [],
        key: database,
        fix: [ENABLE_RBAC_FIX],
      };
    }
  },
};
