import { describe, expect, it } from "vitest";
import { parseProbeInterval } from "#core/sync/controller/probe-intervals";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTwoZones } from "#test/harness/zones/zones";

describe("a controller's probes", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it.each([
    [undefined, null],
    ["", null],
    ["soon", null],
    ["-1", null],
    ["0", 0],
    ["1", 1000],
    ["20000", 20_000],
  ])("configured as %j are sent every %j ms", (text, interval) => {
    expect(parseProbeInterval(text)).toBe(interval);
  });

  it("detect an unresponsive server", async () => {
    const { sandbox, az1, nbctl } = await startTwoZones();
    await nbctl("az1", "set", "NB_Global", ".", "options:ic_probe_interval=1000");
    const known = () => az1.view.options.get("ic_probe_interval") === "1000";
    await az1.waitUntil(known, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    const server = sandbox.processes.get("az1/nb");
    if (server === undefined || server.pid === 0) throw new Error("no server of NB");
    process.kill(server.pid, "SIGSTOP");
    try {
      await az1.waitUntil(() => az1.state === "connecting", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    } finally {
      process.kill(server.pid, "SIGCONT");
    }
    // With such a short probe interval, probes may time out repeatedly on a slow machine. The connection
    // recovers between the timeouts.
    await az1.waitUntil(() => az1.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  });
});
