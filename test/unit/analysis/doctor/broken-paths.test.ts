// Tests how the verdicts of the reachability analysis become findings, and how they change other findings.
import { expect, test } from "vitest";
import { checkRows } from "#analysis/doctor/diagnose-change";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { FAULT_CATALOG } from "#analysis/faults/catalog";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addAcl, addPolicy, LEARNED_ROUTE, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const buildDeployment = (mutate: ChainedMutation) =>
  new DeploymentState(mutate(createDeploymentWithVms()).dumps);
const diagnose = (mutate: ChainedMutation) => runChecks(buildDeployment(mutate), DOCTOR_CHECKS);

const takeBfdDown: ChainedMutation = (fixture) =>
  fixture
    .add("az1.nb", "BFD", { _uuid: "bfd", logical_port: "lr1-ts1", dst_ip: "169.254.100.2", status: "down" })
    .set("az1.nb", "Logical_Router_Static_Route", LEARNED_ROUTE, { bfd: "bfd" });

const disableTransitPort: ChainedMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false });

const useIpv6Tunnel: ChainedMutation = (fixture) => {
  for (const database of ["az1.sb", "az2.sb", "ic.sb"] as const)
    fixture.set(database, "Encap", "gw2", { ip: "2001:db8::2" });
  return fixture;
};

const addDeadRoute: ChainedMutation = (fixture) =>
  setRoutes(fixture, "keep", { ip_prefix: "10.9.0.0/24", nexthop: "169.254.100.9" }).set(
    "az1.nb",
    "Logical_Router_Port",
    "lr1-ts1",
    { options: { "ic-route-deny-adv": "10.9.0.0/24" } },
  );

const stopGateway: ChainedMutation = (fixture) =>
  fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: UNRESPONSIVE }] });

test.each<[string, string[], ChainedMutation]>([
  ["no fault", [], (fixture) => fixture],
  ["an ACL that blocks a path", [], (fixture) => addAcl(fixture, "ip4")],
  ["a learned route whose BFD session is down", ["error broken-path"], takeBfdDown],
  ["tunnel addresses of different families", ["error broken-path"], useIpv6Tunnel],
  ["a disabled transit port", ["error port-disabled"], disableTransitPort],
  ["a route that is on its way", ["warning zone-out-of-date"], (fixture) => setRoutes(fixture, "drop")],
  [
    "a route that waits for a stopped controller",
    ["error controller-not-running", "warning zone-out-of-date"],
    (fixture) => setRoutes(fixture, "drop").setLiveness("az1", { controller: STOPPED }),
  ],
  [
    "a policy that reroutes a remote network to a missing host",
    ["error route-overridden"],
    (fixture) =>
      addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops: ["10.0.1.99"] }),
  ],
  ["a missing next hop that no path uses", ["warning nexthop-unreachable"], addDeadRoute],
  [
    "an unused missing next hop next to another fault",
    ["error port-disabled", "warning nexthop-unreachable"],
    (fixture) => addDeadRoute(fixture).set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false }),
  ],
  [
    "a missing next hop while the paths are unknown",
    ["error gateway-not-responding", "error nexthop-unreachable"],
    (fixture) => stopGateway(addDeadRoute(fixture)),
  ],
])("%s is reported as %j", (_, expected, mutate) => {
  expect(diagnose(mutate).findings.map(({ severity, name }) => `${severity} ${name}`)).toEqual(expected);
});

test("a broken path that no check explains fails the zone, with the obstacle and the trace command", () => {
  const { zones, paths } = computeStatus(buildDeployment(takeBfdDown));
  expect(paths).toMatchObject({ broken: 2, reachable: 0 });
  expect(zones.map(({ state }) => state)).toEqual(["failed", "healthy"]);
  expect(zones[0]?.text).toMatch(/^router lr1 ignores its route .*BFD/);
  const [finding] = diagnose(takeBfdDown).findings;
  expect(finding?.paths).toMatchObject({ count: 2, zones: ["az1", "az2"], transits: ["ts1"] });
  expect(finding?.paths?.trace.join(" ")).toMatch(/^az1\/10\.0\.1\.\d+%lr1 az2\//);
});

test("a transit switch port that has lost the type router disconnects its router", () => {
  const { findings } = diagnose((fixture) =>
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { type: "" }),
  );
  expect(findings).toContainEqual(expect.objectContaining({ name: "zone-without-port", severity: "error" }));
});

test("a gateway with another address family is the subject of the tunnel fault in both directions", () => {
  expect(diagnose(useIpv6Tunnel).findings).toMatchObject([
    { zone: "az2", rows: [{ name: "gw2" }], paths: { count: 2 } },
  ]);
});

test.each([
  ["a disabled port", disableTransitPort],
  ["a missing next hop that no path uses", addDeadRoute],
])("selecting a check does not change the finding for %s", (_, mutate) => {
  const { findings } = diagnose(mutate);
  const select = (isOwn: boolean) =>
    DOCTOR_CHECKS.filter(({ code }) => (code === findings[0]?.code) === isOwn);
  expect(runChecks(buildDeployment(mutate), select(true)).findings).toEqual(findings);
  expect(runChecks(buildDeployment(mutate), select(false)).findings).toEqual([]);
});

test("a port on a chassis that is no longer a gateway has the paths of both directions", () => {
  const { findings } = diagnose((fixture) =>
    fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } }),
  );
  expect(findings.filter(({ paths }) => paths)).toMatchObject([{ code: "IC0405", paths: { count: 2 } }]);
});

test("a port with an empty route table has the paths that lack a route", () => {
  const { findings } = diagnose((fixture) =>
    setRoutes(fixture, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" })
      .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } })
      .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "23.03.1-20.27.0-70.6" } }),
  );
  expect(findings.filter(({ paths }) => paths)).toMatchObject([{ code: "IC0617", paths: { count: 2 } }]);
});

test("a mute for the row of a broken path hides the finding, but not the count", () => {
  const mute = {
    code: "IC0650",
    row: LEARNED_ROUTE,
    until: null,
    ids: diagnose(takeBfdDown).findings.map(({ id }) => id),
  };
  const { diagnosis } = applyMutes(diagnose(takeBfdDown), [mute], new Date());
  expect(diagnosis).toMatchObject({ findings: [], paths: { broken: 2 } });
});

test("unknown paths are counted, but are not a finding", () => {
  const { findings, paths } = diagnose(stopGateway);
  expect(findings.map(({ name }) => name)).toEqual(["gateway-not-responding"]);
  expect(paths).toMatchObject({ unknown: 2, reachable: 0 });
});

test("the paths between the zones are evaluated while IC-SB is unreachable", () => {
  const deployment = new DeploymentState({
    ...createDeploymentWithVms().dumps,
    icSb: buildUnreachable("icSb"),
  });
  const { paths, skipped } = runChecks(deployment, DOCTOR_CHECKS);
  expect(paths).toMatchObject({ reachable: 2, unknown: 0 });
  expect(skipped.flatMap(({ checks }) => checks)).not.toContain("IC0650");
});

test("the checks that verify a change do not report paths", () => {
  expect(checkRows(buildDeployment(takeBfdDown))).toEqual([]);
});

test("every code in the fault catalog belongs to a check", () => {
  expect(DOCTOR_CHECKS.map(({ code }) => code)).toEqual(
    expect.arrayContaining(
      Object.values(FAULT_CATALOG).flatMap((entry) => ("code" in entry ? entry.code : [])),
    ),
  );
});
