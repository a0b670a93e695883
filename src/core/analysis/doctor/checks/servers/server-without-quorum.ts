import type { FleetCheck } from "#core/analysis/doctor/framework/check";
import { createServerFinding, listDatabases, listServerStates } from "#core/analysis/doctor/shared/databases";

/** Reports cluster members that have no quorum, and relay servers that are disconnected from their source. */
export const serverWithoutQuorum: FleetCheck = {
  code: "IC0903",
  leadsTo: "IC0209",
  name: "server-without-quorum",
  severity: "error",
  title: "a database server is disconnected from its cluster",
  requires: [],
  *find(fleet) {
    for (const database of listDatabases(fleet)) {
      const states = listServerStates(database.reading);
      const cutOff = states.filter(({ state }) => !state.connected).map(({ remote }) => remote);
      if (cutOff.length === 0) continue;
      const what =
        cutOff.length === 1
          ? "is disconnected from its cluster or relay source"
          : "are disconnected from their cluster or relay source";
      const end = cutOff.length === states.length ? "writes are rejected" : "reads may return stale data";
      yield createServerFinding(database, cutOff, `${what}: ${end}`);
    }
  },
};
