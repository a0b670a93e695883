import type { RouteExplanation } from "#analysis/explain/index";
import type { WriteOptions } from "#commands/icctl/change/options";
import { formatRouteVerdict } from "#commands/icctl/format/route-explanation";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { MAX_LISTED_NAMES } from "#core/util/summarize-names";
import type { RouterSelector } from "#deployment/names/router-selector";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import type { SettledRoutes } from "#operations/attach/wait-for-routes";
import { waitForRoutes } from "#operations/attach/wait-for-routes";
import type { ChangeSession } from "#operations/pipeline/index";
import { listWaivedZones } from "#operations/pipeline/index";

/**
 * Waits until the router has no pending routes, and then prints the verdict for each route. Returns the exit
 * status.
 */
export async function reportRoutePropagation(
  session: ChangeSession,
  from: RouterSelector,
  transitSwitch: string,
  { timeout, json = false, allow }: WriteOptions,
): Promise<number> {
  const signals = new TerminationSignals();
  let lastReason: string | null = null;
  showProgress("Waiting for the routes");
  const result = await waitForRoutes(session, from, transitSwitch, {
    maxExplanations: MAX_LISTED_NAMES,
    signal: signals.abortSignal,
    onPending(route) {
      const reason = formatPendingRoute(route);
      if (reason !== lastReason) writeEscaped(2, `ovn-icctl attach: waiting: ${reason}\n`);
      lastReason = reason;
    },
  }).finally(() => signals.release());
  if (result.state === "aborted") return signals.exitStatus;
  if (result.state === "timeout") {
    writeEscaped(
      2,
      `ovn-icctl attach: timed out after ${timeout} s: ${formatPendingRoute(result.pending)}\n`,
    );
    return EXIT_STATUS.timeout;
  }
  if (!json) print(`${formatSettledRoutes(from, result)}\n`);
  if (result.hasRejected) return EXIT_STATUS.unsatisfiable;
  const waived = listWaivedZones(allow);
  const isUnread = listUnavailableDatabases(session.deployment()).some(
    ({ zone }) => !waived.includes(zone ?? ""),
  );
  return result.hasUnknown && isUnread ? EXIT_STATUS.unknown : EXIT_STATUS.ok;
}

function formatPendingRoute(route: RouteExplanation): string {
  return toPrintable(formatRouteVerdict(route).replace(/\.$/, ""));
}

function formatSettledRoutes(
  { zone, router }: RouterSelector,
  { count, explanations }: SettledRoutes,
): string {
  if (count === 0) return toPrintable(`${zone}/${router} has no routes to advertise yet.`);
  const more = count - explanations.length;
  const listCommand = suggestCommand("route", "list", "--zone", zone);
  return [
    ...explanations.map(formatRouteVerdict),
    ...(more > 0 ? [`${formatCountedNoun(more, "more route")}: ${listCommand}`] : []),
    ...explanations
      .filter(({ verdict }) => verdict === "rejected")
      .slice(0, 1)
      .map(
        ({ query }) => `Next: ${suggestCommand("route", "explain", query, "--source", `${zone}/${router}`)}`,
      ),
  ].join("\n");
}
