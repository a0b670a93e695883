import { expect, test } from "vitest";
import { findSplitError } from "#core/connection/cluster-guard";
import { assessDatabase } from "#core/connection/database-liveness";
import type { ProbedServer, ServerState } from "#core/connection/server-status";

const FOLLOWER = {
  model: "clustered",
  leader: false,
  connected: true,
  cid: "c1",
  index: 1,
  schemaVersion: null,
};
const LEADER = { leader: true };
const CUT_OFF = { connected: false };
const RELAY = { model: "relay", cid: null, sid: null };
const standalone = (globalRow: string | null) => ({ model: "standalone", cid: null, sid: null, globalRow });

/** Describes the servers `a`, `b` and so on. Null is an unreachable server. */
function toServers(states: readonly (Partial<ServerState> | null)[]): ProbedServer[] {
  return states.map((state, i) => {
    const remote = "abcde".charAt(i);
    const reason = state === null ? `${remote}: Connection refused` : null;
    return { remote, state: state && { ...FOLLOWER, sid: remote, ...state }, reason, certificates: [] };
  });
}

test.each<[string, (Partial<ServerState> | null)[], string, number | null]>([
  ["three members", [LEADER, {}, {}], "working", 1],
  ["four members", [LEADER, {}, {}, {}], "working", 1],
  ["five members, one unreachable", [LEADER, {}, {}, {}, null], "working", 1],
  ["three members, one cut off", [LEADER, {}, CUT_OFF], "working", 0],
  ["a leader whose peers are unreachable only for the client", [LEADER, null, null], "working", 0],
  ["one member with three remotes", [{ ...LEADER, sid: "s" }, { sid: "s" }, { sid: "s" }], "working", 0],
  ["a member that is still joining", [LEADER, {}, { ...CUT_OFF, cid: null }], "working", 0],
  ["a member and two relays", [LEADER, RELAY, RELAY], "working", 0],
  ["a relay", [RELAY], "working", null],
  ["an active server and its backup", [standalone("x"), standalone("x")], "working", 0],
  ["a follower alone", [{}], "unknown", 0],
  ["no reachable server", [null, null], "unknown", null],
])("assesses %s", (_, states, state, toleratedFailures) => {
  expect(assessDatabase(toServers(states))).toMatchObject({
    liveness: { state },
    toleratedFailures,
    hints: [],
  });
});

test.each<[(Partial<ServerState> | null)[], string]>([
  [[CUT_OFF, null], "has no quorum: b is unreachable"],
  [[CUT_OFF, CUT_OFF], "has no quorum: a, b are disconnected from the cluster"],
  [[{ ...RELAY, ...CUT_OFF }], "is unavailable: a cannot reach the upstream server"],
  [[{ ...LEADER, cid: "c2" }, LEADER, {}], "different clusters: b, c (cluster c1); a (cluster c2)"],
  [[CUT_OFF, null, { ...LEADER, cid: "c2" }], "different clusters: a (cluster c1); c (cluster c2)"],
  [[LEADER, standalone("x")], "different clusters: a (cluster c1); b (standalone)"],
  [[standalone("x"), standalone("y")], "different databases: a (standalone); b (standalone)"],
  [[standalone("x"), standalone(null)], "different databases: a (standalone); b (standalone)"],
])("reports %j as not working: %s", (states, text) => {
  expect(assessDatabase(toServers(states))).toMatchObject({
    liveness: { state: "not-working", text: expect.stringContaining(text) },
    toleratedFailures: null,
  });
});

test.each<[(Partial<ServerState> | null)[], string, boolean | null, string]>([
  [
    [LEADER, {}, {}],
    "has 3 of 3 configured members up and tolerates 1 failure",
    true,
    "leader follower follower",
  ],
  [
    [LEADER, CUT_OFF, RELAY],
    "has 1 of 2 configured members up and tolerates no failure",
    true,
    "leader disconnected up",
  ],
  [[standalone("x"), null], "is up (standalone)", null, "up unreachable"],
  [[RELAY, { ...RELAY, ...CUT_OFF }], "is up (relay)", null, "up disconnected"],
  [[{}], "has no leader among its responding servers", true, "follower"],
  [[null], "was not tested: a: Connection refused", null, "unreachable"],
  [[], "was not tested: no server was probed", null, ""],
  [
    [CUT_OFF, null, null],
    "has no quorum: b, c are unreachable",
    false,
    "disconnected unreachable unreachable",
  ],
  [[CUT_OFF], "has no quorum: a is disconnected from the cluster", false, "disconnected"],
  [
    [{ ...RELAY, ...CUT_OFF }, null],
    "is unavailable: a cannot reach the upstream server",
    null,
    "disconnected unreachable",
  ],
])("a database with the servers %j %s", (states, text, quorum, memberStates) => {
  const { liveness, hasQuorum, members } = assessDatabase(toServers(states));
  expect([liveness.text, hasQuorum, members.map(({ state }) => state).join(" ")]).toEqual([
    text,
    quorum,
    memberStates,
  ]);
});

test("two clusters are an error that names the database, and one cluster is not", () => {
  expect(findSplitError("icSb", toServers([LEADER, {}]))).toBeNull();
  expect(findSplitError("icSb", toServers([LEADER, { cid: "c2" }]))).toMatchObject({
    code: "unreachable",
    message: "IC-SB is split: the remotes belong to different clusters: a (cluster c1); b (cluster c2)",
  });
});
