import type { FleetCheck } from "#core/doctor/framework/check";
import { createServerFinding, listDatabases, listServerStates } from "#core/doctor/shared/databases";
import type { DatabaseName } from "#core/model/index";
import { isDatabaseDump } from "#core/state/database-dump";

const RESTART_COMMANDS: Readonly<Record<DatabaseName, string>> = {
  nb: "restart_nb_ovsdb",
  sb: "restart_sb_ovsdb",
  icNb: "restart_ic_nb_ovsdb",
  icSb: "restart_ic_sb_ovsdb",
};

/** A standalone server tells what it had when it started, in the place where the C library looks. */
export const staleReportedSchema: FleetCheck = {
  code: "IC0910",
  name: "stale-reported-schema",
  severity: "warning",
  title: "a server was converted, and tells C programs its old schema",
  requires: [],
  *find(fleet) {
    for (const database of listDatabases(fleet)) {
      const { reading, zone } = database;
      if (!isDatabaseDump(reading)) continue;
      const { schema, remote } = reading;
      const reported =
        listServerStates(reading).find((one) => one.remote === remote)?.state.schemaVersion ?? null;
      if (reported === null || reported === schema["version"]) continue;
      const argv = ["/usr/share/ovn/scripts/ovn-ctl", RESTART_COMMANDS[reading.database]];
      yield createServerFinding(
        database,
        [remote],
        `has schema ${String(schema["version"])}, and tells C programs that it is ${reported}: they leave out what is new until it is restarted`,
        [{ zone, argv, host: "the host of the server" }],
      );
    }
  },
};
