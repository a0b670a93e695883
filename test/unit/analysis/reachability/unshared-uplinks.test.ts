/** Tests which provider networks are the destinations of paths. */
import { expect, test } from "vitest";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { analyzeReachability, compareReachability } from "#analysis/reachability/reachability";
import { listTenantNetworks } from "#analysis/reachability/tenant-networks";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addLoadBalancers, forgetRoutes, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { Layout } from "./layout.ts";

const UPLINK = "203.0.113.0/24";
const VIA_AZ2 = "169.254.100.2";
const OPTIONS = { "ic-route-adv": "true", "ic-route-learn": "true" };

/** Gives lr2 an uplink with a default route, which a deny list keeps from the other zones. */
function createLayout(denied = UPLINK): Layout {
  const layout = new Layout()
    .uplink("az2/lr2", "up", "203.0.113.2/24")
    .route("az2/lr2", "0.0.0.0/0", "203.0.113.1");
  setZoneOptions(2, { ...OPTIONS, "ic-route-denylist": denied })(layout.fixture);
  return layout;
}

const toState = ({ fixture }: Layout) => new DeploymentState(fixture.dumps);

function listVerdicts(layout: Layout, network = UPLINK): string[] {
  return analyzeReachability(toState(layout))
    .groups.filter(({ destinations }) => destinations.some(({ prefix }) => prefix === network))
    .map(({ verdict }) => verdict);
}

test("a filtered provider network has no path, but remains a network of its tenant", () => {
  expect(listVerdicts(createLayout())).toEqual([]);
  expect(listTenantNetworks(toState(createLayout()))).toContainEqual(
    expect.objectContaining({ prefix: UPLINK, kind: "external" }),
  );
});

test("a provider network that the filters allow, and that is not advertised, has a broken path", () => {
  expect(listVerdicts(createLayout("192.0.2.0/24"))).toEqual(["broken"]);
});

const dynamicRoute = { datapath: "lr1", logical_port: "lr1-ts1", ip_prefix: UPLINK, nexthop: VIA_AZ2 };

test.each<[string, (layout: Layout) => unknown, string]>([
  [
    "a VM",
    (layout) => layout.port("az2/up", { name: "vm9", addresses: ["0a:00:00:00:09:09 203.0.113.9"] }),
    "blocked",
  ],
  ["a static route", (layout) => layout.route("az1/lr1", UPLINK, VIA_AZ2), "reachable"],
  ["a static route to a part", (layout) => layout.route("az1/lr1", "203.0.113.128/25", VIA_AZ2), "blocked"],
  ["a default route", (layout) => layout.route("az1/lr1", "0.0.0.0/0", VIA_AZ2), "reachable"],
  [
    "a source route",
    (layout) => layout.route("az1/lr1", "10.0.1.0/24", VIA_AZ2, { policy: "src-ip" }),
    "reachable",
  ],
  ["a route without a port", (layout) => layout.route("az1/lr1", UPLINK, "192.0.2.1"), "broken"],
  ["a dynamic route", ({ fixture }) => fixture.add("az1.sb", "Learned_Route", dynamicRoute), "reachable"],
  [
    "a static route through an uplink",
    (layout) => layout.uplink("az1/lr1", "up", "192.0.2.2/24").route("az1/lr1", UPLINK, "192.0.2.1"),
    "unknown",
  ],
  [
    "a VIP of a switch",
    ({ fixture }) =>
      addLoadBalancers(1, "ls1", { name: "lb", vips: { "203.0.113.51:80": "10.0.2.10:80" } })(fixture),
    "blocked",
  ],
  ["a stale route in IC-SB", (layout) => layout.advertise(UPLINK), "not-connected"],
  [
    "a reroute policy",
    (layout) =>
      layout
        .uplink("az1/lr1", "up", "192.0.2.2/24")
        .route("az1/lr1", "0.0.0.0/0", "192.0.2.1")
        .policy("az1/lr1", "reroute", `ip4.dst == ${UPLINK}`, { nexthops: [VIA_AZ2] }),
    "reachable",
  ],
])("a filtered provider network with %s has a path", (_, change, verdict) => {
  const layout = createLayout();
  change(layout);
  expect(listVerdicts(layout)).toEqual([verdict]);
});

