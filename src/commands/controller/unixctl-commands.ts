/** The controller's commands on the control socket (ovn-ic(8), "Runtime Management Commands"). */

import { performance } from "node:perf_hooks";
import type { Session } from "ovsdb-client-ts";
import { formatDuration } from "ovsdb-client-ts/internal";
import { DATABASE_NAMES, hasSchemaVersion, SCHEMAS } from "#core/model/index";
import type { Controller } from "#core/sync/controller/index";
import type { DatabaseName } from "#core/util/default-remotes";
import { toPrintable } from "#core/util/printable";
import { CoverageCounters } from "#daemon/coverage";
import type { Logger } from "#daemon/logger";
import { Stopwatches } from "#daemon/stopwatch";
import type { UnixctlCommand } from "#daemon/unixctl-server";
import { UnixctlError } from "#daemon/unixctl-server";
import type { ControllerStats, ReconcilerStats } from "./controller-stats.ts";
import type { OutageReporter } from "./outage-reporter.ts";

/** The daemon state that is reported by the commands. */
export interface UnixctlContext {
  readonly controller: Controller;
  readonly stats: ControllerStats;
  readonly outages: Pick<OutageReporter, "current">;
  readonly log: Logger;
}

/** For each database, the command that reports its connection status. */
export const CONNECTION_STATUS_COMMANDS: readonly (readonly [command: string, database: DatabaseName])[] = [
  ["nb-connection-status", "nb"],
  ["sb-connection-status", "sb"],
  ["ic-nb-connection-status", "icNb"],
  ["ic-sb-connection-status", "icSb"],
];

/** The SB schema version of OVN 26.09.0, whose ovn-ic is the first to report the IC-SB lock. */
const MIN_LOCK_STATUS_SB_SCHEMA = "21.13.0";

export function createControllerCommands(context: UnixctlContext): UnixctlCommand[] {
  const { controller, outages, log } = context;
  const answered = waitForInitialLockReply(controller.connections.sb.client.session);
  const icSbAnswered = waitForInitialLockReply(controller.connections.icSb.client.session);
  return [
    {
      name: "status",
      usage: "",
      args: [0, 0],
      // The reply starts like that of OVN's ovn-ic. Additional lines report relays and
      // persistent problems.
      run: async () => {
        await answered;
        // Scripts that were written for an older release compare the whole output.
        const reportsIcLock = hasSchemaVersion(controller.view.schemas, "sb", MIN_LOCK_STATUS_SB_SCHEMA);
        if (reportsIcLock) await icSbAnswered;
        return [
          `Status: ${describeState(controller)}`,
          ...(reportsIcLock ? [`IC-SB lock: ${controller.holdsIcLock ? "held" : "not held"}`] : []),
          ...describeRelays(controller),
          ...describeOutages(outages),
          ...describeBlockedReason(controller),
        ].join("\n");
      },
    },
    noArgCommand("is-paused", () => String(controller.paused)),
    noArgCommand("pause", () => {
      if (!controller.paused) log.info("ovn_ic", "This ovn-ic instance is now paused.");
      controller.pause();
      return "";
    }),
    noArgCommand("resume", () => {
      controller.resume();
      return "";
    }),
    ...CONNECTION_STATUS_COMMANDS.map(([name, database]) =>
      noArgCommand(name, () =>
        controller.connections[database].client.connected ? "connected" : "not connected",
      ),
    ),
    noArgCommand("memory/show", () => showMemory(controller)),
    ...createIncEngineCommands(context),
  ];
}

/** Returns the controller's state. As in OVN's ovn-ic, a controller is active if it holds the zone lock. */
export function describeState(controller: Controller): "active" | "standby" | "paused" {
  if (controller.paused) return "paused";
  return controller.status.locked ? "active" : "standby";
}

function describeBlockedReason({ blockedReason }: Controller): string[] {
  return blockedReason === null ? [] : [toPrintable(blockedReason.summary ?? blockedReason.text)];
}

