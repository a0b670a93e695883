/** Trace verdicts for a two-zone fixture. test/e2e/icctl/trace.test.ts checks verdicts against real packets. */

import { expect, test } from "vitest";
import { formatTrace } from "#commands/icctl/subcommands/trace/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { addAcls, addNat, addPolicies, route } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { withdrawPort } from "../doctor/cases/ports.ts";
import { setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace, secureVmPorts, summarizeVerdict } from "./fixtures.ts";
import { onlyRoutes } from "./scenarios.ts";

type Case = readonly [
  name: string,
  change: (fixture: DeploymentFixture) => unknown,
  forward: string,
  back: string,
  target?: string,
];

/** Adds a load balancer to ls2 and enables default_acl_drop in its zone. */
const addLoadBalancer = (fixture: DeploymentFixture, northd: string) =>
  fixture
    .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "10.0.2.10" } })
    .set("az2.nb", "Logical_Switch", "ls2", { load_balancer: ["lb"] })
    .set("az2.nb", "NB_Global", "az2", {
      options: { default_acl_drop: "true", northd_internal_version: northd },
    });

const addPolicy = (fixture: DeploymentFixture, row: Row) =>
  addPolicies(1, { _uuid: "p", priority: 1, ...row })(fixture);

const addReroute = (fixture: DeploymentFixture, port: string, nexthops: readonly string[]) =>
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops, output_port: port });

const REACHABLE = "reachable -";
const UNUSED_NEXTHOP = "169.254.100.77";
const VALID_NEXTHOP = "169.254.100.2";

