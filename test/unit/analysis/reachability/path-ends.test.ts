/** Tests which networks are ends of paths, and what has become of an end after a change. */
import { expect, test } from "vitest";
import { groupDomains } from "#analysis/reachability/ends/domains";
import { listNetworkEnds } from "#analysis/reachability/ends/networks";
import { findStoppedVip, markStoppedVips } from "#analysis/reachability/ends/stopped-vips";
import { assessEnd } from "#analysis/reachability/losses/ends";
import { mayRouteTo } from "#analysis/reachability/probes/configured-routes";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { Layout } from "./layout.ts";

type Change = (layout: Layout) => unknown;
type Zone = DeploymentDumps["zones"][number];

const [LR1, LR2] = ["az1/lr1", "az2/lr2"];
const [NETWORK, ROUTED, VIP] = ["10.0.2.0/24", "10.0.7.0/24", "10.9.0.1/32"];

const keep: Change = () => {};
const all =
  (...changes: Change[]): Change =>
  (layout) =>
    changes.map((change) => change(layout));
const asPeer = (): Zone[] => [];

/** @param configure replaces the configuration of az2 */
function build(change: Change, configure = (zone: Zone) => [zone]): DeploymentState {
  const layout = new Layout();
  change(layout);
  const { dumps } = layout.fixture;
  return new DeploymentState({
    ...dumps,
    zones: dumps.zones.flatMap((zone, i) => (i === 1 ? configure(zone) : zone)),
  });
}

const listEnds = (...states: DeploymentState[]) => groupDomains(states).flatMap(listNetworkEnds);

function findNetwork(state: DeploymentState, prefix: string) {
  const network = listEnds(state).find((end) => end.network.prefix === prefix)?.states[0];
  if (network === undefined) throw new Error(`${prefix} is not an end of paths`);
  return network;
}

/** Lists the ends apart from the networks of vm1 and vm2. */
const describeEnds = (state: DeploymentState) =>
  listEnds(state)
    .filter(({ network }) => !["10.0.1.0/24", NETWORK].includes(network.prefix))
    .map(({ network, states }) => `${states[0]?.kind} ${network.prefix}`);

const addFloatingIp: Change = (layout) =>
  layout.nat(LR2, "dnat_and_snat", "192.0.2.50", "10.0.2.10").advertise("192.0.2.0/24");
const addUplink =
  (router: string): Change =>
  (layout) =>
    layout.uplink(router, "public", "192.0.2.11/24");
const addRouted: Change = (layout) => layout.route(LR2, ROUTED, "10.0.2.10").advertise(ROUTED);
const addVip: Change = (layout) => layout.vip(LR2, "10.9.0.1:80", "10.0.2.10:80").advertise(VIP);
const routeAndAdvertise =
  (prefix: string): Change =>
  (layout) =>
    layout.route(LR2, prefix, "10.0.2.10").advertise(prefix);
const [UPLINK, FLOATING_IP] = ["external 192.0.2.0/24", "service 192.0.2.50/32"];

test.each<[string, string[], Change]>([
  ["a floating IP on the uplink of its own zone", [UPLINK, FLOATING_IP], all(addUplink(LR2), addFloatingIp)],
  ["a floating IP on the uplink of another zone", [UPLINK], all(addUplink(LR1), addFloatingIp)],
  [
    "such a floating IP with a route of its own",
    [UPLINK, FLOATING_IP],
    all(addUplink(LR1), addFloatingIp, (layout) => layout.route(LR2, "192.0.2.50", "10.0.2.10")),
  ],
  ["a VIP outside of the uplink", [UPLINK, `service ${VIP}`], all(addUplink(LR1), addVip)],
  ["an SCTP VIP", [], (layout) => layout.vip(LR2, "10.9.0.1:80", "10.0.2.10:80", "sctp").advertise(VIP)],
  ["a route to a multicast range", [], routeAndAdvertise("239.0.0.0/8")],
  ["a route to the loopback range", [], routeAndAdvertise("127.0.0.0/8")],
  [
    "an ignored route next to a default route",
    ["routed 0.0.0.0/0", `routed ${ROUTED}`],
    all(routeAndAdvertise("0.0.0.0/0"), (layout) =>
      layout.route(LR2, ROUTED, "203.0.113.1").advertise(ROUTED),
    ),
  ],
  ["a route with an invalid prefix", [], (layout) => layout.route(LR2, "invalid", "203.0.113.1")],
])("%s adds the ends %j", (_, expected, change) => {
  expect(describeEnds(build(change))).toEqual(expected);
});

test.each([
  ["10.0.8.0/22", []],
  ["10.0.12.0/22", ["routed 10.0.12.0/22"]],
  ["10.0.0.0/20", ["routed 10.0.0.0/20"]],
])("next to the SNAT address 10.0.9.1, a peer's static route to %s adds the ends %j", (prefix, expected) => {
  const change: Change = (layout) => layout.nat(LR1, "snat", "10.0.9.1", "10.0.1.0/24").advertise(prefix);
  expect(describeEnds(build(change, asPeer))).toEqual(expected);
});

