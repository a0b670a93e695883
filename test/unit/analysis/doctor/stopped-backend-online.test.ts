/** Tests which states of a port IC0223 reports. az2 has a health check for vm1 in az1, which runs OVN's controller. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const MONITOR = { ip: "10.0.1.10", port: 80, protocol: "tcp", logical_port: "vm1", status: "online" };

test.each([
  ["is unbound", { chassis: null }, ["IC0223"]],
  ["is bound, but down", { up: false }, []],
  ["has only an additional chassis", { chassis: null, additional_chassis: ["gw1"] }, []],
])("an online backend whose port %s", (_, binding, codes) => {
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