const CASES: readonly Case[] = [
  ["a healthy deployment is reachable in both directions", () => {}, REACHABLE, REACHABLE],
  ["a router is reachable as the destination", () => {}, REACHABLE, REACHABLE, "lr2"],
  ["a missing route blocks the request", onlyRoutes(), "unreachable no-route", REACHABLE],
  [
    "a discard route blocks the request",
    onlyRoutes(route("10.0.2.0/24", "discard")),
    "unreachable discard-route",
    REACHABLE,
  ],
  [
    "an unused next hop blocks the request",
    onlyRoutes(route("10.0.2.0/24", UNUSED_NEXTHOP)),
    "unreachable no-neighbor",
    REACHABLE,
  ],
  [
    "ECMP with one unused next hop is ambiguous",
    onlyRoutes(route("10.0.2.0/24", VALID_NEXTHOP), route("10.0.2.0/24", UNUSED_NEXTHOP)),
    "ambiguous - no-neighbor",
    REACHABLE,
  ],
  [
    "the longest prefix wins",
    onlyRoutes(route("10.0.0.0/16", UNUSED_NEXTHOP), route("10.0.2.0/24", VALID_NEXTHOP)),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a dst-ip route wins over a src-ip route of the same length",
    onlyRoutes(
      route("10.0.1.0/24", UNUSED_NEXTHOP, { policy: "src-ip" }),
      route("10.0.2.0/24", VALID_NEXTHOP),
    ),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a disabled VM port blocks both directions",
    (fixture) => fixture.set("az2.nb", "Logical_Switch_Port", "vm2", { enabled: false }),
    "unreachable port-disabled",
    "unreachable port-disabled",
  ],
  [
    "an unbound VM port blocks both directions",
    (fixture) => fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null }),
    "unreachable port-not-bound",
    "unreachable port-not-bound",
  ],
  [
    "a migrating VM port with only an additional chassis is bound",
    (fixture) => fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null, additional_chassis: ["gw2"] }),
    "reachable -",
    "reachable -",
  ],
  [
    "a VM port without an SB binding blocks both directions",
    (fixture) => fixture.drop("az2.sb", "Port_Binding", "vm2"),
    "unreachable no-southbound-port-binding",
    "unreachable no-southbound-port-binding",
  ],
  [
    "a disabled router blocks both directions",
    (fixture) => fixture.set("az2.nb", "Logical_Router", "lr2", { enabled: false }),
    "unreachable router-disabled",
    "unreachable router-disabled",
  ],
  [
    "a tunnel key mismatch blocks the request",
    (fixture) => fixture.set("az1.sb", "Port_Binding", "ts1-az2", { tunnel_key: 7 }),
    "unreachable tunnel-key-mismatch",
    REACHABLE,
  ],
  [
    "a duplicate router MAC makes both directions unknown",
    (fixture) => {
      const [mac, address] = ["aa:aa:aa:aa:aa:01", "aa:aa:aa:aa:aa:01 169.254.100.2/24"];
      fixture
        .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { mac })
        .set("az1.nb", "Logical_Switch_Port", "ts1-az2", { addresses: [address] });
    },
    "unknown duplicate-mac?",
    "unknown duplicate-mac?",
  ],
  [
    "a third zone's port with the MAC of the receiving router makes the request unknown",
    (fixture) =>
      fixture
        .add("az1.nb", "Logical_Switch_Port", {
          name: "ts1-az3",
          type: "remote",
          addresses: ["aa:aa:aa:aa:aa:02 169.254.100.3/24"],
        })
        .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "ts1-az3"] }),
    "unknown duplicate-mac?",
    REACHABLE,
  ],
  [
    "gateways without a common encapsulation block both directions",
    (fixture) => fixture.set("az1.sb", "Encap", "gw2", { type: "vxlan" }),
    "unreachable no-tunnel",
    "unreachable no-tunnel",
  ],
  [
    "gateways without a common address family block both directions",
    (fixture) =>
      fixture
        .set("az1.sb", "Encap", "gw2", { ip: "2001:db8::2" })
        .set("az2.sb", "Encap", "gw2", { ip: "2001:db8::2" }),
    "unreachable no-tunnel",
    "unreachable no-tunnel",
  ],
  [
    "gateways with different destination ports block both directions",
    (fixture) => fixture.set("az1.sb", "Encap", "gw2", { options: { dst_port: "6082" } }),
    "unreachable no-tunnel",
    "unreachable no-tunnel",
  ],
  [
    "an outdated tunnel address in one zone blocks both directions",
    (fixture) => fixture.set("az2.sb", "Encap", "gw1", { ip: "10.255.0.9" }),
    "unreachable no-tunnel",
    "unreachable gateway-mismatch",
  ],
  [
    "IPsec in only one zone may block both directions",
    (fixture) => fixture.set("az2.nb", "NB_Global", "az2", { ipsec: true }),
    "unknown no-tunnel?",
    "unknown no-tunnel?",
  ],
  [
    "a drop ACL with a missing address set drops nothing",
    addAcls(2, "ls2", {
      direction: "to-lport",
      match: 'outport == "vm2" && ip4.src == $gone',
      action: "drop",
    }),
    REACHABLE,
    REACHABLE,
  ],
  [
    "an allow ACL that names a port group without a port on the switch allows nothing",
    (fixture) =>
      addAcls(
        2,
        "ls2",
        { direction: "to-lport", match: "inport == @empty || ip4", action: "allow" },
        { direction: "to-lport", match: "ip", action: "drop" },
      )(fixture.add("az2.nb", "Port_Group", { name: "empty" })),
    "unreachable acl",
    "unreachable acl",
  ],
  [
    "a drop policy with an invalid match is not a certain drop",
    (fixture) => addPolicy(fixture, { match: "ip4 && ip4.dst == 10.0.2.0/24 || ip6", action: "drop" }),
    "unknown policy?",
    REACHABLE,
  ],
  [
    "an allow ACL overrides a drop ACL of lower priority",
    addAcls(
      2,
      "ls2",
      { direction: "to-lport", match: "ip4.src == 10.0.0.0/16", action: "allow-related" },
      { direction: "to-lport", match: "ip", action: "drop" },
    ),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a drop ACL blocks the reply without connection tracking",
    addAcls(2, "ls2", { direction: "from-lport", match: 'inport == "vm2" && ip4', action: "drop" }),
    REACHABLE,
    "unreachable acl",
  ],
  [
    "a drop ACL blocks the reply to an allow-stateless request",
    addAcls(
      2,
      "ls2",
      { direction: "to-lport", match: "ip4", action: "allow-stateless" },
      { direction: "from-lport", match: "tcp", action: "allow-related" },
      { direction: "from-lport", match: 'inport == "vm2" && ip4', action: "drop" },
    ),
    REACHABLE,
    "unreachable stateless-acl",
  ],
  [
    "a drop ACL overrides an allow-stateless ACL of lower priority",
    addAcls(
      2,
      "ls2",
      { direction: "to-lport", match: 'outport == "vm2" && ip4', action: "drop" },
      { direction: "to-lport", match: "ip4", action: "allow-stateless" },
    ),
    "unreachable acl",
    REACHABLE,
  ],
  [
    "conflicting ACLs of equal priority make the request unknown",
    addAcls(
      2,
      "ls2",
      { direction: "to-lport", match: "ip4", action: "allow", priority: 7 },
      { direction: "to-lport", match: 'outport == "vm2" && icmp', action: "drop", priority: 7 },
    ),
    "unknown acl?",
    REACHABLE,
  ],
  [
    "default_acl_drop applies to a switch with only a load balancer before 23.06",
    (fixture) => addLoadBalancer(fixture, "23.03.1-20.27.0-70.6"),
    "unreachable acl",
    REACHABLE,
  ],
  [
    "default_acl_drop does not apply to a switch with only a load balancer in 23.06",
    (fixture) => addLoadBalancer(fixture, "23.06.0-20.27.3-71.0"),
    REACHABLE,
    REACHABLE,
  ],
  [
    "an ACL that drops ARP blocks the reply",
    addAcls(2, "ls2", { direction: "from-lport", match: "arp", action: "drop" }),
    REACHABLE,
    "unreachable arp-dropped",
  ],
  [
    "default_acl_drop blocks packets that no ACL allows",
    (fixture) =>
      addAcls(2, "ls2", { direction: "from-lport", match: "1", action: "allow-related" })(fixture).set(
        "az2.nb",
        "NB_Global",
        "az2",
        { options: { default_acl_drop: "true" } },
      ),
    "unreachable acl",
    "unreachable arp-dropped",
  ],
  [
    "a reroute policy with an unused next hop blocks the request",
    (fixture) =>
      addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops: [UNUSED_NEXTHOP] }),
    "unreachable no-neighbor",
    REACHABLE,
  ],
  [
    "a reroute policy with the output port of its next hop delivers the request",
    (fixture) => addReroute(fixture, "lr1-ts1", [VALID_NEXTHOP]),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a reroute policy with another output port blocks the request",
    (fixture) => addReroute(fixture, "lr1-ls1", [VALID_NEXTHOP]),
    "unreachable policy-diverts+no-neighbor",
    REACHABLE,
  ],
  [
    "an ECMP policy with an output port is ignored",
    (fixture) => addReroute(fixture, "lr1-ls1", [VALID_NEXTHOP, UNUSED_NEXTHOP]),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a policy that matches an unknown field makes the request unknown",
    (fixture) => addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24 && pkt.mark == 7", action: "drop" }),
    "unknown policy?",
    REACHABLE,
  ],
  [
    "the reply returns through SNAT",
    addNat(1, { type: "snat", external_ip: "169.254.100.1", logical_ip: "10.0.1.0/24" }),
    REACHABLE,
    REACHABLE,
  ],
  [
    "SNAT to an unrouted address blocks the reply",
    addNat(1, { type: "snat", external_ip: "172.16.0.1", logical_ip: "10.0.1.0/24" }),
    REACHABLE,
    "unreachable no-route",
  ],
  [
    "a missing route to the client is uncertain if an undelivered request has undergone SNAT",
    (fixture) =>
      addNat(1, { type: "snat", external_ip: "169.254.100.1", logical_ip: "10.0.1.0/24" })(fixture)
        .drop("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24")
        .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] })
        .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: UNUSED_NEXTHOP }),
    "unreachable no-neighbor",
    "unknown no-route?",
  ],
  [
    "an unused destination address is unreachable",
    secureVmPorts,
    "unreachable no-neighbor",
    "unknown address-unknown?",
    "10.0.2.99",
  ],
];

