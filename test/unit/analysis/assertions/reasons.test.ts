/** Tests the reason that an assertion reports if it is not satisfied. */
import { expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addAssertion } from "../doctor/cases/ports.ts";
import { Layout } from "../reachability/layout.ts";
import { secureVmPorts } from "../trace/fixtures.ts";

type Change = (layout: Layout) => unknown;

const [LR1, LR2] = ["az1/lr1", "az2/lr2"];
const FORBIDDEN = { expect: "unreachable" };

function buildDumps(change: Change, assertion: object) {
  const layout = new Layout();
  change(layout);
  return addAssertion(layout.fixture, assertion).dumps;
}

function decide(dumps: ReturnType<typeof buildDumps>): string {
  return evaluateAssertions(new DeploymentState(dumps))
    .map(({ state, reason }) => (reason ? `${state}: ${reason}` : state))
    .join();
}

const keep: Change = () => {};
const addGreen: Change = (layout) => layout.connect("az1/green", "ls4", "10.0.4.1/24");
const addEmptyRouter: Change = (layout) => layout.connect("az1/empty", "ts1", "169.254.100.3/24");
const addVip: Change = (layout) =>
  layout.vip(LR2, "10.9.0.1:80", "10.0.2.10:80").route(LR1, "10.9.0.0/24", "169.254.100.2");
const mirrorTo =
  (sink: string, type = "lport"): Change =>
  (layout) =>
    layout
      .isolate()
      .connect(LR2, "join", "100.64.0.1/24")
      .connect("az2/inner", "join", "100.64.0.2/24")
      .connect("az2/inner", "behind", "10.0.5.1/24")
      .port("az2/behind", { name: "inner-vm" })
      .connect("az2/blue", "ts1", "169.254.100.4/24")
      .connect("az2/blue", "ls4", "10.0.4.1/24")
      .port("az2/ls4", { name: "blue-vm" })
      .connect("az2/green", "ls6", "10.0.6.1/24")
      .port("az2/ls6", { name: "green-vm" })
      .fixture.add("az2.nb", "Mirror", { name: "m", type, sink });
const NO_NETWORK = "unknown: az1/empty has no connected or advertised network for this traffic";

