import { describe, expect, it } from "vitest";
import type { PingTarget } from "#ping/targets";
import { WatchedTunnel } from "#ping/watch/tunnel-state";

type Network = (tenant: number) => "reply" | "failed" | "unknown";

function createTargets(tenants: number, portsPerTenant = 1): PingTarget[] {
  return Array.from({ length: tenants * portsPerTenant }, (_, i) => {
    const local = { transitSwitch: `${Math.floor(i / portsPerTenant)}`, routerPort: { logical_port: "lrp" } };
    return { local, remotePort: `port${i}`, zone: "az2" } as PingTarget;
  });
}

/** Returns the state after each attempt. */
function attempt(tunnel: WatchedTunnel, count: number, network: Network, retryingTunnels = 1): string[] {
  return Array.from({ length: count }, () => {
    const targets = tunnel.selectTargets(true, retryingTunnels);
    const misses = targets.flatMap((target) => {
      const verdict = network(Number(target.local.transitSwitch));
      if (verdict !== "reply") return { target, verdict, reason: verdict, hints: [] };
      tunnel.recordReply(target);
      return [];
    });
    if (misses.length === targets.length) tunnel.recordMiss(misses);
    return tunnel.status.state;
  });
}

function createWorkingTunnel(targets: readonly PingTarget[]): WatchedTunnel {
  const tunnel = new WatchedTunnel("gw2");
  tunnel.setTargets(targets);
  attempt(tunnel, 1, () => "reply");
  return tunnel;
}

describe("WatchedTunnel", () => {
  it("sends one probe per interval for 1,000 tenants, and two while it is down", () => {
    const tunnel = createWorkingTunnel(createTargets(1000));
    const countProbes = () => [true, false].map((isDue) => tunnel.selectTargets(isDue).length);
    expect(countProbes()).toEqual([1, 0]);
    expect(attempt(tunnel, 3, () => "failed")).toEqual(["up", "up", "down"]);
    expect(countProbes()).toEqual([2, 0]);
  });

  it("stays up when eight tenants with many ports break, and keeps the ninth across a database change", () => {
    const tunnel = createWorkingTunnel(createTargets(9, 20));
    expect(new Set(attempt(tunnel, 20, (tenant) => (tenant === 8 ? "reply" : "failed")))).toEqual(
      new Set(["up"]),
    );
    tunnel.setTargets(createTargets(9, 20));
    expect(tunnel.selectTargets(true)).toMatchObject([{ local: { transitSwitch: "8" } }]);
  });

  it("stays up when one tenant breaks behind 50 tunnels at once", () => {
    const states = attempt(
      createWorkingTunnel(createTargets(2, 20)),
      20,
      (tenant) => (tenant === 0 ? "failed" : "reply"),
      50,
    );
    expect(new Set(states)).toEqual(new Set(["up"]));
  });

  it("finds the only working tenant while it is down", () => {
    const tunnel = createWorkingTunnel(createTargets(50));
    expect(attempt(tunnel, 50, (tenant) => (tenant === 49 ? "reply" : "failed")).at(-1)).toBe("up");
  });

  it("allows ten attempts after a reset", () => {
    const tunnel = createWorkingTunnel(createTargets(1));
    tunnel.reset();
    expect(attempt(tunnel, 10, () => "failed")).toEqual([...new Array(9).fill("unknown"), "down"]);
  });

  it("becomes unknown, and never down, if no target can be tested", () => {
    const states = attempt(createWorkingTunnel(createTargets(3)), 30, () => "unknown");
    expect(new Set(states.slice(2))).toEqual(new Set(["unknown"]));
  });

  it("stays down if only one tenant can be tested", () => {
    const states = attempt(createWorkingTunnel(createTargets(20)), 60, (tenant) =>
      tenant === 2 ? "failed" : "unknown",
    );
    expect(new Set(states.slice(10))).toEqual(new Set(["down"]));
  });
});

describe("the size test", () => {
  it.each([
    ["drops large packets", { hasSmallReply: true }, "011111", true],
    ["drops all ICMP", {}, "012012", false],
    ["responds to both sizes", { hasSmallReply: true, hasLargeResponse: true }, "012012", false],
  ])("if tenant 1 %s (%j), tests the tenants %s and reports a loss: %s", (_, responses, order, isLost) => {
    const tunnel = createWorkingTunnel(createTargets(3));
    const tested = Array.from(order, () => {
      const test = tunnel.startSizeTest();
      if (test?.target.local.transitSwitch === "1") Object.assign(test, responses);
      return test?.target.local.transitSwitch;
    });
    expect([tested.join(""), tunnel.dropsLargePackets]).toEqual([order, isLost]);
  });

  it("reports a loss after three misses, and not once the tunnel is down", () => {
    const tunnel = createWorkingTunnel(createTargets(1));
    const reports = Array.from({ length: 4 }, () => {
      Object.assign(tunnel.startSizeTest() ?? {}, { hasSmallReply: true });
      return tunnel.dropsLargePackets;
    });
    expect(reports).toEqual([false, false, false, true]);
    attempt(tunnel, 3, () => "failed");
    expect(tunnel.dropsLargePackets).toBe(false);
  });
});
