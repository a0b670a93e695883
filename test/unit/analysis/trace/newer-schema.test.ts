/** Tests the results for the columns and values of a schema that is newer than all known releases. */

import type { JsonValue } from "ovsdb-client-ts";
import { expect, onTestFinished, test, vi } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { evaluateAssertions } from "#analysis/reachability/assertions/assertions";
import {
  analyzeReachability,
  compareReachability,
  listTracedPaths,
  traceTraffic,
} from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { redactBundle } from "#deployment/state/redact";
import { planChange } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addNb,
  addPolicies,
  addRoutes,
  combine,
  setNb,
  setRelease,
  setRouter,
  setSb,
  setSwitchPort,
} from "#test/harness/analysis/fixture-mutations";
import type { Target } from "#test/harness/analysis/newer-schema";
import { addColumn, OPTIONAL_FLAG } from "#test/harness/analysis/newer-schema";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { addAssertion } from "../doctor/cases/ports.ts";
import { Follower, TIMEOUT_MS } from "../monitoring/follower.ts";
import { createDeploymentWithVms } from "./fixtures.ts";

function buildDumps(
  changes: readonly FixtureMutation[],
  target: Target | null,
  options?: Parameters<typeof addColumn>[2],
): DeploymentDumps {
  const { dumps } = combine(...changes)(createDeploymentWithVms());
  return target === null ? dumps : addColumn(dumps, target, options);
}

const extend = (...args: Parameters<typeof buildDumps>) => new DeploymentState(buildDumps(...args));
const traceVms = (state: DeploymentState) => traceTraffic(state, { source: "vm1", target: "vm2" }).verdict;
const listVerdicts = (state: DeploymentState) =>
  analyzeReachability(state).groups.map(({ verdict }) => verdict);
const listCodes = (state: DeploymentState) =>
  runChecks(state, DOCTOR_CHECKS).findings.map(({ code }) => code);
const addAcl = (action: string, match: string): FixtureMutation[] => [
  addNb(1, "ACL", { _uuid: "acl", direction: "from-lport", priority: 1, action, match }),
  setNb(1, "Logical_Switch", "ls1", { acls: ["acl"] }),
];
const DISCARD = addRoutes(
  1,
  { ip_prefix: "10.0.2.0/25", nexthop: "discard" },
  { ip_prefix: "10.0.2.128/25", nexthop: "discard" },
);
const DROP_POLICY = addPolicies(1, { match: "ip4", action: "drop" });
const DISABLE = setRouter(1, { enabled: false });

test.each<[Target, ...FixtureMutation[]]>([
  ["nb.NB_Global"],
  ["nb.Logical_Switch ts1"],
  ["nb.Logical_Switch_Port ts1-az2"],
  ["nb.Logical_Router"],
  ["nb.Logical_Router_Port lr1-ls1"],
  ["nb.Logical_Router_Static_Route"],
  ["nb.Gateway_Chassis"],
  ["nb.Logical_Router_Policy", addPolicies(1, { match: "ip4", action: "allow" })],
  ["nb.ACL", ...addAcl("allow", "ip4")],
  ["nb.ACL", ...addAcl("pass", "ip4")],
  ["nb.Address_Set", addNb(1, "Address_Set", { name: "set" }), ...addAcl("allow", "ip4.src == $set")],
  ["sb.Port_Binding cr-lr1-ts1"],
  ["sb.Datapath_Binding"],
  ["sb.Chassis host1"],
  ["sb.Encap 10.255.0.1"],
])("a new column of %s makes a working path unknown (case %#)", (target, ...changes) => {
  const state = extend(changes, target);
  expect(traceVms(extend(changes, null))).toBe("reachable");
  expect(traceVms(state)).toBe("unknown");
  expect(listVerdicts(state)).toContain("unknown");
  expect(listCodes(state).filter((code) => code === "IC0915")).toHaveLength(1);
});

test.each<[string, JsonValue, JsonValue]>([
  ["future", OPTIONAL_FLAG, ["set", []]],
  ["future", "boolean", false],
  ["future", "integer", 0],
  ["future", "string", ""],
  ["future", { key: "string", value: "string", min: 0, max: "unlimited" }, ["map", []]],
  ["copp", "string", "a known column without effect"],
])("column %s of type %j has no effect with the value %j", (column, type, value) => {
  const state = extend([], "nb.Logical_Router", { column, type, value });
  expect([traceVms(state), listCodes(state)]).toEqual(["reachable", []]);
});

test("a new column affects only the paths that use its row", () => {
  const policies = addPolicies(
    1,
    { priority: 2, match: "ip4.dst == 10.0.2.0/25", action: "allow" },
    { priority: 1, match: "ip4.dst == 10.0.2.128/25", action: "allow" },
  );
  const state = extend([policies], "nb.Logical_Router_Policy 10.0.2.128");
  expect(traceVms(state)).toBe("reachable");
  expect(listVerdicts(state)).toContain("unknown");
  const unused = extend(
    [addRoutes(1, { ip_prefix: "10.9.0.0/24", nexthop: "discard" })],
    "nb.Logical_Router_Static_Route 10.9.0.0",
  );
  expect(listVerdicts(unused)).not.toContain("unknown");
});

