import { assert, expect, test } from "vitest";
import type { TunnelQuery } from "#deployment/gateways/tunnels";
import {
  canCarryDatapathKey,
  describeTunnelProblem,
  getTunnelOverhead,
  getTunnelPort,
  resolveTunnelBetween,
  selectEncapType,
} from "#deployment/gateways/tunnels";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";

type ZoneSb = "az1.sb" | "az2.sb";

/**
 * Replaces the encapsulations of a gateway.
 * @param encaps each has the form `TYPE IP [KEY=VALUE]`
 */
const setEncaps =
  (chassis: string, encaps: string[], databases: ZoneSb[] = ["az1.sb", "az2.sb"]): FixtureMutation =>
  (fixture) => {
    const rows = encaps.map((text) => {
      const [type, ip, ...options] = text.split(" ");
      return {
        _uuid: text,
        type,
        ip,
        options: Object.fromEntries(options.map((option) => option.split("="))),
      };
    });
    for (const database of databases)
      fixture
        .drop(database, "Encap", chassis)
        .add(database, "Encap", ...rows)
        .set(database, "Chassis", chassis, { encaps });
  };

const setTransportZones =
  (chassis: string, ...names: string[]): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.sb", "Chassis", chassis, { transport_zones: names });

const enableIpsec =
  (zone: "az1" | "az2"): FixtureMutation =>
  (fixture) =>
    fixture.set(`${zone}.nb`, "NB_Global", zone, { ipsec: true });

const addHypervisor: FixtureMutation = (fixture) =>
  fixture
    .add("az1.sb", "Encap", { _uuid: "hv1", type: "geneve", ip: "10.255.0.31" })
    .add("az1.sb", "Chassis", { name: "hv1", encaps: ["hv1"] });

const dropRemoteChassis =
  (database: ZoneSb, chassis: string, port: string): FixtureMutation =>
  (fixture) =>
    fixture
      .set(database, "Port_Binding", port, { chassis: null })
      .drop(database, "Chassis", chassis)
      .drop(database, "Encap", chassis);

const useVxlan = [setEncaps("gw1", ["vxlan 192.0.2.1"]), setEncaps("gw2", ["vxlan 192.0.2.2"])];

function buildDumps(mutations: readonly FixtureMutation[]): DeploymentDumps {
  const fixture = new DeploymentFixture();
  for (const mutate of mutations) mutate(fixture);
  return fixture.dumps;
}

/** Summarizes the tunnel from gw1 in az1 to gw2, unless `query` names other chassis. */
function summarize(dumps: DeploymentDumps, query: Partial<TunnelQuery> = {}): string {
  const { zones, loadedZones } = new DeploymentState(dumps).withOptionalIc();
  const view = loadedZones.get("az1")?.view;
  assert(view);
  const receiver = zones.get(query.to === "gw1" ? "az1" : "az2");
  const result = resolveTunnelBetween(view, receiver, { zone: "az1", from: "gw1", to: "gw2", ...query });
  if (result.state === "unusable")
    return `${result.problem.reason}: ${describeTunnelProblem(result.problem)}`;
  const { type, ipsec, endpoints } = result.tunnel;
  const pairs = endpoints.map(({ from, to, port, overhead }) => `${from} > ${to} port ${port} +${overhead}`);
  return `${type} ${pairs.join(", ")}${ipsec ? " IPsec" : ""}`;
}

const HEALTHY = "geneve 10.255.0.1 > 10.255.0.2 port 6081 +58";

