import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { TopologySearch } from "#web/model/search";
import { TopologyIndex } from "#web/model/topology-index";
import { createDeploymentWithVms } from "../analysis/trace/fixtures.ts";

test("the Neutron name of a router finds the router, and is shown beside its name in NB", () => {
  const deployment = new DeploymentState(createDeploymentWithVms().dumps);
  const topology = buildTopology(deployment, diagnoseDeployment(deployment));
  const transits = topology.transits.map((transit) => ({
    ...transit,
    ports: transit.ports.map((port) => ({ ...port, neutronName: `web-${port.zone}` })),
  }));
  expect(new TopologySearch(new TopologyIndex({ ...topology, transits })).find("web-az1")).toMatchObject([
    { name: "lr1 (web-az1)", target: { view: "router", zone: "az1", router: "lr1" } },
  ]);
});
