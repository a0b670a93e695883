// Tests the commands that change the gateways of a port, and the settings that pin a port.
import { expect, test } from "vitest";
import {
  addGatewayFix,
  findEvidentGateway,
  needsPinnedChassis,
  replaceGatewaysFixes,
  suggestStandby,
} from "#analysis/fixes/gateway-fixes";
import { listPortPins } from "#analysis/fixes/port-pins";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addNb, setRouter, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import {
  addChassis,
  assign,
  assignGroup,
  declarePort,
  drain,
  pinRouter,
} from "#test/unit/deployment/gateway-mutations";
import { nbUuid } from "../doctor/cases/mutations.ts";
import { addLoadBalancer, addSnat, formatFix, loadAz1, requireValue } from "./fix-fixtures.ts";

const [gw3, gw4] = [addChassis("gw3", "registered"), addChassis("gw4", "registered")];
const addUplink: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: "uplink", chassis_name: "gw1" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { gateway_chassis: ["uplink"] });
const addSecondUplink = [
  addNb(1, "Gateway_Chassis", { name: "up", chassis_name: "gw1" }),
  addNb(1, "Logical_Router_Port", { name: "lr1-up", networks: ["192.0.2.1/24"], gateway_chassis: ["up"] }),
  setRouter(1, { ports: ["lr1-ts1", "lr1-ls1", "lr1-up"] }),
];
const addLoadBalancerGroup = [
  addNb(1, "Load_Balancer_Group", { name: "all" }),
  setRouter(1, { load_balancer_group: ["all"] }),
];
const shareGroup = [
  addNb(1, "Logical_Router_Port", { name: "lr3-up", ha_chassis_group: "group1" }),
  addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-up"] }),
];

const SET = "ovn-nbctl lrp-set-gateway-chassis lr1-ts1";
const KEEP_NAT = `set NAT ${nbUuid("NAT", "nat")} gateway_port=${nbUuid("Logical_Router_Port", "lr1-ls1")}`;
const TWO_PORTS = "if ovn-northd supports load balancers on a router with two gateway ports (23.03 does not)";
const REPLACE_GROUP =
  "ovn-nbctl -- --id=@group get HA_Chassis_Group GROUP -- set Logical_Router_Port lr1-ts1 ha_chassis_group=@group";

test.each<[string, boolean, FixtureMutation[]]>([
  ["no NAT rule", false, []],
  ["a NAT rule", true, [addSnat]],
  ["a load balancer", true, [addLoadBalancer]],
  ["a load balancer group", true, addLoadBalancerGroup],
  ["a NAT rule and a gateway on its transit port", true, [addSnat, assign("gw1")]],
  ["a NAT rule and a gateway on its uplink", false, [addSnat, addUplink]],
])("a router with %s needs options:chassis: %s", (_, expected, mutations) => {
  const { view, router } = loadAz1(...mutations);
  expect(needsPinnedChassis(view, router)).toBe(expected);
});

test.each<[string, FixtureMutation[], string]>([
  ["the zone's only gateway", [], `${SET} gw1 20`],
  ["a choice of gateways", [gw3], `${SET} CHASSIS 20`],
  ["the gateway of a pinned router", [gw3, pinRouter], `${SET} gw1 20`],
  ["the only gateway that is not drained", [gw3, drain("gw1")], `${SET} gw3 20`],
  ["a standby below the lowest priority", [gw3, gw4, assign("gw1", "gw4")], `${SET} gw3 7`],
  ["a standby above a drained gateway", [gw3, gw4, assign("gw1", "gw4"), drain("gw4")], `${SET} gw3 9`],
  ["a member of a group", [gw3, gw4, assignGroup], "ovn-nbctl ha-chassis-group-add-chassis group1 gw4 1"],
  [
    "a member of a group that the same router uses twice",
    [gw3, assignGroup, setRouterPort(1, "lr1-ls1", { ha_chassis_group: "group1" })],
    "ovn-nbctl ha-chassis-group-add-chassis group1 CHASSIS 1",
  ],
  [
    "another group if another router shares the current one",
    [gw3, assignGroup, ...shareGroup],
    REPLACE_GROUP,
  ],
  [
    "a gateway although no router has a group",
    [
      addNb(1, "Logical_Router_Port", { name: "p3" }),
      addNb(1, "Logical_Router", { name: "lr3", ports: ["p3"] }),
    ],
    `${SET} gw1 20`,
  ],
  [
    "the first gateway port of a router with NAT",
    [addSnat],
    `${SET} gw1 20 if the router's NAT rules and load balancers should apply to traffic between zones`,
  ],
  [
    "a second gateway port, and keeps NAT on the uplink",
    [addSnat, addUplink],
    `${SET} gw1 20 -- ${KEEP_NAT}`,
  ],
  [
    "a second gateway port of a router whose NAT rule names its port",
    [addSnat, addUplink, (fixture) => fixture.set("az1.nb", "NAT", "nat", { gateway_port: "lr1-ls1" })],
    `${SET} gw1 20`,
  ],
  [
    "a second gateway port of a router with a load balancer",
    [addLoadBalancer, addUplink],
    `${SET} gw1 20 ${TWO_PORTS}`,
  ],
  [
    "a second gateway port of a router with a load balancer group",
    [...addLoadBalancerGroup, addUplink],
    `${SET} gw1 20 ${TWO_PORTS}`,
  ],
  ["a third gateway port", [addSnat, addLoadBalancer, addUplink, ...addSecondUplink], `${SET} gw1 20`],
  ["a standby of a router with NAT", [gw3, addSnat, assign("gw1")], `${SET} gw3 8`],
])("adds %s", (_, mutations, expected) => {
  const { zone, port } = loadAz1(...mutations);
  const fix = addGatewayFix(zone, port);
  expect(formatFix(fix)).toBe(expected);
  expect(fix.placeholders).toEqual(expected.match(/CHASSIS|GROUP/)?.slice());
});

