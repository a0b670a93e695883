/** Tests faults between a router and the hosts of its networks. test/oracle/analysis/mutation finds them with real packets. */
import { expect, test } from "vitest";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { ChainedMutation, FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addRoutes, route, setRouter, setSwitchPort } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms, runTrace, secureVmPorts } from "../trace/fixtures.ts";
import { addPolicy, addRoutedNetworks, LEARNED_ROUTE, setRoutes } from "./fixtures.ts";

const ROUTED = "172.16.0.0/24";
const OTHER_MAC = "02:00:00:00:00:99";
const OTHER_ADDRESS = `${OTHER_MAC} 10.0.2.11`;

/** Returns the verdict and the causes of the path from az1 to a network of az2. */
function summarize({ dumps }: DeploymentFixture, destination: string): string {
  const group = analyzeReachability(new DeploymentState(dumps)).groups.find(({ destinations }) =>
    destinations.some(({ prefix }) => prefix === destination),
  );
  return [group?.verdict, ...(group?.causes.map(({ cause }) => cause) ?? [])].join(" ");
}

test.each<[string, string, ChainedMutation]>([
  ["works", "reachable", (fixture) => fixture],
  [
    "lists another address",
    "unknown neighbor-unknown",
    setSwitchPort(2, "vm2", { addresses: [OTHER_ADDRESS] }),
  ],
  [
    "may use only another address",
    "broken no-neighbor",
    setSwitchPort(2, "vm2", { addresses: [OTHER_ADDRESS], port_security: [OTHER_ADDRESS] }),
  ],
  ["is disabled", "broken port-disabled", setSwitchPort(2, "vm2", { enabled: false })],
  ["is not bound", "broken port-not-bound", (f) => f.set("az2.sb", "Port_Binding", "vm2", { chassis: [] })],
  [
    "may use only its own address",
    "broken port-security",
    setSwitchPort(2, "vm2", { port_security: ["aa:aa:aa:aa:02:10 10.0.2.10"] }),
  ],
  [
    "is outside the networks of the route's output port",
    "unknown unsupported",
    (f) =>
      f
        .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.2.1/32"] })
        .set("az2.nb", "Logical_Router_Static_Route", ROUTED, { output_port: "lr2-ls1" }),
  ],
  [
    "is behind an output port of another router",
    "broken no-route",
    (f) => f.set("az2.nb", "Logical_Router_Static_Route", ROUTED, { output_port: "lr1-ls1" }),
  ],
  [
    "is behind a missing peer",
    "broken no-switch-port",
    (f) =>
      setSwitchPort(2, "ls2-lr2", { type: "" })(f).set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
        peer: "missing",
      }),
  ],
])("a routed network whose next hop %s is %s", (_, expected, change) => {
  expect(summarize(change(addRoutedNetworks(createDeploymentWithVms(), [ROUTED])), ROUTED)).toBe(expected);
});

/** Gives lr2 an advertised route whose next hop is lr2's own address. */
function addOwnRoute(prefix: string): DeploymentFixture {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), [prefix]);
  return fixture.set("az2.nb", "Logical_Router_Static_Route", prefix, { nexthop: "10.0.2.1" });
}

test.each([
  ["a network", ROUTED, "broken"],
  ["a summary of its networks", "10.0.2.0/23", "not-connected"],
  ["one address", "172.16.0.9/32", "not-connected"],
])("a router's route via its own address for %s, %s, is %s", (_, prefix, expected) => {
  expect(summarize(addOwnRoute(prefix), prefix)).toBe(`${expected} no-neighbor`);
});

test.each([
  ["10.0.2.10", "reachable"],
  ["10.0.2.77", "broken no-neighbor"],
])("a VIP on an uplink with a host route and backend %s is %s", (backend, expected) => {
  const fixture = addOwnRoute("203.0.113.9/32")
    .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "203.0.113.9:80": `${backend}:80` } })
    .add("az2.nb", "Logical_Router_Port", { name: "ext", mac: OTHER_MAC, networks: ["203.0.113.2/24"] })
    .add(
      "az2.nb",
      "Logical_Switch_Port",
      { name: "up-ext", type: "router", addresses: ["router"], options: { "router-port": "ext" } },
      { name: "provider", type: "localnet", addresses: ["unknown"] },
    )
    .add("az2.nb", "Logical_Switch", { name: "up", ports: ["up-ext", "provider"] })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"], ports: ["lr2-ls1", "lr2-ts1", "ext"] });
  expect(summarize(secureVmPorts(fixture), "203.0.113.9/32")).toBe(expected);
});

