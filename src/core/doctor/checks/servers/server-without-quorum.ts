import type { FleetCheck } from "#core/doctor/framework/check";
import { createServerFinding, listDatabases, listServerStates } from "#core/doctor/shared/databases";

/** Servers are out of their cluster, or relays away from their source. */
export const serverWithoutQuorum: FleetCheck = {
  code: "IC0903",
  leadsTo: "IC0209",
  name: "server-without-quorum",
  severity: "error",
  title: "a database's server has lost the others of its cluster",
  requires: [],
  *find(fleet) {
    for (const database of listDatabases(fleet)) {
      const states = listServerStates(database.reading);
      const cutOff = states.filter(({ state }) => !state.connected).map(({ remote }) => remote);
      if (cutOff.length === 0) continue;
      const what =
        cutOff.length === 1
          ? "has lost its cluster, or its source"
          : "have lost their cluster, or their source";
      const end =
        cutOff.length === states.length ? "no change is taken" : "what is read there may be out of date";
      yield createServerFinding(database, cutOff, `${what}: ${end}`);
    }
  },
};
