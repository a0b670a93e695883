// Tests the paths and the state that the web UI shows for a network.
import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildTenantFixture, getTenantNames } from "#test/unit/analysis/doctor/tenant-fixture";
import { NetworkIndex } from "#web/model/networks";
import { countVerdicts } from "#web/model/paths";

/** Both tenants have 10.0.2.0/24 on a router named lr2. The router port on ts2 is disabled. */
function buildTwinTopology() {
  const { router, port } = getTenantNames(2, 2);
  const { dumps } = buildTenantFixture(2)
    .set("az2.nb", "Logical_Router", router, { _uuid: router, name: "lr2" })
    .set("az2.nb", "Logical_Router_Port", port, { enabled: false });
  const deployment = new DeploymentState(dumps);
  return buildTopology(deployment, diagnoseDeployment(deployment));
}

test("a network has only its tenant's paths, although another tenant has the same router name and prefix", () => {
  const index = new NetworkIndex(buildTwinTopology());
  const verdicts = index
    .getNetworks("10.0.2.0/24")
    .map((network) => [...network.tenants, ...countVerdicts(index.selectPaths(network)).keys()]);
  expect(verdicts).toEqual([
    ["ts1", "reachable"],
    ["ts2", "broken"],
  ]);
});

test("a tenant that has not been evaluated is unknown, not healthy", () => {
  const topology = buildTwinTopology();
  expect(new NetworkIndex(topology).getHealth(["ts1"], []).tenantState).toBe("healthy");
  expect(new NetworkIndex({ ...topology, tenants: [] }).getHealth(["ts1"], []).tenantState).toBe("unknown");
});
