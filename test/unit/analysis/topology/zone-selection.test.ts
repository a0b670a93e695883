// Tests the topology of selected zones, and the headline of each zone.
import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addNetwork, addTenant, buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";

const build = (deployment: DeploymentState, ...zones: string[]) =>
  buildTopology(deployment, diagnoseDeployment(deployment), zones);

/** All three zones are on ts1. Only az1 and az2 are on ts2, whose router port in az2 is disabled. */
async function buildPartlyFailed(): Promise<DeploymentState> {
  const fixture = new DeploymentFixture(3);
  addTenant(fixture, 2, { 1: "gw1", 2: "gw2" });
  for (const tenant of [1, 2])
    for (const n of [1, 2] as const) addNetwork(fixture, n, getTenantNames(tenant, n).router, tenant);
  fixture.set("az2.nb", "Logical_Router_Port", getTenantNames(2, 2).port, { enabled: false });
  return (await convergeFixture(fixture)).getState();
}

test("a selected zone has the networks and findings of its own tenants only", async () => {
  const deployment = await buildPartlyFailed();
  const [withFault, withoutFault] = [build(deployment, "az1"), build(deployment, "az3")];
  expect(withFault.findings.map(({ code }) => code)).toEqual(["IC0412"]);
  expect(new Set(withFault.networks.flatMap(({ tenants }) => tenants))).toEqual(new Set(["ts1", "ts2"]));
  expect(withoutFault).toMatchObject({ state: "healthy", findings: [], transits: [{ name: "ts1" }] });
  expect(new Set(withoutFault.networks.flatMap(({ tenants }) => tenants))).toEqual(new Set(["ts1"]));
});

test("a selected zone keeps the transit switch on which it has lost its port", async () => {
  const { switchPort } = getTenantNames(2, 2);
  const fixture = buildTenantFixture(2)
    .drop("az2.nb", "Logical_Switch_Port", switchPort)
    .set("az2.nb", "Logical_Switch", "ts2", { ports: [getTenantNames(2, 1).switchPort] })
    .drop("az2.sb", "Port_Binding", switchPort);
  const deployment = (await convergeFixture(fixture)).getState();
  const topology = build(deployment, "az2");
  expect(topology.transits.find(({ name }) => name === "ts2")).toMatchObject({
    ports: [{ zone: "az1" }],
    fault: { state: "failed" },
  });
  expect(topology.findings).toEqual(build(deployment).findings);
});

test("the headline of a zone names the zone with a tenant's fault, although the fault breaks no path", () => {
  const fixture = new DeploymentFixture();
  addTenant(fixture, 2, { 1: "gw1", 2: "gw2" });
  fixture.set("az2.nb", "Logical_Router_Port", getTenantNames(2, 2).port, { enabled: false });
  const { causes, zones } = build(new DeploymentState(fixture.dumps));
  expect(causes).toMatchObject([{ zones: ["az2"], affectedZones: [] }]);
  expect(zones.find(({ name }) => name === "az1")?.text).toContain("az2");
});

test("a selected zone has only its own tenants by tag, and not the fault of another", async () => {
  const createRouter = (tag: string, network: string, isDisabled = false) => ({
    networks: [network],
    isDisabled,
    transitOptions: { "ic-route-tag": tag, "ic-route-learn-tag-rules": `allow:${tag}` },
  });
  const fixture = buildHubFixture({
    1: [createRouter("red", "10.1.1.1/24")],
    2: [createRouter("red", "10.1.2.1/24"), createRouter("blue", "10.2.2.1/24", true)],
  });
  const deployment = (await convergeFixture(fixture)).getState();
  expect(JSON.stringify(build(deployment, "az2"))).toContain("r2-2");
  const topology = build(deployment, "az1");
  expect(topology).toMatchObject({ state: "healthy", tenants: [{ name: "ts1" }, { name: "ts1/red" }] });
  expect(topology.destinations).toHaveLength(2);
  expect(JSON.stringify(topology)).not.toMatch(/r2-2|blue|10\.2\.2/);
});
