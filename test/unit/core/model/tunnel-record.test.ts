import { expect, test } from "vitest";
import type { RecordedTunnel, TunnelRecord } from "#core/model/gateways/tunnel-record";
import {
  formatTunnelRecord,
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
  ["has more working sessions than sessions", TEXT.replace('"up":1', '"up":3')],
])("a record that %s is ignored", (_, text) => {
  expect(parseTunnelRecord(text)).toBeNull();
});