for (const [name, change, forward, back, target] of CASES)
  test(name, () => {
    const fixture = createDeploymentWithVms();
    change(fixture);
    const found = runTrace(fixture.dumps, "vm1", target);
    expect([summarizeVerdict(found.forward), summarizeVerdict(found.return)]).toEqual([forward, back]);
  });

test("explains a missing route with the rule that rejected it", () => {
  const fixture = onlyRoutes()(createDeploymentWithVms()).set("az1.nb", "NB_Global", "az1", {
    options: { "ic-route-denylist": "10.0.2.0/24" },
  });
  const [way] = runTrace(fixture.dumps).forward.paths;
  const explanation = way?.obstacles[0]?.explanation;
  expect(explanation).toMatchObject({ prefix: "10.0.2.0/24", verdict: "rejected" });
  const reasons = explanation?.paths.flatMap(({ learnResults }) =>
    learnResults.flatMap(({ checks }) => checks),
  );
  expect(reasons?.find(({ state }) => state === "rejected")?.reason).toBe("deny-list");
});

test("suggests a new next hop for a static route with an unused one", () => {
  const fixture = onlyRoutes(route("10.0.2.0/24", UNUSED_NEXTHOP))(createDeploymentWithVms());
  const [way] = runTrace(fixture.dumps).forward.paths;
  expect(way?.obstacles[0]?.fix).toMatchObject({
    zone: "az1",
    argv: ["ovn-nbctl", "set", "Logical_Router_Static_Route", expect.any(String), "nexthop=ADDRESS"],
    placeholders: ["ADDRESS"],
  });
  const [other] = runTrace(secureVmPorts(createDeploymentWithVms()).dumps, "vm1", "10.0.2.99").forward.paths;
  expect(other?.obstacles[0]).toMatchObject({ cause: "no-neighbor" });
  expect(other?.obstacles[0]?.fix?.argv).toEqual(["ovn-nbctl", "show", expect.any(String)]);
});

