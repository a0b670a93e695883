import type { DatabaseStatus } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline, isPresumedWorking } from "#core/connection/component-liveness";
import {
  findSchemaVersion,
  getFirstRow,
  isConnected,
  isFollower,
  isLeader,
  listRemotes,
} from "#core/connection/server-connection";

const STATUS = { name: "db", schema: null, cid: null, sid: null, index: null };

test.each([
  ["clustered", true, true, ["connected", "leader"]],
  ["clustered", true, false, ["connected", "follower"]],
  ["clustered", false, true, ["follower"]],
  ["standalone", true, false, ["connected", "leader"]],
  ["relay", true, true, ["connected"]],
  ["relay", false, false, []],
])("a %s server with connected=%s and leader=%s is %j", (model, connected, leader, expected) => {
  const status: DatabaseStatus = { ...STATUS, model, connected, leader };
  const roles = { connected: isConnected(status), leader: isLeader(status), follower: isFollower(status) };
  expect(Object.entries(roles).flatMap(([name, hasRole]) => (hasRole ? name : []))).toEqual(expected);
});

test("a server without a status is a connected leader", () => {
  expect([isConnected(null), isLeader(null), isFollower(null)]).toEqual([true, true, false]);
});

test("the first row of a reply is null without rows, and undefined after an error", () => {
  const replies = [[{ rows: [{ n: 1 }, { n: 2 }] }], [{ rows: [] }], [{ error: "x" }], [null], null];
  expect(replies.map(getFirstRow)).toEqual([{ n: 1 }, null, undefined, undefined, undefined]);
});

test("the version of a schema is null if the server reports none", () => {
  expect(['{"version":"1.2.3"}', "{}", null].map(findSchemaVersion)).toEqual(["1.2.3", null, null]);
});

test("a repeated remote is listed once", () => {
  expect(listRemotes("tcp:a:1,tcp:b:1,tcp:a:1")).toEqual(["tcp:a:1", "tcp:b:1"]);
});

test.each<[ComponentLiveness, boolean, boolean]>([
  [{ state: "working", text: "" }, true, false],
  [{ state: "not-tested", text: "" }, true, false],
  [{ state: "not-working", cause: "stopped", text: "" }, false, false],
  [{ state: "unknown", text: "", hint: "" }, false, false],
  [{ state: "unknown", text: "", hint: "", isOffline: true }, false, true],
])("%j is presumed working: %s, and offline: %s", (liveness, working, offline) => {
  expect([isPresumedWorking(liveness), isOffline(liveness)]).toEqual([working, offline]);
});
