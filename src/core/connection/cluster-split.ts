/**
 * Detects remotes that lead to different databases. This happens when a member loses its files and creates a
 * cluster of its own. A client selects a remote at random, so its results would be random too.
 */
import type { ProbedServer, ServerState } from "./server-status.ts";

/** The configured servers that have the same database. */
export interface ServerGroup {
  /** The Raft cluster ID; null for standalone servers. */
  readonly clusterId: string | null;
  readonly remotes: readonly string[];
}

/**
 * Groups servers by their database, largest group first. More than one group is a split.
 *
 * Relays and members that have not joined yet report no cluster ID, and are omitted. Standalone servers are
 * compared by their global rows, which an active server shares with its backup, but also with an old copy.
 */
export function groupServers(servers: readonly ProbedServer[]): ServerGroup[] {
  const groups = new Map<string, { readonly clusterId: string | null; readonly remotes: string[] }>();
  const comparesRows = servers.every(({ state }) => state?.model !== "clustered");
  for (const { remote, state } of servers) {
    const identity = state === null ? null : getIdentity(state, comparesRows);
    if (state === null || identity === null) continue;
    const group = groups.get(identity) ?? { clusterId: state.cid, remotes: [] };
    groups.set(identity, group);
    group.remotes.push(remote);
  }
  return [...groups.values()].sort((a, b) => b.remotes.length - a.remotes.length);
}

function getIdentity({ model, cid, globalRow }: ServerState, comparesRows: boolean): string | null {
  if (model !== "standalone") return cid;
  if (!comparesRows) return model;
  return globalRow === undefined ? null : `${model} ${globalRow}`;
}

/** Describes a split in a clause that names the servers of each group. */
export function describeSplit(groups: readonly ServerGroup[]): string {
  // `cluster/status` abbreviates an ID to four digits too.
  const parts = groups.map(
    ({ clusterId, remotes }) =>
      `${remotes.join(", ")} (${clusterId === null ? "standalone" : `cluster ${clusterId.slice(0, 4)}`})`,
  );
  const kind = groups.some(({ clusterId }) => clusterId !== null) ? "clusters" : "databases";
  return `the remotes belong to different ${kind}: ${parts.join("; ")}`;
}

/** The steps that resolve a split. */
export const SPLIT_HINTS: readonly string[] = [
  "find the servers that have the current data: ovn-ic-sbctl --db=REMOTE --no-leader-only show, or the same with ovn-ic-nbctl",
  "stop the other servers or remove them from the remotes, then join them to the cluster again",
];