test("suggests doctor for a withdrawn port, instead of the alternative that deletes it", () => {
  const [way] = runTrace(withdrawPort(createDeploymentWithVms()).dumps, "vm1", VALID_NEXTHOP).forward.paths;
  expect(way?.obstacles).toMatchObject([{ cause: "port-withdrawn", fix: { argv: ["ovn-icctl", "doctor"] } }]);
});

test("an unavailable destination zone makes the verdict unknown", () => {
  const { zones, ...ic } = createDeploymentWithVms().dumps;
  const [az1, az2] = zones;
  if (az1 === undefined || az2 === undefined) throw new Error("expected two zones");
  const unavailable = { ...az2, nb: buildUnreachable("nb"), sb: buildUnreachable("sb") };
  const {
    verdict,
    forward,
    unavailable: reasons,
  } = runTrace({ ...ic, zones: [az1, unavailable] }, "vm1", "10.0.2.10");
  expect([verdict, summarizeVerdict(forward)]).toEqual(["unknown", "unknown zone-unavailable?"]);
  expect(reasons.map(({ zone }) => zone)).toContain("az2");
});

test("reports each step, including the tunnel's keys and overhead", () => {
  const [way] = runTrace(createDeploymentWithVms().dumps).forward.paths;
  expect(way?.steps.map(({ kind, zone }) => `${zone} ${kind}`)).toEqual([
    "az1 port",
    "az1 router",
    "az1 transit",
    "az1 tunnel",
    "az2 router",
    "az2 delivery",
  ]);
  expect(way?.steps.find(({ kind }) => kind === "tunnel")).toMatchObject({
    type: "geneve",
    from: { chassis: "gw1", addresses: ["10.255.0.1"] },
    to: { chassis: "gw2", addresses: ["10.255.0.2"] },
    datapathKey: 16711682,
    portKey: 2,
    ipsec: false,
    overhead: 58,
  });
});

