/** Tests when a learned route within a connected network degrades the state. vm1 has 10.0.1.10 in az1. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const SUBNET = "10.0.1.0/25";
const advertise = (...prefixes: string[]) => addRoutedNetworks(createDeploymentWithVms(), prefixes);
const listFindings = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings.filter(({ code }) => code === "IC0610");

test.each([
  ["configured", 2],
  ["a peer", 1],
])("a route that takes a running VM's address degrades its zone if the advertiser is %s", (_, count) => {
  const options = { origin: "static" };
  const { dumps } = advertise(SUBNET).set("az1.nb", "Logical_Router_Static_Route", SUBNET, { options });
  const { zones } = computeStatus(new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, count) }));
  expect(zones[0]).toMatchObject({ zone: "az1", state: "degraded", code: "IC0610" });
});

test.each([
  [SUBNET, /which overrides .*, and sends the traffic for vm1 /],
  ["10.0.1.0/24", /which may override .*, and may send the traffic for vm1 /],
])("the finding for a connected route to %s states whether the loss is certain", (prefix, text) => {
  const fixture = advertise(prefix)
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "23.03.1" } })
    .set("az1.nb", "Logical_Router_Static_Route", prefix, { options: { origin: "connected" } });
  expect(listFindings(fixture)).toMatchObject([{ text: expect.stringMatching(text) }]);
});

test("a route within two connected networks is reported for the more specific one", () => {
  const fixture = advertise(SUBNET)
    .add("az1.nb", "Logical_Router_Port", {
      name: "wide",
      mac: "aa:aa:aa:aa:07:01",
      networks: ["10.0.200.1/16"],
    })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["wide", "lr1-ts1", "lr1-ls1"] });
  expect(listFindings(fixture).filter(({ degrades }) => degrades)).toMatchObject([
    { text: expect.stringMatching(/10.0.1.0\/24 on port lr1-ls1, and sends the traffic for vm1 /) },
  ]);
});

test("of two nested routes, only the one that the router uses names the VM", () => {
  expect(listFindings(advertise(SUBNET, "10.0.1.0/26")).filter(({ degrades }) => degrades)).toMatchObject([
    { severity: "warning", degrades: "vms-unreachable", text: expect.stringMatching(/10.0.1.0\/26 .* vm1 /) },
  ]);
});

test.each([
  ["covers no VM", advertise("10.0.1.128/25")],
  ["covers a stopped VM", advertise(SUBNET).set("az1.sb", "Port_Binding", "vm1", { chassis: null })],
  [
    "leads to a port with the VM's address",
    advertise(SUBNET)
      .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.2.1/24", "10.0.1.1/25"] })
      .set("az2.nb", "Logical_Switch_Port", "vm2", { addresses: ["aa:aa:aa:aa:02:10 10.0.2.10 10.0.1.10"] }),
  ],
])("a route that %s does not degrade the state", (_, fixture) => {
  expect(listFindings(fixture).map(({ degrades }) => degrades)).toEqual([undefined]);
});

test("an override-connected route that takes a running VM's address has no finding", () => {
  const options = { "override-connected": "true" };
  expect(
    listFindings(advertise(SUBNET).set("az1.nb", "Logical_Router_Static_Route", SUBNET, { options })),
  ).toEqual([]);
});

test("an override-connected route has no finding although IC-SB lacks its advertisement", () => {
  const options = { "override-connected": "true", origin: "static" };
  const fixture = advertise(SUBNET).set("az1.nb", "Logical_Router_Static_Route", SUBNET, { options });
  expect(listFindings(fixture.drop("ic.sb", "Route", SUBNET))).toEqual([]);
});