test("a fault and a lost path are found despite a new column", () => {
  const [before, after] = [extend([], "nb.NB_Global"), extend([DISABLE], "nb.NB_Global")];
  expect(traceVms(after)).toBe("unreachable");
  expect(listVerdicts(after)).toEqual(listVerdicts(extend([DISABLE], null)));
  const summarize = (old: DeploymentState, now: DeploymentState) =>
    compareReachability(old, now).map(({ effect, grade }) => `${effect} ${grade}`);
  expect(summarize(before, after)).toEqual(summarize(extend([], null), extend([DISABLE], null)));
  expect(compareReachability(after, before).map((change) => change.after)).toEqual(["unknown", "unknown"]);
});

test.each<[string, string, Target, string, ...FixtureMutation[]]>([
  ["unreachable", "satisfied", "nb.Logical_Router", "unknown", DISCARD],
  ["unreachable", "satisfied", "nb.Logical_Router_Static_Route 10.0.2.128", "unknown", DISCARD],
  ["unreachable", "satisfied", "nb.Logical_Router_Policy", "unknown", DROP_POLICY],
  ["unreachable", "satisfied", "nb.ACL", "unknown", ...addAcl("drop", "ip4")],
  ["unreachable", "satisfied", "nb.Logical_Switch_Port vm1", "unknown", ...addAcl("drop", "ip4")],
  ["unreachable", "satisfied", "nb.Logical_Switch ts1", "satisfied", DROP_POLICY],
  ["unreachable", "violated", "nb.Logical_Router", "violated"],
  ["reachable", "satisfied", "nb.Logical_Router", "unknown"],
  ["reachable", "violated", "nb.Logical_Router", "violated", DROP_POLICY],
])(
  "an assertion %s that is %s, with a new column of %s, is %s",
  (expected, plain, target, extended, ...changes) => {
    const assert: FixtureMutation = (fixture) => addAssertion(fixture, { expect: expected });
    const states = [null, target].map(
      (own) => evaluateAssertions(extend([...changes, assert], own))[0]?.state,
    );
    expect(states).toEqual([plain, extended]);
  },
);

const assertPath =
  (expected: string): FixtureMutation =>
  (fixture) =>
    addAssertion(fixture, { expect: expected });
const ISOLATED = [assertPath("unreachable"), addPolicies(2, { match: "ip4", action: "drop" })];
const ROUTE_TO_VM = addRoutes(1, { ip_prefix: "10.0.2.0/25", nexthop: "10.0.1.10" });

test.each<[string, string, FixtureMutation[], FixtureMutation]>([
  ["loses a proof of isolation", "IC0654", ISOLATED, ROUTE_TO_VM],
  ["violates a required assertion", "IC0651", [assertPath("reachable")], DROP_POLICY],
  ["breaks a working path", "IC0412", [], DISABLE],
])("a plan that %s is refused with %s despite a new column", async (_, code, initial, change) => {
  const listErrors = async (target: Target | null) => {
    const edits = listEditsBetween(extend(initial, null), extend([...initial, change], null));
    const { errors } = await planChange(extend(initial, target), { edits });
    return errors.map((error) => error.code);
  };
  const plain = await listErrors(null);
  expect(plain).toContain(code);
  expect(await listErrors("nb.NB_Global")).toEqual(plain);
});

test("a plan that keeps a proof of isolation is not refused because of a new column", async () => {
  const unrelated = addRoutes(1, { ip_prefix: "10.9.0.0/24", nexthop: "discard" });
  const edits = listEditsBetween(extend(ISOLATED, null), extend([...ISOLATED, unrelated], null));
  expect((await planChange(extend(ISOLATED, "nb.NB_Global"), { edits })).errors).toEqual([]);
});

test.each([
  ["both zones", 2],
  ["a zone and a peer", 1],
])("a baseline and the monitor report a closed path despite a new column, with %s", (_, zoneCount) => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const listLosses = (target: Target | null) => {
    const build = (...changes: FixtureMutation[]) => {
      const dumps = buildDumps(changes, target);
      return new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zoneCount) });
    };
    const [baseline, closed] = [build(), build(DROP_POLICY)];
    const direct = runChecks(closed, DOCTOR_CHECKS, { baseline }).findings;
    const monitored = new Follower(baseline).change(closed).advance(TIMEOUT_MS).report.health.findings;
    return [direct, monitored].map((findings) =>
      findings.flatMap(({ code, severity, grade }) =>
        code === "IC0915" ? [] : `${code} ${severity} ${grade}`,
      ),
    );
  };
  const plain = listLosses(null);
  for (const findings of plain) expect(findings).toContain("IC0655 error closed");
  expect(listLosses("nb.NB_Global")).toEqual(plain);
});

