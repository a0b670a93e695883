// Tests that a missing reply does not count if the configuration drops the probes of `gateway ping --watch`.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { listGateways } from "#analysis/status/gateways";
import { computeStatus } from "#analysis/status/status";
import { listObservedFaults, listObservedTunnels, omitObservedFaults } from "#analysis/trace/index";
import { summarizeUntested } from "#commands/icctl/format/coverage";
import { areAllTested } from "#deployment/gateways/tunnel-observations";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { down, dropByPolicy, dropReplies, record, up } from "../doctor/cases/tunnels.ts";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import { Follower, TIMEOUT_MS } from "../monitoring/follower.ts";
import { createDeploymentWithVms, runTrace } from "./fixtures.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

const NO_REPLY = record("gw1", [down("gw2")]);

function build(mutations: readonly FixtureMutation[], fixture = createDeploymentWithVms()): DeploymentState {
  for (const mutate of mutations) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

function dropByAcl(nb: "az1.nb" | "az2.nb", direction: string, match: string): FixtureMutation {
  return (fixture) =>
    fixture
      .add(nb, "ACL", { _uuid: "acl", priority: 1, action: "drop", direction, match })
      .set(nb, "Logical_Switch", "ts1", { acls: ["acl"] });
}

function disablePort(n: 1 | 2): FixtureMutation {
  return (fixture) =>
    fixture.set(`az${n}.nb`, "Logical_Router_Port", getTenantNames(1, n).port, { enabled: false });
}

function listStates(deployment: DeploymentState): string[] {
  return listObservedTunnels(deployment).map(({ state }) => state);
}

test.each<[string, string, FixtureMutation]>([
  ["a policy for the replies", "unknown", dropReplies()],
  ["a disabled remote router port", "unknown", disablePort(2)],
  ["a remote ACL for the requests", "unknown", dropByAcl("az2.nb", "to-lport", "icmp4.type == 8")],
  ["a remote ACL for the replies", "unknown", dropByAcl("az2.nb", "from-lport", "icmp4.type == 0")],
  ["a local ACL for the requests", "unknown", dropByAcl("az1.nb", "from-lport", "icmp4.type == 8")],
  ["a local ACL for the replies", "down", dropByAcl("az1.nb", "to-lport", "icmp4.type == 0")],
  ["a disabled local router port", "down", disablePort(1)],
  ["a policy for other traffic", "down", dropByPolicy("ip4.src == 10.0.2.0/24")],
  ["a policy that cannot be evaluated", "down", dropByPolicy("ip.ttl == 7")],
  [
    "a gateway that does not respond",
    "down",
    (fixture) => fixture.setLiveness("az2", { gateways: [{ name: "gw2", liveness: UNRESPONSIVE }] }),
  ],
])("with %s, a missing reply leaves the tunnel %s", (_, state, mutate) => {
  expect(listStates(build([NO_REPLY, mutate]))).toEqual([state]);
});

test.each([
  ["up", up("gw1")],
  ["down", down("gw1")],
])("the other end decides that the tunnel is %s if only one end's probes are dropped", (state, entry) => {
  const mutations = [NO_REPLY, record("gw2", [entry]), dropByPolicy("icmp4.type == 0")];
  expect(listObservedTunnels(build(mutations))).toMatchObject([
    { state, reports: [{ gateway: "gw1" }], dismissed: [{ gateway: "gw2" }] },
  ]);
});

/** Adds a port of a third gateway to IC-SB. */
function addThirdPort(address: string, transit_switch = "ts1"): FixtureMutation {
  const port = { logical_port: "third", availability_zone: "az2", tunnel_key: 9, transit_switch, address };
  return (fixture) => fixture.add("ic.sb", "Port_Binding", port);
}

test.each([
  ["the source address", "unknown", addThirdPort("02:00:00:00:00:09 169.254.100.1/24")],
  ["the destination address", "unknown", addThirdPort("02:00:00:00:00:09 169.254.100.2/24")],
  ["the source MAC", "unknown", addThirdPort("aa:aa:aa:aa:aa:01 169.254.100.9/24")],
  ["its own address", "down", addThirdPort("02:00:00:00:00:09 169.254.100.9/24")],
  ["the source address on another switch", "down", addThirdPort("02:00:00:00:00:09 169.254.100.1/24", "ts9")],
])(
  "if a third port has %s, a missing reply from a zone or a peer leaves the tunnel %s",
  (_, state, mutate) => {
    const fixture = createDeploymentWithVms();
    const deployment = build([NO_REPLY, mutate], fixture);
    const { dumps } = fixture;
    const withPeer = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
    expect([deployment, withPeer].flatMap(listStates)).toEqual([state, state]);
    expect(listObservedFaults(deployment)).toHaveLength(state === "down" ? 1 : 0);
  },
);

test("a duplicate address is found in the zones if IC-SB is unreadable", () => {
  const fixture = createDeploymentWithVms();
  build([NO_REPLY, setRouterPort(2, "lr2-ts1", { networks: ["169.254.100.1/24"] })], fixture);
  const deployment = new DeploymentState({ ...fixture.dumps, icSb: buildUnreachable("icSb") });
  expect(listStates(deployment.withOptionalIc())).toEqual(["unknown"]);
});

test("a missing reply counts if only one tenant's probes have a duplicate address", () => {
  const duplicate = addThirdPort("02:00:00:00:00:09 169.254.100.1/24");
  expect(listStates(build([NO_REPLY, duplicate], buildTenantFixture(2)))).toEqual(["down"]);
});

test("a cause on the gateway's host counts although the probes are dropped", () => {
  expect(listStates(build([record("gw1", [down("gw2", "no-route")]), dropReplies()]))).toEqual(["down"]);
});

test("a missing reply counts if the zone that drops the probes is a peer", () => {
  const fixture = createDeploymentWithVms();
  build([NO_REPLY, dropReplies()], fixture);
  const { dumps } = fixture;
  expect(listStates(new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) }))).toEqual(["down"]);
});

