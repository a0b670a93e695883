/** Tests which addresses an end of an assertion stands for, and which other addresses lead to them. */
import { expect, test } from "vitest";
import { createExposureTest } from "#analysis/reachability/assertions/arrivals";
import { selectAddresses } from "#analysis/reachability/assertions/asserted-networks";
import type { RouterLocation } from "#analysis/reachability/assertions/router-addresses";
import { listTranslations } from "#analysis/reachability/assertions/translations";
import { groupDomains } from "#analysis/reachability/ends/domains";
import type { Assertion } from "#core/model/transit/assertions";
import { formatPrefix } from "#core/net/prefix";
import { DeploymentState } from "#deployment/state/deployment-state";
import { Layout } from "../reachability/layout.ts";

type Change = (layout: Layout) => unknown;

const [LR1, LR2, INNER] = ["az1/lr1", "az2/lr2", "az2/inner"];

/** Returns the locations of lr2 and lr1. With one zone, az2 is a peer. */
function locate(change: Change, zoneCount = 2): [RouterLocation, RouterLocation] {
  const layout = new Layout();
  change(layout);
  const { dumps } = layout.fixture;
  const [domain] = groupDomains([
    new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zoneCount) }),
  ]).flat();
  if (domain === undefined) throw new Error("the layout has no routing domain");
  const find = (n: number) => domain.routers.find(({ record }) => record === `lr${n}`) ?? null;
  return [
    { domain, zone: "az2", owner: find(2) },
    { domain, zone: "az1", owner: find(1) },
  ];
}

/** Lists the networks of az2's end, apart from that of vm2. */
function listNetworks(
  ends: ReturnType<typeof locate>,
  fields: Partial<Assertion>,
  side: "from" | "to" = "to",
) {
  return selectAddresses({ from: LR1, to: LR2, expect: "reachable", ...fields }, side, ...ends)
    .map(({ role, network }) => (role === "hosts" ? network.key : `${role} ${network.key}`))
    .filter((text) => text !== "10.0.2.0/24")
    .sort()
    .join(", ");
}

const addInner: Change = (layout) =>
  layout
    .connect(LR2, "join", "169.254.0.1/24")
    .connect(INNER, "join", "169.254.0.2/24")
    .connect(INNER, "behind", "10.0.5.1/24");
const routeToInner =
  (prefix: string, columns = {}): Change =>
  (layout) =>
    layout.route(LR2, prefix, "169.254.0.2", columns);
const attachInner: Change = (layout) => layout.connect(INNER, "ts1", "169.254.100.9/24");
const advertise =
  (prefix: string): Change =>
  (layout) =>
    layout.advertise(prefix);
const addUplink: Change = (layout) =>
  layout.uplink(LR2, "public", "192.0.2.12/24").route(LR2, "0.0.0.0/0", "192.0.2.1");
const shareUplink: Change = (layout) => layout.uplink(LR1, "public", "192.0.2.11/24");
const addFloatingIp: Change = (layout) => layout.nat(LR2, "dnat_and_snat", "192.0.2.50", "10.0.2.10");
const addVip: Change = (layout) => layout.vip(LR2, "10.9.0.1:80", "10.0.2.10:80");
const all =
  (...changes: Change[]): Change =>
  (layout) =>
    changes.map((change) => change(layout));

const [BEHIND, UPLINK, VIP] = ["10.0.5.0/24", "192.0.2.0/24", "10.9.0.1/32"];

