/** Tests that `gateway list`, `gateway drain` and `doctor` agree about ports that cannot fail over. */
import { assert, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listGateways } from "#analysis/status/gateways";
import { listActivePorts } from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findDrainErrors } from "#operations/gateway/drain-checks";
import { UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addLeafSwitch } from "../analysis/doctor/leaf-switch.ts";
import { createDeploymentWithVms } from "../analysis/trace/fixtures.ts";
import {
  addChassis,
  addTransitRouterPort,
  assign,
  bind,
  declarePort,
  drain,
  pinRouter,
  publish,
  unbindInAz2,
} from "./gateway-mutations.ts";

function load(...mutations: FixtureMutation[]) {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  for (const mutate of [addChassis("gw3", "registered"), assign("gw1", "gw3"), ...mutations]) mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const zone = deployment.loadedZones.get("az1");
  assert(zone);
  return { fixture, deployment, zone };
}

const listFindings = (deployment: DeploymentState) => runChecks(deployment, DOCTOR_CHECKS).findings;
const listErrors = (deployment: DeploymentState) =>
  listFindings(deployment).flatMap(({ code, severity }) => (severity === "error" ? code : []));

const requestInAz2 =
  (chassis: string): FixtureMutation =>
  (fixture) =>
    fixture
      .set("az2.nb", "Logical_Switch_Port", "ts1-az1", { options: { "requested-chassis": chassis } })
      .set("az2.sb", "Port_Binding", "ts1-az1", { chassis });

const claimRouterPort: FixtureMutation = (fixture) =>
  fixture
    .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
    .set("az1.sb", "Port_Binding", "lr1-ts1", { chassis: "gw1" })
    .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });

const GATEWAY_ROUTER = [pinRouter, claimRouterPort];

test.each<[string, FixtureMutation[]]>([
  ["Transit_Switch_Port ts1-az1 is bound to gw1 in IC-NB", [declarePort("gw1")]],
  ["router lr1 is pinned to gw1 by options:chassis", [...GATEWAY_ROUTER, requestInAz2("gw1")]],
])("if %s, the port has no failover and a drain is refused", (text, mutations) => {
  const { deployment, zone } = load(...mutations);
  expect(listGateways(deployment).ports[0]).toMatchObject({ state: "no-failover", text });
  expect(findDrainErrors(deployment, zone, "gw1")[0]?.text).toBe(`${text} and cannot fail over`);
});

test("a port that another zone pins has no failover, and its move causes an error that can be waived", () => {
  const { deployment, zone } = load(requestInAz2("gw1"));
  const text = "port ts1-az1 is pinned to gw1 by options:requested-chassis in az2";
  expect(listGateways(deployment).ports[0]).toMatchObject({ state: "no-failover", text });
  expect(findDrainErrors(deployment, zone, "gw1")).toEqual([]);
  expect(listErrors(load(bind("gw3"), publish, requestInAz2("gw1")).deployment)).toContain("IC0416");
});

test("after the failover of a declared port, doctor blames the declaration, and a drain can move the port back", () => {
  const { deployment, zone } = load(declarePort("gw1"), bind("gw3"));
  expect(listFindings(deployment).filter(({ code }) => code === "IC0416")).toMatchObject([
    {
      text: "port ts1-az1 is on gateway gw3, but its Transit_Switch_Port in IC-NB has chassis gw1",
      paths: { count: 2 },
      fix: [{ argv: ["ovn-ic-nbctl", "set", "Transit_Switch_Port", "ts1-az1", "chassis=CHASSIS"] }],
    },
  ]);
  expect(findDrainErrors(deployment, zone, "gw3")).toEqual([]);
});

test.each<[string, string[], FixtureMutation[]]>([
  ["pins its port to the router's chassis", [], [requestInAz2("gw1")]],
  ["pins its port to another gateway", ["IC0406"], [requestInAz2("gw3")]],
  ["has the option but no binding", ["IC0406"], [requestInAz2("gw1"), unbindInAz2]],
  ["has a binding but no option", ["IC0406"], []],
])("if the other zone %s, a gateway router has the errors %j", (_, errors, mutations) => {
  expect(listErrors(load(...GATEWAY_ROUTER, ...mutations).deployment)).toEqual(errors);
});

test("a peer's gateway router is no error in a zone that pins its remote port", () => {
  const { fixture } = load(...GATEWAY_ROUTER, requestInAz2("gw1"));
  fixture.liveness.clear();
  const { dumps } = fixture;
  const deployment = new DeploymentState({ ...dumps, zones: dumps.zones.slice(1) });
  expect(listErrors(deployment)).toEqual([]);
  expect(listGateways(deployment).ports[0]).toMatchObject({ active: "gw1", state: "peer" });
});

const stopGateway: FixtureMutation = (fixture) =>
  fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: UNRESPONSIVE }] });
const preferStandby: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw1", { priority: 0 });

test.each<[string, string, FixtureMutation[]]>([
  ["a router port", "lr1-ts1", []],
  ["a declared router port", "lr1-ts1", [declarePort("gw1")]],
  ["a gateway router's port", "lr1-ts1", GATEWAY_ROUTER],
  ["a port of type switch", "down1", [bind("gw3"), publish, (fixture) => addLeafSwitch(fixture, 1)]],
  ["a transit router port", "tr1-a", [bind("gw3"), publish, addTransitRouterPort]],
])("%s is active on its gateway in the list, in the drain state and in IC0108", (_, name, mutations) => {
  const { deployment } = load(stopGateway, drain("gw1"), preferStandby, ...mutations);
  const { gateways, ports } = listGateways(deployment);
  expect(ports.filter(({ active }) => active === "gw1")).toMatchObject([{ name }]);
  expect(gateways[0]?.drain).toBe("still-active");
  expect(listFindings(deployment).find(({ code }) => code === "IC0108")).toMatchObject({
    severity: "error",
    text: expect.stringMatching(`active gateway of port ${name}$`),
  });
});

test("a port is not active on the chassis to which its router was previously pinned", () => {
  const { deployment, zone } = load(claimRouterPort);
  expect(listActivePorts(deployment, zone, "gw1")).toEqual([]);
});