test("the reports do not publish the results that ignore a new column", () => {
  const state = extend([assertPath("reachable")], "nb.NB_Global");
  const reports = [runChecks(state, DOCTOR_CHECKS), computeStatus(state)];
  expect(JSON.stringify(reports)).not.toMatch(/"(simulated|unknownColumn)":/);
});

test("the evidence for findings ignores a new column", () => {
  const narrow = addPolicies(1, { match: "tcp.dst == 23", action: "drop" });
  const list = (target: Target | null) =>
    listTracedPaths(extend([narrow], target)).map(({ verdict }) => verdict);
  expect(listVerdicts(extend([narrow], "nb.NB_Global"))).toContain("unknown");
  expect(list("nb.NB_Global")).toEqual(list(null));
});

const NAT = addNb(1, "NAT", {
  _uuid: "nat",
  type: "snat",
  external_ip: "172.16.0.1",
  logical_ip: "10.9.0.0/24",
});
const LOAD_BALANCER = addNb(1, "Load_Balancer", { name: "lb", vips: { "172.16.0.1:80": "10.0.1.9:80" } });

test.each<[Target, string, ...FixtureMutation[]]>([
  ["nb.Logical_Router_Policy", "action", addPolicies(1, { match: "ip4", action: "allow" })],
  ["nb.ACL", "action", ...addAcl("allow", "ip4")],
  ["nb.ACL", "direction", ...addAcl("allow", "ip4")],
  ["nb.NAT", "type", NAT, setRouter(1, { nat: ["nat"] })],
  ["nb.Logical_Router_Static_Route 10.0.2.1", "policy"],
  ["nb.Load_Balancer", "protocol", LOAD_BALANCER, setRouter(1, { load_balancer: ["lb"] })],
  ["nb.Logical_Switch_Port vm1", "type"],
])("a new value in %s, column %s, is neither a delivery nor an isolation", (target, column, ...changes) => {
  const type =
    column === "type" && target.includes("Port") ? "string" : { key: { type: "string", enum: "new" } };
  const build = (...more: FixtureMutation[]) =>
    extend([...changes, ...more], target, { column, type, value: "new" });
  expect(traceVms(extend(changes, null))).toBe("reachable");
  expect(traceVms(build())).toBe("unknown");
  const isolate = combine(addPolicies(2, { match: "ip4", action: "drop" }), (fixture) =>
    addAssertion(fixture, { expect: "unreachable" }),
  );
  expect(evaluateAssertions(extend([...changes, isolate], null))[0]?.state).toBe("satisfied");
  expect(evaluateAssertions(build(isolate))[0]?.state).toBe("unknown");
});

test.each<[string, string, FixtureMutation]>([
  [
    "route origin",
    "reachable",
    addRoutes(1, { ip_prefix: "10.0.2.0/26", nexthop: "169.254.100.2", options: { origin: "new" } }),
  ],
  ["type of a router's switch port", "unreachable", setSwitchPort(1, "ts1-az1", { type: "new" })],
])("a new %s is %s in a known release, and unknown in a newer one", (_, known, change) => {
  expect(traceVms(extend([change], null))).toBe(known);
  expect(traceVms(extend([setRelease(1, "27.09.0")], null))).toBe("reachable");
  expect(traceVms(extend([change, setRelease(1, "27.09.0")], null))).toBe("unknown");
});

test.each([
  ["dscp", "reachable"],
  ["new", "unknown"],
])("with a new key in the schema of a map, a QoS rule with the action %s is %s", (action, verdict) => {
  const rule = [
    addNb(1, "QoS", { _uuid: "qos", direction: "from-lport", match: "ip4" }),
    setNb(1, "Logical_Switch", "ls1", { qos_rules: ["qos"] }),
  ];
  const key = { type: "string", enum: ["set", ["dscp", "mark", "new"]] };
  const type = { key, value: "integer", min: 0, max: "unlimited" };
  const state = extend(rule, "nb.QoS", { column: "action", type, value: ["map", [[action, 1]]] });
  expect(traceVms(state)).toBe(verdict);
});

test("a tunnel of a new type is unknown, and not missing", () => {
  const setType = (n: 1 | 2) => ["gw1", "gw2"].map((name) => setSb(n, "Encap", name, { type: "vxlan" }));
  const text = JSON.stringify(buildDumps([...setType(1), ...setType(2)], null));
  expect(traceVms(new DeploymentState(JSON.parse(text.replaceAll('"vxlan"', '"new"'))))).toBe("unknown");
});

test.each<[JsonValue, JsonValue, string]>([
  ["integer", 4711, "unknown"],
  ["integer", 0, "reachable"],
  [{ key: "string", min: 0, max: "unlimited" }, ["set", ["4711", "x4711"]], "unknown"],
])("a support bundle hides a new secret column of type %j with the value %j", (type, value, verdict) => {
  const dumps = buildDumps([], "nb.Logical_Router", { column: "password", type, value });
  const redacted = redactBundle({ dumps, reports: new Map() }).dumps;
  expect(JSON.stringify(redacted.zones[0]?.nb)).not.toMatch(/\b4711\b/);
  expect(traceVms(new DeploymentState(redacted))).toBe(verdict);
});
