/** Tests which VIPs lose packets because of a backend in another zone. */
import { expect, test } from "vitest";
import { findBackendLosses } from "#analysis/reachability/backends";
import { analyzeReachability, predictReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addShop, addShopHealthCheck, drainFixtureZone } from "../doctor/cases/load-balancers.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addAcl, formatPaths, setRoutes } from "./fixtures.ts";
import { Layout } from "./layout.ts";

function listLosses({ dumps }: DeploymentFixture): string[] {
  const losses = findBackendLosses(new DeploymentState(dumps));
  return [...new Set(losses.map((loss) => `${loss.direction} ${loss.backend} ${loss.backendZone}`))];
}

const addRoute = (fixture: DeploymentFixture, ip_prefix: string, nexthop: string) =>
  fixture
    .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix, nexthop })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["own"] });

const REQUESTS = ["requests 10.0.2.10 az2"];

const CASES: [string, string[], (fixture: DeploymentFixture) => DeploymentFixture][] = [
  ["both zones work", [], (fixture) => fixture],
  ["the backend's zone is drained", REQUESTS, (fixture) => drainFixtureZone(fixture, 2)],
  ["its own zone is drained", ["replies 10.0.2.10 az2"], (fixture) => drainFixtureZone(fixture, 1)],
  [
    "a default route takes the packets for a drained zone",
    REQUESTS,
    (fixture) => addRoute(drainFixtureZone(fixture, 2), "0.0.0.0/0", "10.0.1.10"),
  ],
  [
    "a discard route takes the packets for a drained zone",
    REQUESTS,
    (fixture) => addRoute(drainFixtureZone(fixture, 2), "10.0.0.0/8", "discard"),
  ],
  [
    "a static route leads to the drained zone",
    [],
    (fixture) => addRoute(drainFixtureZone(fixture, 2), "10.0.2.0/24", "169.254.100.2"),
  ],
  [
    "the transit port of the backend's zone is disabled",
    REQUESTS,
    (fixture) => fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false }),
  ],
  ["an ACL drops the requests", [], (fixture) => addAcl(fixture, "tcp")],
];

for (const owner of ["ls1", "lr1"] as const)
  test.each(CASES)(`if %s, a VIP on ${owner} loses %j`, (_, expected, mutate) => {
    expect(listLosses(mutate(addShop(createDeploymentWithVms(), undefined, owner)))).toEqual(expected);
  });

test("a backend on no known network is lost only if the router has no route to it", () => {
  const fixture = drainFixtureZone(addShop(createDeploymentWithVms(), "10.0.7.10:80"), 2);
  expect(listLosses(fixture)).toEqual(["requests 10.0.7.10 null"]);
  expect(listLosses(addRoute(fixture, "0.0.0.0/0", "10.0.1.10"))).toEqual([]);
});

test.each([
  ["works", "10.0.2.10:80"],
  ["has only a backend that an ACL blocks", "10.0.2.10:81"],
])("if the first VIP %s, later VIPs lose the replies to the network without a return route", (_, first) => {
  const names = ["first", "second", "third"];
  const loadBalancers = names.map((name, i) => ({
    name,
    vips: { [`10.9.9.${i + 1}:80`]: i === 0 ? first : "10.0.2.10:80" },
  }));
  const fixture = addAcl(createDeploymentWithVms(), "tcp.dst == 81")
    .add("az1.nb", "Load_Balancer", ...loadBalancers)
    .add("az1.nb", "Logical_Router_Port", {
      name: "lr1-ls3",
      mac: "aa:aa:aa:aa:03:01",
      networks: ["10.0.3.1/24"],
    })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "ls3-lr1",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr1-ls3" },
    })
    .add("az1.nb", "Logical_Switch", { name: "ls3", ports: ["ls3-lr1"] })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1", "lr1-ts1", "lr1-ls3"] })
    .set("az1.nb", "Logical_Switch", "ls1", { load_balancer: names })
    .set("az1.nb", "Logical_Switch", "ls3", { load_balancer: names });

  const losses = findBackendLosses(new DeploymentState(fixture.dumps))
    .filter(({ loadBalancer }) => loadBalancer.name !== "first")
    .map(({ loadBalancer, direction, trace }) => `${loadBalancer.name} ${direction} ${trace?.[0]}`);

  expect(losses.sort()).toEqual(["second replies az1/10.0.3.2%lr1", "third replies az1/10.0.3.2%lr1"]);
});

test.each([
  ["selects", true, 1],
  ["does not select", false, 0],
])(
  "checks the backends only in the domains of a change: a filter that %s the domain",
  (_, isSelected, count) => {
    const { dumps } = drainFixtureZone(addShop(createDeploymentWithVms()), 2);
    const [before, after] = [new DeploymentState(dumps), new DeploymentState(dumps)];
    predictReachability(before, after, ({ index }) => isSelected && index === 1);
    expect(
      [before, after].map((state) => new Set(findBackendLosses(state).map(({ vip }) => vip)).size),
    ).toEqual([count, count]);
  },
);

