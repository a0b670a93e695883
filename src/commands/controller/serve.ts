import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { requireValidControllerRemotes, shareTls } from "#core/connection/remotes";
import { FindingTracker } from "#core/sync/controller/finding-tracker";
import { Controller } from "#core/sync/controller/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import type { Environment } from "#core/util/default-remotes";
import { getRunDirectory } from "#core/util/default-remotes";
import { toPrintable } from "#core/util/printable";
import { dropPrivileges, lookUpUser } from "#daemon/drop-privileges";
import type { HttpServer } from "#daemon/http-server";
import type { Logger } from "#daemon/logger";
import type { Pidfile } from "#daemon/pidfile";
import { createExitCommand, createPidfile, openControlSocket } from "#daemon/startup";
import { SystemdNotifier } from "#daemon/systemd-notifier";
import type { UnixctlCommand } from "#daemon/unixctl-server";
import { createVlogCommands } from "#daemon/vlog-commands";
import { closeInspector } from "#platform/inspector";
import { letYoungGenerationGrow, setUpV8 } from "#platform/v8-tuning";
import { logKeyPairWarnings, warnIfPeerValidationDisabled } from "../shared/index.ts";
import { formatOvnIcVersion, PROGRAM_NAME } from "../shared/version.ts";
import { ControllerStats } from "./controller-stats.ts";
import { createLoggingCallbacks, logTransactions } from "./event-logging.ts";
import type { DaemonSettings } from "./options.ts";
import { OutageReporter } from "./outage-reporter.ts";
import { waitForTransitSwitches } from "./readiness.ts";
import { RejectionCounter } from "./rejection-counter.ts";
import type { UnixctlContext } from "./unixctl-commands.ts";
import {
  createControllerCommands,
  createCoverageCounters,
  describeOutages,
  describeState,
} from "./unixctl-commands.ts";

/** Maximum time to wait for connections to close on exit. */
const SHUTDOWN_TIMEOUT_MS = 1000;

/**
 * Runs the controller and its control socket until an `exit` command or a signal arrives.
 *
 * @param ready called once the pidfile is written and the control socket is listening. Its argument resolves
 *   when the caller of the daemon may continue.
 * @throws ProblemError if startup fails.
 */
export async function runControllerDaemon(
  settings: DaemonSettings,
  environment: Environment,
  log: Logger,
  ready: (until: Promise<void>) => void,
): Promise<void> {
  setProcessName();
  closeInspector();
  // Load the metrics module now, because the installation directory may be unreadable after the daemon
  // switches to the user given with --user.
  if (settings.metricsListen !== null) await importMetrics();
  if (settings.user !== null) dropPrivileges(lookUpUser(settings.user), log.file);
  requireValidControllerRemotes({ ...settings, tls: shareTls(settings.tls) });
  logKeyPairWarnings(log);
  const directory = getRunDirectory(environment);
  const pidfile = await createDaemonPidfile(settings, directory, log);
  let exit: () => void = () => undefined;
  const ended = new Promise<void>((resolve) => {
    exit = resolve;
  });
  let shuttingDown = false;
  const systemd = await SystemdNotifier.fromEnvironment(process.env);
  const context: DaemonContext = createDaemonContext(settings, log, systemd, () => shuttingDown);
  const control = createUnixctlCommands(context, exit);
  let metrics: HttpServer | null = null;
  try {
    if (settings.metricsListen !== null)
      metrics = await serveMetrics(settings.metricsListen, settings, context);
    const server =
      settings.unixctl === "none"
        ? null
        : await openControlSocket({
            path: resolve(directory, settings.unixctl ?? `${PROGRAM_NAME}.${process.pid}.ctl`),
            version: formatOvnIcVersion(),
            commands: control.commands,
            debug: (text) => log.debug("unixctl", text),
          });
    handleSignals(exit, log);
    logTransactions(log);
    if (settings.detach && settings.chdir) process.chdir("/");
    pidfile?.commit();
    const started = waitForTransitSwitches(context.controller, (text) => log.info("ovn_ic", text));
    ready(started);
    warnIfPeerValidationDisabled(log, settings.tls.caCert);
    context.controller.start();
    await Promise.race([started, ended]);
    systemd?.notify("READY=1", `STATUS=${describeState(context.controller)}`);
    await ended;
    shuttingDown = true;
    systemd?.notify("STOPPING=1");
    await Promise.race([
      Promise.all([server?.close(), context.controller.close()]),
      delay(SHUTDOWN_TIMEOUT_MS, undefined, { ref: false }),
    ]);
  } finally {
    control.close();
    systemd?.close();
    metrics?.close();
    pidfile?.remove();
  }
}