test.each<[string, FixtureMutation[], string, Partial<TunnelQuery>?]>([
  ["two Geneve gateways have a tunnel", [], HEALTHY],
  [
    "Geneve is preferred to VXLAN",
    [
      setEncaps("gw1", ["vxlan 10.255.0.1", "geneve 10.255.0.1"]),
      setEncaps("gw2", ["vxlan 10.255.0.2", "geneve 10.255.0.2"]),
    ],
    HEALTHY,
    { datapathKey: 16711682 },
  ],
  [
    "different types have no tunnel",
    [setEncaps("gw2", ["vxlan 10.255.0.2"])],
    "no-common-type: chassis gw1 and gw2 have no encapsulation type in common",
  ],
  ["VXLAN carries key 4095", useVxlan, "vxlan 192.0.2.1 > 192.0.2.2 port 4789 +50", { datapathKey: 4095 }],
  [
    "VXLAN does not carry key 4096",
    useVxlan,
    "key-too-large: chassis gw1 and gw2 use VXLAN, which cannot carry tunnel key 4096 (maximum 4095)",
    { datapathKey: 4096 },
  ],
  [
    "an IPv4 and an IPv6 gateway have no tunnel",
    [setEncaps("gw2", ["geneve 2001:db8::2"])],
    "no-common-family: the tunnel addresses of chassis gw1 and gw2 have no address family in common",
  ],
  [
    "two invalid addresses have no tunnel",
    [setEncaps("gw1", ["geneve one"]), setEncaps("gw2", ["geneve two"])],
    "address-unusable: other hosts cannot reach tunnel address one of chassis gw1",
  ],
  ...["127.0.0.1", "0.0.0.0", "::1", "::", "::ffff:127.0.0.1", "224.0.0.1", "255.255.255.255"].flatMap((ip) =>
    ["gw1", "gw2"].map((chassis): [string, FixtureMutation[], string] => [
      `${ip} on ${chassis} has no tunnel to an ordinary address`,
      [setEncaps(chassis, [`geneve ${ip}`])],
      `address-unusable: other hosts cannot reach tunnel address ${ip} of chassis ${chassis}`,
    ]),
  ),
  [
    "two loopback addresses have a tunnel",
    [setEncaps("gw1", ["geneve 127.0.0.1"]), setEncaps("gw2", ["geneve 127.0.0.2"])],
    "geneve 127.0.0.1 > 127.0.0.2 port 6081 +58",
  ],
  [
    "a dual-stack gateway reaches an IPv6 gateway over IPv6 only",
    [setEncaps("gw1", ["geneve 192.0.2.1", "geneve 2001:db8::1"]), setEncaps("gw2", ["geneve 2001:db8::2"])],
    "geneve 2001:db8::1 > 2001:db8::2 port 6081 +78",
  ],
  [
    "several addresses give one pair each, with the sender's default first",
    [setEncaps("gw1", ["geneve 192.0.2.1", "geneve 192.0.2.9 is_default=true"])],
    "geneve 192.0.2.9 > 10.255.0.2 port 6081 +58, 192.0.2.1 > 10.255.0.2 port 6081 +58",
  ],
  [
    "the default address of a remote gateway is ignored",
    [setEncaps("gw2", ["geneve 192.0.2.2", "geneve 192.0.2.9 is_default=true"])],
    "geneve 10.255.0.1 > 192.0.2.2 port 6081 +58, 10.255.0.1 > 192.0.2.9 port 6081 +58",
  ],
  [
    "a dst_port on one gateway breaks the tunnel",
    [setEncaps("gw2", ["geneve 10.255.0.2 dst_port=6082"])],
    "port-mismatch: chassis gw1 and gw2 use different tunnel destination ports (6081 and 6082)",
  ],
  [
    "a dst_port that equals the default works",
    [setEncaps("gw2", ["geneve 10.255.0.2 dst_port=6081"])],
    HEALTHY,
  ],
  [
    "the same dst_port on both gateways works",
    [
      setEncaps("gw1", ["geneve 192.0.2.1 dst_port=7000"]),
      setEncaps("gw2", ["geneve 192.0.2.2 dst_port=7000"]),
    ],
    "geneve 192.0.2.1 > 192.0.2.2 port 7000 +58",
  ],
  [
    "a gateway with a transport zone has no tunnel to a remote gateway",
    [setTransportZones("gw1", "east")],
    "no-common-transport-zone: chassis gw1 and gw2 have no transport zone in common",
  ],
  [
    "two local chassis with a common transport zone have a tunnel",
    [addHypervisor, setTransportZones("gw1", "east", "west"), setTransportZones("hv1", "west")],
    "geneve 10.255.0.31 > 10.255.0.1 port 6081 +58",
    { from: "hv1", to: "gw1" },
  ],
  [
    "a hypervisor has no tunnel to a remote gateway",
    [addHypervisor],
    "not-gateway: chassis hv1 has no tunnel to gw2, because hv1 is not an interconnection gateway",
    { from: "hv1" },
  ],
  [
    "a receiver that is no longer a gateway has no tunnel port",
    [(fixture) => fixture.set("az2.sb", "Chassis", "gw2", { other_config: { "is-interconn": "false" } })],
    "not-gateway: chassis gw2 has no tunnel to gw1, because gw2 is not an interconnection gateway",
  ],
  [
    "a sender that does not exist has no tunnel",
    [],
    "chassis-missing: chassis gw9 does not exist in the SB of zone az1",
    { from: "gw9" },
  ],
  [
    "the sender's SB must have the receiver",
    [dropRemoteChassis("az1.sb", "gw2", "ts1-az2")],
    "chassis-missing: chassis gw2 does not exist in the SB of zone az1",
  ],
  [
    "the receiver's SB must have the sender",
    [dropRemoteChassis("az2.sb", "gw1", "ts1-az1")],
    "chassis-missing: chassis gw1 does not exist in the SB of zone az2",
  ],
  [
    "an outdated address in the sender's SB breaks the tunnel",
    [setEncaps("gw2", ["geneve 192.0.2.2"], ["az2.sb"])],
    "ends-differ: the zones of chassis gw1 and gw2 have different types, addresses or ports for the tunnel",
  ],
  [
    "two spellings of an address agree",
    [
      setEncaps("gw1", ["geneve 2001:db8::1"]),
      setEncaps("gw2", ["geneve 2001:db8::2"], ["az1.sb"]),
      setEncaps("gw2", ["geneve 2001:DB8:0::2"], ["az2.sb"]),
    ],
    "geneve 2001:db8::1 > 2001:db8::2 port 6081 +78",
  ],
  [
    "IPsec in both zones adds 34 bytes",
    [enableIpsec("az1"), enableIpsec("az2")],
    "geneve 10.255.0.1 > 10.255.0.2 port 6081 +92 IPsec",
  ],
  [
    "IPsec only in the sender's zone is a mismatch",
    [enableIpsec("az1")],
    "ipsec-mismatch: chassis gw1 uses IPsec, but gw2 does not",
  ],
  [
    "IPsec only in the receiver's zone is a mismatch",
    [enableIpsec("az2")],
    "ipsec-mismatch: chassis gw2 uses IPsec, but gw1 does not",
  ],
])("%s", (_title, mutations, expected, query) => {
  expect(summarize(buildDumps(mutations), query)).toBe(expected);
});

