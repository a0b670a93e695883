/**
 * Real packets between two availability zones, through Geneve tunnels between gateways.
 *
 *     vm1 -- hv1 == gw1a, gw1b ==(ts1)== gw2 == hv2 -- vm2
 */
import { it, onTestFinished } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { waitUntil } from "../harness/wait.ts";
import type { Namespace } from "./namespaces.ts";
import { requireNetworking } from "./namespaces.ts";
import type { CleanUp } from "./zones.ts";
import {
  addTopology,
  DATAPLANE_TIMEOUT_MS,
  isReachable,
  ping,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "./zones.ts";

const cleanUp: CleanUp = (remove) => onTestFinished(async () => void (await remove()), DATAPLANE_TIMEOUT_MS);

const waitForConvergence = (what: string, condition: () => Promise<boolean>) =>
  waitUntil(condition, what, DATAPLANE_TIMEOUT_MS);

async function getBoundGateway(sandbox: Sandbox, port: string): Promise<string> {
  const found = await sandbox.run("ovn-ic-sbctl", [
    "--bare",
    "--columns=gateway",
    "find",
    "Port_Binding",
    `logical_port=${port}`,
  ]);
  return found.trim();
}

async function hasLearnedRoute(sandbox: Sandbox, zone: string): Promise<boolean> {
  const routes = await sandbox.run("ovn-nbctl", ["lr-route-list", `lr${zone.slice(2)}`], zone);
  return routes.includes("(learned)");
}

it(
  "ping succeeds once the controllers run, and again after a gateway fails",
  async ({ annotate }) => {
    // Retry, because packets can be lost or delayed while flows are being installed or while the machine is
    // busy. The final output is added to the report.
    const unanswered = " 0 received, 100% packet loss";
    const answered = " 5 received, 0% packet loss";
    const pings = async (machine: Namespace, address: string, expected: string) => {
      let output = "";
      await waitForConvergence(`ping ${address}: ${expected}`, async () => {
        output = await ping(machine, address, 5);
        return output.includes(expected);
      });
      await annotate(output);
    };
    await requireNetworking();
    const { sandbox, chassis } = await startDataplaneZones(
      [
        ["hv1", "az1", false],
        ["gw1a", "az1", true],
        ["gw1b", "az1", true],
        ["gw2", "az2", true],
        ["hv2", "az2", false],
      ],
      cleanUp,
    );
    const [hv1, hv2] = [chassis.get("hv1"), chassis.get("hv2")];
    if (hv1 === undefined || hv2 === undefined) throw new Error("no hypervisor");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await Promise.all([addTopology(sandbox, 1, ["gw1a", "gw1b"]), addTopology(sandbox, 2, ["gw2"])]);
    const vm1 = await hv1.addVm("vm1", "aa:aa:aa:aa:01:10", "10.0.1.10", "10.0.1.1");
    cleanUp(() => vm1.remove());
    const vm2 = await hv2.addVm("vm2", "aa:aa:aa:aa:02:10", "10.0.2.10", "10.0.2.1");
    cleanUp(() => vm2.remove());

    // Check that each VM can reach its own router. This shows that only the interconnection is missing.
    await waitForConvergence("vm1 reaches its router", () => isReachable(vm1, "10.0.1.1"));
    await waitForConvergence("vm2 reaches its router", () => isReachable(vm2, "10.0.2.1"));
    await waitForFlows(sandbox, chassis.values());
    await pings(vm1, "10.0.2.10", unanswered);

    await startControllers(sandbox);
    await waitForConvergence(
      "both zones learn routes",
      async () => (await hasLearnedRoute(sandbox, "az1")) && hasLearnedRoute(sandbox, "az2"),
    );
    await waitForConvergence(
      "gw1a is the gateway",
      async () => (await getBoundGateway(sandbox, "ts1-az1")) === "gw1a",
    );
    await waitForFlows(sandbox, chassis.values());
    await pings(vm1, "10.0.2.10", answered);
    await pings(vm2, "10.0.1.10", answered);

    await chassis.get("gw1a")?.kill();
    chassis.delete("gw1a");
    await waitForConvergence(
      "gw1b takes over",
      async () => (await getBoundGateway(sandbox, "ts1-az1")) === "gw1b",
    );
    await pings(vm1, "10.0.2.10", answered);

    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
    await waitForConvergence(
      "ping fails without a transit switch",
      async () => !(await isReachable(vm1, "10.0.2.10")),
    );
  },
  4 * DATAPLANE_TIMEOUT_MS,
);
