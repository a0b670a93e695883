/**
 * Evaluates the status of a database's servers: quorum, members and splits.
 *
 * `_Server` does not list the members of a cluster, so all counts refer to the configured remotes. Quorum is not
 * derived from these counts: each member reports whether it is in contact with a majority.
 */
import { formatCountedNoun } from "../util/counted-noun.ts";
import type { ServerGroup } from "./cluster-split.ts";
import { describeSplit, groupServers, SPLIT_HINTS } from "./cluster-split.ts";
import type { ComponentLiveness } from "./component-liveness.ts";
import type { ProbedServer } from "./server-status.ts";

type DatabaseFacts = Omit<DatabaseLiveness, "liveness" | "hints">;

/** Evaluates the result of `probeServers`. */
export function assessDatabase(servers: readonly ProbedServer[]): DatabaseLiveness {
  const clusters = groupServers(servers);
  const model = MODELS.find((candidate) => servers.some(({ state }) => state?.model === candidate)) ?? null;
  const members = servers.map((server) => ({ remote: server.remote, state: getMemberState(server) }));
  const isCluster = model === "clustered" && clusters.length <= 1;
  const hasQuorum = isCluster ? listMembers({ members }, "leader", "follower").length > 0 : null;
  const facts = {
    model,
    hasQuorum,
    members,
    toleratedFailures: null,
    clusters,
    writeTest: "not-tested",
  } as const;
  const fault = findFault(facts, servers);
  if (fault !== null) return { ...fault, ...facts };
  const { total, up } = countServers(servers);
  const spare = isCluster ? Math.max(0, up - Math.floor(total / 2) - 1) : 0;
  const toleratedFailures = model === "standalone" || isCluster ? spare : null;
  const liveness = describeAvailableDatabase(facts, { total, up, spare });
  return { liveness, hints: [], ...facts, toleratedFailures };
}

/** Returns the remotes of the servers that are in one of the given states. */
export function listMembers(
  { members }: Pick<DatabaseLiveness, "members">,
  ...states: MemberState[]
): string[] {
  return members.filter(({ state }) => states.includes(state)).map(({ remote }) => remote);
}

/** Whether the remotes of a database lead to different databases. */
export function isSplit({ clusters }: Pick<DatabaseLiveness, "clusters">): boolean {
  return clusters.length > 1;
}

/** The service models. If the servers differ, the first one describes the database. */
const MODELS = ["clustered", "standalone", "relay"] as const;

function getMemberState({ state, reason }: ProbedServer): MemberState {
  if (reason !== null) return "unreachable";
  if (state?.connected === false) return "disconnected";
  if (state?.model !== "clustered") return "up";
  return state.leader ? "leader" : "follower";
}

/** Counts the servers other than relays. Several remotes of one member count once. */
function countServers(servers: readonly ProbedServer[]): { total: number; up: number } {
  const own = servers.filter(({ state }) => state?.model !== "relay");
  const count = (some: readonly ProbedServer[]) =>
    new Set(some.map(({ remote, state }) => state?.sid ?? remote)).size;
  return { total: count(own), up: count(own.filter(({ state }) => state?.connected === true)) };
}

function findFault(
  facts: DatabaseFacts,
  servers: readonly ProbedServer[],
): Pick<DatabaseLiveness, "liveness" | "hints"> | null {
  const impaired = (text: string, ...hints: readonly string[]) =>
    ({ liveness: { state: "not-working", cause: "impaired", text }, hints }) as const;
  if (isSplit(facts)) return impaired(`is split: ${describeSplit(facts.clusters)}`, ...SPLIT_HINTS);
  const [missing, disconnected] = [listMembers(facts, "unreachable"), listMembers(facts, "disconnected")];
  if (missing.length === servers.length) {
    // The servers may be unreachable only from this host.
    const reasons = servers.flatMap(({ reason }) => reason ?? []).join("; ");
    const text = `was not tested: ${reasons || "no server was probed"}`;
    const hint = "check that its servers are running and reachable from this host";
    return { liveness: { state: "unknown", text, hint }, hints: [] };
  }
  if (facts.hasQuorum === false && missing.length > 0)
    return impaired(
      `has no quorum: ${missing.join(", ")} ${missing.length === 1 ? "is" : "are"} unreachable`,
      `start ${missing.join(", ")} with the existing database files, or restore the connection`,
    );
  if (facts.hasQuorum === false)
    return impaired(
      `has no quorum: ${disconnected.join(", ")} ${disconnected.length === 1 ? "is" : "are"} disconnected from the cluster`,
      "list the members with ovs-appctl --timeout=5 -t CONTROL_SOCKET cluster/status DATABASE, then start or reconnect the missing ones",
      "check the log of each server: a member that cannot write its file stays disconnected until it is restarted",
    );
  if (missing.length + disconnected.length < servers.length) return null;
  return impaired(
    `is unavailable: ${disconnected.join(", ")} cannot reach the upstream server`,
    "start the upstream server, or restore the connection",
  );
}

function describeAvailableDatabase(
  facts: DatabaseFacts,
  { total, up, spare }: Readonly<Record<"total" | "up" | "spare", number>>,
): ComponentLiveness {
  // A server that responds to reads may still be unable to write.
  const working = (text: string) => ({ state: "working", text }) as const;
  if (facts.model !== "clustered") return working(`is up (${facts.model ?? "unknown service model"})`);
  if (listMembers(facts, "leader").length === 0)
    return {
      state: "unknown",
      text: "has no leader among its responding servers",
      hint: "configure all servers of the database, and make its leader reachable from this host",
    };
  const tolerance = spare === 0 ? "no failure" : formatCountedNoun(spare, "failure");
  return working(
    `has ${up} of ${formatCountedNoun(total, "configured member")} up and tolerates ${tolerance}`,
  );
}

/**
 * The state of a configured server. `disconnected` is a member without contact to a majority, or a relay without
 * contact to its source. `up` is any other server that responds and is not a cluster member.
 */
export type MemberState = "leader" | "follower" | "up" | "disconnected" | "unreachable";

/** The liveness of a database, and the facts that it is derived from. */
export interface DatabaseLiveness {
  readonly liveness: ComponentLiveness;
  /** The next things to do if the database is not working, in order. */
  readonly hints: readonly string[];
  /** `standalone`, `clustered` or `relay` (ovsdb(7), "Service Models"); null if no server reports it. */
  readonly model: string | null;
  /** Whether a member is in contact with a majority. Null unless the servers form one cluster. */
  readonly hasQuorum: boolean | null;
  /** The configured servers. Members that are missing from the remotes cannot be detected. */
  readonly members: readonly { readonly remote: string; readonly state: MemberState }[];
  /**
   * How many more servers may fail before writes stop, provided that the remotes list exactly the members. Null
   * if the database is not working, or if only relays respond.
   */
  readonly toleratedFailures: number | null;
  /** The responding servers, grouped by their database. More than one group is a split. */
  readonly clusters: readonly ServerGroup[];
  /** The result of a real write, which is made only on request and only if the client may write. */
  readonly writeTest: "passed" | "failed" | "not-tested";
}