test("crosses a transit router to a switch in the other zone", () => {
  const fixture = createDeploymentWithVms();
  const ports = ["trp1", "trp2"];
  for (const n of [1, 2] as const) {
    const nb = `az${n}.nb` as const;
    const pinTo = (chassis: string) => ({ options: { "interconn-tr": "tr1", "requested-chassis": chassis } });
    fixture
      .add(nb, "Logical_Router", { name: "tr1", ports, options: { "interconn-tr": "tr1" } })
      .add(
        nb,
        "Logical_Router_Port",
        { ...pinTo("gw1"), name: "trp1", mac: "aa:aa:aa:aa:bb:01", networks: ["10.0.1.254/24"] },
        { ...pinTo("gw2"), name: "trp2", mac: "aa:aa:aa:aa:bb:02", networks: ["10.0.2.254/24"] },
      )
      .set(nb, "Logical_Switch_Port", `ls${n}-lr${n}`, { options: { "router-port": `trp${n}` } })
      .add("ic.sb", "Port_Binding", {
        logical_port: `trp${n}`,
        availability_zone: `az${n}`,
        type: "transit-router-port",
        tunnel_key: n,
      });
  }
  const unclear = runTrace(fixture.dumps);
  expect(summarizeVerdict(unclear.forward)).toBe("unknown port-not-bound?");
  fixture.add("az1.sb", "Port_Binding", {
    logical_port: "trp2",
    datapath: "ls1",
    tunnel_key: 5,
    chassis: "gw2",
  });
  fixture.add("az2.sb", "Port_Binding", { logical_port: "trp2", datapath: "ls2", tunnel_key: 6 });
  expect(summarizeVerdict(runTrace(fixture.dumps).forward)).toBe("unreachable tunnel-key-mismatch");
  fixture.set("az2.sb", "Port_Binding", "trp2", { tunnel_key: 5 });
  const { forward } = runTrace(fixture.dumps);
  expect(summarizeVerdict(forward)).toBe(REACHABLE);
  expect(forward.paths[0]?.steps.map(({ kind, zone }) => `${zone} ${kind}`)).toEqual([
    "az1 port",
    "az1 router",
    "az1 transit",
    "az1 tunnel",
    "az2 delivery",
  ]);
  const request = { source: "vm1", target: "vm2", annotate: String };
  expect(formatTrace(runTrace(fixture.dumps), request, false, PLAIN_PALETTE)).toMatch(
    / {2}to trp2 in zone az2\n/,
  );
  fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } });
  expect(summarizeVerdict(runTrace(fixture.dumps).forward)).toBe("unreachable no-tunnel");
  // A distributed router sends from an unknown chassis.
  const traceFromRouter = () => summarizeVerdict(runTrace(fixture.dumps, "az1/trp1").forward);
  expect(traceFromRouter()).toBe("unreachable no-tunnel");
  fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "true" } });
  expect(traceFromRouter()).toBe(REACHABLE);
  fixture.set("az2.sb", "Encap", "gw1", { type: "vxlan" });
  expect(traceFromRouter()).toBe("unreachable no-tunnel");
});

test("traces one path per backend, only for the VIP's protocol and port", () => {
  const fixture = secureVmPorts(createDeploymentWithVms())
    .add("az1.nb", "Load_Balancer", {
      name: "lb",
      protocol: "tcp",
      vips: { "192.0.2.1:80": "10.0.2.10:8080,10.0.2.99:8080" },
    })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: ["lb"] });
  const web = runTrace(fixture.dumps, "vm1", "192.0.2.1", { protocol: "tcp", port: 80 });
  expect(summarizeVerdict(web.forward)).toBe("ambiguous - no-neighbor");
  expect(summarizeVerdict(runTrace(fixture.dumps, "vm1", "192.0.2.1").forward)).toBe("unreachable no-route");
});

test("bypasses the load balancer for allow-stateless traffic", () => {
  const fixture = createDeploymentWithVms()
    .add("az1.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "10.0.2.10" } })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: ["lb"], acls: ["acl"] });
  const found = () => summarizeVerdict(runTrace(fixture.dumps, "vm1", "192.0.2.1").forward);
  const stateless = { _uuid: "acl", direction: "from-lport", action: "allow-stateless" };
  fixture.add("az1.nb", "ACL", { ...stateless, match: "tcp" });
  expect(found()).toBe(REACHABLE);
  fixture.set("az1.nb", "ACL", "acl", { match: "icmp" });
  expect(found()).toBe("unreachable no-route");
});

test("reports a route whose BFD session is down, without a route explanation", () => {
  const fixture = onlyRoutes(route("10.0.2.0/24", VALID_NEXTHOP, { bfd: "b" }))(createDeploymentWithVms());
  fixture.add("az1.nb", "BFD", {
    _uuid: "b",
    status: "down",
    dst_ip: VALID_NEXTHOP,
    logical_port: "lr1-ts1",
  });
  const obstacle = runTrace(fixture.dumps).forward.paths[0]?.obstacles[0];
  expect(obstacle?.text).toBe(
    "router lr1 ignores its route to 10.0.2.0/24: the BFD session with 169.254.100.2 is down",
  );
  expect(obstacle?.explanation).toBeUndefined();
});

test("reports the ingress port's route table if the route is in another one", () => {
  const fixture = onlyRoutes(route("10.0.2.0/24", VALID_NEXTHOP))(createDeploymentWithVms());
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } });
  const obstacle = runTrace(fixture.dumps).forward.paths[0]?.obstacles[0];
  expect(obstacle?.text).toBe(
    "router lr1 has no route to 10.0.2.10 in route table blue, which port lr1-ls1 uses",
  );
  expect(obstacle?.explanation).toBeUndefined();
});

