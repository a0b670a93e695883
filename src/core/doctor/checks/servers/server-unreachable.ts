import type { Fix } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import type { ConfiguredDatabase } from "#core/doctor/shared/databases";
import { createServerFinding, listProbedDatabases, skipUnlessProbed } from "#core/doctor/shared/databases";
import { SCHEMAS } from "#core/model/index";

export const serverUnreachable: FleetCheck = {
  code: "IC0907",
  name: "server-unreachable",
  severity: "warning",
  title: "some of a database's servers don't answer",
  requires: [],
  skipReason: skipUnlessProbed,
  *find(fleet) {
    for (const database of listProbedDatabases(fleet)) {
      const { servers } = database.probe;
      const missing = servers.filter(({ reason }) => reason !== null);
      const left = servers.length - missing.length;
      // That none is there is what every other check says.
      if (missing.length === 0 || left === 0) continue;
      const isCluster = servers.some(({ state }) => state?.model === "clustered");
      const hasMajority = 2 * left > servers.length;
      const rest =
        isCluster && !hasMajority
          ? "without a majority the cluster takes no changes"
          : left === 1
            ? "there is one left, and nothing in its place"
            : `${left} are left`;
      const reasons = missing.map(({ remote, reason }) => (reason ?? "").replace(`${remote}: `, ""));
      yield createServerFinding(
        database,
        missing.map(({ remote }) => remote),
        `${missing.length === 1 ? "does" : "do"} not answer (${[...new Set(reasons)].join("; ")}): ${rest}`,
        isCluster ? [hasMajority ? kickServerFix(database) : convertToStandaloneFix()] : [],
      );
    }
  },
};

/** A member that never comes back is to be forgotten: else it counts when a majority is needed. */
function kickServerFix({ reading: { database } }: ConfiguredDatabase): Fix {
  return {
    zone: null,
    argv: ["ovs-appctl", "-t", "CONTROL_SOCKET", "cluster/kick", SCHEMAS[database].name, "SERVER_ID"],
    placeholders: ["CONTROL_SOCKET", "SERVER_ID"],
    host: "a server that is left",
    condition: "it is gone for good",
  };
}

/** Without a majority nobody can be forgotten: what is left becomes the beginning of a new cluster. */
function convertToStandaloneFix(): Fix {
  return {
    zone: null,
    argv: ["ovsdb-tool", "cluster-to-standalone", "NEW_FILE", "OLD_FILE"],
    placeholders: ["NEW_FILE", "OLD_FILE"],
    host: "a server that is left, once it is stopped",
    condition: "the others are gone for good",
  };
}
