// Tests how the analyses use the records of `gateway ping --watch`.

import { expect, test } from "vitest";
import { applyTunnelMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { compareReachability } from "#analysis/reachability/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { listGateways } from "#analysis/status/gateways";
import { computeStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { buildTopology } from "#analysis/topology/build-topology";
import { listObservedFaults } from "#analysis/trace/index";
import { DRAIN_PRIORITY_KEY, SAVED_PRIORITY_KEY } from "#core/schema/keys/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findDownTunnelWarnings } from "#operations/pipeline/plan/attachment-warnings";
import { DeploymentFixture, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine } from "#test/harness/analysis/fixture-mutations";
import { followChange } from "#test/harness/analysis/loss-agreement";
import { addBfdPeer, addChassis, assign, drain, setEncapType } from "#test/unit/deployment/gateway-mutations";
import { addPolicy } from "../reachability/fixtures.ts";
import { addVms, createDeploymentWithVms, runTrace, summarizeVerdict } from "../trace/fixtures.ts";
import { addAssertion } from "./cases/ports.ts";
import { down, dropByPolicy, NOW, record, up } from "./cases/tunnels.ts";
import { buildTenantFixture, releasePort } from "./tenant-fixture.ts";

const MINUTE_MS = 60_000;
const CUT = record("gw1", [down("gw2")]);

function build(mutations: readonly FixtureMutation[], fixture = createDeploymentWithVms()): DeploymentState {
  return new DeploymentState(combine(...mutations)(fixture).dumps);
}

function listCauses(deployment: DeploymentState): string[] {
  return diagnoseDeployment(deployment).findings.map(({ id, zone }) => `${id} ${zone}`);
}

test.each([
  ["the first end", [CUT]],
  ["the second end", [record("gw2", [down("gw1")])]],
  ["both ends", [CUT, record("gw2", [down("gw1")])]],
])(
  "a tunnel that is down at %s is one finding that fails both zones, and breaks its paths",
  (_, mutations) => {
    const deployment = build(mutations);
    expect(listCauses(deployment)).toEqual(["IC0112:gw1/gw2 null"]);
    expect(computeStatus(deployment)).toMatchObject({
      zones: [{ state: "failed" }, { state: "failed" }],
      paths: { broken: 2, reachable: 0 },
    });
  },
);

test.each([
  ["one end, after the other saw it up", [CUT, record("gw2", [up("gw1")])]],
  ["one end, before the other saw it up", [CUT, record("gw2", [up("gw1", NOW)])]],
])("a tunnel that is down at %s is one finding in the other zone, and breaks its paths", (_, mutations) => {
  const deployment = build(mutations);
  expect(listCauses(deployment)).toEqual(["IC0112:gw1/gw2 az2"]);
  expect(computeStatus(deployment)).toMatchObject({
    zones: [{ state: "healthy" }, { state: "failed" }],
    paths: { broken: 2, reachable: 0 },
  });
});

test.each([
  [
    "is older than eleven minutes",
    [record("gw1", [down("gw2")], { time: NOW - 11 * MINUTE_MS - 1 })],
    "unknown",
  ],
  ["is over a minute ahead", [record("gw1", [down("gw2")], { time: NOW + MINUTE_MS + 1 })], "unknown"],
  [
    "is from a gateway without a port",
    [addChassis("gw3", "registered"), record("gw3", [down("gw2")])],
    "unknown",
  ],
])("a record that %s gives no finding", (_, mutations, state) => {
  expect(computeStatus(build(mutations))).toMatchObject({
    state: "healthy",
    tunnels: [{ gateways: ["gw1", "gw2"], state }],
  });
});

test("the records in database files are ignored", () => {
  const fixture = createDeploymentWithVms();
  CUT(fixture);
  const { dumps } = fixture;
  const zones = dumps.zones.map((zone) => ({ ...zone, sb: { ...zone.sb, file: { lastRecordTime: null } } }));
  expect(listCauses(new DeploymentState({ ...dumps, zones }))).toEqual([]);
});

test("a trace stops at a tunnel that is down, and the ports at its ends are down", () => {
  const fixture = createDeploymentWithVms();
  const deployment = build([CUT], fixture);
  expect(summarizeVerdict(runTrace(fixture.dumps).forward)).toBe("unreachable tunnel-down");
  expect(listGateways(deployment).ports.map(({ state }) => state)).toEqual(["down", "down"]);
});

test.each([
  ["no gateway reaches it", down("gw2"), "IC0112:gw1/gw2/gw3 null"],
  ["another gateway reaches it", up("gw2"), "IC0112:gw1/gw2 null"],
])("a gateway is not blamed for its tunnels to a single zone: %s", (_, entry, cause) => {
  const deployment = build([CUT, record("gw3", [entry])], buildTenantFixture(2, [2]));
  expect(listCauses(deployment)).toEqual([cause]);
  const monitor = followChange(build([], buildTenantFixture(2, [2])), deployment);
  expect(monitor.health.findings.map(({ id, zone }) => `${id} ${zone}`)).toEqual([cause]);
});

test.each<[string, FixtureMutation, string]>([
  [
    "a gateway that does not respond",
    (fixture) => fixture.setLiveness("az2", { gateways: [{ name: "gw2", liveness: UNRESPONSIVE }] }),
    "IC0108",
  ],
  ["different encapsulation types", setEncapType("gw1", "vxlan"), "IC0105"],
])("%s is the only cause of a tunnel that is down", (_, mutate, code) => {
  expect(diagnoseDeployment(build([CUT, mutate])).findings).toMatchObject([{ code, severity: "error" }]);
});

test("a gateway that has lost its tunnel and its hypervisors is one cause", () => {
  const isolated = record("gw2", [down("gw1")], { bfd: { sessions: 1, up: 0 } });
  expect(listCauses(build([CUT, isolated]))).toEqual(["IC0112:gw1/gw2 az2"]);
});

test("a key that is too large according to a record, but not to the rows, leaves the tunnel down", () => {
  expect(listCauses(build([record("gw1", [down("gw2", "key-too-large")])]))).toEqual(["IC0112:gw1/gw2 az1"]);
});

test("the failure of all tunnels between three zones is one finding", () => {
  const encap = { _uuid: "gw3", type: "geneve", ip: "10.255.0.3" };
  const port = { logical_port: "ts1-az3", transit_switch: "ts1", gateway: "gw3", tunnel_key: 3 };
  const fixture = createDeploymentWithVms()
    .add("ic.sb", "Availability_Zone", { name: "az3" })
    .add("ic.sb", "Encap", { ...encap, gateway_name: "gw3" })
    .add("ic.sb", "Gateway", { name: "gw3", availability_zone: "az3", encaps: ["gw3"] })
    .add("ic.sb", "Port_Binding", { ...port, availability_zone: "az3" });
  for (const sb of ["az1.sb", "az2.sb"] as const)
    fixture
      .add(sb, "Encap", { ...encap, chassis_name: "gw3" })
      .add(sb, "Chassis", { name: "gw3", encaps: ["gw3"], other_config: { "is-remote": "true" } });
  const records = [record("gw1", [down("gw2"), down("gw3")]), record("gw2", [down("gw1"), down("gw3")])];
  const { findings } = diagnoseDeployment(build(records, fixture));
  expect(findings.filter(({ code }) => code === "IC0112")).toMatchObject([{ id: "IC0112:gw1/gw2/gw3" }]);
});

test("a mute for a gateway that reaches no hypervisor also applies to its port", () => {
  const deployment = build([record("gw1", [up("gw2")], { bfd: { sessions: 2, up: 0 } })]);
  const mute = { code: "IC0114", row: null, until: null, ids: ["IC0114:gw1"] };
  expect(listGateways(deployment).ports[0]?.state).toBe("down");
  expect(listGateways(applyTunnelMutes(deployment, [mute])).ports[0]?.state).not.toBe("down");
});

const ISOLATED = record("gw1", [up("gw2")], { bfd: { sessions: 2, up: 0 } });

test("the paths through a gateway that reaches no hypervisor are unknown, unless the finding is muted", () => {
  const fixture = createDeploymentWithVms();
  const deployment = build([ISOLATED], fixture);
  expect(diagnoseDeployment(deployment).findings).toMatchObject([{ id: "IC0114:gw1", severity: "error" }]);
  expect(computeStatus(deployment)).toMatchObject({
    // As with a gateway that does not respond, az2 has no path left that can be evaluated.
    zones: [{ state: "failed" }, { state: "unknown" }],
    paths: { reachable: 0, broken: 0, unknown: 2 },
  });
  expect(runTrace(fixture.dumps).verdict).toBe("unknown");
  const mute = { code: "IC0114", row: null, until: null, ids: ["IC0114:gw1"] };
  expect(computeStatus(applyTunnelMutes(deployment, [mute])).paths).toMatchObject({
    reachable: 2,
    unknown: 0,
  });
});

test("a gateway that reaches no hypervisor leaves the paths through other gateways reachable", () => {
  const { paths } = computeStatus(build([ISOLATED], buildTenantFixture(2, [2])));
  expect(paths).toMatchObject({ reachable: 2, unknown: 2 });
});

test("a tunnel that is down breaks its paths, although its gateway also reaches no hypervisor", () => {
  const deployment = build([record("gw1", [down("gw2")], { bfd: { sessions: 2, up: 0 } })]);
  expect(computeStatus(deployment).paths).toMatchObject({ broken: 2, unknown: 0 });
});

test("the monitor remembers a path that a policy closes while its gateway reaches no hypervisor", () => {
  const closed = build([ISOLATED, dropByPolicy("ip4")]);
  const { lostPaths } = followChange(build([ISOLATED]), closed).health;
  expect([...new Set(lostPaths.map(({ grade }) => grade))]).toEqual(["closed"]);
});

/** Gives gw3 the priority that a drain leaves, after it had the highest one. */
const lowerPriority: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw3", {
    external_ids: { [SAVED_PRIORITY_KEY.name]: "20", [DRAIN_PRIORITY_KEY.name]: "8" },
  });