test.each<[string, string, Record<string, unknown>]>([
  ["names a missing router port", "broken no-switch-port", { options: { "router-port": "missing" } }],
  ["allows only another MAC", "reachable", { port_security: [OTHER_MAC] }],
])("a network whose port to the router %s is %s", (_, expected, columns) => {
  expect(summarize(setSwitchPort(2, "ls2-lr2", columns)(createDeploymentWithVms()), "10.0.2.0/24")).toBe(
    expected,
  );
});

test.each([
  ["10.0.2.10", "reachable"],
  ["10.0.2.77", "broken no-neighbor"],
  ["192.0.2.1", "broken no-route"],
])("a DNAT address for %s is %s", (address, expected) => {
  const fixture = createDeploymentWithVms()
    .add("az2.nb", "NAT", { _uuid: "nat", type: "dnat", external_ip: "10.0.2.200", logical_ip: address })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  expect(summarize(secureVmPorts(fixture), "10.0.2.200/32")).toBe(expected);
});

test("a DNAT address for no network is broken although another zone has a default route", () => {
  const fixture = createDeploymentWithVms()
    .add("az2.nb", "NAT", { _uuid: "nat", type: "dnat", external_ip: "10.0.2.200", logical_ip: "192.0.2.1" })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  setRoutes(fixture, "keep", { ip_prefix: "0.0.0.0/0", nexthop: "10.0.1.10" });
  expect(summarize(fixture, "10.0.2.200/32")).toBe("broken no-route");
});

test("changing the protocol of a VIP loses its path", () => {
  const createDeployment = (protocol: string) => {
    const { dumps } = createDeploymentWithVms()
      .add("az2.nb", "Load_Balancer", { name: "lb", protocol, vips: { "10.0.2.200:80": "10.0.2.10:80" } })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
    return new DeploymentState(dumps);
  };
  expect(compareReachability(createDeployment("udp"), createDeployment("tcp"))).toMatchObject([
    { effect: "lost", destinations: [{ prefix: "10.0.2.200/32" }], causes: [{ cause: "no-service" }] },
  ]);
});

const addLoadBalancer = (
  fixture: DeploymentFixture,
  table: string,
  owner: string,
  row: Record<string, unknown>,
) =>
  fixture
    .add("az1.nb", "Load_Balancer", { name: "lb", ...row })
    .set("az1.nb", table, owner, { load_balancer: ["lb"] });

test.each([
  ["Logical_Switch", "ls1", { "10.0.2.10": "10.0.1.77" }],
  ["Logical_Router", "lr1", { "10.0.2.10:80": "10.0.1.77:80" }],
])(
  "a VIP of %s %s that sends a remote host's traffic to a missing backend breaks the path",
  (table, owner, vips) => {
    const fixture = addLoadBalancer(createDeploymentWithVms(), table, owner, { vips });
    expect(summarize(secureVmPorts(fixture), "10.0.2.0/24")).toBe("partly-broken no-neighbor");
  },
);

test.each(["use_stateless_nat", "distributed"])(
  "the path to a backend of a load balancer with %s is unknown",
  (key) => {
    const fixture = addLoadBalancer(createDeploymentWithVms(), "Logical_Router", "lr1", {
      protocol: "udp",
      vips: { "192.0.2.1:53": "10.0.2.10:5353" },
      options: { [key]: "true" },
    });
    expect(summarize(fixture, "10.0.2.0/24")).toBe("unknown unsupported");
  },
);

