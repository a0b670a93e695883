import { describe, expect, test } from "vitest";
import {
  describePendingDrain,
  describePendingUndrain,
  findDrainErrors,
  findDrainRevert,
  findMoveWarnings,
  findResetWarnings,
  listGatewayTransits,
  listMovedPorts,
  listMovingPorts,
} from "#operations/gateway/drain-checks";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addVms } from "#test/unit/analysis/trace/fixtures";
import {
  addBfdPeer,
  addChassis,
  addSbGroup,
  addTransitRouterPort,
  assign,
  assignGroup,
  bind,
  drain,
  pinRouter,
  publish,
} from "#test/unit/deployment/gateway-mutations";
import type { ZoneAccess } from "../pipeline/fixture-states.ts";
import { buildState, listTexts, requireZone } from "../pipeline/fixture-states.ts";

const GW3 = addChassis("gw3", "registered");
const setGw1 =
  (columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", "Gateway_Chassis", "gw1", columns);
const follow: FixtureMutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: "gw3" });
const disableRouter: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", { enabled: false });

/** The port is on gw1, and has the standby gw3. */
const PAIR = [GW3, assign("gw1", "gw3")];
const RECORD = { "ovn-ic-saved-priority": "9", "ovn-ic-drain-priority": "0" };
const DRAINED = [...PAIR, drain("gw1"), setGw1({ priority: 0, external_ids: RECORD })];
const MOVE = [bind("gw3"), publish, follow];
const matchOrNull = (pattern: RegExp | null) => pattern && expect.stringMatching(pattern);

test.each<[string, FixtureMutation[], RegExp[]]>([
  ["a usable standby", PAIR, []],
  ["no standby", [assign("gw1")], [/port lr1-ts1 has no usable standby.*add a standby gateway first/]],
  [
    "an unregistered standby",
    [addChassis("gw3", "unregistered"), assign("gw1", "gw3")],
    [/no usable standby/],
  ],
  ["a drained standby", [...PAIR, drain("gw3")], [/no usable standby.*"undrain","gw3"/]],
  ["a pinned router", [pinRouter], [/router lr1 is pinned to gw1.* cannot fail over/]],
  ["a transit router port", [...PAIR, addTransitRouterPort], [/tr1-a is bound to gw1.* cannot fail over/]],
])("lists the errors of a drain with %s", (_, mutations, errors) => {
  const state = buildState(mutations);
  const found = findDrainErrors(state, requireZone(state), "gw1");
  expect(found.map((error) => JSON.stringify(error))).toEqual(errors.map(matchOrNull));
  expect(findDrainErrors(state, requireZone(state), "gw9")).toEqual([]);
});

test.each<[string, FixtureMutation[], number[]]>([
  ["an active gateway", PAIR, [1, 0, 0]],
  ["the only gateway", [assign("gw1")], [0, 0, 0]],
  ["a standby", [GW3, assign("gw3", "gw1"), ...MOVE], [0, 0, 0]],
  ["a drained gateway", [...DRAINED, ...MOVE], [0, 1, 1]],
  ["a preferred gateway that is down", [...PAIR, ...MOVE], [0, 1, 0]],
])("counts the ports that leave, return to and were drained off %s", (_, mutations, counts) => {
  const zone = requireZone(buildState(mutations));
  const lists = [
    listMovingPorts(zone, "gw1", true),
    listMovingPorts(zone, "gw1", false),
    listMovedPorts(zone, "gw1"),
  ];
  expect(lists).toEqual(counts.map((count) => Array(count).fill("ts1-az1")));
  expect(listGatewayTransits(zone.view, "gw1")).toEqual(["ts1"]);
});