/** Returns one line for each database that is configured to use relays. */
function describeRelays({ connections }: Controller): string[] {
  return DATABASE_NAMES.flatMap((name) => {
    const { replicationSource: source } = connections[name].client;
    if (source === null) return [];
    const { remote, isRelay, lagMs } = source;
    const what = isRelay
      ? `relay, ${lagMs === null ? "not connected" : `${formatDuration(lagMs)} behind`}`
      : "no relay available";
    return `${SCHEMAS[name].name} is read from ${remote} (${what})`;
  });
}

/** Returns one line that lists the unreachable databases. Returns no lines if all databases are connected. */
export function describeOutages({ current }: Pick<OutageReporter, "current">): string[] {
  return current.length === 0 ? [] : [`not connected: ${current.join("; ")}`];
}

function noArgCommand(name: string, run: () => string): UnixctlCommand {
  return { name, usage: "", args: [0, 0], run };
}

function showMemory({ status }: Controller): string {
  const { rss, heapUsed } = process.memoryUsage();
  return `rss-kB:${Math.round(rss / 1024)} heap-kB:${Math.round(heapUsed / 1024)} items:${status.queueLength}`;
}

/**
 * The default threshold for logging a slow reconciler. A message is logged when a reconciler takes at least
 * this long in one iteration.
 */
const DEFAULT_COMPUTE_LOG_THRESHOLD_MS = 500;

/** The name of the only engine, as in OVN's ovn-ic. */
const ENGINE_NAME = "ovn-ic-i-p";

/** Removes a leading `--engine=NAME`. @throws UnixctlError if it names another engine */
function skipEngineOption(words: readonly string[]): readonly string[] {
  const name = /^--engine=(.*)$/s.exec(words[0] ?? "")?.[1];
  if (name === undefined) return words;
  if (name !== ENGINE_NAME)
    throw new UnixctlError(`unknown engine "${name}"; the only engine is ${ENGINE_NAME}`);
  return words.slice(1);
}

function createIncEngineCommands({ controller, stats, log }: UnixctlContext): UnixctlCommand[] {
  const stopwatches = new Stopwatches(stats.stages.map(({ name }) => name));
  let slow = DEFAULT_COMPUTE_LOG_THRESHOLD_MS;
  stats.onIteration((stage, milliseconds, full) => {
    stopwatches.add(stage.name, milliseconds);
    if (milliseconds < slow) return;
    const what = full ? "recompute" : "compute";
    log.info("inc_proc_eng", `node: ${stage.name}, ${what} took ${Math.round(milliseconds)}ms`);
  });
  const createToggle = (name: string, isEnabled: boolean): UnixctlCommand => ({
    name,
    usage: "[node]",
    args: [0, 1],
    run: ([node]) => {
      if (node !== undefined && !stopwatches.names.includes(node)) throw new UnixctlError("node not found");
      for (const stage of node === undefined ? stopwatches.names : [node])
        stopwatches.setEnabled(stage, isEnabled);
      return "";
    },
  });
  const engineCommands: UnixctlCommand[] = [
    createToggle("inc-engine/enable-stopwatch", true),
    createToggle("inc-engine/disable-stopwatch", false),
    noArgCommand("inc-engine/recompute", () => {
      log.info("inc_proc_eng", "User triggered force recompute.");
      controller.recompute();
      return "";
    }),
    {
      name: "inc-engine/show-stats",
      usage: "",
      args: [0, 2],
      run: ([node, stat]) => showStats(stats.stages, node, stat),
    },
    noArgCommand("inc-engine/clear-stats", () => {
      stats.clearReconcilerStats();
      return "";
    }),
    {
      name: "inc-engine/compute-log-timeout",
      usage: "",
      args: [1, 1],
      run: ([text = ""]) => {
        if (!/^\d+$/.test(text)) throw new UnixctlError("unsigned integer required");
        slow = Number(text);
        return "";
      },
    },
    // This command accepts an argument and ignores it, as in OVN's ovn-ic.
    {
      name: "inc-engine/list-stopwatches",
      usage: "",
      args: [0, 1],
      run: () => stopwatches.names.map((name) => `${name}\n`).join(""),
    },
  ];
  return [
    ...stopwatches.commands,
    noArgCommand("inc-engine/list-engines", () => `${ENGINE_NAME}\n`),
    ...engineCommands.map((command) => ({ ...command, skipOptions: skipEngineOption })),
  ];
}

