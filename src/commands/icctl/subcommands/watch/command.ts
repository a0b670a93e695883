import { Command } from "commander";
import type { ChangeEvent } from "#analysis/events/index";
import { buildChangeEvents, CHANGE_TABLES, ChangeTracker, compareDeployments } from "#analysis/events/index";
import { readSelected } from "#commands/icctl/databases/read-deployment";
import { addZoneEndpointOptions } from "#commands/icctl/databases/zone-endpoint-options";
import { selectPalette } from "#commands/shared/colors";
import { getConnections } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { hideProgress } from "#commands/shared/progress";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { formatCountedNoun } from "#core/util/counted-noun";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { EVERYTHING, LiveDeployment } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { EventPrinterOptions } from "./event-printer.ts";
import { addEventPrinterOptions, EventPrinter } from "./event-printer.ts";
import { followFindings } from "./findings.ts";
import { OutageEventSource } from "./outage-events.ts";

interface WatchOptions extends EndpointOptions, EventPrinterOptions {
  readonly compare?: string;
}

export function watchCommand(): Command {
  const command = new Command("watch").option("--compare <FILE>", "First show the changes since a snapshot");
  return addZoneEndpointOptions(addEventPrinterOptions(command)).action((options: WatchOptions) =>
    runSubcommand("watch", () => runWatch(options)),
  );
}

/** The longest wait for a change, because a timer needs a finite delay. */
const IDLE_INTERVAL_MS = 60_000;

async function runWatch(options: WatchOptions): Promise<number> {
  const signals = new TerminationSignals();
  const stop = new AbortController();
  const signal = AbortSignal.any([signals.abortSignal, stop.signal]);
  const { pool, timeout } = getConnections();
  try {
    const endpoints = await selectDeployment(options, "read");
    const printer = new EventPrinter(options, await selectPalette(process.stdout, process.env));
    const clients = pool.openAll(endpoints, { retry: true });
    const settings = { pool, timeout, tables: CHANGE_TABLES, listsRows: true };
    const live = new LiveDeployment(clients, EVERYTHING, settings);
    const { watcher, replicas } = live;
    const { databases } = replicas;
    await watcher.ready(AbortSignal.any([signal, pool.splitSignal]));
    // A later split is reported as an outage.
    pool.splitSignal.throwIfAborted();
    const deployment = replicas.deployment();
    if (deployment.isAvailable("icSb"))
      requireKnownNames("zone", options.zone?.include, deployment.zones.keys());
    printer.filter.updateDomains(deployment);
    const tracker = new ChangeTracker(deployment);
    const followed = databases.filter(({ unavailableReason }) => unavailableReason === null);
    writeEscaped(2, `ovn-icctl watch: following ${formatCountedNoun(followed.length, "database")}\n`);
    for (const missing of printer.filter.listMissingObjects(deployment))
      writeEscaped(2, `ovn-icctl watch: ${missing} not found; waiting for it to appear\n`);
    if (!printer.printEvents(await listChangesSince(options, deployment, printer), deployment))
      return EXIT_STATUS.ok;
    const printFindings = (events: readonly ChangeEvent[]) => {
      if (!printer.printEvents(events)) stop.abort();
      // A finding that has started to flap changes the deadline of `followRows`.
      watcher.invalidate();
    };
    await Promise.all([
      followRows(live, tracker, printer, signal).finally(() => stop.abort()),
      printer.filter.includesKind("finding") && followFindings(options, signal, printFindings),
    ]);
    return EXIT_STATUS.ok;
  } finally {
    stop.abort();
    signals.release();
  }
}

/** Prints row changes and database outages until `signal` is aborted or stdout is closed. */
async function followRows(
  { watcher, replicas }: LiveDeployment,
  tracker: ChangeTracker,
  printer: EventPrinter,
  signal: AbortSignal,
): Promise<void> {
  const outages = new OutageEventSource(replicas.databases);
  while (!signal.aborted) {
    const at = new Date().toISOString();
    if (!printer.printEvents(outages.poll(at, replicas.deployment())) || !printer.printStabilized(at)) return;
    const deadline = Math.min(
      performance.now() + IDLE_INTERVAL_MS,
      outages.nextDeadline,
      printer.nextStableAt ?? Number.POSITIVE_INFINITY,
    );
    const batch = await watcher.next(deadline, signal);
    for (const [database, tables] of batch.touched) tracker.markChanged(database, tables);
    const now = replicas.deployment();
    printer.filter.updateDomains(now);
    if (!printer.printEvents(buildChangeEvents(tracker.takeDifferences(now), now, batch.at), now)) return;
    if (batch.loaded.length > 0) tracker.resetBaseline(now);
  }
}

async function listChangesSince(
  options: WatchOptions,
  now: DeploymentState,
  printer: EventPrinter,
): Promise<ChangeEvent[]> {
  if (options.compare === undefined) return [];
  const before = await readSelected({ from: [options.compare], timeout: 0 }, EVERYTHING);
  printer.filter.updateDomains(before);
  const { differences, unknown } = compareDeployments(before, now);
  hideProgress();
  for (const part of unknown)
    writeEscaped(2, `ovn-icctl watch: warning: not compared: ${toPrintable(part)}\n`);
  return buildChangeEvents(differences, now, new Date().toISOString());
}