test.each([
  ["10.0.2.10:80", ["probes 10.0.2.10 az2"]],
  ["10.0.1.10:80", []],
  ["", []],
])('a health check without service monitors for the backends "%s" loses %j', (backends, expected) => {
  expect(listLosses(addShopHealthCheck(addShop(createDeploymentWithVms(), backends)))).toEqual(expected);
});

test("a remote backend that is probed and offline is not a loss", () => {
  const monitor = { logical_port: "vm2", ip: "10.0.2.10", port: 80, status: "offline" };
  const fixture = addShopHealthCheck(addShop(createDeploymentWithVms()));
  expect(listLosses(fixture.add("az1.sb", "Service_Monitor", monitor))).toEqual([]);
});

test.each([
  ["10.0.1.2:80,10.0.2.10:80", "enabled", "reachable"],
  ["10.0.1.2:80", "enabled", "reachable"],
  ["10.0.1.2:80,10.0.2.10:80", "disabled", "broken"],
])(
  "from the network of the first backend of %s, with the remote transit port %s, the VIP is %s",
  (backends, state, verdict) => {
    const fixture = addShop(createDeploymentWithVms(), backends)
      .set("az1.nb", "Logical_Switch_Port", "vm1", { addresses: ["0a:00:00:00:01:02 10.0.1.2"] })
      .add("az2.nb", "Load_Balancer", { name: "shop", vips: { "10.9.9.9:80": backends } })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["shop"] })
      .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: state === "enabled" });
    setRoutes(fixture, "keep", { ip_prefix: "10.9.9.9", nexthop: "169.254.100.2" });
    const { groups } = analyzeReachability(new DeploymentState(fixture.dumps));
    const toVip = groups.filter((group) => formatPaths(group).includes("> 10.9.9.9"));
    expect(toVip.map((group) => group.verdict)).toEqual([verdict]);
  },
);

function listTraces({ dumps }: DeploymentFixture): string[] {
  return findBackendLosses(new DeploymentState(dumps)).map(
    ({ direction, trace }) => `${direction} ${trace?.join(" ")}`,
  );
}

const disableBackendZone = ({ fixture }: Layout) =>
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false });

test.each([
  ["10.9.9.9", "10.0.2.10", "tcp", ["requests az1/10.0.1.2%lr1 10.9.9.9"]],
  ["10.9.9.9:53", "10.0.2.10:53", "udp", ["requests az1/10.0.1.2%lr1 10.9.9.9 --udp=53"]],
  ["10.9.9.9:53", "10.0.2.10:53", "sctp", []],
  ["invalid", "10.0.2.10", "tcp", []],
  ["[fd00::9]:80", "[fd02::10]:80", "tcp", []],
])("the VIP %s with the unreachable backend %s and %s loses %j", (vip, backend, protocol, expected) => {
  expect(listTraces(disableBackendZone(new Layout().vip("az1/lr1", vip, backend, protocol)))).toEqual(
    expected,
  );
});

test("a VIP of a switch loses only the requests from that switch", () => {
  const fixture = disableBackendZone(new Layout().connect("az1/lr1", "ls3", "10.0.3.1/24"))
    .add("az1.nb", "Load_Balancer", { name: "lb", vips: { "10.9.9.9": "10.0.2.10" } })
    .set("az1.nb", "Logical_Switch", "ls3", { load_balancer: ["lb"] });
  expect(listTraces(fixture)).toEqual(["requests az1/10.0.3.2%lr1 10.9.9.9"]);
});

test("clients with equal losses at one VIP are traced only once for a similar VIP", () => {
  const layout = new Layout()
    .connect("az1/lr1", "ls3", "10.0.3.1/24")
    .vip("az1/lr1", "10.9.9.8", "10.0.2.10")
    .vip("az1/lr1", "10.9.9.9", "10.0.2.10");
  expect(listTraces(disableBackendZone(layout))).toHaveLength(3);
});

test.each<[string, number, (layout: Layout) => Layout]>([
  ["a network of VMs", 1, (layout) => layout.connect("az1/lr1", "ls3", "10.0.3.1/24")],
  ["a physical network", 0, (layout) => layout.uplink("az1/lr1", "ls3", "10.0.3.1/24")],
  [
    "a network that both zones have",
    0,
    (layout) => layout.connect("az1/lr1", "ls3", "10.0.3.1/24").connect("az2/lr2", "ls3", "10.0.3.1/24"),
  ],
])("without a return route, %s has %i losses of replies", (_, count, change) => {
  const { fixture } = change(new Layout().vip("az1/lr1", "10.9.9.9", "10.0.2.10"));
  expect(listTraces(fixture)).toEqual(Array(count).fill("replies az1/10.0.3.2%lr1 10.9.9.9"));
});

test("an unprobed backend on no known network is not a loss", () => {
  expect(listLosses(addShopHealthCheck(addShop(createDeploymentWithVms(), "10.0.7.10:80")))).toEqual([]);
});
