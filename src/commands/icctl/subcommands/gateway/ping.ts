import { Command, Option } from "commander";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { selectPalette } from "#commands/shared/colors";
import { extractTlsOptions } from "#commands/shared/connection-options";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { CommandError, writeEscaped } from "#commands/shared/index";
import type { MetricsOptions } from "#commands/shared/metrics/options";
import { addMetricsOptions } from "#commands/shared/metrics/options";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { toTimeoutMs } from "#commands/shared/seconds";
import { TerminationSignals } from "#commands/shared/termination-signals";
import type { PingReporter } from "#ping/ping-gateways";
import { pingRemoteGateways } from "#ping/ping-gateways";
import type { PingReport } from "#ping/report";
import { formatPingReport } from "./ping-format.ts";

interface PingOptions extends DeploymentOptions, MetricsOptions {
  readonly zone?: readonly string[];
  readonly chassis?: string;
  readonly watch?: boolean;
  readonly mtu?: boolean;
  readonly json?: boolean;
}

export function pingCommand(): Command {
  const command = new Command("ping")
    .description("Test the tunnels from this gateway to other zones with real packets")
    .addOption(zoneOption("Only the tunnels to these zones"))
    .option("--chassis <name>", "Chassis name of this host, if ovn-controller runs with -n")
    .option("--mtu", "Measure the path MTU and compare it with gateway_mtu")
    .option("--json", "Print JSON")
    .addOption(
      new Option("--watch", "Probe each tunnel once per second, and log changes").conflicts([
        "zone",
        "mtu",
        "json",
      ]),
    );
  addMetricsOptions(command);
  return addDeploymentOptions(command, true).action((options: PingOptions) =>
    runSubcommand("gateway ping", async () => {
      if (options.watch === true) return (await import("./ping-watch.ts")).runPingWatch(options);
      if (options.metricsListen !== undefined || options.metricsHost !== undefined)
        throw new CommandError("--metrics-listen and --metrics-host require --watch");
      return runPing(options);
    }),
  );
}

async function runPing(options: PingOptions): Promise<number> {
  const abort = new AbortController();
  // Signals are caught only while temporary flows exist. Until then, they terminate the process.
  let signals: TerminationSignals | undefined;
  const reporter: PingReporter = {
    onIcSbUnreadable(reason) {
      writeEscaped(
        2,
        `ovn-icctl gateway ping: zone names are not shown, because IC-SB is unreadable: ${reason}\n`,
      );
    },
    onSending() {
      signals = new TerminationSignals();
      signals.onSignal = () => abort.abort();
    },
  };
  showProgress("Testing the tunnels");
  let report: PingReport;
  try {
    const { icSb, zones } = await selectDeployment(options, "read");
    report = await pingRemoteGateways(icSb, {
      zoneEndpoints: zones,
      chassis: options.chassis,
      zones: options.zone,
      testsMtu: options.mtu,
      sbTls: extractTlsOptions(options),
      timeout: toTimeoutMs(options.timeout),
      maxMessageSize: options.maxMessageSize,
      signal: abort.signal,
      reporter,
    });
  } catch (error) {
    if (signals?.firstSignal === undefined) throw error;
    return signals.exitStatus;
  } finally {
    signals?.release();
  }
  if (options.json === true) printJson("gateway ping", report);
  else print(formatPingReport(report, await selectPalette(process.stdout, process.env)));
  if (report.verdict === "healthy") return EXIT_STATUS.ok;
  return report.verdict === "unknown" ? EXIT_STATUS.unknown : EXIT_STATUS.findings;
}
