// Tests the rules by which single checks judge a simulated change.
import { expect, test } from "vitest";
import { diagnoseChange, getCheck } from "#analysis/doctor/index";
import type { SimulatedChange } from "#analysis/fixes/simulated-change";
import { describeAssertionResult, evaluateAssertions } from "#analysis/reachability/index";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import type { DeploymentFixture as Fixture } from "#test/harness/analysis/deployment-fixture";
import {
  addPolicies,
  addRoutes,
  combine,
  route,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { drain } from "#test/unit/deployment/gateway-mutations";
import { addVms } from "../trace/fixtures.ts";
import { aggregateInAz2 } from "./cases/aggregates.ts";
import { nbUuid } from "./cases/mutations.ts";
import { addAssertion } from "./cases/ports.ts";
import type { Scenario } from "./check-tables.ts";
import { asPeer, buildState } from "./check-tables.ts";

interface ChangeInput {
  readonly before?: Scenario;
  readonly after?: Scenario;
  readonly added?: readonly ForwardingEntry[];
  readonly removed?: readonly ForwardingEntry[];
  readonly isIcOnly?: boolean;
}

const unchanged = (f: Fixture) => f;

function buildChange({
  before = unchanged,
  after = unchanged,
  added = [],
  removed = [],
  isIcOnly = false,
}: ChangeInput): SimulatedChange {
  const toMap = (entries: readonly ForwardingEntry[]) =>
    new Map(entries.map((entry, i) => [String(i), entry]));
  const current = buildState(before);
  return {
    current,
    unchanged: current,
    after: buildState(after),
    forwarding: toMap(added),
    diff: { added: toMap(added), removed: toMap(removed) },
    isIcOnly,
    listWrites: () => [],
    isControllerOptional: () => false,
  };
}

const OF_ROUTER = { zone: "az1", router: "lr1" };
const NAT = {
  ...OF_ROUTER,
  kind: "nat",
  name: "snat",
  uuid: nbUuid("NAT", "lr1-nat0"),
  location: "lr1-ls1",
} as const;
const TRANSIT_NAT = { ...NAT, transitSwitch: "ts1" };

const routeEntry = (i: number): ForwardingEntry => ({
  ...OF_ROUTER,
  kind: "static-route",
  name: "10.8.0.0/16",
  uuid: nbUuid("Logical_Router_Static_Route", `lr1-static_routes${i}`),
  transitSwitch: "ts1",
});
const withRoutes = addRoutes(1, route("10.8.0.0/16", "169.254.100.2"), route("10.8.0.0/16", "169.254.100.3"));

const GATEWAY = { zone: "az1", kind: "gateway", name: "lr1-ts1", location: "gw1" } as const;
const withDrain = combine(drain("gw1"));

const withPolicy = (match: string) => addPolicies(1, { priority: 0, match, action: "drop" });
const BAD_MATCH = "ip4.src == $missing";

const withOldOvn = (f: Fixture) => f.runOvnController("az1", "23.03.1");
const withBug = combine(withOldOvn, setZoneOptions(1, { "ic-route-blacklist": "fd00::/64" }));

test.each<[string, string, ChangeInput, string[]]>([
  [
    "IC0627",
    "NAT at a transit port",
    { added: [TRANSIT_NAT] },
    ["error: router lr1 would apply NAT rule snat"],
  ],
  ["IC0627", "NAT at another port", { added: [NAT] }, []],
  [
    "IC0620",
    "one lost next hop",
    { after: withRoutes, removed: [routeEntry(0)] },
    ["error: router lr1 has 1 static route (10.8.0.0/16) whose"],
  ],
  [
    "IC0620",
    "two lost next hops",
    { after: withRoutes, removed: [routeEntry(0), routeEntry(1)] },
    ["2 static routes (10.8.0.0/16, ...) whose"],
  ],
  ["IC0620", "a deleted route", { removed: [routeEntry(0)] }, []],
  [
    "IC0620",
    "a route with a new next hop",
    { after: withRoutes, removed: [routeEntry(0)], added: [routeEntry(0)] },
    [],
  ],
  [
    "IC0418",
    "a port on a drained gateway",
    { after: withDrain, added: [GATEWAY] },
    ["error: port lr1-ts1 would become active on drained gateway gw1"],
  ],
  [
    "IC0418",
    "a restored port on a drained gateway",
    { after: withDrain, added: [GATEWAY], isIcOnly: true },
    ["warning: port lr1-ts1"],
  ],
  [
    "IC0307",
    "a policy that was installed",
    { before: withPolicy("tcp"), after: withPolicy(BAD_MATCH) },
    ["error: OVN ignores policy 0"],
  ],
  [
    "IC0307",
    "a policy that was already ignored",
    { before: withPolicy(BAD_MATCH), after: withPolicy(BAD_MATCH) },
    [],
  ],
  ["IC0307", "a new ignored policy", { after: withPolicy(BAD_MATCH) }, []],
  [
    "IC0912",
    "a new trigger of a bug",
    { before: withOldOvn, after: withBug },
    ["warning: ovn-northd is from OVN 23.03.1"],
  ],
  ["IC0912", "an existing trigger of a bug", { before: withBug, after: withBug }, []],
])("%s judges %s", (code, _, input, expected) => {
  const findings = [...(getCheck(code).inChange?.find?.(buildChange(input)) ?? [])];
  expect(findings.map(({ severity, text }) => `${severity}: ${text}`)).toEqual(
    expected.map((part) => expect.stringContaining(part)),
  );
});

test.each([
  ["IC0620", { id: "IC0620:az1", text: "" }, "warn"],
  ["IC0620", { id: "IC0620:az1", text: "", paths: { count: 1 } }, null],
  ["IC0616", { id: "IC0616:kube-ovn/az1", text: "" }, "ignore"],
  ["IC0616", { id: "IC0616:lost/az1", text: "" }, null],
  ["IC0651", { id: "IC0651:ts1", text: "no assertion" }, null],
])("%s excuses %j with %s", (code, finding, verdict) => {
  expect(getCheck(code).inChange?.excuse?.(finding, buildChange({}))).toBe(verdict);
});

const withAssertion = (f: Fixture) => addAssertion(addVms(f), {});
const withPeerAssertion = (f: Fixture) => asPeer(withAssertion(f));

test.each<[string, Scenario, Scenario, string | null]>([
  ["new and about a peer", asPeer, withPeerAssertion, "warn"],
  ["old and about a peer", withPeerAssertion, withPeerAssertion, null],
  ["new and about configured zones", unchanged, withAssertion, null],
])("the excuse for an assertion that is %s", (_, before, after, verdict) => {
  const change = buildChange({ before, after });
  const [text = ""] = evaluateAssertions(change.after).map(describeAssertionResult);
  expect(getCheck("IC0651").inChange?.excuse?.({ id: "", text }, change)).toBe(verdict);
});

const disablePort = setRouterPort(1, "lr1-ts1", { enabled: false });
const withOverlap = setRouterPort(1, "lr1-ts1", { networks: ["169.254.100.1/24", "10.0.1.200/29"] });

test.each<[string, ChangeInput, string[], { errors: string[]; warnings: string[] }]>([
  ["a new error", { after: disablePort }, [], { errors: ["IC0412"], warnings: [] }],
  ["an existing error", { before: disablePort, after: disablePort }, [], { errors: [], warnings: [] }],
  [
    "a new error in a zone that reconnects",
    { after: disablePort },
    ["az1"],
    { errors: [], warnings: ["IC0412"] },
  ],
  [
    "a new warning",
    { after: setRouterPort(1, "lr1-ts1", { options: { "ic-route-deny-learn": "172.16.1.0/12" } }) },
    [],
    { errors: [], warnings: ["IC0507"] },
  ],
  [
    "a new invalid value",
    { after: setZoneOptions(1, { "ic-max-routes": "many" }) },
    [],
    { errors: ["IC0506"], warnings: [] },
  ],
  ["a new address conflict", { after: withOverlap }, [], { errors: ["IC0423"], warnings: [] }],
  [
    "a new overlap of an aggregate that loses no path",
    { after: (f) => aggregateInAz2(f, "10.0.0.0/22") },
    [],
    { errors: [], warnings: ["IC0635"] },
  ],
  ["a controller that stops", { after: (f) => f.stopController("az1") }, [], { errors: [], warnings: [] }],
])("a change that has %s is refused or warned about as listed", async (_, input, recovering, expected) => {
  const change = buildChange(input);
  const { errors, warnings } = await diagnoseChange({
    ...change,
    before: change.current,
    earlier: [],
    paths: null,
    recovering,
  });
  expect({ errors: errors.map(({ code }) => code), warnings: warnings.map(({ code }) => code) }).toEqual(
    expected,
  );
});
