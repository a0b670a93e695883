// Tests the conditions, the messages and the fixes of the checks of transit ports, switches and tunnel keys.
import { expect, test } from "vitest";
import type { DeploymentFixture as Fixture, Row } from "#test/harness/analysis/deployment-fixture";
import {
  addAcls,
  combine,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import {
  addChassis,
  assign,
  bind,
  declarePort,
  drain,
  pinRouter,
} from "#test/unit/deployment/gateway-mutations";
import { nbUuid } from "./cases/mutations.ts";
import { setGateways } from "./cases/traffic-loss.ts";
import type { Scenario } from "./check-tables.ts";
import { addNatAddresses, asPeer, itReports, itSuggests, listRawFindings } from "./check-tables.ts";
import { addLeafSwitch } from "./leaf-switch.ts";

const setSwitchPort = (f: Fixture, columns: Row) =>
  f.set("az1.nb", "Logical_Switch_Port", "ts1-az1", columns);
const publish = (f: Fixture, n: 1 | 2, address: string) =>
  f.set("ic.sb", "Port_Binding", `ts1-az${n}`, { address });
const setSwitchIds = (f: Fixture, external_ids: Row) =>
  f.set("ic.nb", "Transit_Switch", "ts1", { external_ids });

/** Adds a second port to ts1 in az1. */
function addSwitchPort(
  f: Fixture,
  name: string,
  routerPort: string,
  address = "aa:aa:aa:aa:aa:01 169.254.100.1/24",
) {
  return f
    .add("az1.nb", "Logical_Switch_Port", {
      name,
      type: "router",
      addresses: ["router"],
      options: { "router-port": routerPort },
    })
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", name] })
    .add("ic.sb", "Port_Binding", {
      logical_port: name,
      transit_switch: "ts1",
      availability_zone: "az1",
      tunnel_key: 9,
      address,
      external_ids: { "router-id": nbUuid("Logical_Router", "lr1") },
    });
}

const addSecondRouter = (f: Fixture) =>
  addSwitchPort(
    f.runOvnController("az1", "23.03.1"),
    "second",
    "lr9-ts1",
    "aa:aa:aa:aa:aa:09 169.254.100.9/24",
  )
    .set("ic.sb", "Port_Binding", "second", {
      external_ids: { "router-id": nbUuid("Logical_Router", "lr9") },
    })
    .add("az1.nb", "Logical_Router_Port", {
      name: "lr9-ts1",
      mac: "aa:aa:aa:aa:aa:09",
      networks: ["169.254.100.9/24"],
    })
    .add("az1.nb", "Logical_Router", { name: "lr9", ports: ["lr9-ts1"] });

const addLeafAcl = (f: Fixture, action: string) =>
  combine((own) => addLeafSwitch(own, 1))(f.runOvnController("az1", "25.03.0"))
    .add("az1.nb", "ACL", { _uuid: "acl", direction: "to-lport", match: "ip", action })
    .set("az1.nb", "Logical_Switch", "ts1", { acls: ["acl"] });

const copyAddress = (f: Fixture) =>
  setRouterPort(2, "lr2-ts1", { networks: ["169.254.100.1/24"] })(
    publish(f, 2, "aa:aa:aa:aa:aa:02 169.254.100.1/24"),
  );
const copyMac = (f: Fixture) => publish(f, 2, "aa:aa:aa:aa:aa:01 169.254.100.2/24");
const RESERVATION = "ovn-ic-address:169.254.100.1/24";

itReports("IC0408", [
  [
    "a shared address in the later zone",
    copyAddress,
    /^error in az2: ports ts1-az1 of zone az1 and ts1-az2 of zone az2 on ts1 both have 169.254.100.1$/,
  ],
  [
    "the zone without the reservation",
    (f) => setSwitchIds(copyAddress(f), { [RESERVATION]: "az2/lr2" }),
    "error in az1",
  ],
  [
    "the zone without the Incus allocation",
    (f) => setSwitchIds(copyAddress(f), { "incus-allocation-az2": "169.254.100.1" }),
    "error in az1",
  ],
  [
    "the later zone if it reserved another address",
    (f) => setSwitchIds(copyAddress(f), { "ovn-ic-address:169.254.100.7/24": "az2/lr2" }),
    "error in az2",
  ],
  [
    "two switch ports of one router port",
    (f) => addSwitchPort(f, "twin", "lr1-ts1"),
    "because they are connected to the same router port",
  ],
]);
itSuggests("IC0408", [
  ["a shared MAC address", copyMac, /lr2-ts1 mac="aa:aa:aa:aa:aa:02" if/],
  ["a shared MAC address in a peer", (f) => asPeer(copyMac(f)), /PORT mac=MAC if/],
  [
    "a shared address in a peer",
    (f) => asPeer(copyAddress(f)),
    /PORT networks ADDRESS -- remove .* PORT networks OLD_ADDRESS if/,
  ],
  [
    "a next address that another zone reserved",
    (f) => setSwitchIds(copyAddress(f), { "ovn-ic-address:169.254.100.2/24": "az3/lr3" }),
    /networks 169.254.100.3\/24 --/,
  ],
  [
    "a next address that the zone reserved",
    (f) => setSwitchIds(copyAddress(f), { "ovn-ic-address:169.254.100.2/24": "az2/lr2" }),
    /networks 169.254.100.2\/24 --/,
  ],
  ["two switch ports of one router port", (f) => addSwitchPort(f, "twin", "lr1-ts1"), / list /, / list /],
  [
    "a switch that Incus manages",
    (f) => setSwitchIds(copyAddress(f), { "incus-managed": "true" }),
    /networks 169.254.100.254\/24 --/,
  ],
]);

const setPeerOfRouterPort = (f: Fixture, peer: string) =>
  f.set("az1.sb", "Port_Binding", "lr1-ts1", { options: { peer } });
const addTwin = (f: Fixture) => addSwitchPort(f, "twin", "lr1-ts1");
itReports("IC0411", [
  [
    "two switch ports of one router port",
    addTwin,
    "port lr1-ts1 of router lr1 is connected to more than one switch port: ts1-az1, twin",
  ],
]);
itSuggests("IC0411", [
  [
    "an unused switch port",
    (f) => setPeerOfRouterPort(addTwin(f), "ts1-az1"),
    "lsp-del twin if this switch port is no longer needed",
  ],
  [
    "an unused switch port with the zone's name",
    (f) => setPeerOfRouterPort(addTwin(f), "twin"),
    / list /,
    / list /,
  ],
  ["switch ports of which ovn-northd uses none", addTwin, / list /, / list /],
]);

const WRONG_MAC = { addresses: ["aa:aa:aa:aa:aa:09", "unknown"] };
itReports("IC0409", [
  [
    "a wrong address as a warning",
    (f) => setSwitchPort(f, { addresses: ["aa:aa:aa:aa:aa:09"] }),
    "warning in az1: switch port ts1-az1 has address aa:aa:aa:aa:aa:09, but",
  ],
  [
    "a wrong address next to another local router as an error",
    (f) => setSwitchPort(addSwitchPort(f, "twin", "lr9-ts1"), WRONG_MAC),
    "error in az1",
  ],
  [
    "a wrong address on a local switch",
    (f) =>
      f
        .add("az1.nb", "Logical_Switch", { name: "ls1", ports: ["down"] })
        .add("az1.nb", "Logical_Switch_Port", {
          name: "down",
          type: "router",
          options: { "router-port": "lr1-ls1" },
        }),
  ],
]);
itSuggests("IC0409", [
  [
    "a port that accepts unknown addresses",
    (f) => setSwitchPort(f, WRONG_MAC),
    /lsp-set-addresses ts1-az1 router unknown if/,
  ],
]);

itReports("IC0424", [
  [
    "a MAC address of zeros",
    setRouterPort(1, "lr1-ts1", { mac: "00:00:00:00:00:00" }),
    "of port lr1-ts1 is all zeros",
  ],
  [
    "a multicast MAC address",
    setRouterPort(1, "lr1-ts1", { mac: "01:00:00:00:00:01" }),
    "is a multicast address",
  ],
  ["a port that is not on a transit switch", setRouterPort(1, "lr1-ls1", { mac: "00:00:00:00:00:00" })],
  [
    "a declared switch port",
    (f) =>
      combine(declarePort("gw1"))(f).set("ic.nb", "Transit_Switch_Port", "ts1-az1", {
        addresses: ["aa:aa:aa:aa:aa:01 169.254.100.255/24"],
      }),
    "warning in ic: address 169.254.100.255/24 of port ts1-az1 is a broadcast address",
  ],
  [
    "a declared router port",
    (f) =>
      f
        .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["trp1"] })
        .add("ic.nb", "Transit_Router_Port", { name: "trp1", mac: "00:00:00:00:00:00" }),
    "of port trp1 is all zeros",
  ],
]);