test.each([
  ["has no routes", "broken no-route", []],
  ["has other routes", "not-connected no-route", [{ ip_prefix: "192.0.2.0/24", route_table: "blue" }]],
])("a network whose route table %s is %s", (_, expected, others) => {
  const routes = [{ ip_prefix: "10.0.2.0/24" }, ...others].map((row) => ({
    ...row,
    nexthop: "169.254.100.2",
  }));
  const fixture = setRoutes(createDeploymentWithVms(), "drop", ...routes);
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each([
  ["system", "reachable"],
  ["netdev", "unknown no-tunnel"],
])("a path whose policy marks packets on a %s datapath is %s", (type, expected) => {
  const fixture = addPolicy(createDeploymentWithVms(), {
    match: "ip",
    action: "allow",
    options: { pkt_mark: "7" },
  });
  fixture.set("az1.sb", "Chassis", "gw1", {
    other_config: { "is-interconn": "true", "datapath-type": type },
  });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each([
  ["netdev", "another address", "unknown no-tunnel", {}],
  ["system", "another address", "reachable", {}],
  ["netdev", "only IPv6", "reachable", { match: "ip6.dst == fd00::1" }],
  ["netdev", "another ingress port", "reachable", { match: 'inport == "uplink"' }],
  ["netdev", "another egress port", "reachable", { match: 'outport == "uplink"' }],
  ["netdev", "another next hop", "reachable", { action: "reroute", nexthops: ["10.0.1.9"] }],
  ["netdev", "the same next hop", "unknown no-tunnel", { action: "reroute", nexthops: ["169.254.100.2"] }],
])("a path with SNAT on a %s datapath, and a mark for %s, is %s", (type, _, expected, columns) => {
  const policy = { match: "ip4.dst == 10.0.3.3", action: "allow", options: { pkt_mark: "7" }, ...columns };
  const fixture = addPolicy(createDeploymentWithVms(), policy)
    .add("az1.nb", "NAT", {
      _uuid: "nat",
      type: "snat",
      external_ip: "169.254.100.1",
      logical_ip: "10.0.1.0/24",
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["nat"] })
    .set("az1.sb", "Chassis", "gw1", { other_config: { "datapath-type": type } });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each([
  ["gw1", "reachable"],
  ["hv1", "broken no-localnet-port"],
])("with redirect-type=bridged on the transit port, the path from a VM on %s is %s", (chassis, expected) => {
  const fixture = createDeploymentWithVms()
    .add("az1.sb", "Encap", { _uuid: "hv1", type: "geneve", ip: "10.255.0.9", chassis_name: "hv1" })
    .add("az1.sb", "Chassis", { name: "hv1", encaps: ["hv1"] })
    .set("az1.sb", "Port_Binding", "vm1", { chassis })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options: { "redirect-type": "bridged" } });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test("a setting that is not simulated does not hide that the source's switch has lost its router", () => {
  const fixture = createDeploymentWithVms()
    .set("az1.nb", "Logical_Switch_Port", "ls1-lr1", { type: "" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options: { "redirect-type": "bridged" } });
  expect(summarize(fixture, "10.0.2.0/24")).toMatch(/^broken .*no-switch-port/);
});

test("a disabled remote port breaks the paths to its zone", () => {
  const fixture = createDeploymentWithVms().set("az1.nb", "Logical_Switch_Port", "ts1-az2", {
    enabled: false,
  });
  expect(summarize(fixture, "10.0.2.0/24")).toBe("broken port-disabled");
});

test("an SNAT address on a connected network is not one of its hosts", () => {
  const fixture = createDeploymentWithVms()
    .add("az2.nb", "NAT", {
      _uuid: "nat",
      type: "snat",
      external_ip: "10.0.2.200",
      logical_ip: "192.0.2.0/24",
    })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"], options: { chassis: "gw2" } });
  const { groups } = analyzeReachability(new DeploymentState(fixture.dumps));
  expect(groups.flatMap(({ causes }) => causes)).toEqual([]);
});

test.each([
  ["uplink:br-ex", "10.255.0.9", "reachable"],
  // Only the reply needs a tunnel, from the distributed router to the gateway.
  ["uplink:br-ex", "2001:db8::9", "broken no-tunnel"],
  ["other:br-ex", "10.255.0.9", "broken no-bridge-mapping"],
])("a physical network whose VM's chassis maps %s and has tunnel address %s is %s", (far, ip, expected) => {
  const fixture = createDeploymentWithVms()
    .add("az2.nb", "Logical_Switch_Port", {
      name: "localnet",
      type: "localnet",
      options: { network_name: "uplink" },
    })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "localnet"] })
    .set("az2.sb", "Chassis", "gw2", {
      other_config: { "is-interconn": "true", "ovn-bridge-mappings": "uplink:br-ex" },
    })
    .add("az2.sb", "Encap", { _uuid: "hv2", type: "geneve", ip, chassis_name: "hv2" })
    .add("az2.sb", "Chassis", { name: "hv2", encaps: ["hv2"], other_config: { "ovn-bridge-mappings": far } })
    .set("az2.sb", "Port_Binding", "vm2", { chassis: "hv2" });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
  expect(runTrace(fixture.dumps).forward.verdict).toBe(far === "uplink:br-ex" ? "reachable" : "unreachable");
});

test.each([
  ["", "reachable"],
  ["blue", "broken no-route"],
])("a network behind a dynamic route, from a port with route table '%s', is %s", (table, expected) => {
  const route = {
    datapath: "lr1",
    logical_port: "lr1-ts1",
    ip_prefix: "10.0.2.0/24",
    nexthop: "169.254.100.2",
  };
  const fixture = setRoutes(createDeploymentWithVms(), "drop")
    .add("az1.sb", "Learned_Route", route)
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: table } });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each([
  ["lr2-link", {}, "reachable"],
  [[], {}, "broken no-switch-port"],
  ["lr2-link", { output_port: "lr2-ls1" }, "broken no-route"],
  ["lr2-link", { nexthop: "192.0.2.1" }, "broken no-route"],
])(
  "a network behind a second router with peer %j and a default route with %j is %s",
  (peer, columns, expected) => {
    const fixture = addRoutedNetworks(createDeploymentWithVms(), [ROUTED])
      .set("az2.nb", "Logical_Router_Static_Route", ROUTED, { nexthop: "100.64.0.2" })
      .add("az2.nb", "Logical_Router_Static_Route", {
        _uuid: "default",
        ip_prefix: "0.0.0.0/0",
        nexthop: "100.64.0.1",
        ...columns,
      })
      .add(
        "az2.nb",
        "Logical_Router_Port",
        { name: "lr2-link", mac: "02:00:00:00:00:01", networks: ["100.64.0.1/30"], peer: "inner-link" },
        { name: "inner-link", mac: "02:00:00:00:00:02", networks: ["100.64.0.2/30"], peer },
        { name: "inner-ls", mac: "02:00:00:00:00:03", networks: ["172.16.0.1/24"] },
      )
      .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "lr2-link"] })
      .add("az2.nb", "Logical_Router", {
        name: "inner",
        ports: ["inner-link", "inner-ls"],
        static_routes: ["default"],
      })
      .add("az2.nb", "Logical_Switch_Port", {
        name: "ls-inner",
        type: "router",
        addresses: ["router"],
        options: { "router-port": "inner-ls" },
      })
      .add("az2.nb", "Logical_Switch", { name: "ls", ports: ["ls-inner"] });
    expect(summarize(fixture, ROUTED)).toBe(expected);
  },
);

