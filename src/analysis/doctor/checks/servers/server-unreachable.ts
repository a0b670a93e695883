import type { ConfiguredDatabase } from "#analysis/doctor/facts/servers/databases";
import {
  assessServers,
  createServerFinding,
  listProbedDatabases,
  skipUnlessProbed,
} from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { SCHEMAS } from "#core/model/index";
import type { Fix } from "#core/util/problem";

export const serverUnreachable = defineCheck({
  code: "IC0907",
  name: "server-unreachable",
  subject: "interconnection",
  severity: "warning",
  degrades: "redundancy-lost",
  title: "some of a database's servers are unreachable",
  requires: [],
  readsOnlyServers: true,
  skipReason: skipUnlessProbed,
  *find(deployment) {
    for (const database of listProbedDatabases(deployment)) {
      const { servers } = database.probe;
      const missing = servers.filter(({ reason }) => reason !== null);
      const left = servers.length - missing.length;
      // If all servers are down, the other checks already report the database as unreachable.
      if (missing.length === 0 || left === 0) continue;
      const { hasQuorum, toleratedFailures } = assessServers(database);
      const remaining = left === 1 ? "only 1 server remains" : `${left} servers remain`;
      const hasSpare = hasQuorum === true ? toleratedFailures !== 0 : left > 1;
      const rest =
        hasQuorum === false
          ? "the cluster has no quorum and rejects writes"
          : `${remaining}${hasSpare ? "" : ", with no redundancy"}`;
      const reasons = missing.map(({ remote, reason }) => (reason ?? "").replace(`${remote}: `, ""));
      yield createServerFinding(
        database,
        missing.map(({ remote }) => remote),
        `${missing.length === 1 ? "is" : "are"} unreachable (${[...new Set(reasons)].join("; ")}): ${rest}`,
        hasQuorum === null ? [] : clusterStatusFixes(database),
      );
    }
  },
});

/**
 * Builds the commands that show the cluster's own view of its members. A server that is slow or unreachable
 * from this host can be a working member, so the fix must not remove it.
 *
 * The operator is also asked to compare cluster IDs. If the server that created the cluster loses its files,
 * it forms a new, empty cluster without a listener, and only the cluster ID reveals that.
 */
function clusterStatusFixes({ reading: { database } }: ConfiguredDatabase): Fix[] {
  const fix = {
    zone: null,
    argv: ["ovn-appctl", "--timeout=5", "-t", "CONTROL_SOCKET", "cluster/status", SCHEMAS[database].name],
    placeholders: ["CONTROL_SOCKET"],
  };
  const condition =
    'the server is running, compare the cluster IDs; if they differ, follow "Replacing a failed server" in docs/recovery.md';
  return [
    { ...fix, host: "a remaining server" },
    { ...fix, host: "the unreachable server", condition },
  ];
}
