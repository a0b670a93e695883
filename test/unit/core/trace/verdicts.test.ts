/** What is said of packets by the rows of two zones. That it is so, test/e2e/trace.test.ts shows. */
import { expect, test } from "vitest";
import type { FleetFixture } from "../doctor/fleet-fixture.ts";
import { buildUnreachable } from "../state/dump-fixtures.ts";
import { createFleetWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";

type Case = readonly [
  name: string,
  change: (fixture: FleetFixture) => unknown,
  forward: string,
  back: string,
  target?: string,
];

const route = (network: string, nexthop: string, more = {}) => ({
  _uuid: `${network} ${nexthop}`,
  ip_prefix: network,
  nexthop,
  ...more,
});

/** Gives lr1 other routes to the network of az2 than the one that it has learned. */
function addRoutes(fixture: FleetFixture, ...rows: readonly ReturnType<typeof route>[]): FleetFixture {
  return fixture
    .drop("az1.nb", "Logical_Router_Static_Route")
    .add("az1.nb", "Logical_Router_Static_Route", ...rows)
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: rows.map(({ _uuid }) => _uuid) });
}

const addAcls = (fixture: FleetFixture, ...rows: readonly Record<string, unknown>[]) =>
  fixture
    .add("az2.nb", "ACL", ...rows.map((row, i) => ({ _uuid: `acl${i}`, priority: 100 - i, ...row })))
    .set("az2.nb", "Logical_Switch", "ls2", { acls: rows.map((_, i) => `acl${i}`) });

/** Gives ls2 a load balancer, in a zone that drops what no ACL allows. */
const addLoadBalancer = (fixture: FleetFixture, northd: string) =>
  fixture
    .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "10.0.2.10" } })
    .set("az2.nb", "Logical_Switch", "ls2", { load_balancer: ["lb"] })
    .set("az2.nb", "NB_Global", "az2", {
      options: { default_acl_drop: "true", northd_internal_version: northd },
    });

const addPolicy = (fixture: FleetFixture, row: Record<string, unknown>) =>
  fixture
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "p", priority: 1, ...row })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["p"] });

const addNat = (fixture: FleetFixture, row: Record<string, unknown>) =>
  fixture.add("az1.nb", "NAT", { _uuid: "n", ...row }).set("az1.nb", "Logical_Router", "lr1", { nat: ["n"] });

const REACHABLE = "reachable -";
const UNUSED_NEXTHOP = "169.254.100.77";
const VALID_NEXTHOP = "169.254.100.2";

