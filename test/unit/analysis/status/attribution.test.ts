import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";

const buildTenants = () => buildTenantFixture(2);

const disablePort = (fixture: DeploymentFixture) =>
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false });
const leaveStaleRoute = (fixture: DeploymentFixture) =>
  fixture.drop("ic.sb", "Route", "az1").set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: [] });
const unbindPort = (fixture: DeploymentFixture) =>
  fixture
    .set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null })
    .set("ic.sb", "Port_Binding", "ts1-az2", { gateway: "" })
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null })
    .set("az1.nb", "Logical_Switch_Port", "ts1-az2", { up: false });
const assignGateway = (fixture: DeploymentFixture, chassis: string) =>
  fixture.set("az2.nb", "Gateway_Chassis", "lr2-ts1", { chassis_name: chassis });

function getStatus({ dumps }: DeploymentFixture) {
  const deployment = new DeploymentState(dumps);
  const report = runChecks(deployment, DOCTOR_CHECKS);
  return { status: deriveStatus(deployment, report), topology: buildTopology(deployment, report) };
}

test.each([
  ["a disabled port", disablePort],
  [
    "a gateway chassis that does not exist",
    (fixture: DeploymentFixture) => unbindPort(assignGateway(fixture, "typo")),
  ],
])("%s counts against the transit switch", (_title, breakTenant) => {
  const { zones, transits } = getStatus(breakTenant(buildTenants())).status;
  expect(zones[1]?.state).toBe("healthy");
  expect(transits).toMatchObject([{ name: "ts1", cause: "tenant" }, { state: "healthy" }]);
});

test.each([
  [
    "a stale route of a stopped controller",
    (fixture: DeploymentFixture) => leaveStaleRoute(fixture).stopController("az2"),
  ],
  [
    "an unbound port of an unresponsive gateway",
    (fixture: DeploymentFixture) =>
      unbindPort(assignGateway(fixture, "gw2")).setLiveness("az2", {
        gateways: [{ name: "gw2", liveness: UNRESPONSIVE }],
      }),
  ],
  [
    "a failed ovn-northd",
    (fixture: DeploymentFixture) => fixture.setLiveness("az2", { northd: UNRESPONSIVE }),
  ],
])("%s counts against the zone, and its tenants are not healthy", (_title, breakZone) => {
  const { zones, transits } = getStatus(breakZone(buildTenants())).status;
  expect(zones[1]?.state).toBe("failed");
  expect(transits[0]).toMatchObject({ state: expect.stringMatching(/failed|unknown/), cause: "zone" });
});

test("a stale learned route counts against the zone, whose controller has not removed it", () => {
  expect(getStatus(leaveStaleRoute(buildTenants())).status.zones[1]?.state).toBe("failed");
});

test("a disabled port remains the tenant's fault while a controller is stopped", () => {
  const { status } = getStatus(disablePort(buildTenants()).stopController("az2"));
  expect(summarizeStatus(status).text).toBe("az2 has failed; 1 of 2 transit switches has failed: ts1");
});

test("a disabled port fails the zone if there is one routing domain", () => {
  const { zones, transits } = computeStatus(new DeploymentState(disablePort(new DeploymentFixture()).dumps));
  expect(zones[1]?.state).toBe("failed");
  expect(transits).toMatchObject([{ name: "ts1", state: "failed", cause: "zone" }]);
});

test("the topology starts with the failed transit switch", () => {
  expect(getStatus(disablePort(buildTenants())).topology).toMatchObject({
    verdict: {
      state: "failed",
      text: "1 of 2 transit switches has failed: ts1; 2 paths are broken",
    },
    transits: [{ name: "ts1", fault: { state: "failed" } }, { name: "ts2" }],
  });
});

test("a zone whose state is unknown makes its tenants unknown", () => {
  const fixture = buildTenants();
  fixture.liveness.delete("az2");
  const { zones, transits } = getStatus(fixture).status;
  expect(zones[1]?.state).toBe("unknown");
  expect(transits[0]).toMatchObject({
    state: "unknown",
    cause: "zone",
    text: "zone az2 could not be fully checked",
  });
});
