import { assessServers, createServerFinding, listDatabases } from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { listMembers } from "#core/connection/database-liveness";

/** Reports cluster members that have no quorum, and relay servers that are disconnected from their source. */
export const serverWithoutQuorum = defineCheck({
  code: "IC0903",
  leadsTo: "IC0209",
  name: "server-without-quorum",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "a database server is disconnected from its cluster",
  requires: [],
  readsOnlyServers: true,
  *find(deployment) {
    for (const database of listDatabases(deployment)) {
      const servers = assessServers(database);
      const cutOff = listMembers(servers, "disconnected");
      if (cutOff.length === 0) continue;
      const what =
        cutOff.length === 1
          ? "is disconnected from its cluster or relay source"
          : "are disconnected from their cluster or relay source";
      const isUsable = listMembers(servers, "leader", "follower", "up").length > 0;
      const missing = listMembers(servers, "unreachable");
      const until =
        servers.hasQuorum === false && missing.length > 0
          ? ` while ${missing.join(", ")} ${missing.length === 1 ? "is" : "are"} down`
          : "";
      const end = isUsable ? "reads may return stale data" : `writes are rejected${until}`;
      const severity = isUsable && servers.hasQuorum !== false ? "warning" : "error";
      yield { ...createServerFinding(database, cutOff, `${what}: ${end}`), severity };
    }
  },
});