test.each([
  ["a working standby", [], "ovn-icctl gateway drain gw1"],
  ["a drained predecessor", [drain("gw3"), lowerPriority], "ovn-icctl gateway undrain gw3"],
  ["only a drained standby", [drain("gw3")], undefined],
])("a gateway with %s gets the fix that moves its ports, if there is one", (_, mutations, command) => {
  const standby = [addChassis("gw3", "registered"), assign("gw1", "gw3"), addBfdPeer];
  const { findings } = diagnoseDeployment(
    build(
      [...standby, ...mutations, record("gw1", [down("gw2", "no-route")])],
      addVms(new DeploymentFixture()),
    ),
  );
  const fixes = findings.find(({ code }) => code === "IC0112")?.fix;
  expect(fixes?.map(({ argv }) => argv.join(" "))).toEqual([
    ...(command ? ["ovn-icctl gateway ping"] : []),
    "ip route show table all",
    ...(command ? [command] : []),
  ]);
});

test.each([
  ["a working standby", []],
  ["a drained predecessor", [drain("gw3"), lowerPriority]],
])("a gateway with %s is not moved if both ends are suspects", (_, mutations) => {
  const standby = [addChassis("gw3", "registered"), assign("gw1", "gw3"), addBfdPeer];
  const { findings } = diagnoseDeployment(
    build([...standby, ...mutations, CUT], addVms(new DeploymentFixture())),
  );
  const ping = ["ovn-icctl", "gateway", "ping"];
  expect(findings.find(({ code }) => code === "IC0112")?.fix).toMatchObject([
    { zone: "az1", argv: ping },
    { zone: "az2", argv: ping },
  ]);
});