test.each<[string, string, Change, object]>([
  ["a missing source zone", "invalid: zone az9 does not exist", keep, { from: "az9/lr1" }],
  ["a missing router", "invalid: zone az2 has no router named blue", keep, { to: "az2/blue" }],
  [
    "two routers with one name",
    "invalid: zone az2 has several routers named lr2",
    ({ fixture }) => fixture.add("az2.nb", "Logical_Router", { _uuid: "twin", name: "lr2" }),
    {},
  ],
  ["a detached source", "violated: az1/green is not connected to ts1", addGreen, { from: "az1/green" }],
  [
    "two detached ends that are linked",
    "unknown: az1/green is not connected to ts1",
    (layout) => addGreen(layout.connect("az1/teal", "ls4", "10.0.4.2/24")),
    { from: "az1/green", to: "az1/teal", ...FORBIDDEN },
  ],
  [
    "two detached ends",
    "obsolete: az1/green is not attached",
    (layout) => addGreen(layout.connect("az2/green", "ls4", "10.0.5.1/24")),
    { from: "az1/green", to: "az2/green", ...FORBIDDEN },
  ],
  ["a source without networks", NO_NETWORK, addEmptyRouter, { from: "az1/empty" }],
  ["a destination without networks", NO_NETWORK, addEmptyRouter, { to: "az1/empty" }],
  [
    "a host that no port lists",
    "unknown: in az2, no port on switch ls2 has address 10.0.2.11",
    keep,
    { to_prefix: "10.0.2.11" },
  ],
  [
    "a host that no port can have",
    "violated: in az2, no port on switch ls2 has address 10.0.2.11",
    ({ fixture }) => secureVmPorts(fixture),
    { to_prefix: "10.0.2.11" },
  ],
  ["the port of a VIP", "satisfied", addVip, { to_prefix: "10.9.0.1", protocol: "tcp", port: 80 }],
  ["a VIP without a port", "satisfied", addVip, { to_prefix: "10.9.0.1" }],
  ["a mirror at the destination", "unknown: mirror m copies packets to port vm2", mirrorTo("vm2"), FORBIDDEN],
  [
    "a mirror behind the destination",
    "unknown: mirror m copies packets to port inner-vm",
    mirrorTo("inner-vm"),
    FORBIDDEN,
  ],
  [
    "a mirror at a detached destination",
    "unknown: mirror m copies packets to port green-vm",
    mirrorTo("green-vm"),
    { to: "az2/green", ...FORBIDDEN },
  ],
  ["a mirror at another attached router", "satisfied", mirrorTo("blue-vm"), FORBIDDEN],
  ["a mirror in another domain", "satisfied", mirrorTo("green-vm"), FORBIDDEN],
  ["a mirror to a missing port", "satisfied", mirrorTo("missing"), FORBIDDEN],
  ["a mirror to a tunnel", "satisfied", mirrorTo("vm2", "gre"), FORBIDDEN],
  [
    "a mirror on a required path",
    "satisfied",
    ({ fixture }) => fixture.add("az2.nb", "Mirror", { name: "m", type: "lport", sink: "vm2" }),
    {},
  ],
  [
    "source addresses without a network or a route",
    "satisfied",
    (layout) => layout.isolate(),
    { from_prefix: "10.0.0.0/23", ...FORBIDDEN },
  ],
  [
    "a policy for all but the lowest source port",
    "violated: requests from UDP port 1 are delivered",
    (layout) => layout.policy(LR2, "drop", "udp.src > 1"),
    { protocol: "udp", ...FORBIDDEN },
  ],
  [
    "a policy for all but the highest source port",
    "violated: requests from UDP port 65535 are delivered",
    (layout) => layout.policy(LR2, "drop", "udp.src < 65535"),
    { protocol: "udp", ...FORBIDDEN },
  ],
  [
    "a policy for only one source port",
    "violated: requests are delivered",
    (layout) => layout.policy(LR2, "drop", "udp.src == 53"),
    { protocol: "udp", ...FORBIDDEN },
  ],
  [
    "a policy for the numbers of TCP, UDP and ICMP",
    "violated: requests of IP protocol 132 are delivered",
    (layout) => layout.policy(LR2, "drop", "ip.proto == {1, 6, 17}"),
    FORBIDDEN,
  ],
])("an assertion with %s is %j", (_, expected, change, assertion) => {
  expect(decide(buildDumps(change, assertion))).toBe(expected);
});

test("a required path to a closed port of a VIP is not satisfied", () => {
  const dumps = buildDumps(addVip, { to_prefix: "10.9.0.1", protocol: "tcp", port: 81 });
  expect(decide(dumps)).toMatch(/^violated: in az2, /);
});

test.each([
  ["10.0.7.0/24", /^violated: .* not behind az2\/lr2$/],
  ["10.0.0.0/16", /^violated: .* has no route to 10.0.7.0\/24 /],
])("a required path that the route %s sends to a VM of the source is %s", (prefix, expected) => {
  const change: Change = (layout) =>
    layout.route(LR2, "10.0.7.0/24", "10.0.2.10").route(LR1, prefix, "10.0.1.10");
  expect(decide(buildDumps(change, { to_prefix: "10.0.7.0/24" }))).toMatch(expected);
});

test.each([
  ["is a peer", "undecided", false],
  ["was not read", "unknown: zone az2 was not read", true],
])("if a zone of the domain %s, the isolation of a detached router is %j", (_, expected, isConfigured) => {
  const dumps = buildDumps(addGreen, { to: "az1/green", ...FORBIDDEN });
  const unread = dumps.zones.slice(1).map((zone) => ({ ...zone, nb: buildUnreachable("nb") }));
  const zones = [...dumps.zones.slice(0, 1), ...(isConfigured ? unread : [])];
  expect(decide({ ...dumps, zones })).toBe(expected);
});

test.each<[object, string]>([
  [{ to: "az3/lr3" }, "violated: az3/lr3 is not connected to ts1"],
  [{ from: "az3/lr3" }, "undecided"],
  [{ from: "az1/green", to: "az3/lr3", ...FORBIDDEN }, "undecided"],
])("with the peer az2 and the detached peer az3, the assertion %j is %j", (assertion, expected) => {
  const dumps = buildDumps((layout) => {
    addGreen(layout);
    layout.fixture.add("ic.sb", "Availability_Zone", { name: "az3" });
  }, assertion);
  expect(decide({ ...dumps, zones: dumps.zones.slice(0, 1) })).toBe(expected);
});