const deleteRouter: Change = ({ fixture }) => {
  for (const table of ["Router", "Router_Port", "Router_Static_Route"])
    fixture.drop("az2.nb", `Logical_${table}`);
  fixture
    .drop("az2.nb", "Gateway_Chassis")
    .drop("az2.nb", "Logical_Switch_Port", "ls2-lr2")
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["vm2"] });
};
const deleteSwitch: Change = ({ fixture }) =>
  fixture.drop("az2.nb", "Logical_Switch", "ls2").drop("az2.nb", "Logical_Switch_Port", "ls2-lr2", "vm2");
const recreateSwitch =
  (...uuids: string[]): Change =>
  ({ fixture }) =>
    fixture
      .drop("az2.nb", "Logical_Switch", "ls2")
      .add(
        "az2.nb",
        "Logical_Switch",
        ...uuids.map((_uuid, i) => ({ _uuid, name: "ls2", ports: i === 0 ? ["ls2-lr2", "vm2"] : [] })),
      );
const unlinkSwitch: Change = ({ fixture }) =>
  fixture
    .drop("az2.nb", "Logical_Switch_Port", "ls2-lr2")
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["vm2"] });
const routeInAz1: Change = (layout) => layout.route(LR1, ROUTED, "10.0.1.10");
const breakRoute: Change = (layout) => layout.route(LR2, ROUTED, "203.0.113.1");
const addSecondPort: Change = (layout) => layout.vip(LR2, "10.9.0.1:81", "10.0.2.10:81");

function assess(before: DeploymentState, after: DeploymentState, prefix: string, hasLostOnlyVips = false) {
  const state = assessEnd(after, findNetwork(before, prefix), hasLostOnlyVips);
  return typeof state === "string" ? state : `removed with its ${state.row.table}`;
}

test.each<[string, string, string, Change, Change]>([
  [NETWORK, "its router is deleted", "removed with its Logical_Router_Port", keep, deleteRouter],
  [NETWORK, "its switch is deleted", "retired", keep, deleteSwitch],
  [NETWORK, "its switch is recreated", "present", keep, recreateSwitch("new")],
  [NETWORK, "two switches replace its switch", "retired", keep, recreateSwitch("a", "b")],
  [NETWORK, "it still has no switch", "present", unlinkSwitch, unlinkSwitch],
  [ROUTED, "its router is deleted", "removed with its Logical_Router_Port", addRouted, deleteRouter],
  [ROUTED, "its route is deleted", "removed with its Logical_Router_Static_Route", addRouted, keep],
  [ROUTED, "its route breaks", "present", addRouted, breakRoute],
  [ROUTED, "its route breaks, and az1 gets one", "retired", addRouted, all(breakRoute, routeInAz1)],
  [
    ROUTED,
    "its route breaks, and az1 keeps one",
    "present",
    all(addRouted, routeInAz1),
    all(breakRoute, routeInAz1),
  ],
  [VIP, "its router is deleted", "retired", addVip, deleteRouter],
])("%s, if %s, is %s", (prefix, _, expected, earlier, later) => {
  expect(assess(build(earlier), build(later), prefix)).toBe(expected);
});

test.each([
  [true, "retired"],
  [false, "present"],
])("a VIP that loses one of two ports, with hasLostOnlyVips=%s, is %s", (hasLostOnlyVips, expected) => {
  expect(assess(build(all(addVip, addSecondPort)), build(addVip), VIP, hasLostOnlyVips)).toBe(expected);
});

const unread = (zone: Zone) => [{ ...zone, nb: buildUnreachable("nb") }];
const deregister: Change = ({ fixture }) =>
  fixture
    .drop("ic.sb", "Route", "az2")
    .drop("ic.sb", "Port_Binding", "ts1-az2")
    .drop("ic.sb", "Gateway", "gw2")
    .drop("ic.sb", "Encap", "gw2")
    .drop("ic.sb", "Availability_Zone", "az2");

test.each<[string, string, Change, (zone: Zone) => Zone[]]>([
  ["decommissioned", "retired", keep, (zone) => [{ ...zone, ignored: "decommissioned" }]],
  ["unreadable", "unknown", keep, unread],
  ["unreadable and deregistered", "retired", deregister, unread],
  [
    "deregistered while an unrelated zone is added",
    "retired",
    all(deregister, ({ fixture }) => fixture.add("ic.sb", "Availability_Zone", { name: "az3" })),
    asPeer,
  ],
])("the network of a zone that is %s is %s", (_, expected, change, configure) => {
  expect(assess(build(keep), build(change, configure), NETWORK)).toBe(expected);
});

