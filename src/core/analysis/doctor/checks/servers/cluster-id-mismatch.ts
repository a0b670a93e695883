import type { FleetCheck } from "#core/analysis/doctor/framework/check";
import {
  createServerFinding,
  listProbedDatabases,
  listServerStates,
  skipUnlessProbed,
} from "#core/analysis/doctor/shared/databases";

export const clusterIdMismatch: FleetCheck = {
  code: "IC0909",
  name: "cluster-id-mismatch",
  severity: "error",
  title: "the servers configured for a database belong to different clusters",
  requires: [],
  skipReason: skipUnlessProbed,
  *find(fleet) {
    for (const database of listProbedDatabases(fleet)) {
      const known = listServerStates(database.reading).filter(({ state }) => state.model !== "relay");
      const clusters = new Map(known.map(({ remote, state }) => [state.cid, remote]));
      if (clusters.size < 2) continue;
      yield createServerFinding(
        database,
        [...clusters.values()],
        "belong to different clusters: clients see different data depending on the server",
      );
    }
  },
};
