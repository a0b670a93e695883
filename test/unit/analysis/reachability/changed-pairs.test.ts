/** Tests which domains are traced after a change, and which routers of one zone it connects. */
import { expect, test } from "vitest";
import { groupDomains } from "#analysis/reachability/ends/domains";
import { dependsOnMovedPort, predictReachability, selectChangedDomains } from "#analysis/reachability/index";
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
const addPolicy: Change = (layout) => layout.policy(HUB, "drop", "udp");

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