const stopVm2: Change = ({ fixture }) => fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null });
const vip =
  (text: string, backend: string, protocol = "tcp"): Change =>
  (layout) =>
    layout.vip(LR2, text, backend, protocol);
/** vm1 keeps running, and no port has the address 10.0.2.99. */
const [ON_VM1, ON_VM2, ON_NO_VM] = ["10.0.1.10", "10.0.2.10", "10.0.2.99"];
const REQUESTS = {
  "tcp 80": { protocol: "tcp", port: 80 },
  "tcp 81": { protocol: "tcp", port: 81 },
  "udp 80": { protocol: "udp", port: 80 },
  icmp: null,
} as const;

test.each<[string, string[], Change]>([
  ["one port", ["tcp 80"], vip("10.9.0.1:80", `${ON_VM2}:80`)],
  ["no port", Object.keys(REQUESTS), vip("10.9.0.1", ON_VM2)],
  [
    "no port, next to a working port",
    ["tcp 81", "udp 80", "icmp"],
    all(vip("10.9.0.1", ON_VM2), vip("10.9.0.1:80", `${ON_VM1}:80`)),
  ],
  [
    "one port, next to ports that never had a backend",
    ["udp 80"],
    all(
      vip("10.9.0.1:80", `${ON_VM2}:80`, "udp"),
      vip("10.9.0.1:80", `${ON_NO_VM}:80`),
      vip("10.9.0.1:81", `${ON_NO_VM}:80`),
    ),
  ],
  [
    "a second backend on a port that is not a VM",
    [],
    all(vip("10.9.0.1", `${ON_VM2},${ON_NO_VM}`), (layout) =>
      layout.port("az2/ls2", {
        name: "virtual",
        type: "virtual",
        addresses: [`0a:00:00:00:00:99 ${ON_NO_VM}`],
      }),
    ),
  ],
])("if vm2 stops, its VIP with %s no longer serves %j", (_, expected, change) => {
  const advertised = all(change, (layout) => layout.advertise(VIP));
  const ends = markStoppedVips(listEnds(build(advertised), build(all(advertised, stopVm2))));
  const after = ends.find(({ network }) => network.prefix === VIP)?.states[1];
  const stopped = after && Object.entries(REQUESTS).filter(([, request]) => findStoppedVip(after, request));
  expect(stopped?.map(([name]) => name)).toEqual(expected);
});

const VIA_AZ2 = "169.254.100.2";

test.each<[string, boolean, Change]>([
  ["nothing else", false, keep],
  ["a static route", true, (layout) => layout.route(LR1, "10.0.0.0/8", VIA_AZ2)],
  ["a route to another network", false, (layout) => layout.route(LR1, ROUTED, VIA_AZ2)],
  ["a route through another port", false, (layout) => layout.route(LR1, "10.0.0.0/8", "10.0.1.10")],
  ["a discard route", false, (layout) => layout.route(LR1, "10.0.0.0/8", "discard")],
  ["a source route", true, (layout) => layout.route(LR1, "10.0.1.0/24", VIA_AZ2, { policy: "src-ip" })],
  ["a route with an invalid prefix", true, (layout) => layout.route(LR1, "invalid", VIA_AZ2)],
  ["a reroute policy", true, (layout) => layout.policy(LR1, "reroute", "ip4", { nexthops: [VIA_AZ2] })],
])("a router that rejects a learned route, with %s, may route to its network: %s", (_, expected, change) => {
  const options = { "ic-route-denylist": NETWORK };
  const state = build(all(change, ({ fixture }) => fixture.set("az1.nb", "NB_Global", "az1", { options })));
  const [from, to] = listEnds(state).map(({ states }) => states[0]);
  expect(from && to && [from.key, to.key, mayRouteTo(from, to, to.prefix)]).toEqual([
    "10.0.1.0/24",
    NETWORK,
    expected,
  ]);
});

test.each<[string, string[], Change]>([
  ["a route to another network", ["10.0.2.0/28"], (layout) => layout.route(LR1, "10.0.2.0/28", "10.0.1.10")],
  ["a route to the VM's own switch", [], (layout) => layout.route(LR2, "10.0.2.0/28", "10.0.2.20")],
  ["a route to the whole network", [], (layout) => layout.route(LR1, NETWORK, "10.0.1.10")],
  ["a route next to the VM", [], (layout) => layout.route(LR1, "10.0.2.16/28", "10.0.1.10")],
])("after %s is added, vm2 is shadowed by %j", (_, expected, change) => {
  // The unrelated subnet makes the analysis list the VMs of the network in each case.
  const addSubnet: Change = (layout) => layout.connect(LR1, "subnet", "10.0.2.129/25");
  const ends = listEnds(build(addSubnet), build(all(addSubnet, change)));
  const hosts = ends.flatMap(({ shadowed }) => [...(shadowed?.values() ?? [])].flat());
  expect(hosts.map(({ shadow }) => shadow)).toEqual(expected);
});
