/** Tests which addresses an assertion covers, and where their packets count as arrived. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/run/run-checks";
import { evaluateAssertions } from "#analysis/reachability/assertions/assertions";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { addAssertion } from "../doctor/cases/ports.ts";
import { Layout } from "../reachability/layout.ts";

type Change = (layout: Layout) => Layout;

const [LR1, LR2] = ["az1/lr1", "az2/lr2"];
const TO_AZ2 = "169.254.100.2";

function build(change: Change, assertion: object): DeploymentState {
  return new DeploymentState(addAssertion(change(new Layout()).fixture, assertion).dumps);
}

/** Returns the state and the reason, which must be the same if only the rows of the switch are read. */
function decide(change: Change, assertion: object): string {
  const deployment = build(change, assertion);
  const [whole = "", scoped] = [deployment, selectDomains(deployment, { switches: ["ts1"] })]
    .flatMap((state) => evaluateAssertions(state))
    .map(({ state, reason }) => `${state}: ${reason}`);
  expect(scoped).toBe(whole);
  return whole;
}

/** Adds 10.0.5.0/24 on a router behind lr2, which advertises it. */
const addInnerRouter: Change = (layout) =>
  layout
    .connect(LR2, "join", "100.64.0.1/24")
    .connect("az2/inner", "join", "100.64.0.2/24")
    .connect("az2/inner", "behind", "10.0.5.1/24")
    .route("az2/inner", "0.0.0.0/0", "100.64.0.1")
    .route(LR2, "10.0.5.0/24", "100.64.0.2")
    .advertise("10.0.5.0/24");

/** Adds 10.0.7.0/24 behind vm2. */
const addRoutedNetwork: Change = (layout) =>
  layout.route(LR2, "10.0.7.0/24", "10.0.2.10").advertise("10.0.7.0/24").route(LR1, "10.0.7.0/24", TO_AZ2);

/** Adds the router blue, with 10.0.3.0/24, to the transit switch in az1. */
const addNeighbor: Change = (layout) =>
  layout.connect("az1/blue", "ts1", "169.254.100.3/24").connect("az1/blue", "ls3", "10.0.3.1/24");

/** Leaves lr1 only a default route to a physical router. */
const useUplink: Change = (layout) =>
  layout.isolate().uplink(LR1, "public", "192.0.2.11/24").route(LR1, "0.0.0.0/0", "192.0.2.1");

const addTargetUplink: Change = (layout) =>
  layout.uplink(LR2, "public", "192.0.2.12/24").route(LR2, "0.0.0.0/0", "192.0.2.1");

const hideTarget: Change = (layout) => addTargetUplink(layout).nat(LR2, "snat", "192.0.2.12", "10.0.2.0/24");

/** Adds the router green, which shares only a physical network with lr1. */
const addSeparateTenant: Change = (layout) =>
  useUplink(layout)
    .uplink("az1/green", "public", "192.0.2.13/24")
    .connect("az1/green", "ls4", "10.0.4.1/24")
    .nat("az1/green", "snat", "192.0.2.13", "10.0.4.0/24");