itReports("IC0425", [
  ["a declared router port", combine(declarePort("gw1")), "note in az1: port ts1-az1 was declared"],
  ["a port without a chassis", combine(declarePort(""))],
  [
    "a declared VM port",
    (f) => combine(declarePort("gw1"))(f).set("ic.nb", "Transit_Switch_Port", "ts1-az1", { type: "" }),
  ],
]);

const addRouterPort =
  (chassis: string): Scenario =>
  (f) =>
    f
      .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["trp1"] })
      .add("ic.nb", "Transit_Router_Port", { name: "trp1", chassis });
itReports("IC0413", [
  [
    "a transit router port that no zone has registered",
    addRouterPort("gw1"),
    "port trp1 of transit router tr1 is not bound in any zone",
  ],
  [
    "a transit switch port that no zone has registered",
    (f) => combine(declarePort("gw1"))(f).drop("ic.sb", "Port_Binding", "ts1-az1"),
  ],
]);

itReports("IC0415", [
  [
    "one unusable gateway of two as a warning",
    setGateways("lr1-ts1", "gw1", "gw9"),
    "warning in az1: gateway chassis gw9 of port lr1-ts1",
  ],
  [
    "an active chassis of another zone",
    combine(setGateways("lr1-ts1", "gw2"), bind("gw2")),
    "error in az1: gateway chassis gw2",
  ],
]);