/**
 * Creates all control socket commands. The returned `close` function stops the periodic sampling of the
 * coverage counters.
 */
export function createUnixctlCommands(
  context: UnixctlContext,
  exit: () => void,
): { readonly commands: readonly UnixctlCommand[]; readonly close: () => void } {
  const coverage = createCoverageCounters(context);
  return {
    commands: [
      ...createControllerCommands(context),
      ...coverage.commands,
      ...createVlogCommands(context.log),
      createExitCommand(exit),
    ],
    close: () => coverage.close(),
  };
}

interface DaemonContext extends UnixctlContext {
  readonly rejections: RejectionCounter;
  readonly findings: FindingTracker;
}

function createDaemonContext(
  settings: DaemonSettings,
  log: Logger,
  systemd: SystemdNotifier | null,
  shuttingDown: () => boolean,
): DaemonContext {
  setUpV8();
  const rejections = new RejectionCounter();
  const explained = settings.metricsListen !== null;
  const findings = new FindingTracker(({ text }) => log.info("ovn_ic", toPrintable(text)));
  const stats = new ControllerStats(CONTROLLER_RULES.reconcilers);
  const events = createLoggingCallbacks(log, () => controller, shuttingDown);
  const controller: Controller = new Controller({
    remotes: settings.remotes,
    readFrom: settings.readFrom,
    tls: shareTls(settings.tls),
    rules: CONTROLLER_RULES,
    observers: [stats, findings, ...(explained ? [rejections] : [])],
    maxMessageSize: settings.maxMessageSize,
    ...events,
    ...(explained ? { explain: rejections.explain } : {}),
    finding: findings.finding,
    onOutcome: stats.recordTransaction,
    onPlanned: () => {
      stats.recordIteration(controller);
      if (!controller.scheduler.interrupted) letYoungGenerationGrow(false);
    },
    onStateChange: (state) => {
      letYoungGenerationGrow(state !== "standby");
      if (state !== "active") {
        rejections.clear();
        findings.clear();
      }
      notifySystemdStatus();
    },
  });
  const outages = new OutageReporter(controller.connections, {
    warn: (text) => log.warn("ovn_ic", text),
    info: (text) => log.info("ovn_ic", text),
    changed: () => notifySystemdStatus(),
  });
  const notifySystemdStatus = () =>
    systemd?.notify(`STATUS=${[controller.state, ...describeOutages(outages)].join("; ")}`);
  return { controller, stats, outages, rejections, findings, log };
}

function importMetrics() {
  return Promise.all([import("../shared/metrics/exporter.ts"), import("./metrics.ts")]);
}

async function serveMetrics(
  where: string,
  { metricsHosts }: DaemonSettings,
  context: DaemonContext,
): Promise<HttpServer> {
  const [{ serveExporter }, { createControllerExporter }] = await importMetrics();
  const server = await serveExporter(createControllerExporter(context), where, metricsHosts);
  context.log.info("ovn_ic", `metrics at http://${server.address}/metrics`);
  return server;
}

async function createDaemonPidfile(
  settings: DaemonSettings,
  directory: string,
  log: Logger,
): Promise<Pidfile | null> {
  if (settings.pidfile === null) return null;
  const path = resolve(directory, settings.pidfile || `${PROGRAM_NAME}.pid`);
  return createPidfile(path, settings.overwritePidfile, (text) => log.warn("daemon_unix", text));
}

function handleSignals(exit: () => void, log: Logger): void {
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, exit);
  process.on("SIGHUP", () => log.reopenFile());
  // Ignore SIGUSR2. The program's entry point already ignores SIGUSR1.
  process.on("SIGUSR2", () => undefined);
  process.on("uncaughtException", (error) => {
    log.write("EMER", "ovn_ic", `internal error: ${error.stack ?? error.message}`);
    // Abort, as OVN's daemons do, so that systemd or the `--monitor` process restarts the daemon.
    process.kill(process.pid, "SIGABRT");
  });
}

/** Sets the process name, which init scripts use to find the daemon. */
function setProcessName(): void {
  try {
    writeFileSync("/proc/self/comm", PROGRAM_NAME);
  } catch {
    // Ignore the error, because the process name can be set only on Linux.
  }
}