/** Makes the network of az2 an uplink, which az2 advertises. */
function createDeploymentWithUplink(): DeploymentFixture {
  return createDeploymentWithVms()
    .add("az2.nb", "Logical_Switch_Port", { name: "localnet", type: "localnet" })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "localnet"] });
}

test.each<[string, object]>([
  ["removing", { vips: {} }],
  ["removing the backends of", { vips: { "10.0.2.200:80": "" } }],
])("%s a VIP on an advertised uplink network loses its path", (_, change) => {
  const createDeployment = (columns: object) => {
    const { dumps } = createDeploymentWithUplink()
      .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "10.0.2.200:80": "10.0.2.10:80" }, ...columns })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
    return new DeploymentState(dumps);
  };
  expect(compareReachability(createDeployment({}), createDeployment(change))).toMatchObject([
    { effect: "lost", destinations: [{ prefix: "10.0.2.200/32" }] },
  ]);
});

test("a DNAT address on an uplink whose rule does not apply to a request is not connected", () => {
  const fixture = createDeploymentWithUplink()
    .add("az2.nb", "NAT", {
      _uuid: "nat",
      type: "dnat",
      external_ip: "10.0.2.200",
      logical_ip: "10.0.2.10",
      match: "udp",
    })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  expect(summarize(fixture, "10.0.2.200/32")).toMatch(/^not-connected no-service/);
});

