import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#core/analysis/doctor/index";
import { buildTopology } from "#core/analysis/topology/index";
import { FleetState } from "#core/deployment/state/fleet-state";
import { computeReachability } from "#web/model/reachability";
import { TopologyIndex } from "#web/model/topology-index";
import { FleetFixture } from "../core/analysis/doctor/fleet-fixture.ts";

test.each([
  ["no port", "yes"],
  ["ts1-az1", "noGateway"],
  ["ts1-az2", "noGateway"],
])("if %s lacks a gateway, the forward path to a network of az1 is %s", (port, expected) => {
  const fixture = new FleetFixture();
  if (port !== "no port") fixture.set("ic.sb", "Port_Binding", port, { gateway: "" });
  const fleet = new FleetState(fixture.dumps);
  const topology = buildTopology(fleet, runChecks(fleet, DOCTOR_CHECKS));
  const routes = topology.routes.filter(({ zone, state }) => zone === "az1" && state === "advertised");
  expect(computeReachability(new TopologyIndex(topology), routes).peers).toMatchObject([
    { forwardRoute: expected },
  ]);
});
