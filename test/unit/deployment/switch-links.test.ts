/** The treatment of a port of type `switch` on a transit switch. test/oracle/analysis/trace covers its packets. */
import { expect, test } from "vitest";
import { listGateways } from "#analysis/status/gateways";
import { DeploymentState, isLoaded } from "#deployment/state/deployment-state";
import { findDrainErrors } from "#operations/gateway/drain-checks";
import { checkZoneRemoval } from "#operations/zone/removal-check";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setSwitchPort } from "#test/harness/analysis/fixture-mutations";
import { addLeafSwitch } from "../analysis/doctor/leaf-switch.ts";
import { createDeploymentWithVms, runTrace } from "../analysis/trace/fixtures.ts";

function load(mutate: FixtureMutation = () => {}): DeploymentState {
  const fixture = addLeafSwitch(new DeploymentFixture(), 1);
  mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

const moveVm: FixtureMutation = (fixture) =>
  fixture
    .add("az1.sb", "Encap", { _uuid: "hv1", type: "geneve", ip: "10.255.0.9" })
    .add("az1.sb", "Chassis", { name: "hv1", encaps: ["hv1"] })
    .set("az1.sb", "Port_Binding", "host1", { chassis: "hv1" });

test.each<[string, FixtureMutation, string]>([
  ["a usable gateway", () => {}, "no-failover: the port is pinned to one chassis"],
  ["enabled=false", setSwitchPort(1, "down1", { enabled: false }), "down: the port is disabled"],
  [
    "a peer that names another port",
    setSwitchPort(1, "up1", { peer: "other" }),
    "down: the port has no peer",
  ],
  [
    "no chassis",
    setSwitchPort(1, "down1", { options: { "requested-chassis": undefined } }),
    "down: options:requested-chassis is not set",
  ],
  ["a gateway without flows", moveVm, "down: chassis gw1 has no flows for ts1"],
])("gateway list shows the state of a port with %s", (_title, mutate, expected) => {
  const port = listGateways(load(mutate)).ports.find(({ name }) => name === "down1");
  expect(`${port?.state}: ${port?.text}`).toContain(expected);
});

test("a drain of the port's gateway is refused", () => {
  const deployment = load();
  const zone = deployment.zones.get("az1");
  if (!isLoaded(zone)) throw new Error("the fixture lacks zone az1");
  expect(findDrainErrors(deployment, zone, "gw1").map(({ text }) => text)).toEqual([
    "port down1 is pinned to gw1 by options:requested-chassis in az1 and cannot fail over",
  ]);
});

test.each<[string, FixtureMutation, boolean]>([
  ["is in use", () => {}, true],
  ["is disabled", setSwitchPort(1, "down1", { enabled: false }), false],
  ["has no other zone to reach", (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az2"), false],
])("a port that %s decides whether its zone is a dependency", async (_title, mutate, isDependency) => {
  const { reasons } = await checkZoneRemoval(load(mutate), "az1");
  expect(reasons.includes("port down1 on ts1 connects az1 to zone az2 at layer 2")).toBe(isDependency);
});

test("a VM on a leaf switch uses another zone's router on the transit switch as its gateway", () => {
  const fixture = addLeafSwitch(createDeploymentWithVms(), 1)
    .set("az1.nb", "Logical_Switch_Port", "host1", { addresses: ["aa:aa:aa:aa:01:20 169.254.100.20"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: [] });
  const [path] = runTrace(fixture.dumps, "host1", "vm2").forward.paths;
  expect(path?.obstacles).toEqual([]);
  expect(path?.steps.map(({ kind, row }) => `${kind} ${row.name}`)).toEqual([
    "port host1",
    "switch ts1",
    "transit ts1",
    "tunnel gw2",
    "router lr2",
    "delivery vm2",
  ]);
});