test.for<[string, RegExp, Change, object?]>([
  ["no route to a router behind it", /^satisfied/, (layout) => addInnerRouter(layout).isolate()],
  [
    "a route to a router behind it",
    /^violated/,
    (layout) => addInnerRouter(layout).isolate().route(LR1, "10.0.5.0/24", TO_AZ2),
  ],
  [
    "a wide prefix and no route",
    /^satisfied/,
    (layout) => addInnerRouter(layout).isolate(),
    { to_prefix: "10.0.4.0/22" },
  ],
  [
    "a wide prefix and a route to a router behind it",
    /^violated/,
    (layout) => addInnerRouter(layout).isolate().route(LR1, "10.0.5.0/24", TO_AZ2),
    { to_prefix: "10.0.4.0/22" },
  ],
  [
    "a source behind its router",
    /^violated/,
    (layout) => addInnerRouter(layout).policy(LR1, "drop", "ip4.src == 10.0.2.0/24"),
    { from: LR2, to: LR1 },
  ],
  [
    "a network behind a VM that is not advertised",
    /^violated/,
    (layout) =>
      layout
        .isolate()
        .route(LR2, "10.0.7.0/24", "10.0.2.10")
        .route(LR1, "0.0.0.0/0", TO_AZ2)
        .policy(LR2, "drop", "ip4.dst == 10.0.2.0/24"),
  ],
  [
    "a prefix that contains the router's address",
    /^violated/,
    (layout) => layout.policy(LR2, "drop", "ip4"),
    { to_prefix: "10.0.2.0/24" },
  ],
  [
    "a source whose first address belongs to a router on the path",
    /^violated/,
    (layout) => layout.connect(LR2, "loopback", "10.0.1.2/32"),
  ],
  [
    "source addresses without a network",
    /^unknown.*no network of az1\/lr1 contains 10.0.0.0/,
    (layout) => layout.policy(LR2, "drop", "ip4.src == 10.0.1.0/24"),
    { from_prefix: "10.0.0.0/23" },
  ],
  [
    "a VM as the next hop of the source",
    /^unknown.*port vm1/,
    (layout) => layout.isolate().route(LR1, "0.0.0.0/0", "10.0.1.10"),
  ],
  ["an uplink of only the source", /^satisfied/, useUplink],
  ["uplinks without SNAT", /^unknown.*port public-ln/, (layout) => addTargetUplink(useUplink(layout))],
  ["uplinks with SNAT", /^satisfied/, (layout) => hideTarget(useUplink(layout))],
  [
    "uplinks with SNAT, and a route to the other router's address there",
    /^unknown.*port public-ln/,
    (layout) => hideTarget(useUplink(layout)).route(LR1, "10.0.2.0/24", "192.0.2.12"),
  ],
  [
    "a floating IP on a shared uplink",
    /^unknown.*port public-ln/,
    (layout) => hideTarget(useUplink(layout)).nat(LR2, "dnat_and_snat", "192.0.2.50", "10.0.2.10"),
  ],
  [
    "DNAT on a third router",
    /^violated/,
    (layout) =>
      addInnerRouter(layout)
        .isolate()
        .nat("az2/inner", "dnat", "10.0.5.9", "10.0.2.10")
        .route(LR1, "10.0.5.0/24", TO_AZ2),
    { to_prefix: "10.0.2.10" },
  ],
  ["no route to a router of the same zone", /^satisfied/, addNeighbor, { to: "az1/blue" }],
  [
    "a route to a router of the same zone",
    /^violated/,
    (layout) => addNeighbor(layout).route(LR1, "10.0.3.0/24", "169.254.100.3"),
    { to: "az1/blue" },
  ],
  [
    "links that are not transit switches",
    /^violated/,
    (layout) =>
      addNeighbor(layout)
        .connect(LR1, "a", "100.64.0.1/24")
        .connect("az1/hub", "a", "100.64.0.2/24")
        .connect("az1/hub", "b", "100.64.1.1/24")
        .connect("az1/blue", "b", "100.64.1.2/24")
        .route("az1/hub", "10.0.3.0/24", "100.64.1.2")
        .route(LR1, "0.0.0.0/0", "100.64.0.2"),
    { to: "az1/blue" },
  ],
  ["a detached tenant on the same physical network", /^obsolete/, addSeparateTenant, { to: "az1/green" }],
  [
    "a route to a tenant on the same physical network",
    /^violated/,
    (layout) => addSeparateTenant(layout).route(LR1, "10.0.4.0/24", "192.0.2.13"),
    { to: "az1/green" },
  ],
])("an unreachable assertion with %s is %s", ([, expected, change, assertion]) => {
  expect(decide(change, { ...assertion, expect: "unreachable" })).toMatch(expected);
});

