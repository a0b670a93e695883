/** Shows that some settings change delivery, and that `trace` reports only the affected packets as unknown. */
import { beforeAll, describe, expect, test, vi } from "vitest";
import { getSandboxConfigPath } from "#sandbox/directory";
import { parseJsonOutput } from "#test/harness/json-output";
import type { PacketFlow } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { runIcctl } from "#test/harness/programs/ic-daemon";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { waitUntil } from "#test/harness/wait";
import { compareDeployedFlows } from "../trace/compare-packets.ts";
import { SETTINGS_DEPLOYMENT } from "./layout.ts";

describe.each(selectReleases("sid"))("OVN %s", (release) => {
  let oracle: PacketOracle;

  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    vi.stubEnv("OVN_IC_CONFIG", getSandboxConfigPath(oracle.lab.sandbox));
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  function deploy(commands: readonly string[]): Promise<void> {
    return oracle.deploy({ ...SETTINGS_DEPLOYMENT, steps: [...SETTINGS_DEPLOYMENT.steps, commands] });
  }

  /** Sends and traces a flow, by default from az2. */
  async function send(to: string, overrides: Partial<PacketFlow> = {}) {
    const flow: PacketFlow = { from: "vm2-1", to, protocol: "tcp", port: 80, ...overrides };
    const [comparison] = await compareDeployedFlows(oracle, [flow]);
    return { ...comparison?.packets, verdict: comparison?.trace.verdict };
  }

  test("external_port_range changes the port of a connection to a floating IP, and is unknown only in that direction", async () => {
    await deploy(["az1 --portrange lr-nat-add lr1 dnat_and_snat 10.1.8.9 10.1.1.10 30000-30100"]);
    expect(await send("10.1.8.9")).toMatchObject({
      request: { destinationPort: expect.toSatisfy((port: number) => port >= 30000) },
      verdict: "unknown",
    });
    expect(await send("10.1.8.9", { protocol: "icmp" })).toMatchObject({ verdict: "unknown" });
    expect(await send("10.2.1.10", { from: "vm1-1" })).toMatchObject({ works: true, verdict: "reachable" });
  });

  /** The oracle does not wait for ARP, so the first packets can be lost. */
  function waitForDelivery(to: string): Promise<unknown> {
    const flow: PacketFlow = { from: "vm2-1", to, protocol: "udp", port: 80 };
    return waitUntil(async () => (await oracle.send(flow)).works, `vm2-1 reaches ${to}`);
  }

  test("add_route of a NAT rule replaces a missing route, and is unknown only for its address", async () => {
    await deploy([
      "az1 set NAT {az1 NAT external_ip=10.1.7.1} options:add_route=true",
      "az1 lr-route-del lr1 10.1.7.0/24",
      "az2 lr-route-add lr2 10.1.7.0/24 169.254.1.1",
    ]);
    // With OVN 23.03.1, the packets do not arrive in this layout.
    if (isAtLeast(release, "25.03")) await waitForDelivery("10.1.7.1");
    expect(await send("10.1.7.1")).toMatchObject({ verdict: "unknown" });
    expect(await send("10.1.7.2")).toMatchObject({ works: false, verdict: "unreachable" });
  });

  test("add_route of a load balancer overrides a working route, and is unknown only for its VIP", async () => {
    await deploy(["az1 set Load_Balancer edge options:add_route=true"]);
    expect(await send("10.1.7.2")).toMatchObject({ verdict: "unknown" });
    expect(await send("10.1.7.1")).toMatchObject({ works: true, verdict: "reachable" });
  });

  /** Checks that packets arrive, and that `trace` reports this. */
  async function checkReachable(...addresses: string[]): Promise<void> {
    for (const to of addresses) {
      await waitForDelivery(to);
      expect((await send(to)).verdict).toBe("reachable");
    }
  }

  test("receive_multicast=false on a transit port is unknown only in the sending zone, for a NAT address", async () => {
    const command = "set Logical_Switch_Port ts1-lr1 options:receive_multicast=false";
    await deploy([`az1 ${command}`]);
    await checkReachable("169.254.1.51");
    await oracle.change([`az2 ${command}`]);
    expect((await send("169.254.1.51")).verdict).toBe("unknown");
    await checkReachable("10.1.1.10");
  });

  test("receive_multicast=false on a remote port loses the packets to its link-local address", async () => {
    await deploy([
      "az2 lr-route-add lr2 fd00:1:1::10 fe80::1ff:fe01:101 lr2-ts1",
      "az2 set Logical_Switch_Port ts1-lr1 options:receive_multicast=false",
    ]);
    expect(await send("fd00:1:1::10")).toMatchObject({ works: false, verdict: "unknown" });
    await oracle.change(["az2 remove Logical_Switch_Port ts1-lr1 options receive_multicast"]);
    await checkReachable("fd00:1:1::10");
  });

  test("a route through an unclaimed virtual port loses packets, and reachability has an unknown path", async () => {
    await deploy([
      "az1 lsp-add ls1-1 shared",
      `az1 set Logical_Switch_Port shared type=virtual 'addresses="02:00:00:01:01:99 10.1.1.99"'`,
      "az1 lsp-set-options shared virtual-ip=10.1.1.99 virtual-parents=vm1-1",
      "az1 lr-route-add lr1 10.88.0.0/24 10.1.1.99",
    ]);
    expect(await send("10.88.0.1")).toMatchObject({ works: false, verdict: "unknown" });
    const { stdout } = await runIcctl(["reachability", "--json"]);
    expect(parseJsonOutput(stdout)).toMatchObject({
      causes: expect.arrayContaining([
        expect.objectContaining({ verdict: "unknown", text: expect.stringContaining("virtual port shared") }),
      ]),
    });
  });

  test("broadcast-arps-to-all-routers=false is unknown only for the sender's neighbor discovery from OVN 26.09", async () => {
    const command = "set Logical_Switch ts1 other_config:broadcast-arps-to-all-routers=false";
    await deploy([`az1 ${command}`]);
    await checkReachable("fd99:1::51");
    await deploy([`az2 ${command}`]);
    await checkReachable("fd00:1:1::10", "169.254.1.51");
    if (isAtLeast(release, "26.09")) expect((await send("fd99:1::51")).verdict).toBe("unknown");
    else await checkReachable("fd99:1::51");
  });
});
