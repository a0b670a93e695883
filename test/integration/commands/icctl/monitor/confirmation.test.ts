// Tests the event with which the monitor confirms that the topology of a page is current.
import { expect, onTestFinished, test, vi } from "vitest";
import { HealthMonitor } from "#commands/icctl/health/health-monitor";
import { IncidentRecorder } from "#commands/icctl/health/incident-recorder";
import { ResultsApi } from "#commands/icctl/subcommands/monitor/results-api";
import { WebUi } from "#commands/icctl/subcommands/monitor/web-ui";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { listenHttp } from "#daemon/http-server";
import { shareTenants } from "#test/harness/icctl/tenants";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

const INTERVAL_MS = 10_000;
const getSandbox = shareTenants({ tenants: 1 });

/** Subscribes to the events, and returns the data of the first `current` event. */
async function readConfirmation(address: string): Promise<unknown> {
  const { body } = await fetch(`http://${address}/api/v1/events`, {
    signal: AbortSignal.timeout(WAIT_TIMEOUT_MS),
  });
  let text = "";
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    const data = /^event: current\ndata: (.*)\n/m.exec(text)?.[1];
    if (data !== undefined) return JSON.parse(data);
  }
  throw new Error(`the event stream ended without a confirmation: ${text}`);
}

test("a monitor whose analysis has stalled confirms the old time, and marks the topology as outdated", async () => {
  const endpoints = resolveDeploymentEndpoints({}, (await getSandbox()).env);
  const options = { timeout: WAIT_TIMEOUT_MS, interval: INTERVAL_MS, readMutes: () => [] };
  const monitor = new HealthMonitor(endpoints, options);
  const webUi = new WebUi(
    monitor,
    new ResultsApi(monitor, new IncidentRecorder(monitor.historyTiming, monitor.identity)),
  );
  const server = await listenHttp("127.0.0.1:0", {}, { fallback: (...args) => webUi.handleRequest(...args) });
  const stop = new AbortController();
  const running = monitor.run(stop.signal, (report) => webUi.update(report));
  onTestFinished(async () => {
    vi.restoreAllMocks();
    stop.abort();
    await running;
    webUi.close();
    server.close();
  });
  await waitUntil(() => monitor.report.analyzedAt.epoch > 0, "the first analysis is complete");
  expect(await readConfirmation(server.address)).toMatchObject({ isOutdated: false });

  // From here on, each update repeats the last report, as it does while an analysis is unfinished.
  stop.abort();
  await running;
  const { report } = monitor;
  vi.spyOn(monitor, "requestUpdate").mockImplementation(() => webUi.update(report));
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + INTERVAL_MS + 60_000);
  webUi.update(report);
  expect(await readConfirmation(server.address)).toEqual({
    confirmedAt: new Date(report.analyzedAt.epoch).toISOString(),
    isOutdated: true,
  });
});