const CASES: readonly Case[] = [
  ["nothing is wrong", () => {}, REACHABLE, REACHABLE],
  ["a router is asked for", () => {}, REACHABLE, REACHABLE, "lr2"],
  ["no route", (fixture) => addRoutes(fixture), "unreachable no-route", REACHABLE],
  [
    "a route that drops",
    (fixture) => addRoutes(fixture, route("10.0.2.0/24", "discard")),
    "unreachable discard-route",
    REACHABLE,
  ],
  [
    "a next hop that nobody has",
    (fixture) => addRoutes(fixture, route("10.0.2.0/24", UNUSED_NEXTHOP)),
    "unreachable no-neighbour",
    REACHABLE,
  ],
  [
    "one of two routes leads nowhere",
    (fixture) =>
      addRoutes(fixture, route("10.0.2.0/24", VALID_NEXTHOP), route("10.0.2.0/24", UNUSED_NEXTHOP)),
    "ambiguous - no-neighbour",
    REACHABLE,
  ],
  [
    "the longest prefix is taken",
    (fixture) =>
      addRoutes(fixture, route("10.0.0.0/16", UNUSED_NEXTHOP), route("10.0.2.0/24", VALID_NEXTHOP)),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a route by source comes after those by destination, of the same length",
    (fixture) =>
      addRoutes(
        fixture,
        route("10.0.1.0/24", UNUSED_NEXTHOP, { policy: "src-ip" }),
        route("10.0.2.0/24", VALID_NEXTHOP),
      ),
    REACHABLE,
    REACHABLE,
  ],
  [
    "a machine is switched off",
    (fixture) => fixture.set("az2.nb", "Logical_Switch_Port", "vm2", { enabled: false }),
    "unreachable port-disabled",
    "unreachable port-disabled",
  ],
  [
    "nobody runs a machine",
    (fixture) => fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null }),
    "unreachable port-not-bound",
    "unreachable port-not-bound",
  ],
  [
    "northd has not made a machine's port",
    (fixture) => fixture.drop("az2.sb", "Port_Binding", "vm2"),
    "unreachable no-southbound-port-binding",
    "unreachable no-southbound-port-binding",
  ],
  [
    "a router is switched off",
    (fixture) => fixture.set("az2.nb", "Logical_Router", "lr2", { enabled: false }),
    "unreachable router-disabled",
    "unreachable router-disabled",
  ],
  [
    "zones know a port by two keys",
    (fixture) => fixture.set("az1.sb", "Port_Binding", "ts1-az2", { tunnel_key: 7 }),
    "unreachable tunnel-key-mismatch",
    REACHABLE,
  ],
  [
    "two routers have one MAC",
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
    "gateways have no type of tunnel in common",
    (fixture) => fixture.set("az1.sb", "Encap", "gw2", { type: "vxlan" }),
    "unreachable no-tunnel",
    REACHABLE,
  ],
  [
    "an ACL drops by an address set that there is not",
    (fixture) =>
      addAcls(fixture, {
        direction: "to-lport",
        match: 'outport == "vm2" && ip4.src == $gone',
        action: "drop",
      }),
    "unknown acl?",
    REACHABLE,
  ],
  [
    "an ACL that goes first allows it",
    (fixture) =>
      addAcls(
        fixture,
        { direction: "to-lport", match: "ip4.src == 10.0.0.0/16", action: "allow-related" },
        { direction: "to-lport", match: "ip", action: "drop" },
      ),
    REACHABLE,
    REACHABLE,
  ],
  [
    "answers are not known where connections are not followed",
    (fixture) =>
      addAcls(fixture, { direction: "from-lport", match: 'inport == "vm2" && ip4', action: "drop" }),
    REACHABLE,
    "unreachable acl",
  ],
  [
    "what is allowed statelessly has no answer that is known",
    (fixture) =>
      addAcls(
        fixture,
        { direction: "to-lport", match: "ip4", action: "allow-stateless" },
        { direction: "from-lport", match: "tcp", action: "allow-related" },
        { direction: "from-lport", match: 'inport == "vm2" && ip4', action: "drop" },
      ),
    REACHABLE,
    "unreachable acl",
  ],
  [
    "an ACL that drops goes before one that allows statelessly, if its priority is higher",
    (fixture) =>
      addAcls(
        fixture,
        { direction: "to-lport", match: 'outport == "vm2" && ip4', action: "drop" },
        { direction: "to-lport", match: "ip4", action: "allow-stateless" },
      ),
    "unreachable acl",
    REACHABLE,
  ],
  [
    "either of two ACLs with one priority may decide",
    (fixture) =>
      addAcls(
        fixture,
        { direction: "to-lport", match: "ip4", action: "allow", priority: 7 },
        { direction: "to-lport", match: 'outport == "vm2" && icmp', action: "drop", priority: 7 },
      ),
    "unknown acl?",
    REACHABLE,
  ],
  [
    "northd before 23.06 drops what no ACL allows, where there is a load balancer and no ACL",
    (fixture) => addLoadBalancer(fixture, "23.03.1-20.27.0-70.6"),
    "unreachable acl",
    REACHABLE,
  ],
  ["later ones don't", (fixture) => addLoadBalancer(fixture, "23.06.0-20.27.3-71.0"), REACHABLE, REACHABLE],
  [
    "a machine can't ask for the MAC of its router",
    (fixture) => addAcls(fixture, { direction: "from-lport", match: "arp", action: "drop" }),
    REACHABLE,
    "unreachable arp-dropped",
  ],
  [
    "a zone drops what no ACL allows",
    (fixture) =>
      addAcls(fixture, { direction: "from-lport", match: "1", action: "allow-related" }).set(
        "az2.nb",
        "NB_Global",
        "az2",
        { options: { default_acl_drop: "true" } },
      ),
    "unreachable acl",
    "unreachable arp-dropped",
  ],
  [
    "a policy sends it elsewhere",
    (fixture) =>
      addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops: [UNUSED_NEXTHOP] }),
    "unreachable no-neighbour",
    REACHABLE,
  ],
  [
    "a policy is about what isn't known",
    (fixture) => addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24 && pkt.mark == 7", action: "drop" }),
    "unknown policy?",
    REACHABLE,
  ],
  [
    "an answer finds its way back through NAT",
    (fixture) => addNat(fixture, { type: "snat", external_ip: "169.254.100.1", logical_ip: "10.0.1.0/24" }),
    REACHABLE,
    REACHABLE,
  ],
  [
    "an answer to an address that nobody has a route to",
    (fixture) => addNat(fixture, { type: "snat", external_ip: "172.16.0.1", logical_ip: "10.0.1.0/24" }),
    REACHABLE,
    "unreachable no-route",
  ],
  [
    "an address that nobody has",
    () => {},
    "unreachable no-neighbour",
    "unknown address-unknown?",
    "10.0.2.99",
  ],
];

