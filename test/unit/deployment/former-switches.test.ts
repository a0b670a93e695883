// Tests which transit switch the rows link to a disconnected or misplaced router port.
import { describe, expect, test } from "vitest";
import {
  findFormerSwitch,
  findIntendedSwitch,
  listDisconnectedGatewayPorts,
} from "#deployment/domains/former-switches";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { forgetRoutes, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { assign } from "#test/unit/deployment/gateway-mutations";
import { addOtherTenantPort, nbUuid } from "../analysis/doctor/cases/mutations.ts";
import { addNamesake, loadAz1, requireValue } from "../analysis/fixes/fix-fixtures.ts";

const setType =
  (type: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { type });
const addSwitch =
  (name: string, columns: object = {}): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.nb", "Transit_Switch", { name, ...columns });
const withSubnet = (subnet: string) => ({ other_config: { subnet } });
const setNetwork = (network: string) => setRouterPort(1, "lr1-ts1", { networks: [network] });

test.each<[string, FixtureMutation[], string[]]>([
  ["a router port", [assign("gw1")], []],
  ["a remote port", [assign("gw1"), setType("remote")], []],
  ["a VM port", [assign("gw1"), setType("")], ["lr1-ts1"]],
  ["a VM port and a peer", [assign("gw1"), setType(""), setRouterPort(1, "lr1-ts1", { peer: "other" })], []],
])("a gateway port with %s on the switch is listed if it is disconnected", (_, mutations, expected) => {
  expect(listDisconnectedGatewayPorts(loadAz1(...mutations).view).map(({ name }) => name)).toEqual(expected);
});

describe("the former switch of a port", () => {
  const unregister: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az1");
  const unlinked = [unregister, forgetRoutes];
  const reserve = (address: string, owner: string) =>
    addSwitch("ts2", { external_ids: { [`ovn-ic-address:${address}`]: owner } });
  const setBinding =
    (columns: Record<string, unknown>): FixtureMutation =>
    (fixture) =>
      fixture.set("ic.sb", "Port_Binding", "ts1-az1", columns);

  test.each<[string, string | undefined, FixtureMutation[], string?]>([
    ["no link", undefined, unlinked],
    ["its row in IC-SB", "ts1", [forgetRoutes]],
    ["a row with only its MAC address", undefined, [forgetRoutes, setNetwork("169.254.100.9/24")]],
    ["a row of another zone", undefined, [forgetRoutes, setBinding({ availability_zone: "az2" })]],
    ["a row on a deleted switch", undefined, [forgetRoutes, setBinding({ transit_switch: "ts9" })]],
    ["a learned route", "ts1", [unregister]],
    ["a learned route via another network", undefined, [unregister, setNetwork("169.254.200.1/24")]],
    [
      "a learned route on a switch to which its router is attached",
      undefined,
      [setBinding({ address: "aa:aa:aa:aa:aa:09 169.254.100.9/24" })],
    ],
    ["a reservation", "ts2", [...unlinked, reserve("169.254.100.1", "az1/lr1")]],
    ["a reservation of another address", undefined, [...unlinked, reserve("169.254.100.9", "az1/lr1")]],
    ["a reservation of another router", undefined, [...unlinked, reserve("169.254.100.1", "az2/lr1")]],
    [
      "a reservation and two routers of that name",
      undefined,
      [...unlinked, reserve("169.254.100.1", "az1/lr1"), addNamesake],
    ],
    ["links to two switches", undefined, [reserve("169.254.100.1", "az1/lr1")]],
    ["the name of a switch with its subnet", "ts1", unlinked, "lr1-ts1"],
    [
      "the name of a switch with another subnet",
      undefined,
      [...unlinked, setNetwork("169.254.200.1/24")],
      "lr1-ts1",
    ],
    ["the name of an empty switch", "ts2", [...unlinked, addSwitch("ts2")], "az1-ts2"],
  ])("with %s is %s", (_, expected, mutations, name = "uplink") => {
    const { view, port } = loadAz1(...mutations);
    expect(findFormerSwitch(view, { ...port, name })).toBe(expected);
  });
});

describe("the intended switch of a port", () => {
  const misplace = setNetwork("169.254.200.1/24");
  const ts2 = addSwitch("ts2", withSubnet("169.254.200.0/24"));
  const attachToTs2: FixtureMutation = (fixture) =>
    addOtherTenantPort("169.254.200.7")(fixture).set("ic.sb", "Port_Binding", "ts2-az2", {
      availability_zone: "az1",
      external_ids: { "router-id": nbUuid("Logical_Router", "lr1") },
    });

  test.each<[string, string | undefined, FixtureMutation[]]>([
    ["another switch declares its subnet", "ts2", [misplace, ts2, addSwitch("ts3")]],
    [
      "another switch has a port in its subnet",
      "ts2",
      [misplace, addSwitch("ts2"), addOtherTenantPort("169.254.200.2")],
    ],
    [
      "only its own row on the current switch is in its subnet",
      "ts2",
      [
        misplace,
        ts2,
        (fixture) =>
          fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:01 169.254.200.1/24" }),
      ],
    ],
    [
      "its address is taken on the other switch",
      undefined,
      [misplace, ts2, addOtherTenantPort("169.254.200.1")],
    ],
    ["its router is attached to the other switch", undefined, [misplace, ts2, attachToTs2]],
    [
      "two switches have its subnet",
      undefined,
      [misplace, ts2, addSwitch("ts3", withSubnet("169.254.200.0/24"))],
    ],
    ["the current switch has its subnet too", undefined, [addSwitch("ts2", withSubnet("169.254.100.0/24"))]],
    [
      "it is alone on the current switch",
      undefined,
      [misplace, ts2, (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az2")],
    ],
  ])("if %s is %s", (_, expected, mutations) => {
    const { view, port } = loadAz1(...mutations);
    expect(findIntendedSwitch(view, port)).toBe(expected);
  });

  test("is undefined for a port that is on no transit switch", () => {
    const { view } = loadAz1(addSwitch("ts2", withSubnet("10.0.1.0/24")));
    expect(
      findIntendedSwitch(view, requireValue(view.nbIndexes.routerPortByName.get("lr1-ls1"))),
    ).toBeUndefined();
  });
});