const UNREAD = {
  database: "icSb",
  remote: "unix:db.sock",
  kind: "unreachable",
  reason: "connection refused",
} as const;

const withoutZone = (dumps: DeploymentDumps, name: string): DeploymentDumps => ({
  ...dumps,
  zones: dumps.zones.filter((zone) => zone.name !== name),
});

test("a tunnel is resolved without IC-SB", () => {
  expect(summarize({ ...buildDumps([]), icSb: UNREAD })).toBe(HEALTHY);
});

test("a problem at the sender's end is reported although the receiver's zone was not read", () => {
  const dumps = withoutZone(buildDumps([setEncaps("gw2", ["vxlan 10.255.0.2"])]), "az2");
  expect(summarize(dumps)).toMatch(/^no-common-type/);
});

test.each([
  ["geneve", "192.0.2.1", 58, 6081, true],
  ["geneve", "2001:db8::1", 78, 6081, true],
  ["stt", "192.0.2.1", 72, 7471, true],
  ["vxlan", "192.0.2.1", 50, 4789, false],
  ["vxlan", "2001:db8::1", 70, 4789, false],
])("%s to %s adds %i bytes, uses port %i, and carries a 24-bit key: %s", (type, address, ...expected) => {
  expect([
    getTunnelOverhead(type, address),
    getTunnelPort(type, new Map()),
    canCarryDatapathKey(type, 16711682),
  ]).toEqual(expected);
});

test.each([
  [["vxlan", "stt"], ["stt", "vxlan"], "stt"],
  [["geneve", "vxlan"], ["vxlan"], "vxlan"],
  [["geneve"], [], null],
])("the types %j and %j select %s", (a, b, expected) => {
  expect(selectEncapType(a, b)).toBe(expected);
});