for (const [name, change, forward, back, target] of CASES)
  test(name, () => {
    const fixture = createFleetWithVms();
    change(fixture);
    const found = runTrace(fixture.dumps, "vm1", target);
    expect([summarizeVerdict(found.forward), summarizeVerdict(found.return)]).toEqual([forward, back]);
  });

test("a missing route is explained by what keeps it away", () => {
  const fixture = addRoutes(createFleetWithVms()).set("az1.nb", "NB_Global", "az1", {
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

test("a static route to an address that nobody has can be given another one", () => {
  const fixture = addRoutes(createFleetWithVms(), route("10.0.2.0/24", UNUSED_NEXTHOP));
  const [way] = runTrace(fixture.dumps).forward.paths;
  expect(way?.obstacles[0]?.fix).toMatchObject({
    zone: "az1",
    argv: ["ovn-nbctl", "set", "Logical_Router_Static_Route", expect.any(String), "nexthop=ADDRESS"],
    placeholders: ["ADDRESS"],
  });
  const [other] = runTrace(createFleetWithVms().dumps, "vm1", "10.0.2.99").forward.paths;
  expect(other?.obstacles[0]).toMatchObject({ cause: "no-neighbour" });
  expect(other?.obstacles[0]).not.toHaveProperty("fix");
});

test("of a zone that was not read nothing is said but that", () => {
  const { zones, ...ic } = createFleetWithVms().dumps;
  const [az1, az2] = zones;
  if (az1 === undefined || az2 === undefined) throw new Error("two zones");
  const unavailable = { ...az2, nb: buildUnreachable("nb"), sb: buildUnreachable("sb") };
  const {
    verdict,
    forward,
    unavailable: reasons,
  } = runTrace({ ...ic, zones: [az1, unavailable] }, "vm1", "10.0.2.10");
  expect([verdict, summarizeVerdict(forward)]).toEqual(["unknown", "unknown zone-unavailable?"]);
  expect(reasons.map(({ zone }) => zone)).toContain("az2");
});

test("each hop has its tunnel, with the keys that both zones know, and what it adds", () => {
  const [way] = runTrace(createFleetWithVms().dumps).forward.paths;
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
    from: { chassis: "gw1", address: "10.255.0.1" },
    to: { chassis: "gw2", address: "10.255.0.2" },
    datapathKey: 16711682,
    portKey: 2,
    overhead: 58,
  });
});

test("a transit router takes it to a switch of the other zone", () => {
  const fixture = createFleetWithVms();
  const ports = ["trp1", "trp2"];
  for (const n of [1, 2] as const) {
    const nb = `az${n}.nb` as const;
    const trp = { options: { "interconn-tr": "tr1" } };
    fixture
      .add(nb, "Logical_Router", { name: "tr1", ports, options: { "interconn-tr": "tr1" } })
      .add(
        nb,
        "Logical_Router_Port",
        { ...trp, name: "trp1", mac: "aa:aa:aa:aa:bb:01", networks: ["10.0.1.254/24"] },
        { ...trp, name: "trp2", mac: "aa:aa:aa:aa:bb:02", networks: ["10.0.2.254/24"] },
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
  const { forward } = runTrace(fixture.dumps);
  expect(summarizeVerdict(forward)).toBe(REACHABLE);
  expect(forward.paths[0]?.steps.map(({ kind, zone }) => `${zone} ${kind}`)).toEqual([
    "az1 port",
    "az1 router",
    "az1 transit",
    "az1 tunnel",
    "az2 delivery",
  ]);
});

test("a load balancer has as many ways as backends, for its service only", () => {
  const fixture = createFleetWithVms()
    .add("az1.nb", "Load_Balancer", {
      name: "lb",
      protocol: "tcp",
      vips: { "192.0.2.1:80": "10.0.2.10:8080,10.0.2.99:8080" },
    })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: ["lb"] });
  const web = runTrace(fixture.dumps, "vm1", "192.0.2.1", { protocol: "tcp", port: 80 });
  expect(summarizeVerdict(web.forward)).toBe("ambiguous - no-neighbour");
  expect(summarizeVerdict(runTrace(fixture.dumps, "vm1", "192.0.2.1").forward)).toBe("unreachable no-route");
});

test("a load balancer doesn't see what an ACL allows statelessly", () => {
  const fixture = createFleetWithVms()
    .add("az1.nb", "Load_Balancer", { name: "lb", vips: { "192.0.2.1": "10.0.2.10" } })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: ["lb"], acls: ["acl"] });
  const found = () => summarizeVerdict(runTrace(fixture.dumps, "vm1", "192.0.2.1").forward);
  const stateless = { _uuid: "acl", direction: "from-lport", action: "allow-stateless" };
  fixture.add("az1.nb", "ACL", { ...stateless, match: "tcp" });
  expect(found()).toBe(REACHABLE);
  fixture.set("az1.nb", "ACL", "acl", { match: "icmp" });
  expect(found()).toBe("unreachable no-route");
});

