// Checks `gateway drain` and `gateway undrain` with real packets. The number of lost packets depends on the
// machine's load, so `npm run bench -- drain` measures it instead of this test.
import { expect, it, onTestFinished } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import { programCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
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
    const undrain = [...programCommand("ovn-icctl"), "gateway", "undrain", "gw1a", "--yes"];
    expect(await expireWaits(/^gateway gw1a:/, () => runProgram(undrain, env))).toMatchObject({
      stderr: expect.stringContaining("ovn-controller on gateway gw1a is not responding"),
      status: 1,
    });
    await gw1a.kill();
    await expectPingOnlyThrough(gw1b, [gw1b]);
  },
  4 * DATAPLANE_TIMEOUT_MS,
);

it(
  "with a stopped peer, no command that moves a port succeeds, and packets arrive after a rollback or a reversal",
  async () => {
    await requireNetworking();
    const { sandbox, vm1, vm2 } = await startRedundantGateways(cleanUp);
    const { nb, sb } = sandbox.azs.get("az1") ?? {};
    const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
    const run = (line: string) =>
      runProgram([...programCommand("ovn-icctl"), ...line.split(" "), "--yes"], env);
    const waitForPing = () =>
      waitUntil(() => isReachable(vm2.namespace, vm1.address), "vm2 reaches vm1", DATAPLANE_TIMEOUT_MS);
    expect(await run("gateway drain gw1a")).toMatchObject({ status: 0 });
    await sandbox.processes.get("az2/ovn-ic")?.stop();
    const silentPeer = /^(controller|move in) az2:/;

    expect(await expireWaits(silentPeer, () => run("gateway undrain gw1a"))).toMatchObject({ status: 4 });
    expect(await run("gateway drain gw1a --allow unreachable-zone=az2")).toMatchObject({ status: 0 });
    await waitForPing();

    await run("gateway undrain gw1a --allow unreachable-zone=az2");
    const attach = "attach az1/lr1 ts1 --gateway gw1b:20 --gateway";
    expect(await run(`${attach} gw1a:10 --allow unreachable-zone=az2`)).toMatchObject({ status: 0 });
    expect(await expireWaits(silentPeer, () => run(`${attach} gw1a:30`))).toMatchObject({ status: 1 });
    expect(await expireWaits(silentPeer, () => run(`${attach} gw1a:30 --force`))).toMatchObject({
      stderr: expect.stringContaining("Rolled back"),
      status: 4,
    });
    await waitForPing();
  },
  4 * DATAPLANE_TIMEOUT_MS,
);