test.each([
  [UPLINK, false, "broken"],
  [UPLINK, true, "reachable"],
  ["198.51.100.0/24", false, "broken"],
  ["198.51.100.0/24", true, "broken"],
])("%s, behind a disabled localnet port of a switch with a VM: %s, is %s", (prefix, hasVm, verdict) => {
  const layout = createLayout().route("az1/lr1", prefix, VIA_AZ2);
  if (prefix !== UPLINK) layout.route("az2/lr2", prefix, "203.0.113.1");
  if (hasVm) layout.port("az2/up", { name: "vm9", addresses: ["0a:00:00:00:09:09 203.0.113.9"] });
  expect(listVerdicts(layout, prefix)).toEqual(["reachable"]);
  layout.fixture.set("az2.nb", "Logical_Switch_Port", "up-ln", { enabled: false });
  expect(listVerdicts(layout, prefix)).toEqual([verdict]);
});

test("a next hop that is a VM does not need the localnet port of its switch", () => {
  const prefix = "198.51.100.0/24";
  const layout = createLayout().route("az1/lr1", prefix, VIA_AZ2).route("az2/lr2", prefix, "203.0.113.9");
  layout.port("az2/up", { name: "vm9", addresses: ["0a:00:00:00:09:09 203.0.113.9"] });
  layout.fixture.add("az2.sb", "Datapath_Binding", { _uuid: "up", tunnel_key: 99 });
  layout.fixture.add("az2.sb", "Port_Binding", {
    logical_port: "vm9",
    datapath: "up",
    chassis: "gw2",
    up: true,
  });
  layout.fixture.set("az2.nb", "Logical_Switch_Port", "up-ln", { enabled: false });
  expect(listVerdicts(layout, prefix)).toEqual(["reachable"]);
});

test("a static route through a port that has lost its transit switch has a broken path", () => {
  const layout = createLayout().route("az1/lr1", "0.0.0.0/0", VIA_AZ2);
  layout.fixture
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });
  expect(listVerdicts(layout)).toEqual(["broken"]);
});

test("a provider network on a transit router has a path without any route", () => {
  const layout = new Layout();
  const { fixture } = layout;
  const options = { "interconn-tr": "tr1" };
  const networks = ["10.0.9.1/24", "203.0.113.2/24"];
  const ports = networks.map((network, i) => ({
    name: `trp${i + 1}`,
    mac: `0a:00:00:00:0b:0${i}`,
    networks: [network],
    options,
  }));
  fixture.add("ic.nb", "Transit_Router", { name: "tr1" });
  for (const n of [1, 2] as const) {
    const link = { type: "router", addresses: ["router"], options: { "router-port": `trp${n}` } };
    layout.port(`az${n}/net`, { name: "net-tr1", ...link });
    fixture
      .add(`az${n}.nb`, "Logical_Router_Port", ...ports)
      .add(`az${n}.nb`, "Logical_Router", { name: "tr1", ports: ["trp1", "trp2"], options })
      .add("ic.sb", "Port_Binding", {
        logical_port: `trp${n}`,
        availability_zone: `az${n}`,
        type: "transit-router-port",
        tunnel_key: 3 + n,
      });
    for (const i of [1, 2])
      fixture.add(`az${n}.sb`, "Port_Binding", {
        logical_port: `trp${i}`,
        datapath: `ls${n}`,
        tunnel_key: 3 + i,
        chassis: `gw${i}`,
      });
  }
  layout.port("az2/net", { name: "physical", type: "localnet", addresses: ["unknown"] });
  // The gateways have no flows for tr1, because neither network has a VM.
  expect(listVerdicts(layout)).toEqual(["unknown"]);
});

test("a discard route does not lead to a provider network", () => {
  expect(listVerdicts(createLayout().route("az1/lr1", "0.0.0.0/0", "discard"))).toEqual([]);
});

test("a provider network that was reachable in the baseline is lost", () => {
  const before = toState(createLayout().route("az1/lr1", UPLINK, VIA_AZ2));
  expect(compareReachability(before, toState(createLayout()))).toMatchObject([
    { effect: "lost", before: "reachable", after: "blocked", destinations: [{ prefix: UPLINK }] },
  ]);
});

test("a filtered request that SNAT sends to an uplink is traced once, and not for each protocol", () => {
  const layout = new Layout().uplink("az1/lr1", "up", "192.0.2.2/24");
  forgetRoutes(layout.fixture);
  layout.route("az1/lr1", "0.0.0.0/0", "192.0.2.1").nat("az1/lr1", "snat", "192.0.2.2", "10.0.1.0/24");
  setZoneOptions(1, { ...OPTIONS, "ic-route-denylist": "10.0.2.0/24" })(layout.fixture);
  const pair = runSteps(getProbedPairs(toState(layout))).find(({ from }) => from.zone === "az1");
  expect(pair?.classes).toMatchObject([{ result: [{ causes: [{ verdict: "blocked" }] }], probes: [{}] }]);
});
