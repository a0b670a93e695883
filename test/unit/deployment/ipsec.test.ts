import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listGateways } from "#analysis/status/gateways";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/build-topology";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

function enableIpsec(...zones: readonly ("az1" | "az2")[]): DeploymentFixture {
  const fixture = new DeploymentFixture();
  for (const zone of zones) fixture.set(`${zone}.nb`, "NB_Global", zone, { ipsec: true });
  return fixture;
}

function listFindings(dumps: DeploymentDumps) {
  return runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings.filter(
    ({ code }) => code === "IC0109",
  );
}

test("IPsec in both zones is healthy, and is shown for each gateway", () => {
  const deployment = new DeploymentState(enableIpsec("az1", "az2").dumps);
  expect(computeStatus(deployment).zones[0]).toMatchObject({
    state: "healthy",
    text: expect.stringContaining("1 gateway with IPsec"),
  });
  expect(listGateways(deployment).gateways).toMatchObject([{ ipsec: true }, { ipsec: true }]);
  const { zones } = buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));
  expect(zones[0]?.gateways).toMatchObject([{ tunnels: ["geneve 10.255.0.1 with IPsec"] }]);
});

test("zones on different transit switches can have different settings", () => {
  const { dumps } = enableIpsec("az1").set("ic.sb", "Port_Binding", "ts1-az2", { transit_switch: "ts2" });
  expect(listFindings(dumps)).toEqual([]);
});

test("the setting of a zone that was not read is unknown, and causes only a note", () => {
  const { zones, ...ic } = enableIpsec("az1").dumps;
  const dumps = { ...ic, zones: zones.slice(0, 1) };
  expect(listFindings(dumps)).toMatchObject([
    { severity: "note", text: expect.stringContaining("unknown in az2") },
  ]);
  expect(listGateways(new DeploymentState(dumps))).toMatchObject({
    gateways: [{ ipsec: true }, { ipsec: null }],
    ports: [{ state: "no-failover" }, { state: "peer" }],
  });
});
