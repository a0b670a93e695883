import { describe, it } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { expectEventually, WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  startTestSandbox,
} from "#test/harness/zones/zones";

async function waitForTransitSwitch(sandbox: Sandbox): Promise<void> {
  const names = async (zone: string) => {
    const output = await sandbox.run(
      "ovn-nbctl",
      ["--bare", "--columns=name", "find", "Logical_Switch", "name=ts1"],
      zone,
    );
    return output.trim();
  };
  await expectEventually(() => Promise.all(["az1", "az2"].map(names)), ["ts1", "ts1"]);
}

describe.each([
  ["az1", "az2"],
  ["az2", "az1"],
])("OVN's ovn-ic in %s and this controller in %s", (upstreamZone, toolkitZone) => {
  it("each zone learns the other's routes", { timeout: 3 * WAIT_TIMEOUT_MS }, async () => {
    const sandbox = await startTestSandbox({ controllers: new Map([[upstreamZone, "c"]]) });
    createTestController(sandbox, toolkitZone).start();
    await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.77"], "az1");
    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.17.0.0/16", "10.0.2.77"], "az2");
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    await waitForTransitSwitch(sandbox);
    await Promise.all([attachToSwitch(sandbox, "az1", 1), attachToSwitch(sandbox, "az2", 2)]);
    await expectEventually(
      () => listLearnedRoutes(sandbox, "az1"),
      ["10.0.2.1/24 169.254.100.2", "172.17.0.0/16 169.254.100.2"],
    );
    await expectEventually(
      () => listLearnedRoutes(sandbox, "az2"),
      ["10.0.1.1/24 169.254.100.1", "172.16.0.0/16 169.254.100.1"],
    );

    await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1", "172.16.0.0/16"], "az1");
    await sandbox.run("ovn-nbctl", ["lr-route-del", "lr1", "172.17.0.0/16"], "az2");
    await expectEventually(() => listLearnedRoutes(sandbox, "az1"), ["10.0.2.1/24 169.254.100.2"]);
    await expectEventually(() => listLearnedRoutes(sandbox, "az2"), ["10.0.1.1/24 169.254.100.1"]);
  });
});
