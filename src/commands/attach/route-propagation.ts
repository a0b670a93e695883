import type { RouterSelector, RouteSummary } from "#core/analysis/explain/index";
import { explainRoute, isPropagationPending, summarizeRoutes } from "#core/analysis/explain/index";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { AttachmentContext } from "../shared/admin/attachment.ts";
import type { QueryOptions } from "../shared/change/options.ts";
import {
  formatRouteVerdict,
  MAX_LISTED_NAMES,
  suggestRouteCommands,
} from "../shared/format/route-explanation.ts";
import { writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS, print } from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";

/**
 * Waits until the router has no pending routes, and then prints the verdict for each route. Returns the exit
 * status.
 */
export async function waitForRoutePropagation(
  { session, zone, router }: AttachmentContext,
  transitSwitch: string,
  { timeout, json = false }: QueryOptions,
): Promise<number> {
  const signals = new TerminationSignals();
  const deadline = Date.now() + toTimeoutMs(timeout);
  let lastReason: string | null = null;
  try {
    while (signals.firstSignal === undefined) {
      const result = checkRoutePropagation(session.fleet(), { zone, router }, transitSwitch);
      if (typeof result !== "string") {
        if (!json) print(`${result.message}\n`);
        return result.status;
      }
      if (Date.now() >= deadline) {
        writeEscaped(2, `ovn-icctl attach: timed out after ${timeout} s: ${toPrintable(result)}\n`);
        return EXIT_STATUS.timeout;
      }
      if (result !== lastReason) writeEscaped(2, `ovn-icctl attach: waiting: ${toPrintable(result)}\n`);
      lastReason = result;
      await session.watcher.next(deadline, signals.abortSignal);
    }
    return signals.exitStatus;
  } finally {
    signals.release();
  }
}

/**
 * Checks whether the router's routes have propagated, for `attach --wait`. If any route is still propagating,
 * returns the reason to keep waiting. Otherwise, returns the final result.
 */
function checkRoutePropagation(
  fleet: FleetState,
  { zone, router }: RouterSelector,
  over: string,
): string | { readonly message: string; readonly status: number } {
  const from = { zone, router };
  const found = summarizeRoutes(fleet, from, over);
  if (found.length === 0)
    return {
      message: toPrintable(`${zone}/${router} has no routes to advertise yet.`),
      status: EXIT_STATUS.ok,
    };
  const explain = ({ query: text }: RouteSummary) => explainRoute(fleet, { text, from, to: null, over });
  const pending = found.find(isPropagationPending);
  if (pending !== undefined) return formatRouteVerdict(explain(pending)).replace(/\.$/, "");
  // Report only the routes that the zone advertises. For example, default routes are left out. If the zone
  // advertises none of the routes, report all of them.
  const offered = found.filter(({ paths }) => paths.some(({ advertised }) => advertised !== null));
  const reported = offered.length > 0 ? offered : found;
  const stopped = reported.filter(({ verdict }) => verdict === "rejected");
  const first = [...stopped, ...reported.filter(({ verdict }) => verdict !== "rejected")]
    .slice(0, MAX_LISTED_NAMES)
    .map(explain);
  const more = reported.length - first.length;
  const lines = [
    ...first.map(formatRouteVerdict),
    ...(more > 0
      ? [
          `${formatCountedNoun(more, "more route")}: ${shellQuote(["ovn-icctl", "route", "list", "--zone", zone])}`,
        ]
      : []),
    ...new Set(first.flatMap(suggestRouteCommands)),
  ];
  const isUnknown = reported.some(({ verdict }) => verdict === "unknown");
  const status =
    stopped.length > 0 ? EXIT_STATUS.unsatisfiable : isUnknown ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
  return { message: lines.join("\n"), status };
}