const scheduleOnBoth =
  (chassis: string): Scenario =>
  (f) =>
    setGateways(
      "lr1-ls1",
      "gw1",
      "gw2",
    )(f).add("az1.sb", "Port_Binding", {
      logical_port: "cr-lr1-ls1",
      type: "chassisredirect",
      datapath: "lr1",
      tunnel_key: 5,
      chassis,
    });
itReports("IC0417", [
  [
    "a port that a local chassis has claimed as a warning",
    scheduleOnBoth("gw1"),
    /^warning .* another zone \(gw2\)$/,
  ],
  [
    "a port that is bound to the remote chassis as an error",
    scheduleOnBoth("gw2"),
    /^error .*, and no local chassis has claimed it$/,
  ],
  ["an unknown chassis", setGateways("lr1-ls1", "gw9")],
]);

const addStandby = (f: Fixture, ...order: string[]) =>
  combine(addChassis("gw3", "registered"), assign(...order))(f);
itReports("IC0418", [
  [
    "a drained gateway with the highest priority",
    (f) => combine(drain("gw1"))(addStandby(f, "gw1", "gw3")),
    "gateway gw1 is drained, but has the highest priority on port lr1-ts1; do not",
  ],
  [
    "a drained gateway that is still active",
    (f) =>
      combine(drain("gw1"))(addStandby(f, "gw3", "gw1")).set("az1.nb", "Gateway_Chassis", "gw1", {
        priority: 0,
      }),
    "drain incomplete: gateway gw1 is still active on port lr1-ts1; do not",
  ],
]);
itReports("IC0420", [
  [
    "a bypassed gateway",
    (f) => addStandby(f, "gw3", "gw1"),
    "gateway gw3 is down or unreachable: port lr1-ts1 is on gw1, which",
  ],
]);

const pin = (f: Fixture) => combine(pinRouter)(f).drop("az1.sb", "Port_Binding", "cr-lr1-ts1");
itReports("IC0406", [
  ["a gateway router without NAT", pin, /^(?!.*depend on that option)/],
  [
    "a gateway router with NAT",
    combine(pin, addNatAddresses(1, "snat", "192.0.2.5")),
    "attach a separate distributed router instead",
  ],
]);