test.each<[string, string, string, Change]>([
  ["an advertised VIP", VIP, VIP, all(addVip, advertise(VIP))],
  ["a VIP that is not advertised", "", "", addVip],
  ["an advertised VIP without backends", "", "", (l) => l.vip(LR2, "10.9.0.1:80", "").advertise(VIP)],
  ["a network behind it that is not advertised", "", BEHIND, all(addInner, routeToInner(BEHIND))],
  [
    "a network behind it that the other end has too",
    "",
    "",
    all(addInner, routeToInner(BEHIND), (l) => l.connect(LR1, "own", "10.0.5.1/24")),
  ],
  ["a default route to a router", "", "", all(addInner, routeToInner("0.0.0.0/0"))],
  ["a source route to a router", "", "", all(addInner, routeToInner(BEHIND, { policy: "src-ip" }))],
  ["a route to a router with its own transit port", "", "", all(addInner, routeToInner(BEHIND), attachInner)],
  [
    "an advertised route to a router with its own transit port",
    BEHIND,
    BEHIND,
    all(addInner, routeToInner(BEHIND), attachInner, advertise(BEHIND)),
  ],
  [
    "an advertised summary that the next router returns",
    BEHIND,
    BEHIND,
    all(addInner, routeToInner("10.0.4.0/23"), advertise("10.0.4.0/23"), (l) =>
      l.route(INNER, "10.0.4.0/23", "169.254.0.1"),
    ),
  ],
  [
    "an advertised part of a network behind it",
    "10.0.5.0/25",
    "10.0.5.0/25",
    all(addInner, routeToInner("10.0.5.0/25"), advertise("10.0.5.0/25")),
  ],
  ["an unusable route that is not advertised", "", "", (l) => l.route(LR2, BEHIND, "203.0.113.1")],
  [
    "an unusable, advertised route",
    `unassigned ${BEHIND}`,
    `unassigned ${BEHIND}`,
    (l) => l.route(LR2, BEHIND, "203.0.113.1").advertise(BEHIND),
  ],
  [
    "an unusable, advertised summary of its network",
    "",
    "",
    (l) => l.route(LR2, "10.0.2.0/23", "203.0.113.1").advertise("10.0.2.0/23"),
  ],
  [
    "an advertised summary through its own address",
    "",
    "",
    (l) => l.route(LR2, "10.0.2.0/23", "10.0.2.1").advertise("10.0.2.0/23"),
  ],
  ["an uplink", "", UPLINK, addUplink],
  ["a route through an uplink", "", UPLINK, all(addUplink, (l) => l.route(LR2, BEHIND, "192.0.2.1"))],
  [
    "a physical network with an SNAT address",
    "",
    UPLINK,
    (l) => l.uplink(LR2, "public", "192.0.2.12/24").nat(LR2, "snat", "192.0.2.12", "10.0.2.0/24"),
  ],
  [
    "a physical network of VMs next to an uplink",
    BEHIND,
    `${BEHIND}, ${UPLINK}`,
    all(addUplink, (l) => l.uplink(LR2, "vlan", "10.0.5.1/24")),
  ],
  [
    "an uplink that another router in the other zone has too",
    "",
    "",
    all(addUplink, (l) =>
      l.connect("az1/blue", "ts1", "169.254.100.3/24").uplink("az1/blue", "public", "192.0.2.13/24"),
    ),
  ],
  ["a floating IP on a shared uplink", "", "", all(addUplink, shareUplink, addFloatingIp, advertise(UPLINK))],
  [
    "a floating IP with a route of its own",
    "192.0.2.50/32",
    "192.0.2.50/32",
    all(addUplink, shareUplink, addFloatingIp, advertise(UPLINK), (l) =>
      l.route(LR2, "192.0.2.50", "10.0.2.10"),
    ),
  ],
])(
  "a router with %s adds %j to a required path, and %j to a forbidden one",
  (_, required, forbidden, change) => {
    const ends = locate(change);
    expect([listNetworks(ends, {}), listNetworks(ends, { expect: "unreachable" })]).toEqual([
      required,
      forbidden,
    ]);
  },
);

test.each([
  [{}, ""],
  [{ from_prefix: VIP }, `unassigned ${VIP}`],
])("a VIP is not a source of the assertion %j", (fields, expected) => {
  expect(listNetworks(locate(all(addVip, advertise(VIP))), fields, "from")).toBe(expected);
});

