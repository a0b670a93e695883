/** IC09, several servers of one database: those of a cluster (ovsdb(7)), or a relay and its source. */

import type { DoctorCheck, Finding, Fix } from "../diagnostics/check.ts";
import { SCHEMAS } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import type { ConfiguredDatabase } from "./databases.ts";
import { createServerFinding, listProbedDatabases, listServerStates, skipUnlessProbed } from "./databases.ts";

export const CLUSTER_MEMBER_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0907",
    name: "server-unreachable",
    severity: "warning",
    title: "some of a database's servers don't answer",
    requires: [],
    skipReason: skipUnlessProbed,
    find: findUnreachableServers,
  },
  {
    code: "IC0908",
    name: "server-behind",
    severity: "warning",
    title: "a server of a cluster has not got what the others have",
    requires: [],
    skipReason: skipUnlessProbed,
    find: findLaggingServers,
  },
  {
    code: "IC0909",
    name: "cluster-id-mismatch",
    severity: "error",
    title: "servers that are named together have different databases",
    requires: [],
    skipReason: skipUnlessProbed,
    find: findClusterIdMismatches,
  },
];

function* findUnreachableServers(fleet: FleetState): Generator<Finding> {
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
}

/** A member that never comes back is to be forgotten: else it counts when a majority is needed. */
function kickServerFix({ reading: { database } }: ConfiguredDatabase): Fix {
  return {
    zone: null,
    argv: ["ovs-appctl", "-t", "CONTROL_SOCKET", "cluster/kick", SCHEMAS[database].name, "SERVER_ID"],
    fill: ["CONTROL_SOCKET", "SERVER_ID"],
    host: "a server that is left",
    when: "it is gone for good",
  };
}

/** Without a majority nobody can be forgotten: what is left becomes the beginning of a new cluster. */
function convertToStandaloneFix(): Fix {
  return {
    zone: null,
    argv: ["ovsdb-tool", "cluster-to-standalone", "NEW_FILE", "OLD_FILE"],
    fill: ["NEW_FILE", "OLD_FILE"],
    host: "a server that is left, once it is stopped",
    when: "the others are gone for good",
  };
}

function* findLaggingServers(fleet: FleetState): Generator<Finding> {
  for (const database of listProbedDatabases(fleet)) {
    const { servers, index } = database.probe;
    for (const { remote, state } of servers) {
      const lag = (index ?? 0) - (state?.index ?? index ?? 0);
      // One that has lost the others is behind, too.
      if (lag <= 0 || state?.connected !== true) continue;
      yield {
        ...createServerFinding(
          database,
          [remote],
          `is ${formatCountedNoun(lag, "change")} behind the other servers`,
        ),
        key: remote,
      };
    }
  }
}

/** Clients take any of them, and find now these rows and now those. */
function* findClusterIdMismatches(fleet: FleetState): Generator<Finding> {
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
}