const detach = (f: Fixture, n: 1 | 2 = 1) =>
  f
    .add(`az${n}.nb`, "Gateway_Chassis", { name: "own", chassis_name: `gw${n}` })
    .set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ts1`, { gateway_chassis: ["own"] })
    .set(`az${n}.nb`, "Logical_Switch", "ts1", { ports: [`ts1-az${3 - n}`] })
    .drop(`az${n}.nb`, "Logical_Switch_Port", `ts1-az${n}`)
    .drop("ic.sb", "Port_Binding", `ts1-az${n}`);

/** Gives lr1 or lr2 a second gateway port, which is connected to no switch. */
const addLoosePort = (f: Fixture, n: 1 | 2 = 1) =>
  setRouter(n, { ports: [`lr${n}-ts1`, `lr${n}-ls1`, `lr${n}-x`] })(
    f
      .add(`az${n}.nb`, "Gateway_Chassis", { name: "loose", chassis_name: `gw${n}` })
      .add(`az${n}.nb`, "Logical_Router_Port", {
        name: `lr${n}-x`,
        networks: [`169.254.200.${n}/24`],
        gateway_chassis: ["loose"],
      }),
  );

/** Registers a port of one of az2's routers on ts2, in the subnet of the loose port. */
const addSecondSwitch = (f: Fixture, router: string) =>
  f.add("ic.nb", "Transit_Switch", { name: "ts2" }).add("ic.sb", "Port_Binding", {
    logical_port: "ts2-az2",
    transit_switch: "ts2",
    availability_zone: "az2",
    tunnel_key: 1,
    address: "aa:aa:aa:aa:bb:02 169.254.200.2/24",
    external_ids: { "router-id": nbUuid("Logical_Router", router) },
  });

const STILL_CONNECTED = /^warning in az.: port lr.-x of router lr. is not connected to a switch$/;
itReports("IC0414", [
  [
    "the only transit port",
    (f) => detach(f),
    "error in az1: port lr1-ts1 of router lr1 is not connected to a switch, so the router cannot reach other zones",
  ],
  [
    "an unregistered zone",
    (f) =>
      detach(f)
        .drop("ic.sb", "Route", "az1")
        .drop("ic.sb", "Gateway", "gw1")
        .drop("ic.sb", "Encap", "gw1")
        .drop("ic.sb", "Availability_Zone", "az1"),
  ],
  ["a port that nothing links to the interconnection", (f) => addLoosePort(f)],
  ["such a port if the zone has no other", (f) => addLoosePort(detach(f)), "port lr1-ts1 ", "port lr1-x "],
  [
    "the ports of a deleted second switch as warnings",
    (f) => addLoosePort(addLoosePort(f), 2),
    STILL_CONNECTED,
    STILL_CONNECTED,
  ],
  [
    "a port to a peer's router that is still reached",
    (f) => asPeer(addSecondSwitch(addLoosePort(f), "lr2")),
    STILL_CONNECTED,
  ],
  [
    "a port to another router of a peer",
    (f) => asPeer(addSecondSwitch(addLoosePort(f), "lr9")),
    /^error .*, and no other port reaches the same routers$/,
  ],
  [
    "a port in the subnet of a deleted switch's stale binding",
    (f) => addSecondSwitch(addLoosePort(f), "lr2").drop("ic.nb", "Transit_Switch", "ts2"),
  ],
]);
itSuggests("IC0414", [
  [
    "an unknown former switch",
    (f) => addLoosePort(addLoosePort(f), 2),
    /ts-add SWITCH if/,
    /attach .* az1\/lr1 SWITCH if/,
    /lrp-del \S+ if/,
  ],
]);

itSuggests("IC0410", [
  [
    "a port that also has an IPv6 address",
    setRouterPort(1, "lr1-ts1", { networks: ["169.254.101.1/24", "fd00::1/64"] }),
    /-- remove .* networks 169.254.101.1\/24 if/,
  ],
  [
    "a port with two unused addresses",
    setRouterPort(1, "lr1-ts1", { networks: ["169.254.101.1/24", "169.254.102.1/24"] }),
    /add Logical_Router_Port lr1-ts1 networks 169.254.100.1\/24 if/,
  ],
]);

itReports("IC0912", [
  [
    "two routers on a switch under OVN 23.03",
    (f) => addSecondRouter(f),
    "only one of the zone's routers on a transit switch (ts1)",
  ],
  [
    "two routers in a zone that does not advertise",
    combine(addSecondRouter, setZoneOptions(1, { "ic-route-adv": "false" })),
  ],
  [
    "a stateful ACL next to a port of type switch",
    (f) => addLeafAcl(f, "allow-related"),
    "OVN 25.03.0; it drops the replies from other zones",
  ],
  ["a stateless ACL next to a port of type switch", (f) => addLeafAcl(f, "allow")],
]);

itReports("IC0308", [
  [
    "another owner's reservation",
    (f) => setSwitchIds(f, { [RESERVATION]: "az1/lr9" }),
    "address 169.254.100.1/24 of port lr1-ts1 is already allocated to az1/lr9",
  ],
]);
test("IC0308 hints at the command that frees a reservation", () => {
  expect(listRawFindings("IC0308", (f) => setSwitchIds(f, { [RESERVATION]: "az1/lr9" }))).toMatchObject([
    { hints: [expect.stringContaining("ipam free ts1 169.254.100.1")] },
  ]);
});

const addSecondMarker =
  (type: string): Scenario =>
  (f) =>
    f.add("az1.nb", "Logical_Switch_Port", { name: "extra", type }).add("az1.nb", "Logical_Switch", {
      name: "mine",
      other_config: { "interconn-ts": "ts1" },
      ports: ["extra"],
    });
const addTwoTransitRouters = (f: Fixture) =>
  f
    .add("ic.nb", "Transit_Router", { name: "tr1" })
    .add(
      "az1.nb",
      "Logical_Router",
      ...["tr1", "mine"].map((name) => ({ name, options: { "interconn-tr": "tr1" } })),
    );
itReports("IC0302", [
  ["a second switch with a router port as an error", addSecondMarker("router"), "error in az1"],
  ["a second switch with a VM as a warning", addSecondMarker(""), "warning in az1"],
]);
itSuggests("IC0302", [
  [
    "a second router with a port",
    (f) =>
      addTwoTransitRouters(f)
        .add("az1.nb", "Logical_Router_Port", { name: "a" }, { name: "b" })
        .set("az1.nb", "Logical_Router", "tr1", { ports: ["a"] })
        .set("az1.nb", "Logical_Router", "mine", { ports: ["b"] }),
    "options interconn-tr",
  ],
]);

itReports("IC0653", [
  [
    "assertions that are not JSON",
    (f) => setSwitchIds(f, { "ovn-ic-assertions-test": "[" }),
    "ts1: the assertions of manifest test are invalid: ",
  ],
]);

itReports("IC0303", [
  [
    "a switch without ports",
    (f) => f.add("ic.nb", "Transit_Switch", { name: "ts2" }),
    "transit switch ts2 is unused: no zone has a port on it",
  ],
]);

const addAcl = (direction: string, match: string) =>
  addAcls(1, "ts1", { priority: 0, direction, match, action: "drop" });
itReports("IC0305", [
  [
    "an outport in a from-lport ACL",
    addAcl("from-lport", 'outport == "ts1-az1"'),
    "the switch selects the outport only after the from-lport rules",
  ],
  ["a remote outport", addAcl("to-lport", 'outport == "ts1-az2"'), "port ts1-az2 belongs to another zone"],
  ["a remote and a local outport", addAcl("to-lport", 'outport == {"ts1-az1", "ts1-az2"}')],
  ["every outport but the local one", addAcl("to-lport", 'outport != "ts1-az1"')],
  ["an unknown port", addAcl("to-lport", 'outport == "ts1-az9"')],
  ["an ACL that is always false", addAcl("from-lport", "0")],
  [
    "a rate limit on a remote port",
    (f) => f.set("az1.nb", "Logical_Switch_Port", "ts1-az2", { options: { qos_max_rate: "1000" } }),
    "options:qos_max_rate on ts1 never matches",
  ],
]);

/** Gives az1 `count` datapaths, and ovn-northd `keys` tunnel keys. */
function useKeys(f: Fixture, count: number, keys: number): Fixture {
  for (let i = 2; i < count; i++)
    f.add("az1.nb", "Logical_Switch", { name: `ls${i}` }).add("az1.sb", "Datapath_Binding", {
      _uuid: `ls${i}`,
      tunnel_key: i,
      nb_uuid: nbUuid("Logical_Switch", `ls${i}`),
    });
  return setZoneOptions(1, { max_tunid: String(keys) })(f);
}
const addUnkeyedSwitch = (f: Fixture) => f.add("az1.nb", "Logical_Switch", { name: "new" });
itReports("IC0802", [
  ["8 of 10 keys", (f) => useKeys(f, 8, 10)],
  ["9 of 10 keys", (f) => useKeys(f, 9, 10), /^warning in az1: zone az1 uses 9 of 10 datapath tunnel keys$/],
  ["a new switch that can get the last key", (f) => addUnkeyedSwitch(useKeys(f, 9, 10)), "warning"],
  [
    "a switch without a key",
    (f) => addUnkeyedSwitch(useKeys(f, 2, 2)),
    /^error .*, leaving 1 datapath without a key$/,
  ],
  ["a limit of 0", (f) => useKeys(f, 2, 0)],
  ["a limit that is not an integer", (f) => useKeys(f, 2, 1.5)],
]);

const limitKeys = (f: Fixture, keys: number) =>
  useKeys(f, 2, keys).set("az1.nb", "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": "false" } });
itReports("IC0801", [
  ["a limit that is far away, without --verbose", (f) => limitKeys(f, 1023)],
  ["a limit that is reached", (f) => limitKeys(f, 2), "is limited to 2 datapath tunnel keys (2 in use)"],
  ["a zone that uses VXLAN", (f) => limitKeys(f, 2).set("az1.sb", "Encap", "gw1", { type: "vxlan" })],
]);
itSuggests("IC0801", [
  ["a limit that is reached", (f) => limitKeys(f, 2), "other_config ic-vxlan_mode", "inc-engine/recompute"],
]);

const KEY = 16711682;
const assignOtherKey = (f: Fixture) => f.set("az1.sb", "Datapath_Binding", "ts1", { tunnel_key: 9 });
const requestKey = (f: Fixture) =>
  assignOtherKey(f).add("az1.nb", "Logical_Switch", {
    name: "ls9",
    other_config: { "requested-tnl-key": String(KEY) },
  });
itReports("IC0804", [
  [
    "a switch with another key",
    assignOtherKey,
    /^error in az1: transit switch ts1 has tunnel key 9 .* is lost$/,
  ],
  ["the switch that requests the same key", requestKey, "(Logical_Switch ls9 requests the same key)"],
  [
    "a switch whose key is not requested yet",
    (f) =>
      assignOtherKey(f).set("az1.nb", "Logical_Switch", "ts1", {
        other_config: { "requested-tnl-key": "9" },
      }),
  ],
  [
    "a switch without ports",
    (f) =>
      assignOtherKey(f)
        .set("az1.nb", "Logical_Switch", "ts1", { ports: [] })
        .drop("az1.nb", "Logical_Switch_Port"),
  ],
  [
    "a port whose key is not requested yet",
    (f) => f.set("ic.sb", "Port_Binding", "ts1-az2", { tunnel_key: 9 }),
  ],
]);
test.each([
  ["ovn-northd can assign the key", assignOtherKey, undefined],
  ["another switch requests the key", requestKey, []],
])("IC0804 is a pending change only if waiting helps: %s", (_, scenario, pending) => {
  expect(listRawFindings("IC0804", scenario).map((finding) => finding.pending)).toEqual([pending]);
});

const addRouterWithKey = (f: Fixture) =>
  f.add("ic.nb", "Transit_Router", { name: "tr1" }).add("ic.sb", "Datapath_Binding", {
    _uuid: "tr1",
    type: "transit-router",
    nb_ic_uuid: labelToUuid("icNb", "Transit_Router", "tr1"),
    tunnel_key: KEY,
  });
function giveKeyToRouter(f: Fixture): Fixture {
  for (const zone of ["az1", "az2"] as const)
    f.set(`${zone}.sb`, "Datapath_Binding", "ts1", { tunnel_key: 9 })
      .add(`${zone}.nb`, "Logical_Router", { name: "tr1", options: { "interconn-tr": "tr1" } })
      .add(`${zone}.sb`, "Datapath_Binding", {
        _uuid: "tr1",
        tunnel_key: KEY,
        nb_uuid: nbUuid("Logical_Router", "tr1"),
      });
  return addRouterWithKey(f);
}
itReports("IC0809", [
  [
    "the router if the switch has the key in all zones",
    addRouterWithKey,
    `tr1 has tunnel key ${KEY} in IC-SB, which ts1 already uses`,
  ],
  [
    "the switch if the router has the key in all zones",
    giveKeyToRouter,
    `ts1 has tunnel key ${KEY} in IC-SB, which tr1 already uses`,
  ],
  ["both if a zone was not read", (f) => asPeer(addRouterWithKey(f)), "tr1 and ts1 have the same tunnel key"],
]);
