import { expect, test } from "vitest";
import { mayHaveLostTraffic } from "#analysis/monitoring/losses/possible-losses";
import type { PathGroup } from "#analysis/paths/paths";
import { createCause, createGroup } from "../paths/fixtures.ts";

const to = (destination: string, verdict: PathGroup["verdict"] = "reachable") =>
  createGroup(`az1/a 10.0.1.0/24 > ${destination}`, verdict);
const NETWORK = "az2/b 10.0.2.0/24";
const failed = (kind: "tunnel-down" | "no-route") => ({
  ...to(NETWORK, "broken"),
  causes: [createCause("broken", kind)],
});

test.each<[string, boolean, PathGroup[], PathGroup[]]>([
  ["stays reachable", false, [to(NETWORK)], [to(NETWORK)]],
  ["still leads to a peer", false, [to(NETWORK, "peer")], [to(NETWORK, "peer")]],
  ["disappears", true, [to(NETWORK)], []],
  ["stays partly broken", true, [to(NETWORK, "partly-broken")], [to(NETWORK, "partly-broken")]],
  ["had no route", false, [failed("no-route")], []],
  ["had a tunnel that was down", true, [failed("tunnel-down")], []],
  ["ends at a single address", true, [to("az2/b 10.9.0.1/32")], [to("az2/b 10.9.0.1/32")]],
  ["ends at a single address without a router", false, [to("az2 10.9.0.1/32")], [to("az2 10.9.0.1/32")]],
])("a path that %s may have lost traffic: %s", (_, expected, before, after) => {
  expect(mayHaveLostTraffic(before, after)).toBe(expected);
});

test.each([
  ["10.0.1.128/25", true],
  ["10.0.1.0/24", false],
  ["10.0.3.128/25", false],
])("the new destination %s may take addresses from 10.0.1.0/24: %s", (prefix, expected) => {
  const after = [to(NETWORK), to(`az2/b ${prefix}`)];
  expect(mayHaveLostTraffic([to(NETWORK)], after)).toBe(expected);
  expect(mayHaveLostTraffic(after, after)).toBe(false);
});
