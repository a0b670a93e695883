import { expect, test } from "vitest";
import type { RecordedTunnel, TunnelRecord } from "#core/model/gateways/tunnel-record";
import {
  formatTunnelRecord,
  isCutOffFromHypervisors,
  MAX_RECORDED_TUNNELS,
  parseTunnelRecord,
} from "#core/model/gateways/tunnel-record";

const UP: RecordedTunnel = {
  gateway: "gw2",
  state: "up",
  since: 1000,
  dropsLargePackets: false,
  cause: null,
};
const DOWN: RecordedTunnel = { ...UP, gateway: "gw3", state: "down", cause: "no-route" };
const RECORD: TunnelRecord = { time: 2000, tunnels: [DOWN, UP], bfd: { sessions: 2, up: 1 } };
const TEXT = formatTunnelRecord(RECORD);

test("a formatted record parses to the same record", () => {
  expect(parseTunnelRecord(TEXT)).toEqual(RECORD);
});

test("a record with too many tunnels keeps the failures", () => {
  const working = Array.from({ length: 100 }, (_, i) => ({ ...UP, gateway: `a${i}` }));
  const small = { ...UP, gateway: "z", dropsLargePackets: true };
  const parsed = parseTunnelRecord(formatTunnelRecord({ ...RECORD, tunnels: [...working, small, DOWN] }));
  expect(parsed?.tunnels).toHaveLength(MAX_RECORDED_TUNNELS);
  expect(parsed?.tunnels.slice(0, 2)).toEqual([DOWN, small]);
});

test("a tunnel with an unknown cause is still down", () => {
  expect(parseTunnelRecord(TEXT.replace("no-route", "later"))?.tunnels[0]).toEqual({
    ...DOWN,
    cause: "no-reply",
  });
});

test.each([
  ["is not JSON", "{"],
  ["is null", "null"],
  ["has another version", TEXT.replace('"version":1', '"version":2')],
  ["has a time that no date can represent", TEXT.replace("2000", "9000000000000000")],
  ["has an unknown state", TEXT.replace('"down"', '"lost"')],
  ["has a negative count", TEXT.replace('"up":1', '"up":-1')],
  ["has a fractional count", TEXT.replace('"sessions":2', '"sessions":2.5')],
  ["has no list of tunnels", JSON.stringify({ ...RECORD, version: 1, tunnels: {} })],
  [
    "has too many tunnels",
    JSON.stringify({ ...RECORD, version: 1, tunnels: Array(MAX_RECORDED_TUNNELS + 1).fill(UP) }),
  ],
  ["has a tunnel with a negative time", TEXT.replace("1000", "-1")],
  ["has a number as a gateway", TEXT.replace('"gw2"', "2")],
  ["has a flag that is not a boolean", TEXT.replace("false", "0")],
  ["has more working sessions than sessions", TEXT.replace('"up":1', '"up":3')],
])("a record that %s is ignored", (_, text) => {
  expect(parseTunnelRecord(text)).toBeNull();
});

test("tunnels in the same state are sorted by gateway", () => {
  const tunnels = ["b", "c", "a"].map((gateway) => ({ ...UP, gateway }));
  const parsed = parseTunnelRecord(formatTunnelRecord({ ...RECORD, tunnels }));
  expect(parsed?.tunnels.map(({ gateway }) => gateway)).toEqual(["a", "b", "c"]);
});

test.each([
  [1, 0, true],
  [1, 1, false],
  [0, 0, false],
])("a gateway with %i sessions, of which %i are up, is cut off: %s", (sessions, up, expected) => {
  expect(isCutOffFromHypervisors({ sessions, up })).toBe(expected);
});
