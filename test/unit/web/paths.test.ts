import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { createLinkStatusLookup } from "#web/model/link-status";
import { countVerdicts, findDestinations } from "#web/model/paths";
import { TopologyIndex } from "#web/model/topology-index";
import { addPolicy } from "../analysis/reachability/fixtures.ts";
import { createDeploymentWithVms } from "../analysis/trace/fixtures.ts";

/** Returns the verdicts of the paths to a prefix of az1, and the states of the links of az1 and az2. */
function describePaths(fixture: DeploymentFixture, network = "10.0.1.0/24") {
  const deployment = new DeploymentState(fixture.dumps);
  const topology = buildTopology(deployment, diagnoseDeployment(deployment));
  const index = new TopologyIndex(topology);
  const destinations = findDestinations(topology.destinations, network, index.getRoutesFromPort("ts1-az1"));
  const getStatus = createLinkStatusLookup(
    index,
    destinations.flatMap(({ sources }) => sources),
  );
  return {
    counts: Object.fromEntries(countVerdicts(destinations)),
    links: ["az1", "az2"].flatMap((zone) => index.getPorts(zone)).map((port) => getStatus(port).state),
  };
}

test.each(["10.0.1.0/24", "10.0.0.0/8"])("the working path to %s marks both links", (network) => {
  expect(describePaths(createDeploymentWithVms(), network)).toEqual({
    counts: { reachable: 1 },
    links: ["reachable", "reachable"],
  });
});

test.each([
  [1, ["unbound", "broken"]],
  [2, ["default", "unbound"]],
] as const)("if the port of az%i lacks a gateway, the path to a network of az1 is broken", (n, links) => {
  const fixture = createDeploymentWithVms()
    .set("ic.sb", "Port_Binding", `ts1-az${n}`, { gateway: "" })
    .set(`az${n}.sb`, "Port_Binding", `cr-lr${n}-ts1`, { chassis: null });
  expect(describePaths(fixture)).toEqual({ counts: { broken: 1 }, links });
});

test("a drop policy blocks the path although both routers have routes", () => {
  const fixture = addPolicy(createDeploymentWithVms(), { match: "ip4", action: "drop" });
  expect(describePaths(fixture)).toEqual({ counts: { blocked: 1 }, links: ["default", "blocked"] });
});

test("a disabled port of the destination has a broken link", () => {
  const fixture = setRouterPort(1, "lr1-ts1", { enabled: false })(createDeploymentWithVms());
  expect(describePaths(fixture)).toEqual({ counts: { broken: 1 }, links: ["broken", "broken"] });
});