function showStats(
  stages: readonly ReconcilerStats[],
  node: string | undefined,
  stat: string | undefined,
): string {
  const chosen = stages.filter(({ name }) => node === undefined || name === node);
  const counts = ({ recomputed, computed }: ReconcilerStats) =>
    new Map([
      ["recompute", recomputed],
      ["compute", computed],
      ["cancel", 0],
    ]);
  if (stat !== undefined) {
    return chosen.map((stage) => `${counts(stage).get(stat) ?? `Invalid stat type : ${stat}`}\n`).join("");
  }
  const line = ([name, count]: [string, number]) =>
    `- ${`${name}:`.padEnd(10)}${String(count).padStart(13)}\n`;
  return chosen.map((stage) => `Node: ${stage.name}\n${[...counts(stage)].map(line).join("")}`).join("");
}

/** Returns event loop counters, or zeros on runtimes other than Node.js. */
function getEventLoopMetrics(): { readonly loopCount: number; readonly eventsWaiting: number } {
  const { nodeTiming }: Partial<typeof performance> = performance;
  return nodeTiming?.uvMetricsInfo ?? { loopCount: 0, eventsWaiting: 0 };
}

/**
 * Creates the coverage counters. If OVN's ovn-ic counts the same event, the counter has the same name in both
 * programs.
 */
export function createCoverageCounters({ controller, stats }: UnixctlContext): CoverageCounters {
  const { transactions } = stats;
  const { counters } = controller.scheduler;
  const answered = () => Object.values(transactions).reduce((sum, count) => sum + count, 0);
  return new CoverageCounters({
    poll_create_node: () => getEventLoopMetrics().loopCount,
    poll_zero_timeout: () => getEventLoopMetrics().eventsWaiting,
    txn_error: () => transactions.error + transactions.unavailable,
    txn_incomplete: () => answered() - transactions.unchanged,
    txn_success: () => transactions.committed,
    txn_try_again: () => transactions.tryAgain + transactions.notLocked,
    txn_unchanged: () => transactions.unchanged,
    txn_uncommitted: () => transactions.unknown,
    scheduler_full_pass: () => counters.fullPasses,
    scheduler_items_planned: () => counters.planned,
    scheduler_rows_read: () => counters.rowsRead,
  });
}

/**
 * The maximum time for which an unresponsive server can delay the `status` command. A limit of 500 ms was too
 * short on a busy machine.
 */
const LOCK_REPLY_TIMEOUT_MS = 3000;

/**
 * Waits for the server's first reply to the lock request, or until the connection fails. The returned promise
 * never rejects. Scripts expect `status` to report the lock state right after startup, because OVN's ovn-ic
 * answers `status` only after connecting to the database.
 */
async function waitForInitialLockReply(session: Session): Promise<void> {
  const failed = new AbortController();
  const unsubscribe = session.onStateChange(() => {
    if (session.lastError !== null) failed.abort(session.lastError);
  });
  try {
    // Lock requests are sent as soon as the connection is established, so the server answers them before it
    // answers this echo request.
    await session.request("echo", [], { wait: true, timeout: LOCK_REPLY_TIMEOUT_MS, signal: failed.signal });
  } catch {
    // `status` reports the current state even if the server did not reply.
  } finally {
    unsubscribe();
  }
}