test.for<[string, RegExp, Change, object?]>([
  [
    "a route to a router behind it",
    /^satisfied/,
    (layout) => addInnerRouter(layout).route(LR1, "10.0.5.0/24", TO_AZ2),
  ],
  ["no route to a router behind it", /^violated.*no route/, addInnerRouter],
  [
    "no route to a physical network of VMs",
    /^violated/,
    (layout) => layout.uplink(LR2, "vlan", "10.0.6.1/24"),
  ],
  [
    "no route back to a physical network of VMs",
    /^violated/,
    (layout) => layout.uplink(LR1, "vlan", "10.0.6.1/24"),
  ],
  [
    "a shared uplink",
    /^satisfied/,
    (layout) => addTargetUplink(layout).uplink(LR1, "public", "192.0.2.11/24"),
  ],
  [
    "a join network in both zones",
    /^satisfied/,
    (layout) => layout.connect(LR1, "nodes", "100.64.0.1/16").connect(LR2, "nodes", "100.64.0.1/16"),
  ],
  [
    "an advertised network that the source uses too",
    /^violated/,
    (layout) =>
      layout.connect(LR1, "own", "10.0.8.1/24").connect(LR2, "own", "10.0.8.1/24").advertise("10.0.8.0/24"),
  ],
  ["a network behind a VM", /^satisfied/, addRoutedNetwork, { to_prefix: "10.0.7.0/24" }],
  [
    "a part of that network at another router",
    /^violated.*router lr1 sends the packet to 10.0.1.10, which is not behind az2\/lr2/,
    (layout) => addRoutedNetwork(layout).route(LR1, "10.0.7.0/25", "10.0.1.10"),
    { to_prefix: "10.0.7.0/24" },
  ],
  [
    "the same network at another router",
    /^violated.*not behind az2\/lr2/,
    (layout) => addRoutedNetwork(layout).route(LR1, "10.0.7.0/24", "10.0.1.10"),
  ],
  [
    "an advertised route without a usable next hop",
    /^violated/,
    (layout) => layout.route(LR2, "10.0.7.0/24", "192.0.2.1").advertise("10.0.7.0/24"),
  ],
  [
    "a prefix that is wider than the networks",
    /^unknown.*contains 10.0.3.0/,
    (layout) => layout,
    { to_prefix: "10.0.2.0/23" },
  ],
  ["the router's own address", /^satisfied/, (layout) => layout, { to_prefix: "10.0.2.1", protocol: "icmp" }],
  [
    "routes to and from a router of the same zone",
    /^satisfied/,
    (layout) =>
      addNeighbor(layout)
        .route(LR1, "10.0.3.0/24", "169.254.100.3")
        .route("az1/blue", "10.0.1.0/24", "169.254.100.1"),
    { to: "az1/blue" },
  ],
  ["no route to a router of the same zone", /^violated/, addNeighbor, { to: "az1/blue" }],
])("a reachable assertion with %s is %s", ([, expected, change, assertion]) => {
  expect(decide(change, { ...assertion, expect: "reachable" })).toMatch(expected);
});

const routeToVm: Change = (layout) => layout.route(LR1, "10.0.2.0/25", "10.0.1.10");
const block: Change = (layout) => layout.policy(LR2, "drop", "ip4");

test("an unknown assertion is a warning that names the row", () => {
  const { findings } = runChecks(
    build((layout) => routeToVm(block(layout)), { expect: "unreachable" }),
    DOCTOR_CHECKS,
  );
  expect(findings.filter(({ code }) => code === "IC0654")).toMatchObject([
    { severity: "warning", zone: "az1", rows: [{ name: "ts1" }, { name: "vm1" }] },
  ]);
});

test.for<[string, "errors" | "warnings", object, object]>([
  ["satisfied isolation", "errors", { expect: "unreachable" }, { expect: "unreachable" }],
  ["a new assertion", "warnings", { expect: "unreachable", protocol: "udp" }, { expect: "unreachable" }],
])("a change that makes %s unknown is listed in the %s", async ([, list, old, now]) => {
  const before = build(block, old);
  const edits = listEditsBetween(
    before,
    build((layout) => routeToVm(block(layout)), now),
  );
  const plan = await planChange(before, { edits });
  const listsWithCode = (["errors", "warnings"] as const).filter((listName) =>
    plan[listName].some(({ code }) => code === "IC0654"),
  );
  expect(listsWithCode).toEqual([list]);
});

test("removing the drop in front of a peer needs a waiver for the assertion", async () => {
  const buildAlone = (change: Change) => {
    const { dumps } = addAssertion(change(new Layout()).fixture, { expect: "unreachable" });
    return new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  };
  const before = buildAlone((layout) => layout.policy(LR1, "drop", "ip4"));
  const after = buildAlone((layout) => layout);
  const { errors } = await planChange(before, { edits: listEditsBetween(before, after) });
  expect(errors).toMatchObject([{ code: "IC0654", text: expect.stringMatching(/depends on a peer$/) }]);
});

test("a scope contains the tenant that an assertion names, but not the tenants that its assertions name", () => {
  const layout = new Layout()
    .connect("az1/second", "ts2", "169.254.101.1/24")
    .connect("az1/third", "ls9", "10.0.9.1/24");
  const stored = JSON.stringify([{ from: "az1/second", to: "az1/third", expect: "unreachable" }]);
  layout.fixture
    .set("az1.nb", "Logical_Switch", "ts2", { other_config: { "interconn-ts": "ts2" } })
    .add("ic.nb", "Transit_Switch", { name: "ts2", external_ids: { "ovn-ic-assertions-test": stored } });
  const { dumps } = addAssertion(layout.fixture, { to: "az1/second", expect: "unreachable" });
  const scoped = selectDomains(new DeploymentState(dumps), { switches: ["ts1"] });
  const routers = scoped.loadedZones.get("az1")?.view.nb.Logical_Router ?? [];
  expect(Array.from(routers, ({ name }) => name)).toEqual(["lr1", "second"]);
  expect(evaluateAssertions(scoped)).toMatchObject([{ state: "satisfied", transitSwitch: { name: "ts1" } }]);
});
