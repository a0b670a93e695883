import { Command } from "commander";
import type { MonitorReport } from "#analysis/monitoring/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { followMuteFile } from "#commands/icctl/files/mute-file";
import { DEFAULT_INTERVAL_SECONDS, HealthMonitor } from "#commands/icctl/health/health-monitor";
import { IncidentRecorder } from "#commands/icctl/health/incident-recorder";
import { LOSS_FORMAT } from "#commands/icctl/health/loss-file-format";
import { MemoryFiles } from "#commands/icctl/health/memory-files";
import { PATH_FORMAT } from "#commands/icctl/health/path-file-format";
import type { StateFormat } from "#commands/icctl/health/state-file";
import { StateFile } from "#commands/icctl/health/state-file";
import { getConnections } from "#commands/shared/databases/connections";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { serveExporter } from "#commands/shared/metrics/exporter";
import type { MetricsOptions } from "#commands/shared/metrics/options";
import { addMetricsOptions } from "#commands/shared/metrics/options";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { parseSeconds, toTimeoutMs } from "#commands/shared/seconds";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { toPrintable } from "#core/util/printable";
import { parseAddress } from "#daemon/http-server";
import { setUpV8 } from "#platform/v8-tuning";
import { createMonitorExporter } from "./metrics.ts";
import { ResultsApi } from "./results-api.ts";
import { createTransitionLog } from "./transition-log.ts";
import type { WebAccess, WebAccessOptions } from "./web-access.ts";
import { resolveWebAccess } from "./web-access.ts";
import { WebUi } from "./web-ui.ts";

interface MonitorOptions extends DeploymentOptions, MetricsOptions, WebAccessOptions {
  readonly metricsListen: string;
  readonly interval: number;
}

export function monitorCommand(): Command {
  const command = addMetricsOptions(new Command("monitor"), "127.0.0.1:9477")
    .option("--http-token-file <FILE>", "Require the token in FILE for the web UI and the API")
    .option("--no-http-token", "On loopback, open the web UI and the API to every local user")
    .option(
      "--interval <SECONDS>",
      "Pause between liveness probes, and between analyses of changed VM ports",
      parseSeconds,
      DEFAULT_INTERVAL_SECONDS,
    );
  return addDeploymentOptions(command, true).action((options: MonitorOptions) =>
    runSubcommand("monitor", () => runMonitor(options)),
  );
}

async function runMonitor(options: MonitorOptions): Promise<number> {
  if (options.interval === 0) throw new CommandError("invalid --interval: expected more than 0 seconds");
  setUpV8();
  const endpoints = await selectDeployment(options, "read");
  const access = resolveWebAccess(options);
  const lossFile = selectStateFile(LOSS_FORMAT, options.metricsListen);
  const pathFile = selectStateFile(PATH_FORMAT, options.metricsListen);
  const monitor = new HealthMonitor(endpoints, {
    ...getConnections(),
    interval: toTimeoutMs(options.interval),
    readMutes: followMuteFile(options.config, log),
    memoryFiles: lossFile && pathFile && new MemoryFiles(lossFile, pathFile),
  });
  const signals = new TerminationSignals();
  try {
    const recorder = new IncidentRecorder(
      monitor.historyTiming,
      monitor.identity,
      (format) => selectStateFile(format, options.metricsListen),
      log,
    );
    const webUi = new WebUi(monitor, new ResultsApi(monitor, recorder));
    await serve(monitor, recorder, webUi, access, options, signals.abortSignal).finally(() => webUi.close());
    return EXIT_STATUS.ok;
  } finally {
    signals.release();
    await monitor.close();
  }
}

/** With port 0, each start has another address, so no later monitor could identify the file as its own. */
function selectStateFile<T>(format: StateFormat<T>, metricsListen: string): StateFile<T> | undefined {
  const { host, port } = parseAddress(metricsListen);
  return port === 0
    ? undefined
    : new StateFile(format, `${host.includes(":") ? `[${host}]` : host}:${port}`, log);
}

async function serve(
  monitor: HealthMonitor,
  recorder: IncidentRecorder,
  webUi: WebUi,
  access: WebAccess,
  { metricsListen, metricsHost }: MonitorOptions,
  signal: AbortSignal,
): Promise<void> {
  const exporter = createMonitorExporter(() => monitor.report);
  const server = await serveExporter(
    exporter,
    metricsListen,
    metricsHost,
    (request, response) => access.checkRequest(request) ?? webUi.handleRequest(request, response),
  );
  log(`metrics at http://${server.address}/metrics`);
  access.announce(server.address, log);
  const logTransitions = createTransitionLog(log);
  const onUpdate = (report: MonitorReport) => {
    logTransitions(report, recorder.update(report));
    webUi.update(report);
  };
  await recorder.load(signal);
  await monitor.run(signal, onUpdate).finally(async () => {
    // The address stays in use until the last write, so that the next monitor reads the final history.
    await recorder.close();
    access.withdraw?.();
    server.close();
  });
}

function log(line: string): void {
  writeEscaped(2, `ovn-icctl monitor: ${toPrintable(line)}\n`);
}