test.each([
  ["23.03.1", "broken router-mac-missing"],
  ["26.03.1", "reachable"],
])("with ovn-northd %s, a network whose port to the router has no addresses is %s", (version, expected) => {
  const fixture = setSwitchPort(2, "ls2-lr2", { addresses: [] })(createDeploymentWithVms());
  fixture.set("az2.nb", "NB_Global", "az2", {
    options: { "ic-route-adv": "true", "ic-route-learn": "true", northd_internal_version: version },
  });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each([
  [ROUTED, "broken no-route"],
  // The route is a diversion of az1's network, or a summary of az2's.
  ["10.0.1.0/25", ""],
  ["10.0.2.0/23", ""],
])("an advertised route to %s via a next hop on no network has the verdict '%s'", (prefix, expected) => {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), [prefix]);
  fixture.set("az2.nb", "Logical_Router_Static_Route", prefix, { nexthop: "192.0.2.1" });
  expect(summarize(fixture, prefix)).toBe(expected);
});

test("an ignored route to another zone's transit port does not declare a network of its own zone", () => {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), [ROUTED]);
  fixture.set("az2.nb", "Logical_Router_Static_Route", ROUTED, { nexthop: "169.254.100.1" });
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks: ["169.254.200.2/24"] });
  expect(summarize(fixture, ROUTED)).toBe("");
});

test("a disabled port does not hide a wrong route behind it", () => {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), [ROUTED])
    .set("az2.nb", "Logical_Router_Static_Route", ROUTED, { nexthop: "10.0.2.77" })
    .set("az2.nb", "Logical_Switch_Port", "ts1-az2", { enabled: false });
  expect(summarize(secureVmPorts(fixture), ROUTED).split(" ").sort()).toEqual([
    "broken",
    "no-neighbor",
    "port-disabled",
  ]);
});

test.each<[string, string, ChainedMutation]>([
  [
    "a dynamic route to an unused address",
    "Learned_Route 10.0.2.0/24",
    (f) =>
      setRoutes(secureVmPorts(f), "drop")
        .add("az1.sb", "Port_Binding", { logical_port: "lr1-ls1", datapath: "lr1", tunnel_key: 9 })
        .add("az1.sb", "Learned_Route", {
          datapath: "lr1",
          logical_port: "lr1-ls1",
          ip_prefix: "10.0.2.0/24",
          nexthop: "10.0.1.77",
        }),
  ],
  [
    "a learned route with a wrong output port",
    `Logical_Router_Static_Route ${LEARNED_ROUTE}`,
    (f) => f.set("az1.nb", "Logical_Router_Static_Route", LEARNED_ROUTE, { output_port: "lr1-ls1" }),
  ],
  [
    "a route within an aggregate whose BFD session is down",
    "Logical_Router_Static_Route 10.0.2.0/24",
    (f) =>
      setRoutes(
        f,
        "drop",
        { ip_prefix: "10.0.0.0/16", nexthop: "discard", external_ids: { "ic-aggregate": "true" } },
        { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2", bfd: "b" },
      ).add("az1.nb", "BFD", {
        _uuid: "b",
        status: "down",
        dst_ip: "169.254.100.2",
        logical_port: "lr1-ts1",
      }),
  ],
])("%s is the subject of its fault", (_, subject, change) => {
  const { groups } = analyzeReachability(new DeploymentState(change(createDeploymentWithVms()).dumps));
  const faults = groups.flatMap(({ causes }) => causes).filter(({ verdict }) => verdict === "broken");
  expect(new Set(faults.map(({ row }) => `${row?.table} ${row?.name}`))).toEqual(new Set([subject]));
});

test.each(["172.15.0.9/32", "172.17.0.9/32"])(
  "a network and the host route %s via the router's own address have separate verdicts",
  (host) => {
    const fixture = addRoutedNetworks(createDeploymentWithVms(), [host, ROUTED]);
    for (const prefix of [host, ROUTED])
      fixture.set("az2.nb", "Logical_Router_Static_Route", prefix, { nexthop: "10.0.2.1" });
    expect(summarize(fixture, host)).toBe("not-connected no-neighbor");
    expect(summarize(fixture, ROUTED)).toBe("broken no-neighbor");
  },
);

test.each(["10.0.1.2", "10.0.1.77"])(
  "a policy that reroutes a network to its missing host %s is a fault",
  (host) => {
    const policy = { match: "ip4.dst == 10.0.1.0/24", action: "reroute", nexthops: [host] };
    const fixture = addPolicy(secureVmPorts(createDeploymentWithVms()), policy);
    for (const network of ["10.0.1.0/24", "10.0.2.0/24"])
      expect(summarize(fixture, network)).toMatch(/broken no-neighbor$/);
  },
);

test("overlapping policies with one priority and one missing next hop are each a fault", () => {
  const policy = { priority: 1, action: "reroute", nexthops: ["169.254.100.99"] };
  const fixture = addPolicy(createDeploymentWithVms(), { ...policy, match: "ip4.dst == 10.0.2.0/24" })
    .add("az1.nb", "Logical_Router_Policy", { ...policy, _uuid: "narrow", match: "ip4.dst == 10.0.2.0/28" })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["policy", "narrow"] });
  expect(summarize(fixture, "10.0.2.0/24")).toBe("broken no-neighbor no-neighbor");
});

