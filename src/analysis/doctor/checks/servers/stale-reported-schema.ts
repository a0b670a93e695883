import {
  createServerFinding,
  listDatabases,
  listServerStates,
} from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { needsRbacSchema, ovnCtlFix } from "#analysis/fixes/fixes";
import type { DatabaseName } from "#core/model/index";
import { isDatabaseDump } from "#deployment/state/database-dump";

const RESTART_COMMANDS: Readonly<Record<DatabaseName, string>> = {
  nb: "restart_nb_ovsdb",
  sb: "restart_sb_ovsdb",
  icNb: "restart_ic_nb_ovsdb",
  icSb: "restart_ic_sb_ovsdb",
};

const SCHEMA_OPTIONS: Readonly<Partial<Record<DatabaseName, string>>> = {
  icNb: "--db-ic-nb-schema",
  icSb: "--db-ic-sb-schema",
};

/**
 * After an online schema conversion, a standalone server keeps reporting the old schema to OVN's C clients
 * until the server is restarted.
 */
export const staleReportedSchema = defineCheck({
  code: "IC0910",
  name: "stale-reported-schema",
  subject: "interconnection",
  severity: "warning",
  title: "a server still reports its old schema to OVN's programs after a schema conversion",
  requires: [],
  readsOnlyServers: true,
  *find(deployment) {
    for (const database of listDatabases(deployment)) {
      const { reading, zone } = database;
      if (!isDatabaseDump(reading)) continue;
      const { schema, remote } = reading;
      const reported =
        listServerStates(reading).find((server) => server.remote === remote)?.state.schemaVersion ?? null;
      if (reported === null || reported === schema["version"]) continue;
      // Without the option, ovn-ctl converts the database to the stock schema, which removes RBAC.
      const hasRbac = needsRbacSchema(reading);
      const options = hasRbac ? [`${SCHEMA_OPTIONS[reading.database]}=RBAC_SCHEMA_FILE`] : [];
      const restart = ovnCtlFix(zone, "the database host", [...options, RESTART_COMMANDS[reading.database]]);
      yield createServerFinding(
        database,
        [remote],
        `has schema ${String(schema["version"])} but reports ${reported} to OVN's programs: they ignore new tables and columns until the server restarts`,
        [{ ...restart, ...(hasRbac && { placeholders: ["RBAC_SCHEMA_FILE"] }) }],
      );
    }
  },
});