test("reports a loop when two zones route a prefix to each other", () => {
  const fixture = createDeploymentWithVms();
  onlyRoutes(route("10.9.0.0/24", "169.254.100.2"))(fixture);
  const back = route("10.9.0.0/24", "169.254.100.1", { _uuid: "back" });
  fixture
    .drop("az2.nb", "Logical_Router_Static_Route")
    .add("az2.nb", "Logical_Router_Static_Route", back)
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["back"] });
  expect(summarizeVerdict(runTrace(fixture.dumps, "vm1", "10.9.0.1").forward)).toBe("unreachable loop");
});

test("names an unsupported option, and treats later findings as uncertain", () => {
  const fixture = createDeploymentWithVms()
    .set("az1.nb", "Logical_Switch_Port", "vm1", { options: { "is-nf": "true" } })
    .set("az2.nb", "Logical_Switch_Port", "vm2", { enabled: false });
  const { verdict, forward } = runTrace(fixture.dumps);
  expect([verdict, summarizeVerdict(forward)]).toEqual(["unknown", "unknown unsupported?+port-disabled?"]);
  expect(forward.paths[0]?.obstacles[0]?.text).toBe(
    "trace does not simulate options:is-nf=true of Logical_Switch_Port vm1",
  );
});

test.each([
  [
    "23.03.1",
    "unreachable",
    "NAT rule snat 10.0.1.0/24 10.0.1.200 translates the reply after the TCP handshake, so the reply arrives from 10.0.1.200 port 80 instead of 10.0.1.10 port 80",
  ],
  [
    "24.03.1",
    "unknown",
    "NAT rule snat 10.0.1.0/24 10.0.1.200 may translate the reply with ovn-northd 24.03",
  ],
  ["26.03.1", "reachable", undefined],
])("with ovn-northd %s, a TCP connection to a VM behind SNAT is %s", (northd, verdict, text) => {
  const fixture = addNat(1, {
    type: "snat",
    external_ip: "10.0.1.200",
    logical_ip: "10.0.1.0/24",
  })(createDeploymentWithVms());
  fixture.set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: northd } });
  const found = runTrace(fixture.dumps, "vm2", "vm1", { protocol: "tcp", port: 80 });
  expect([found.verdict, found.return.paths[0]?.obstacles[0]?.text]).toEqual([verdict, text]);
});

test.each([
  ["ip4.dst == 10.0.2.0/24", "unreachable"],
  ["ip4.dst == 10.0.2.0/24 || ip4.src == 10.0.2.0/24", "reachable"],
  ["ip4.dst == 192.0.2.0/24", "reachable"],
])("a TCP connection to a VM behind SNAT with the match %s is %s", (match, verdict) => {
  const snat = { type: "snat", external_ip: "10.0.1.200", logical_ip: "10.0.1.0/24", match };
  const fixture = addNat(1, snat)(createDeploymentWithVms());
  fixture.set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "26.03.1" } });
  expect(runTrace(fixture.dumps, "vm2", "vm1", { protocol: "tcp", port: 80 }).verdict).toBe(verdict);
});

test("a translated reply to a client behind SNAT names the server's NAT rule, and not the client's router", () => {
  const snat = { type: "snat", external_ip: "10.0.1.200", logical_ip: "10.0.1.0/24" };
  const clientSnat = { type: "snat", external_ip: "10.8.0.1", logical_ip: "10.0.2.0/24" };
  const toClient = { ip_prefix: "10.8.0.1", nexthop: "169.254.100.2" };
  const fixture = setRoutes(addNat(1, snat)(createDeploymentWithVms()), "keep", toClient)
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "23.03.1" } })
    .add("az2.nb", "NAT", { _uuid: "client", ...clientSnat })
    .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "back", ...toClient, nexthop: "169.254.100.1" })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["client"], static_routes: ["10.0.1.1/24", "back"] });
  const found = runTrace(fixture.dumps, "vm2", "vm1", { protocol: "tcp", port: 80 });
  expect(found.return.paths[0]?.obstacles).toMatchObject([
    { cause: "reply-mismatch", zone: "az1", certain: true, row: { name: "snat 10.0.1.0/24 10.0.1.200" } },
  ]);
});