test.each([
  ["0", "reachable"],
  ["65535", "reachable"],
  ["99999", "not-connected no-neighbor"],
])("a UDP VIP with port %s is %s", (port, expected) => {
  const vips = { [`203.0.113.9:${port}`]: `10.0.2.10:${port}` };
  const fixture = addOwnRoute("203.0.113.9/32")
    .add("az2.nb", "Load_Balancer", { name: "lb", protocol: "udp", vips })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
  expect(summarize(fixture, "203.0.113.9/32")).toBe(expected);
});

test("a network that is not advertised is broken if the static route to it has the wrong output port", () => {
  const route = { ip_prefix: ROUTED, nexthop: "169.254.100.2", output_port: "lr1-ls1" };
  const fixture = setRoutes(createDeploymentWithVms(), "keep", route)
    .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: ROUTED, nexthop: "10.0.2.10" })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "own"] });
  expect(summarize(fixture, ROUTED)).toBe("broken no-neighbor");
});

test.each<[string, string, Record<string, unknown>[]]>([
  ["no route", "not-connected no-route", []],
  ["a less specific route", "reachable", [{ ip_prefix: "10.0.2.0/23", nexthop: "169.254.100.2" }]],
  [
    "a less specific route that ovn-northd ignores",
    "broken no-route",
    [{ ip_prefix: "10.0.2.0/23", nexthop: "169.254.100.2", output_port: "missing" }],
  ],
])("without route exchange, a router with %s has the verdict '%s'", (_, expected, routes) => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop", ...routes)
    .drop("ic.sb", "Route")
    .set("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24", { external_ids: {}, options: {} });
  for (const zone of ["az1", "az2"] as const)
    fixture.set(`${zone}.nb`, "NB_Global", zone, {
      options: { "ic-route-adv": "false", "ic-route-learn": "false" },
    });
  expect(summarize(fixture, "10.0.2.0/24")).toBe(expected);
});

test.each<[string, FixtureMutation, boolean]>([
  ["with VMs", () => null, true],
  ["without VMs", setSwitchPort(2, "vm2", { type: "localport" }), false],
  ["with a default route", addRoutes(2, route("0.0.0.0/0", "10.0.2.254")), false],
  [
    "on a gateway port",
    (f) =>
      f.append("az2.nb", ["Logical_Router_Port", "lr2-ls1", "gateway_chassis"], "Gateway_Chassis", {
        name: "up",
        chassis_name: "gw2",
      }),
    false,
  ],
  ["of a gateway router", setRouter(2, { options: { chassis: "gw2" } }), false],
])("decides whether paths start at a provider network %s", (_, mutate, expected) => {
  const fixture = createDeploymentWithUplink();
  mutate(fixture);
  const sources = analyzeReachability(new DeploymentState(fixture.dumps)).groups.flatMap(
    (group) => group.sources,
  );
  expect(sources.some(({ prefix }) => prefix === "10.0.2.0/24")).toBe(expected);
});
