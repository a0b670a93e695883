import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";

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

/** Connects tenants 2 and 3 to one provider switch in az1. Only tenant 2 reaches an outside network through it. */
function buildProviderTenants(): DeploymentFixture {
  const fixture = buildTenantFixture(3);
  for (const tenant of [2, 3]) {
    const { router, port } = getTenantNames(tenant, 1);
    const name = `public${tenant}`;
    const [mac, networks] = [`0a:00:00:00:00:0${tenant}`, [`198.18.0.${tenant}/24`]];
    const link = { type: "router", addresses: ["router"], options: { "router-port": `${name}-gw` } };
    fixture
      .add("az1.nb", "Logical_Switch_Port", { name, ...link })
      .add("az1.nb", "Logical_Router_Port", { name: `${name}-gw`, mac, networks })
      .add("az1.sb", "Port_Binding", {
        logical_port: name,
        type: "patch",
        datapath: "public",
        tunnel_key: tenant,
      })
      .add("az1.sb", "Port_Binding", {
        logical_port: `${name}-gw`,
        type: "patch",
        datapath: router,
        tunnel_key: 10,
      })
      .set("az1.nb", "Logical_Router", router, { ports: [port, `${router}-ls1`, `${name}-gw`] });
  }
  const outside = { _uuid: "outside", ip_prefix: "203.0.113.0/24" };
  return fixture
    .add("az1.nb", "Logical_Switch_Port", { name: "provider", type: "localnet", addresses: ["unknown"] })
    .add("az1.nb", "Logical_Switch", { name: "public", ports: ["provider", "public2", "public3"] })
    .add("az1.sb", "Datapath_Binding", {
      _uuid: "public",
      tunnel_key: 20_000,
      nb_uuid: labelToUuid("nb", "Logical_Switch", "public"),
    })
    .add("az1.nb", "Logical_Router_Static_Route", { ...outside, nexthop: "198.18.0.100" })
    .add("az2.nb", "Logical_Router_Static_Route", { ...outside, nexthop: "169.254.100.1" })
    .set("az1.nb", "Logical_Router", "t2-lr1", { static_routes: ["t2-lr1", "outside"] })
    .set("az2.nb", "Logical_Router", "t2-lr2", { static_routes: ["t2-lr2", "outside"] })
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-blacklist": "198.18.0.0/15" } });
}

test.each(["provider", "public2"])(
  "the disabled port %s of a shared switch counts only against the tenant whose path needs it",
  (port) => {
    const fixture = buildProviderTenants().set("az1.nb", "Logical_Switch_Port", port, { enabled: false });
    const faulty = getStatus(fixture).status.transits.filter(({ cause }) => cause === "tenant");
    expect(faulty).toMatchObject([{ name: "ts2", code: "IC0412" }]);
  },
);
