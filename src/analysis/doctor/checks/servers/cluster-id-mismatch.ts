import {
  assessServers,
  createDatabaseFinding,
  listProbedDatabases,
  skipUnlessProbed,
} from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { isSplit } from "#core/connection/database-liveness";
import type { Fix } from "#core/util/problem";

export const clusterIdMismatch = defineCheck({
  code: "IC0909",
  name: "cluster-id-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "the servers configured for a database belong to different clusters",
  requires: [],
  readsOnlyServers: true,
  skipReason: skipUnlessProbed,
  *find(deployment) {
    for (const database of listProbedDatabases(deployment)) {
      const servers = assessServers(database);
      if (isSplit(servers)) yield createDatabaseFinding(database, servers.liveness.text, [STOP_SERVER_FIX]);
    }
  },
});

/** The check cannot determine which side has the current data, so the fix names no server. */
const STOP_SERVER_FIX: Fix = {
  zone: null,
  argv: ["ovs-appctl", "-t", "CONTROL_SOCKET", "exit"],
  placeholders: ["CONTROL_SOCKET"],
  host: "each server that does not have the current data",
};