test.each([
  ["25.03.0", "snat", "reachable"],
  ["25.03.0", "dnat_and_snat", "unknown"],
  ["26.03.1", "dnat_and_snat", "reachable"],
])("with ovn-northd %s, TCP to the logical address of a %s rule is %s", (northd, type, verdict) => {
  const fixture = addNat(1, {
    type,
    external_ip: "10.0.1.200",
    logical_ip: "10.0.1.10",
  })(createDeploymentWithVms());
  fixture.set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: northd } });
  expect(runTrace(fixture.dumps, "vm2", "vm1", { protocol: "tcp", port: 80 }).verdict).toBe(verdict);
});

test("gateways without a common transport zone block the request", () => {
  const fixture = createDeploymentWithVms().set("az1.sb", "Chassis", "gw1", { transport_zones: ["east"] });
  expect(summarizeVerdict(runTrace(fixture.dumps).forward)).toBe("unreachable no-tunnel");
});

test.each([
  ["2001:db8::2", ["2001:db8::1"], 78],
  ["10.255.0.2", ["10.255.0.1", "10.255.0.11"], 58],
])("a tunnel to %s lists the sender's addresses of that family", (ip, addresses, overhead) => {
  const fixture = createDeploymentWithVms();
  for (const sb of ["az1.sb", "az2.sb"] as const)
    fixture
      .add(sb, "Encap", { _uuid: "v6", type: "geneve", ip: "2001:db8::1" })
      .add(sb, "Encap", { _uuid: "second", type: "geneve", ip: "10.255.0.11" })
      .set(sb, "Chassis", "gw1", { encaps: ["gw1", "v6", "second"] })
      .set(sb, "Encap", "gw2", { ip });
  const step = runTrace(fixture.dumps).forward.paths[0]?.steps.find(({ kind }) => kind === "tunnel");
  expect(step).toMatchObject({ from: { addresses }, to: { addresses: [ip] }, overhead });
});

test("a drop behind an allow ACL whose set is only in IC-SB names the set and the option", () => {
  const fixture = addAcls(
    2,
    "ls2",
    { direction: "to-lport", match: "ip4.src == $web", action: "allow-related" },
    { direction: "to-lport", match: "ip", action: "drop" },
  )(createDeploymentWithVms().add("ic.sb", "Address_Set", { name: "web", availability_zone: "az1" }));
  expect(runTrace(fixture.dumps).forward.paths[0]?.obstacles).toMatchObject([
    { certain: true, text: expect.stringMatching(/address set web is only in IC-SB.*ic-as-learn=true/) },
  ]);
});

test.each([
  ["ip4.dst == $missing", "reachable"],
  ["ip4 || inport == @missing", "reachable"],
  ["ip4.dst == $unsynced", "unknown"],
  ["ip4.dst == $group_ip4", "unknown"],
  ["ip4 && udp || ip4", "unknown"],
])("with a drop policy that matches %s, the verdict is %s", (match, verdict) => {
  // ovn-northd has not yet written these sets to SB.
  const { dumps } = addPolicy(createDeploymentWithVms(), { match, action: "drop" })
    .add("az1.nb", "Address_Set", { name: "unsynced" })
    .add("az1.nb", "Port_Group", { name: "group" });
  expect(runTrace(dumps).verdict).toBe(verdict);
});

test("the verdict does not start with a success if only the reply is unknown", () => {
  const match = "ip4.src == 10.0.2.0/24 && pkt.mark == 1";
  const { dumps } = addPolicy(createDeploymentWithVms(), { match, action: "drop" });
  const names = { source: "vm1", target: "vm2", annotate: (text: string) => text };
  expect(formatTrace(runTrace(dumps), names, false, PLAIN_PALETTE)).toMatch(
    /^vm1 \S+ to vm2 \S+: result unknown for the reply: in az1, may be dropped/,
  );
});

test("a request that may arrive is not reported as stopped if its reply has no route", () => {
  const { dumps } = addPolicy(createDeploymentWithVms(), { match: "pkt.mark == 1", action: "drop" })
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  const names = { source: "vm1", target: "vm2", annotate: (text: string) => text };
  expect(formatTrace(runTrace(dumps), names, false, PLAIN_PALETTE)).toMatch(
    /^vm1 .* to vm2 .*: no reply returns, but the request may arrive: in az1, may be dropped/,
  );
});
