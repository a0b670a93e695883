import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { extractTlsOptions } from "#commands/shared/connection-options";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { formatHintLines } from "#commands/shared/hints";
import { writeEscaped } from "#commands/shared/index";
import { serveExporter } from "#commands/shared/metrics/exporter";
import type { MetricsOptions } from "#commands/shared/metrics/options";
import { EXIT_STATUS } from "#commands/shared/output";
import { toTimeoutMs } from "#commands/shared/seconds";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { toPrintable } from "#core/util/printable";
import { readLocalGateway } from "#ping/local-gateway";
import type { WatchedTunnel, WatchStatus } from "#ping/watch/tunnel-state";
import { TunnelWatcher } from "#ping/watch/tunnel-watcher";
import { createPingExporter } from "./ping-metrics.ts";

const WATCHER_SUMMARIES = {
  probing: "is probing",
  standby: "is on standby and not probing",
  unknown: "cannot probe",
};

const LARGE_PACKET_LOSS = {
  state: "degraded",
  reason: "packets of the size of gateway_mtu get no reply",
  hints: ["run `ovn-icctl gateway ping` on this gateway to measure the MTU"],
};

/** Runs `gateway ping --watch` until a signal arrives, and returns the exit status. */
export async function runPingWatch(
  options: DeploymentOptions & MetricsOptions & { readonly chassis?: string },
): Promise<number> {
  const { metricsListen, metricsHost, maxMessageSize } = options;
  const { icSb } = await selectDeployment(options, "read");
  const watcher = new TunnelWatcher(await readLocalGateway(toTimeoutMs(options.timeout), options.chassis));
  const server =
    metricsListen === undefined
      ? null
      : await serveExporter(createPingExporter(watcher), metricsListen, metricsHost);
  const signals = new TerminationSignals();
  try {
    if (server !== null) log(`metrics at http://${server.address}/metrics`);
    await watcher.run(
      { icSb, sbTls: extractTlsOptions(options), maxMessageSize },
      signals.abortSignal,
      createTransitionLogger(watcher),
    );
    return EXIT_STATUS.ok;
  } finally {
    signals.release();
    server?.close();
  }
}

/** Returns a function that logs the states that have changed since its last call. */
function createTransitionLogger(watcher: TunnelWatcher): () => void {
  const tunnelStates = new Map<WatchedTunnel, string>();
  let watcherKey = "";
  let wasIcSbReadable = true;
  let wasRecording = true;
  return () => {
    const { gateway, status, icSbFailure, recordFailure, tunnels } = watcher;
    if (wasIcSbReadable && icSbFailure !== null)
      log("IC-SB is unreadable", {
        reason: icSbFailure,
        hints: ["probing continues, but new tunnels have no zone name; check --ic-sb-db"],
      });
    if (!wasIcSbReadable && icSbFailure === null) log("IC-SB is readable");
    wasIcSbReadable = icSbFailure === null;
    if (wasRecording && recordFailure !== null)
      log("cannot update the record in SB", {
        reason: recordFailure,
        hints: ["probing continues; if SB uses RBAC, pass the certificate of this host's ovn-controller"],
      });
    if (!wasRecording && recordFailure === null) log("updated the record in SB");
    wasRecording = recordFailure === null;
    // The hints identify the failed component. The reason can change with each connection attempt.
    const key = JSON.stringify([status.state, status.hints]);
    if (key !== watcherKey) log(`${gateway.name} ${WATCHER_SUMMARIES[status.state]}`, status);
    watcherKey = key;
    for (const tunnel of tunnelStates.keys()) {
      if (tunnels.get(tunnel.remoteGateway) === tunnel) continue;
      log(`${describeTunnel(tunnel)} is no longer probed: no active transit port uses it`);
      tunnelStates.delete(tunnel);
    }
    for (const tunnel of tunnels.values()) {
      const status = tunnel.dropsLargePackets ? LARGE_PACKET_LOSS : tunnel.status;
      const { state, reason } = status;
      const hasResult = state !== "unknown" || reason !== null;
      if (hasResult && tunnelStates.get(tunnel) !== state)
        log(`${describeTunnel(tunnel)} is ${state}`, status);
      tunnelStates.set(tunnel, hasResult ? state : "pending");
    }
  };
}

function describeTunnel({ remoteGateway, zone }: WatchedTunnel): string {
  return `tunnel to ${remoteGateway}${zone === null ? "" : ` in zone ${zone}`}`;
}

function log(summary: string, { reason = null, hints = [] }: Partial<WatchStatus<string>> = {}): void {
  const lines = [
    `ovn-icctl gateway ping: ${summary}${reason === null ? "" : `: ${reason}`}`,
    ...formatHintLines(hints, "  "),
  ];
  writeEscaped(2, lines.map((line) => `${toPrintable(line)}\n`).join(""));
}