test("the verdict, the trace, the topology and the alert name both zones if both ends are suspects", () => {
  const fixture = createDeploymentWithVms();
  const deployment = build([CUT], fixture);
  const both = /az1.*az2/;
  expect(summarizeStatus(computeStatus(deployment)).text).toMatch(both);
  expect(runTrace(fixture.dumps).forward.paths[0]?.obstacles).toMatchObject([
    { zone: null, text: expect.stringMatching(both) },
  ]);
  expect(buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS)).causes).toMatchObject([
    { zones: ["az1", "az2"] },
  ]);
  expect(followChange(build([]), deployment).health.owners).toEqual([
    { id: "IC0112:gw1/gw2", kind: "zone", name: "az1,az2" },
  ]);
});

test("a mute restores the paths, and the finding still occurs", () => {
  const mute = { code: "IC0112", row: null, until: null, ids: ["IC0112:gw1/gw2"] };
  expect(runChecks(applyTunnelMutes(build([CUT]), [mute]), DOCTOR_CHECKS)).toMatchObject({
    findings: [{ id: "IC0112:gw1/gw2" }],
    paths: { broken: 0, reachable: 2 },
  });
});

test.each([
  ["a tunnel that is down", "IC0112", CUT],
  ["a gateway that reaches no hypervisor", "IC0114", ISOLATED],
])("assertions, baselines and the monitor's memory ignore %s", (_, code, fault) => {
  const assert: FixtureMutation = (fixture) => addAssertion(fixture, {});
  const [baseline, deployment] = [build([assert]), build([assert, fault])];
  expect(runChecks(deployment, DOCTOR_CHECKS, { baseline })).toMatchObject({
    findings: [{ code }],
    assertions: runChecks(baseline, DOCTOR_CHECKS).assertions,
    losses: { closed: 0, removed: 0, unknown: 0 },
  });
  expect(compareReachability(baseline, deployment)).toEqual([]);
  expect(followChange(baseline, deployment).health.lostPaths).toEqual([]);
});

