/** Tests the grade of a loss whose route has several next hops that are VMs. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addRoutedNetworks } from "./fixtures.ts";

const NETWORK = "172.16.1.0/24";

/** Builds a deployment in which az2 routes a network through both vm2 and vm3. */
function buildDeployment(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), [NETWORK])
    .add("az2.nb", "Logical_Switch_Port", { name: "vm3", addresses: ["aa:aa:aa:aa:02:11 10.0.2.11"] })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "vm3"] })
    .add("az2.sb", "Port_Binding", { logical_port: "vm3", datapath: "ls2", tunnel_key: 3, chassis: "gw2" })
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "via vm3",
      ip_prefix: NETWORK,
      nexthop: "10.0.2.11",
    })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", NETWORK, "via vm3"] });
  for (const mutate of mutations) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

const stop =
  (vm: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az2.sb", "Port_Binding", vm, { chassis: null });
const disableVm3: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "Logical_Switch_Port", "vm3", { enabled: false });

test.each([
  ["both VMs have stopped", "removed", [stop("vm2"), stop("vm3")]],
  ["one VM has stopped and the other has a disabled port", "closed", [stop("vm2"), disableVm3]],
])("if %s, the path is %s", (_, grade, mutations) => {
  const checks = DOCTOR_CHECKS.filter(({ name }) => name === "path-lost");
  const { findings } = runChecks(buildDeployment(...mutations), checks, { baseline: buildDeployment() });
  expect([...new Set(findings.map((finding) => finding.grade))]).toEqual([grade]);
});