test("a route whose next hop does not answer by BFD is named, and not looked for in other zones", () => {
  const fixture = addRoutes(createFleetWithVms(), route("10.0.2.0/24", VALID_NEXTHOP, { bfd: "b" }));
  fixture.add("az1.nb", "BFD", {
    _uuid: "b",
    status: "down",
    dst_ip: VALID_NEXTHOP,
    logical_port: "lr1-ts1",
  });
  const obstacle = runTrace(fixture.dumps).forward.paths[0]?.obstacles[0];
  expect(obstacle?.text).toBe(
    "router lr1 does not use its route to 10.0.2.0/24, as 169.254.100.2 does not answer by BFD",
  );
  expect(obstacle?.explanation).toBeUndefined();
});

test("a port that goes by a route table of its own: that is said, and not that the route is learned", () => {
  const fixture = addRoutes(createFleetWithVms(), route("10.0.2.0/24", VALID_NEXTHOP));
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } });
  const obstacle = runTrace(fixture.dumps).forward.paths[0]?.obstacles[0];
  expect(obstacle?.text).toBe(
    "router lr1 has no route to 10.0.2.10 in route table blue, by which port lr1-ls1 goes",
  );
  expect(obstacle?.explanation).toBeUndefined();
});

test("reports a loop when two zones route a prefix to each other", () => {
  const fixture = createFleetWithVms();
  addRoutes(fixture, route("10.9.0.0/24", "169.254.100.2"));
  const back = route("10.9.0.0/24", "169.254.100.1");
  fixture
    .drop("az2.nb", "Logical_Router_Static_Route")
    .add("az2.nb", "Logical_Router_Static_Route", back)
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [back._uuid] });
  expect(summarizeVerdict(runTrace(fixture.dumps, "vm1", "10.9.0.1").forward)).toBe("unreachable loop");
});