test("the monitor remembers a path that a policy closes while its tunnel is down", () => {
  const close: FixtureMutation = (fixture) => addPolicy(fixture, { match: "ip4", action: "drop" });
  expect(followChange(build([]), build([CUT]), build([CUT, close])).health.lostPaths).not.toEqual([]);
});

test.each([up("gw2"), down("gw2")])(
  "a renewed record of a tunnel that is $state is not evaluated",
  (entry) => {
    const at = (time: number) => build([record("gw1", [entry], { time })], buildTenantFixture(5));
    const first = at(NOW - 5 * MINUTE_MS);
    expect(followChange(first, at(NOW)).evaluations).toBe(followChange(first, first).evaluations);
  },
);

test("a change gets a warning only if it starts to use a tunnel that is down", () => {
  const [before, after] = [
    build([CUT], releasePort(buildTenantFixture(2), 2)),
    build([CUT], buildTenantFixture(2)),
  ];
  expect(findDownTunnelWarnings(before, after)).toEqual([
    { zone: null, text: "the change uses the tunnel between gateways gw1 and gw2, which is down" },
  ]);
  expect(findDownTunnelWarnings(after, after)).toEqual([]);
});

test.each([
  [["nb"], null],
  [["nb", "sb"], "az2"],
] as const)(
  "if %j of the far zone cannot be read, the suspect of a tunnel that is down is %s",
  (unread, suspect) => {
    const { dumps } = combine(CUT)(createDeploymentWithVms());
    const failures = Object.fromEntries(
      unread.map((database) => [
        database,
        { database, remote: "unix:az2", kind: "unreachable" as const, reason: "no server" },
      ]),
    );
    const zones = dumps.zones.map((zone, i) => (i === 1 ? { ...zone, ...failures } : zone));
    expect(listObservedFaults(new DeploymentState({ ...dumps, zones }))).toMatchObject([
      { kind: "tunnel-down", zone: suspect },
    ]);
  },
);