const setGw1 =
  (table: "Gateway_Chassis" | "HA_Chassis", columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", table, "gw1", columns);
const DRAIN_RECORD = { "ovn-ic-saved-priority": "9", "ovn-ic-drain-priority": "0" };
const ATTACH = "ovn-icctl attach az1/lr1 ts1 --router-port lr1-ts1 --gateway";
const JOIN = "ha-chassis-group-add-chassis group1";

test.each<[string, FixtureMutation[], string | null]>([
  ["one gateway", [gw3, assign("gw1")], `${ATTACH} gw1:9 --gateway gw3:8`],
  ["a choice of gateways", [gw3, gw4, assign("gw1")], `${ATTACH} gw1:9 --gateway CHASSIS:8`],
  [
    "priority 0",
    [gw3, assign("gw1"), setGw1("Gateway_Chassis", { priority: 0 })],
    `${ATTACH} gw1:1 --gateway gw3:0`,
  ],
  [
    "a drained gateway",
    [
      gw3,
      assign("gw1"),
      drain("gw1"),
      setGw1("Gateway_Chassis", { priority: 0, external_ids: DRAIN_RECORD }),
    ],
    `${ATTACH} gw1:9 --gateway gw3:8`,
  ],
  [
    "a group with equal priorities",
    [gw3, gw4, assignGroup],
    `ovn-nbctl ${JOIN} gw3 1 -- ${JOIN} gw1 1 -- ${JOIN} gw4 0`,
  ],
  [
    "a group without a free priority",
    [gw3, gw4, assignGroup, setGw1("HA_Chassis", { priority: 32767 })],
    null,
  ],
  ["a group with a drained member", [gw3, gw4, assignGroup, drain("gw1")], null],
  ["a shared group", [gw3, gw4, assignGroup, ...shareGroup], null],
])("the standby of a port with %s ranks last, or gets no command", (_, mutations, command) => {
  const { zone, port } = loadAz1(...mutations);
  const placeholders = command?.match(/CHASSIS/)?.slice();
  expect(suggestStandby(zone, port, "add")).toEqual(
    command === null ? "add" : { text: "add", argv: command.split(" "), placeholders },
  );
});

test("the operator chooses the gateway of a port that is not a transit port", () => {
  const { zone, view } = loadAz1();
  expect(
    findEvidentGateway(zone, requireValue(view.nbIndexes.routerPortByName.get("lr1-ls1"))),
  ).toBeUndefined();
});

const REMOVE = `remove Logical_Router_Port lr1-ts1 gateway_chassis ${nbUuid("Gateway_Chassis", "gw1")}`;
const LEAVE_GROUP =
  "ha-chassis-group-remove-chassis group1 gw1 if no other port in the group needs the chassis";

test.each<[string, FixtureMutation[], boolean, string[]]>([
  ["only removed if another remains", [gw3, assign("gw1", "gw3")], true, [`ovn-nbctl ${REMOVE}`]],
  [
    "removed after an evident successor is added",
    [gw3, assign("gw1")],
    false,
    [`${SET} gw3 8`, `ovn-nbctl ${REMOVE}`],
  ],
  [
    "replaced in one command if the operator must choose",
    [assign("gw1")],
    false,
    [`${SET} CHASSIS 8 -- ${REMOVE}`],
  ],
  ["removed from its group", [gw3, assignGroup], true, [`ovn-nbctl ${LEAVE_GROUP}`]],
  [
    "replaced in its group under the condition of the removal",
    [gw3, assignGroup],
    false,
    [`ovn-nbctl ha-chassis-group-add-chassis group1 CHASSIS 1 -- ${LEAVE_GROUP}`],
  ],
  ["left in a shared group", [gw3, assignGroup, ...shareGroup], true, [REPLACE_GROUP]],
])("a gateway is %s", (_, mutations, keepsGateway, expected) => {
  const { zone, port } = loadAz1(...mutations);
  expect(replaceGatewaysFixes(zone, port, ["gw1"], keepsGateway).map(formatFix)).toEqual(expected);
});

const requestInAz2: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "Logical_Switch_Port", "ts1-az1", { options: { "requested-chassis": "gw1" } });

test.each<[string, FixtureMutation[], string[]]>([
  ["no setting", [], []],
  ["a pinned router", [pinRouter], ["az1: ovn-nbctl set Logical_Router lr1 options:chassis=CHASSIS"]],
  [
    "a chassis in IC-NB",
    [declarePort("gw1")],
    ["null: ovn-ic-nbctl set Transit_Switch_Port ts1-az1 chassis=CHASSIS"],
  ],
  [
    "a requested chassis in another zone",
    [requestInAz2],
    ["az2: ovn-nbctl set Logical_Switch_Port ts1-az1 options:requested-chassis=CHASSIS"],
  ],
  [
    "a requested chassis in a zone that does not use the switch",
    [requestInAz2, (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az2")],
    [],
  ],
])("lists the pins of a port with %s", (_, mutations, expected) => {
  const { deployment, zone } = loadAz1(...mutations);
  const pins = [...listPortPins(deployment, requireValue([...listZoneTransitPorts(deployment, zone)][0]))];
  expect(pins.map(({ fix }) => `${fix.zone}: ${formatFix(fix)}`)).toEqual(expected);
});