test.each([
  ["10.0.1.0/24", "unassigned 10.0.1.0/24"],
  ["127.0.0.0/8", "unassigned 127.0.0.0/8"],
  ["11.0.0.0/8", "0.0.0.0/0"],
])("behind a default route, the prefix %s is %s", (to_prefix, expected) => {
  expect(listNetworks(locate(addUplink), { to_prefix })).toBe(expected);
});

test("a peer's static route counts unless it leads back to the other end", () => {
  expect(listNetworks(locate(all(advertise(BEHIND), advertise("10.0.1.0/24")), 1), {})).toBe(BEHIND);
});

const translate =
  (type: string, logical: string): Change =>
  (layout) =>
    layout.nat(LR2, type, "192.0.2.12", logical);

test.each<[string, string, Change]>([
  ["no uplink", "none", () => {}],
  ["only an IPv6 uplink", "none", (l) => l.uplink(LR2, "public", "2001:db8::1/64")],
  ["an uplink", "open", addUplink],
  ["SNAT for the network", "hidden", all(addUplink, translate("snat", "10.0.2.0/24"))],
  ["SNAT for half of the network", "open", all(addUplink, translate("snat", "10.0.2.0/25"))],
  ["SNAT for another network", "open", all(addUplink, translate("snat", "10.0.3.0/24"))],
  [
    "a localnet port on the network, and SNAT",
    "open",
    all(translate("snat", "10.0.2.0/24"), (l) => l.port("az2/ls2", { name: "ln", type: "localnet" })),
  ],
  [
    "a default route to a router with an uplink",
    "open",
    all(addInner, routeToInner("0.0.0.0/0"), (l) => l.uplink(INNER, "public", "192.0.2.13/24")),
  ],
  [
    "another route to a router with an uplink",
    "none",
    all(addInner, routeToInner(BEHIND), (l) => l.uplink(INNER, "public", "192.0.2.13/24")),
  ],
])("with %s, the exposure of a network is %s", (_, expected, change) => {
  const ends = locate(change);
  const assertion = { from: LR1, to: LR2, expect: "unreachable", to_prefix: "10.0.2.10" } as const;
  expect(selectAddresses(assertion, "to", ...ends).map(createExposureTest(ends[0]))).toEqual([expected]);
});

const addUdpVip: Change = (layout) => layout.vip(LR2, "10.9.0.1:53", "10.0.2.10:5353", "udp");

test.each<[string, Pick<Assertion, "protocol" | "port">, string[], Change]>([
  ["a UDP VIP", {}, [`${VIP} udp 53`], addUdpVip],
  ["a UDP VIP", { protocol: "udp", port: 5353 }, [`${VIP} udp 53`], addUdpVip],
  ["a UDP VIP", { protocol: "udp", port: 53 }, [], addUdpVip],
  ["a UDP VIP", { protocol: "tcp" }, [], addUdpVip],
  ["a VIP of another family", {}, [], (l) => l.vip(LR2, "[fd00::1]:80", "10.0.2.10:80")],
  ["an invalid VIP", {}, [], (l) => l.vip(LR2, "invalid", "10.0.2.10")],
  ["a VIP of another host", {}, [], (l) => l.vip(LR2, "10.9.0.1:80", "10.0.2.11:80")],
  ["an SNAT rule", {}, [], translate("snat", "10.0.2.10")],
  [
    "a DNAT address for a VIP",
    {},
    [`${VIP} tcp 80`, "192.0.2.12/32 tcp 80"],
    all(addVip, translate("dnat", "10.9.0.1")),
  ],
])("with %s, the service %j of vm2 has the aliases %j", (_, service, expected, change) => {
  const [{ domain }] = locate(change);
  const found = listTranslations([domain], (host) => formatPrefix(host) === "10.0.2.10/32", service);
  expect(found.map(({ address, protocol, port }) => `${formatPrefix(address)} ${protocol} ${port}`)).toEqual(
    expected,
  );
});
