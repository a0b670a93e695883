/** Tests which states of a backend IC0223 reports. The backend is vm1 in az1. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addShop, addShopHealthCheck } from "./cases/load-balancers.ts";

const MONITOR = { ip: "10.0.1.10", port: 80, protocol: "tcp", logical_port: "vm1", status: "online" };

test.each([
  ["is unbound", { chassis: null }, ["IC0223"]],
  ["is bound, but down", { up: false }, []],
  ["has only an additional chassis", { chassis: null, additional_chassis: ["gw1"] }, []],
])("with OVN's controller, an online backend of another zone whose port %s", (_, binding, codes) => {
  const { dumps } = createDeploymentWithVms()
    .runOvnController("az1", "26.03.1")
    .add("ic.sb", "Service_Monitor", {
      ...MONITOR,
      source_availability_zone: "az2",
      target_availability_zone: "az1",
    })
    .add("az1.sb", "Service_Monitor", { ...MONITOR, ic_learned: true, chassis_name: "gw1" })
    .set("az1.sb", "Port_Binding", "vm1", binding);
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
  expect(findings.map(({ code }) => code).filter((code) => code === "IC0223")).toEqual(codes);
});

const CHASSIS_DELETED = { chassis: null, up: true };

test.each([
  ["has lost its chassis", "lr1", CHASSIS_DELETED, "online", ["warning"]],
  ["has lost its chassis", "ls1", CHASSIS_DELETED, "online", ["warning"]],
  ["has lost its chassis, and is offline", "lr1", CHASSIS_DELETED, "offline", []],
  ["was released a moment ago", "lr1", { chassis: null, up: false }, "online", []],
  ["is migrating", "lr1", { ...CHASSIS_DELETED, additional_chassis: ["gw1"] }, "online", []],
  ["is running", "lr1", { up: true }, "online", []],
] as const)(
  "a local backend that %s, with the load balancer on %s",
  (_, owner, binding, status, expected) => {
    const { dumps } = addShopHealthCheck(addShop(createDeploymentWithVms(), "10.0.1.10:80", owner))
      .set("az1.nb", "Load_Balancer", "shop", { ip_port_mappings: { "10.0.1.10": "vm1:10.0.1.9" } })
      .add("az1.sb", "Service_Monitor", { ...MONITOR, status })
      .set("az1.sb", "Port_Binding", "vm1", binding);
    const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
    expect(findings.filter(({ code }) => code === "IC0223").map(({ severity }) => severity)).toEqual(
      expected,
    );
  },
);
