// Checks `gateway drain` and `gateway undrain` with real packets. The number of lost packets depends on the
// machine's load, so `npm run bench -- drain` measures it instead of this test.
import { expect, it, onTestFinished } from "vitest";
import { programCommand } from "#test/harness/programs/built-programs";
import { runOrThrow } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import type { Chassis } from "../chassis.ts";
import { requireNetworking } from "../namespaces.ts";
import type { CleanUp } from "../zones.ts";
import { DATAPLANE_TIMEOUT_MS, isReachable } from "../zones.ts";
import { getRemoteBinding, runGatewayCommand, startRedundantGateways } from "./redundant-gateways.ts";

const cleanUp: CleanUp = (remove) => onTestFinished(async () => void (await remove()), DATAPLANE_TIMEOUT_MS);

it(
  "traffic bypasses a drained gateway, returns after undrain, and survives the drained gateway's shutdown",
  async () => {
    await requireNetworking();
    const { sandbox, gw1a, gw1b, vm1, vm2 } = await startRedundantGateways(cleanUp);
    const waitForPing = (what: string, reachable: boolean) =>
      waitUntil(
        async () => (await isReachable(vm1.namespace, vm2.address)) === reachable,
        what,
        DATAPLANE_TIMEOUT_MS,
      );
    // Block ICMP on the running gateways, then unblock only the expected gateway. The BFD sessions stay up, so a
    // failover cannot hide a wrong path.
    const expectPingOnlyThrough = async (gateway: Chassis, running = [gw1a, gw1b]) => {
      for (const host of running)
        await host.ofctl("add-flow", "br-int", "cookie=1,priority=65535,icmp,actions=drop");
      await waitForPing("ping fails while the gateways drop ICMP", false);
      await gateway.ofctl("del-flows", "br-int", "cookie=1/-1");
      await waitForPing(`ping passes through ${gateway.name}`, true);
    };

    await runGatewayCommand(sandbox, "drain");
    expect(await getRemoteBinding(sandbox)).toBe("gw1b");
    await expectPingOnlyThrough(gw1b);

    await runGatewayCommand(sandbox, "undrain");
    expect(await getRemoteBinding(sandbox)).toBe("gw1a");
    await expectPingOnlyThrough(gw1a);

    // Without the config file, az2 is a peer.
    const { nb, sb } = sandbox.azs.get("az1") ?? {};
    const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
    const drain = [...programCommand("ovn-icctl"), "gateway", "drain", "gw1a", "--yes"];
    expect(await runOrThrow(drain, env)).toContain("confirmed by the peer's controller");
    expect(await getRemoteBinding(sandbox)).toBe("gw1b");
    // BFD stays up without ovn-controller, so gw1b would release the port and no gateway would claim it.
    await gw1a.killController();
    const undrain = [...programCommand("ovn-icctl"), "gateway", "undrain", "gw1a", "--yes", "--timeout=2"];
    await expect(runOrThrow(undrain, env)).rejects.toThrow(
      "ovn-controller on gateway gw1a is not responding",
    );
    await gw1a.kill();
    await expectPingOnlyThrough(gw1b, [gw1b]);
  },
  4 * DATAPLANE_TIMEOUT_MS,
);
