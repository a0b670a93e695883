/** Tests which domains, and which pairs within one zone, are traced after a change. */
import { expect, test } from "vitest";
import { groupDomains } from "#analysis/reachability/ends/domains";
import { listEndGroups } from "#analysis/reachability/ends/end-groups";
import { dependsOnMovedPort, predictReachability, selectChangedDomains } from "#analysis/reachability/index";
import { selectChangedLocalPairs } from "#analysis/reachability/local-pairs";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { convergeFixture } from "./hub-fixture.ts";
import { Layout } from "./layout.ts";

type Change = (layout: Layout) => unknown;

const [LR1, BLUE, HUB] = ["az1/lr1", "az1/blue", "az1/hub"];
const [BLUE_NETWORK, VIA_BLUE, VIA_HUB] = ["10.0.3.0/24", "169.254.100.3", "169.254.100.4"];

/** Adds the routers blue and hub to the transit switch in az1, which advertises no routes. */
function createLayout(): Layout {
  const layout = new Layout()
    .connect(BLUE, "ts1", `${VIA_BLUE}/24`)
    .connect(BLUE, "ls3", "10.0.3.1/24")
    .connect(HUB, "ts1", `${VIA_HUB}/24`);
  layout.fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "false" } });
  return layout;
}

/** Returns two states that share their unchanged rows. */
async function buildStates(prepare: Change, change: Change) {
  const layout = createLayout();
  prepare(layout);
  const before = new DeploymentState(layout.fixture.dumps);
  change(layout);
  const simulation = new SimulatedDeployment(before);
  for (const edit of listEditsBetween(before, new DeploymentState(layout.fixture.dumps)))
    await simulation.apply(edit);
  return [before, simulation.getState()] as const;
}

const keep: Change = () => {};
const routeToBlue: Change = (layout) => layout.route(LR1, BLUE_NETWORK, VIA_BLUE);
const routeToHub: Change = (layout) => layout.route(LR1, BLUE_NETWORK, VIA_HUB);
const forwardAtHub: Change = (layout) => layout.route(HUB, BLUE_NETWORK, VIA_BLUE);
const addPolicy: Change = (layout) => layout.policy(HUB, "drop", "udp");
const reroute =
  (router: string): Change =>
  (layout) =>
    layout.policy(router, "reroute", "tcp", { nexthops: [VIA_BLUE] });

test.each<[string, boolean, Change, Change]>([
  ["no change", false, routeToBlue, keep],
  ["a new route to it", true, keep, routeToBlue],
  ["a new route to the network above it", false, routeToBlue, (l) => l.route(LR1, "10.0.4.0/24", VIA_BLUE)],
  ["a new route to the network below it", false, routeToBlue, (l) => l.route(LR1, "10.0.2.0/24", VIA_BLUE)],
  ["a new route to its first host", true, keep, (l) => l.route(LR1, "10.0.3.2", VIA_BLUE)],
  ["a new route to its last host", true, keep, (l) => l.route(LR1, "10.0.3.254", VIA_BLUE)],
  ["a new IPv6 route", false, routeToBlue, (l) => l.route(LR1, "::/0", "fd00::1")],
  ["a new source route", true, keep, (l) => l.route(LR1, "10.0.1.0/24", VIA_BLUE, { policy: "src-ip" })],
  ["a deleted route of the source", true, routeToHub, (l) => routeToBlue(l.isolate())],
  ["a new route at the source's next hop", true, routeToHub, forwardAtHub],
  ["a new route at an unused router", false, routeToBlue, forwardAtHub],
  ["a new route at a router that a policy may use", true, reroute(LR1), forwardAtHub],
  ["a new policy", true, routeToBlue, addPolicy],
  ["a new NAT rule", true, routeToBlue, (l) => l.nat(HUB, "snat", VIA_HUB, "10.0.1.0/24")],
  ["a new policy, but no route", false, keep, addPolicy],
  ["a new policy, and only a discard route", false, (l) => l.route(LR1, BLUE_NETWORK, "discard"), addPolicy],
  [
    "a new policy, and only a route to an uplink",
    false,
    (l) => l.uplink(LR1, "public", "192.0.2.11/24").route(LR1, "0.0.0.0/0", "192.0.2.1"),
    addPolicy,
  ],
  ["a new port of the source", true, routeToBlue, (l) => l.connect(LR1, "ls5", "10.0.5.1/24")],
  ["a new port of the destination", true, routeToBlue, (l) => l.connect(BLUE, "ls5", "10.0.5.1/24")],
  ["a new port of another router", false, routeToBlue, (l) => l.connect(HUB, "ls5", "10.0.5.1/24")],
])("after %s, the pair from lr1 to blue's network is traced: %s", async (_, expected, prepare, change) => {
  const states = await buildStates(prepare, change);
  const groups = groupDomains(states).flatMap(listEndGroups);
  const [from, to] = ["10.0.1.0/24", BLUE_NETWORK].map((network) =>
    groups.find(({ networks }) => networks.some(({ prefix }) => prefix === network)),
  );
  const isSelected = selectChangedLocalPairs(states[0]);
  expect(from && to && [isSelected(from, to), isSelected(from, from)]).toEqual([expected, false]);
});

