// Tests which ports and routers count as part of the interconnection.
import { expect, test } from "vitest";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { listTenants } from "#deployment/domains/tenants";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import { DeploymentState } from "#deployment/state/deployment-state";
import {
  addNb,
  buildDeployment,
  buildFixture,
  setSwitchPort,
} from "#test/harness/analysis/fixture-mutations";
import { requireZone } from "#test/unit/operations/pipeline/fixture-states";
import { declarePort } from "./gateway-mutations.ts";

test.each([
  ["gw1", false],
  [undefined, true],
])(
  "without IC-NB, a declared port whose copy requests the chassis %s is in every zone: %s",
  (chassis, expected) => {
    const { dumps } = buildFixture(
      declarePort("gw1"),
      setSwitchPort(1, "ts1-az1", { options: { "requested-chassis": chassis } }),
    );
    const deployment = new DeploymentState({ ...dumps, icNb: createAbsentDatabase("icNb") }).withOptionalIc();
    expect(isPortInEveryZone(requireZone(deployment).view, "ts1-az1")).toBe(expected);
  },
);

test("a router without a transit is not a tenant", () => {
  const deployment = buildDeployment(addNb(1, "Logical_Router", { name: "local" }));
  expect(listTenants(deployment)).toMatchObject([{ privateTransits: ["ts1"] }]);
});