describe("warnings", () => {
  const addUplink =
    (columns: Record<string, unknown>): FixtureMutation =>
    (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", columns).add("az1.sb", "Port_Binding", {
        logical_port: "cr-lr1-ls1",
        type: "chassisredirect",
        datapath: "lr1",
        tunnel_key: 9,
        chassis: "gw1",
      });
  const addOwnGateway: FixtureMutation = (fixture) =>
    addUplink({ gateway_chassis: ["up"] })(
      fixture.add("az1.nb", "Gateway_Chassis", { name: "up", chassis_name: "gw1" }),
    );
  const addNat: FixtureMutation = (fixture) =>
    fixture
      .add("az1.nb", "NAT", {
        _uuid: "nat",
        type: "snat",
        external_ip: "192.0.2.1",
        logical_ip: "10.0.1.0/24",
      })
      .set("az1.nb", "Logical_Router", "lr1", { nat: ["nat"] });
  const RESET = /^established connections may stall .* router lr1 move/;

  test.each<[string, boolean, FixtureMutation[], RegExp[]]>([
    ["a third chassis", true, [...PAIR, addVms, addBfdPeer], []],
    [
      "only two chassis",
      true,
      [...PAIR, addVms, addSbGroup([])],
      [/^the loss of gw1 will still stop the traffic of port lr1-ts1/],
    ],
    ["an uplink", true, [...PAIR, addBfdPeer, addOwnGateway], [/^port lr1-ls1 will stay active on gw1/]],
    ["an uplink", false, [...PAIR, addOwnGateway], []],
    [
      "a shared group",
      true,
      [GW3, assignGroup, addBfdPeer, addUplink({ ha_chassis_group: "group1" })],
      [/^port lr1-ls1 will also move/],
    ],
    ["NAT", true, [...PAIR, addBfdPeer, addNat], [RESET]],
    ["NAT on another gateway", true, [...PAIR, ...MOVE, addBfdPeer, addNat], []],
    ["NAT on a drained gateway", false, [...DRAINED, ...MOVE, addNat], [RESET]],
    ["NAT on a gateway that is not drained", false, [...PAIR, ...MOVE, addNat], []],
  ])("lists the side effects with %s (drain: %s)", (_, isDrain, mutations, warnings) => {
    const zone = requireZone(buildState(mutations));
    expect(listTexts(findMoveWarnings(zone, "gw1", isDrain))).toEqual(warnings.map(matchOrNull));
  });

  test("an uplink without a standby does not refuse a drain", () => {
    const state = buildState([...PAIR, addOwnGateway]);
    expect(findDrainErrors(state, requireZone(state), "gw1")).toEqual([]);
  });

  test.each<[string, FixtureMutation[], number, boolean]>([
    ["no drain", PAIR, 0, false],
    ["an intact drain", DRAINED, 0, false],
    ["a priority that is still the lowest", [...DRAINED, setGw1({ priority: 3 })], 1, false],
    ["a raised priority", [...DRAINED, setGw1({ priority: 20 })], 1, true],
    ["a recreated row", [...PAIR, drain("gw1")], 1, true],
  ])("detects the writes of another client with %s", (_, mutations, warnings, isReverted) => {
    const state = buildState(mutations);
    expect(findResetWarnings(requireZone(state), "gw1", "draining again")).toHaveLength(warnings);
    expect(findDrainRevert(state, "az1", "gw1")?.text).toBe(
      isReverted
        ? "gw1 is not drained: another client reset the gateway priorities of port lr1-ts1"
        : undefined,
    );
  });
});

describe("progress", () => {
  test.each<[string, FixtureMutation[], RegExp | null, ZoneAccess?]>([
    ["the mark is missing", PAIR, /^gw1 is not marked as drained/],
    ["the router is pinned", [...DRAINED, ...MOVE, pinRouter], /pinned to gw1/],
    ["the port has not moved", DRAINED, /still active on drained gateway gw1; check that gw3 is up/],
    ["there is no standby", [assign("gw1"), drain("gw1")], /the port has no standby gateway$/],
    ["the port is unbound", [...DRAINED, bind(null)], /^no standby gateway has claimed port lr1-ts1/],
    ["IC-SB is outdated", [...DRAINED, bind("gw3")], /IC-SB/],
    ["az2 is outdated", [...DRAINED, bind("gw3"), publish], /its copy in zone az2 has gw1/],
    ["the gateway has left the list", [GW3, assign("gw3"), drain("gw1")], /still active on gw1$/],
    [
      "az2 uses a gateway that has left the list",
      [GW3, assign("gw3"), drain("gw1"), bind("gw3"), publish],
      /^az2 still binds port ts1-az1 to gw1$/,
    ],
    ["the router is disabled", [...DRAINED, bind(null), disableRouter, publish, follow], null],
    ["all zones have followed", [...DRAINED, ...MOVE], null],
    ["az1 is unreadable", [...DRAINED, ...MOVE], /bindings in az1 are unknown/, { az1: "unreachable" }],
    ["az2 is unreadable", [...DRAINED, ...MOVE], /bindings in az2 are unknown/, { az2: "unreachable" }],
    ["az2 is a peer", [...DRAINED, ...MOVE], null, { az2: "peer" }],
  ])("describes a drain if %s", (_, mutations, reason, access) => {
    expect(describePendingDrain(buildState(mutations, access), "az1", "gw1", [])).toEqual(
      matchOrNull(reason),
    );
  });

  test("a drain does not wait for a waived zone", () => {
    const state = buildState([...DRAINED, ...MOVE], { az2: "unreachable" });
    expect(describePendingDrain(state, "az1", "gw1", ["az2"])).toBeNull();
  });

  test.each<[string, FixtureMutation[], RegExp | null, ZoneAccess?]>([
    ["the mark remains", DRAINED, /^gw1 is marked as drained/],
    [
      "the port has not returned",
      [...PAIR, ...MOVE],
      /not taken back port lr1-ts1, which is still active on gw3/,
    ],
    ["the port is unbound", [...PAIR, bind(null)], /which has no active gateway/],
    ["the router is disabled", [...PAIR, bind(null), disableRouter], null],
    ["az2 is outdated", [...PAIR, follow], /its copy in zone az2 has gw3/],
    ["the port is back", PAIR, null],
    ["az1 is unreadable", PAIR, /bindings in az1 are unknown/, { az1: "unreachable" }],
  ])("describes an undrain if %s", (_, mutations, reason, access) => {
    expect(describePendingUndrain(buildState(mutations, access), "az1", "gw1", [])).toEqual(
      matchOrNull(reason),
    );
  });
});