test("dropped probes give a warning, and break neither a path nor a port", () => {
  const fixture = createDeploymentWithVms();
  const deployment = build([NO_REPLY, dropReplies()], fixture);
  expect(diagnoseDeployment(deployment).findings).toMatchObject([{ code: "IC0115", severity: "warning" }]);
  expect(computeStatus(deployment)).toMatchObject({ state: "healthy", tunnels: [{ state: "unknown" }] });
  expect(runTrace(fixture.dumps).verdict).toBe("reachable");
  expect(listGateways(deployment).ports.map(({ state }) => state)).not.toContain("down");
});

test.each([
  ["a policy", "az2", "icmp4.type == 0", dropByPolicy("icmp4.type == 0")],
  ["a local ACL", "az1", "icmp4.type == 8", dropByAcl("az1.nb", "from-lport", "icmp4.type == 8")],
])("a tunnel that %s leaves tested from one end is named, and so is the rule", (_, zone, match, mutate) => {
  const deployment = build([NO_REPLY, record("gw2", [up("gw1")]), mutate]);
  expect(diagnoseDeployment(deployment).findings).toMatchObject([
    { id: "IC0115:gw1/gw2", severity: "warning", zone, text: expect.stringContaining(match) },
  ]);
  const { state, tunnels, transits } = computeStatus(deployment);
  expect({ state, tunnels, transits }).toMatchObject({
    state: "healthy",
    tunnels: [{ state: "up", dropsProbes: true }],
    transits: [{ state: "healthy" }],
  });
  expect(summarizeUntested({ peers: [], zones: [], tunnels })).toEqual([expect.stringContaining("gw1/gw2")]);
  expect([areAllTested(tunnels), areAllTested(listObservedTunnels(deployment))]).toEqual([false, false]);
});

test("a rule that drops only the probes from the second gateway gives the warning too", () => {
  const rule = dropByAcl("az2.nb", "from-lport", "icmp4.type == 8");
  const deployment = build([record("gw1", [up("gw2")]), record("gw2", [down("gw1")]), rule]);
  expect(diagnoseDeployment(deployment).findings).toMatchObject([{ id: "IC0115:gw1/gw2", zone: "az2" }]);
  expect(listObservedFaults(deployment)).toMatchObject([{ suspects: [{ zone: "az1", gateway: "gw1" }] }]);
});

