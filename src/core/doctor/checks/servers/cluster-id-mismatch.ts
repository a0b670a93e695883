import type { FleetCheck } from "#core/doctor/framework/check";
import {
  createServerFinding,
  listProbedDatabases,
  listServerStates,
  skipUnlessProbed,
} from "#core/doctor/shared/databases";

/** Clients take any of them, and find now these rows and now those. */
export const clusterIdMismatch: FleetCheck = {
  code: "IC0909",
  name: "cluster-id-mismatch",
  severity: "error",
  title: "servers that are named together have different databases",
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
        "are not of one cluster: which database a client gets is a matter of chance",
      );
    }
  },
};