const disableBlue =
  (enabled: boolean): Change =>
  ({ fixture }) =>
    fixture.set("az1.nb", "Logical_Router_Port", "blue-ls3", { enabled });
const both =
  (...changes: Change[]): Change =>
  (layout) =>
    changes.map((change) => change(layout));

test.each<[string, object, Change, Change]>([
  ["a new route", { isDelivered: true, wasDelivered: false, barrier: "other" }, keep, routeToBlue],
  ["an unrelated policy", { isDelivered: true, wasDelivered: true }, routeToBlue, addPolicy],
  [
    "a new route to a disabled port",
    { isDelivered: false, wasDelivered: false, barrier: "other" },
    disableBlue(false),
    routeToBlue,
  ],
  [
    "the repair of a disabled port",
    { isDelivered: true, wasDelivered: false, barrier: "fault" },
    both(routeToBlue, disableBlue(false)),
    disableBlue(true),
  ],
  [
    "the repair of a wrong next hop",
    { isDelivered: true, wasDelivered: false, barrier: "fault" },
    (layout) => layout.route(LR1, BLUE_NETWORK, "169.254.100.99"),
    (layout) => routeToBlue(layout.isolate()),
  ],
])("after %s, the requests from lr1 to blue are routed with %j", async (_, expected, prepare, change) => {
  const layout = createLayout();
  const converge = async (apply: Change) => {
    apply(layout);
    return (await convergeFixture(layout.fixture)).getState();
  };
  const { routed } = predictReachability(await converge(prepare), await converge(change));
  const pairs = routed.filter(({ from, to }) => from.label === LR1 && to.label === BLUE);
  expect(pairs.map((pair) => ({ ...pair, barrier: pair.findBarrier() }))).toMatchObject([expected]);
});

test.each<[string, boolean, Change]>([
  ["nothing", false, keep],
  ["a router of the domain", true, addPolicy],
  ["a router outside the domain", false, (layout) => layout.connect("az1/green", "ls9", "10.0.9.1/24")],
  ["a chassis", true, ({ fixture }) => fixture.set("az1.sb", "Chassis", "gw1", { hostname: "other" })],
  ["an advertised route", true, (layout) => layout.advertise("10.0.9.0/24")],
])("a change of %s selects the domain: %s", async (_, expected, change) => {
  const states = await buildStates(keep, change);
  expect(
    groupDomains(states)
      .flat()
      .some(selectChangedDomains(...states)),
  ).toBe(expected);
});

test.each<[string, boolean, Change, Change]>([
  ["keeps its gateways", false, keep, addPolicy],
  ["has an uplink", true, (layout) => layout.uplink(LR1, "public", "192.0.2.11/24"), keep],
  [
    "has a port that loses its gateway",
    true,
    keep,
    ({ fixture }) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
  ],
])("a domain that %s can depend on a moved port: %s", async (_, expected, prepare, change) => {
  const [before, after] = await buildStates(prepare, change);
  const domains = groupDomains([before]).flat();
  expect(domains.map((domain) => dependsOnMovedPort(domain, after))).toEqual([expected]);
});