test("dropped probes add no warning to a tunnel that the other end has recorded as down", () => {
  const { findings } = diagnoseDeployment(build([NO_REPLY, record("gw2", [down("gw1")]), dropReplies()]));
  expect(findings.map(({ code }) => code)).toEqual(["IC0112"]);
});

test("a disabled port is the only finding, although it leaves the probes unanswered", () => {
  const { findings } = diagnoseDeployment(build([NO_REPLY, disablePort(2)]));
  expect(findings.map(({ code, zone }) => `${code} ${zone}`)).toEqual(["IC0412 az2"]);
});

test.each([
  ["the first tenant", "down", [1]],
  ["the second tenant", "down", [2]],
  ["both tenants", "unknown", [1, 2]],
])("dropping the probes of %s leaves their tunnel %s", (_, state, tenants) => {
  const mutations = [NO_REPLY, ...tenants.map((tenant) => dropReplies(tenant))];
  expect(listStates(build(mutations, buildTenantFixture(2)))).toEqual([state]);
});

test("a pair of ports on another gateway does not make a missing reply count", () => {
  const deployment = build([NO_REPLY, dropReplies()], buildTenantFixture(2, [2]));
  expect(listStates(deployment)).toEqual(["unknown", "unknown"]);
});

test.each([
  [1, "unknown"],
  [2, "down"],
])(
  "a read of one of %i transit switches, whose probes are dropped, shows the tunnel as %s",
  (count, state) => {
    const deployment = build([NO_REPLY, dropReplies()], buildTenantFixture(count));
    expect(listStates(selectDomains(deployment, { switches: ["ts1"] }))).toEqual([state]);
  },
);

test("a dismissed entry does not return in a selection from a state without observed faults", () => {
  const deployment = build([NO_REPLY, dropReplies(1), dropReplies(2)], buildTenantFixture(2));
  expect(listObservedFaults(selectDomains(omitObservedFaults(deployment), { switches: ["ts1"] }))).toEqual(
    [],
  );
});

test("an entry that is dismissed without a warning does not return in a state with fewer zones", () => {
  const deployment = build([NO_REPLY, disablePort(2)]);
  const listInAz1 = ({ dumps, rows }: DeploymentState) =>
    listObservedFaults(
      new DeploymentState(
        { ...dumps, zones: dumps.zones.slice(0, 1) },
        { ...rows, zones: rows.zones.slice(0, 1) },
      ),
    );
  expect(listObservedFaults(deployment)).toEqual([]);
  expect(listInAz1(deployment)).toMatchObject([{ kind: "tunnel-down" }]);
  const omitted = omitObservedFaults(deployment);
  expect(listInAz1(omitted)).toEqual([]);
  expect(omitObservedFaults(omitted)).toBe(omitted);
});

test("a monitor dismisses an entry in all shards and selections, until one tenant's probes pass", () => {
  const drop = (...tenants: number[]) =>
    build([NO_REPLY, ...tenants.map((tenant) => dropReplies(tenant))], buildTenantFixture(6));
  const follower = new Follower(drop(1, 2, 3, 4, 5, 6)).advance(TIMEOUT_MS);
  const { deployment, diagnosis } = buildMonitorDiagnosis(follower.report, { switches: ["ts1"] });
  expect(follower.incremental.health.findings).toMatchObject([{ code: "IC0115" }]);
  expect(diagnosis.findings).toMatchObject([{ code: "IC0115" }]);
  expect(diagnosis.paths).toMatchObject({ broken: 0, reachable: 2 });
  expect(listStates(deployment)).toEqual(["unknown"]);

  follower.change(drop(1, 2, 3, 4, 5)).advance(TIMEOUT_MS);
  expect(follower.incremental.health.findings).toMatchObject([{ code: "IC0112" }]);
  expect(buildMonitorDiagnosis(follower.report).diagnosis.paths).toMatchObject({ reachable: 0 });
});
