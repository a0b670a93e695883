/** Tests that the paths of a port that has lost its chassis or its switch port are broken, and still counted. */
import { expect, test } from "vitest";
import { analyzeReachability, findDeclaredChassisFault } from "#analysis/reachability/index";
import { compareReachability } from "#analysis/reachability/reachability";
import { listDeclaredPorts } from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { expectPredictionOfEveryPair } from "#test/harness/analysis/every-pair";
import { addChassis, addTransitRouterPort } from "#test/unit/deployment/gateway-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const toState = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);
const listVerdicts = (fixture: DeploymentFixture) =>
  analyzeReachability(toState(fixture)).groups.map(({ verdict, causes }) => [verdict, causes[0]?.row?.name]);

const deleteSwitchPort = () =>
  createDeploymentWithVms()
    .drop("az2.nb", "Logical_Switch_Port", "ts1-az2")
    .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1"] });

/** Declares the port of az2. The controller makes it remote if its chassis is not local. */
const declarePort = (chassis: string, type: "router" | "remote") =>
  createDeploymentWithVms()
    .add("ic.nb", "Transit_Switch_Port", { name: "ts1-az2", type: "router", peer: "lr2-ts1", chassis })
    .set("ic.nb", "Transit_Switch", "ts1", { ports: ["ts1-az2"] })
    .set("az2.nb", "Logical_Switch_Port", "ts1-az2", { type });

test.each([
  ["its switch port", "lr2-ts1", deleteSwitchPort],
  ["its declared chassis", "ts1-az2", () => declarePort("gw9", "remote")],
])("if a router has lost %s, its paths are broken by port %s", (_, port, create) => {
  expect(listVerdicts(create())).toEqual(Array(2).fill(["broken", port]));
  const [before, after] = [toState(createDeploymentWithVms()), toState(create())];
  const changes = compareReachability(before, after).map((change) => [change.effect, change.after]);
  expect(changes).toEqual(Array(2).fill(["lost", "broken"]));
  expectPredictionOfEveryPair(before, after);
});

test("a router whose router port and switch port were both removed has no paths", () => {
  const fixture = deleteSwitchPort()
    .drop("az2.nb", "Gateway_Chassis")
    .drop("az2.nb", "Logical_Router_Port", "lr2-ts1")
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ls1"] });
  expect(listVerdicts(fixture)).toEqual([]);
});

test("a transit switch port that is declared without a chassis breaks no path", () => {
  expect(listVerdicts(declarePort("", "router")).map(([verdict]) => verdict)).toEqual([
    "reachable",
    "reachable",
  ]);
});

test.each([
  ["", undefined],
  ["gw9", "port tr1-a on tr1 has no gateway: no zone has a gateway named gw9"],
  ["hv8", "port tr1-a on tr1 has no gateway: chassis hv8 is not a gateway"],
  ["gw3", undefined],
  ["gw1", undefined],
])("a transit router port on the chassis %j has the fault %j", (chassis, expected) => {
  const fixture = createDeploymentWithVms();
  for (const mutate of [
    addChassis("hv8", "hypervisor"),
    addChassis("gw3", "unregistered"),
    addTransitRouterPort,
  ])
    mutate(fixture);
  const state = toState(fixture.set("ic.nb", "Transit_Router_Port", "tr1-a", { chassis }));
  expect(listDeclaredPorts(state).map((port) => findDeclaredChassisFault(state, port)?.text)).toEqual([
    expected,
  ]);
});
