import { Command } from "commander";
import { explainRoute, findBlockingOption } from "#analysis/explain/index";
import { readDeploymentForPrefix } from "#commands/icctl/databases/read-prefix";
import { addZoneEndpointOptions } from "#commands/icctl/databases/zone-endpoint-options";
import { formatCause } from "#commands/icctl/format/route-explanation";
import { getConnections } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { CommandError, writeEscaped } from "#commands/shared/index";
import { collectNames, collectValues, zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { parseSeconds, toTimeoutMs } from "#commands/shared/seconds";
import { TerminationSignals } from "#commands/shared/termination-signals";
import { parsePrefix } from "#core/net/prefix";
import { toPrintable } from "#core/util/printable";
import { resolveRouterSelector } from "#deployment/names/router-selector";
import type { AwaitedRoute } from "#operations/wait/wait";
import { buildWaitConditions, waitForConditions } from "#operations/wait/wait";
import type { WaitResult } from "#operations/wait/wait-conditions";

interface WaitCommandOptions extends EndpointOptions {
  readonly zone?: readonly string[];
  readonly all?: boolean;
  readonly except?: readonly string[];
  readonly route?: readonly string[];
  readonly port?: readonly string[];
  readonly gone?: readonly string[];
  readonly any?: boolean;
  readonly timeout: number;
  readonly json?: boolean;
}

export function waitCommand(): Command {
  const command = new Command("wait")
    .addOption(zoneOption("Wait until these zones' controller, ovn-northd and gateways respond"))
    .option("--all", "Wait for all registered zones")
    .option("--except <ZONES>", "With --all, skip these zones", collectNames)
    .option(
      "--route <PREFIX@ZONE[/ROUTER]>",
      "Wait until the zone or router has the route in its flows; repeatable",
      collectValues,
    )
    .option(
      "--port <SWITCH-PORT>",
      "Wait until the transit port is bound to a gateway; repeatable",
      collectValues,
    )
    .option("--gone <ZONES>", "Wait until these zones are removed", collectNames)
    .option("--any", "Succeed as soon as one condition is met")
    .option("--timeout <SECONDS>", "Time limit; 0 disables it", parseSeconds, 60)
    .option("--json", "Print JSON");
  return addZoneEndpointOptions(command).action(async (options: WaitCommandOptions) => {
    await runSubcommand("wait", () => runWait(options));
    // Exit immediately, because `findUnsatisfiableReason` may still be waiting for a server that never
    // replies.
    process.exit();
  });
}

async function runWait(options: WaitCommandOptions): Promise<number> {
  const { zone: zones = [], except = [], route: routes = [], port: ports = [], gone = [] } = options;
  if (except.length > 0 && options.all !== true) throw new CommandError("--except requires --all");
  const endpoints = await selectDeployment(options, "read");
  const { pool } = getConnections();
  const signals = new TerminationSignals();
  const began = performance.now();
  showProgress("Waiting");
  try {
    const limits = {
      timeout: toTimeoutMs(options.timeout),
      signal: AbortSignal.any([signals.abortSignal, pool.splitSignal]),
    };
    const targets = {
      zones,
      allZonesExcept: options.all === true ? except : null,
      routes: routes.map(parseRouteOption),
      ports,
      removedZones: gone,
    };
    const goals = await buildWaitConditions(endpoints, pool, targets, limits);
    if (goals.length === 0)
      throw new CommandError("nothing to wait for: use --zone, --all, --route, --port or --gone");
    const end = await waitForConditions(goals, {
      ...limits,
      clock: pool.clock,
      any: options.any === true,
      findUnsatisfiableReason: () => findUnsatisfiableReason(options).finally(() => showProgress("Waiting")),
      onUnmet: (text) => writeEscaped(2, `ovn-icctl wait: ${toPrintable(text)}\n`),
    });
    if (signals.firstSignal !== undefined) return signals.exitStatus;
    pool.splitSignal.throwIfAborted();
    const met = end === "met";
    const seconds = (performance.now() - began) / 1000;
    const results = goals.map((goal) => {
      const { state, text, warning } = goal.evaluate();
      return { name: goal.name, state, text, ...(warning === undefined ? {} : { warning }) };
    });
    for (const { warning } of results)
      if (warning !== undefined) writeEscaped(2, `ovn-icctl wait: warning: ${toPrintable(warning)}\n`);
    if (options.json === true) printJson("wait", { met, seconds, goals: results });
    else printResults(results, met, seconds);
    if (met) return EXIT_STATUS.ok;
    if (end === "unsatisfiable") return EXIT_STATUS.unsatisfiable;
    return results.some(({ state }) => state === "missing") ? EXIT_STATUS.timeout : EXIT_STATUS.unknown;
  } catch (error) {
    // A termination signal aborts the pending requests. Do not report the resulting exception as an error.
    if (signals.firstSignal !== undefined) return signals.exitStatus;
    pool.splitSignal.throwIfAborted();
    throw error;
  } finally {
    signals.release();
    await pool.close();
  }
}

/** @throws CommandError */
function parseRouteOption(text: string): AwaitedRoute {
  const [, prefix = "", zone = "", router = null] = /^([^@]+)@([^/]+)(?:\/(.+))?$/.exec(text) ?? [];
  if (zone === "")
    throw new CommandError(`invalid --route ${text}: expected PREFIX@ZONE or PREFIX@ZONE/ROUTER`);
  if (parsePrefix(prefix) === null)
    throw new CommandError(`invalid --route ${text}: ${prefix} is not a valid prefix or IP address`);
  return { prefix, zone, router };
}

/**
 * Checks whether the configuration blocks any route that was specified with --route. Returns the reason, or
 * null if no route is blocked.
 */
async function findUnsatisfiableReason(options: WaitCommandOptions): Promise<string | null> {
  for (const route of options.route ?? []) {
    const { prefix, zone, router } = parseRouteOption(route);
    const query = { text: prefix, from: null, to: { zone, router } };
    const { deployment, knownPrefixes } = await readDeploymentForPrefix(query, {
      ...options,
      liveness: "identify",
    });
    const to = resolveRouterSelector(deployment, { zone, router });
    const found = explainRoute(deployment, { text: prefix, from: null, to }, knownPrefixes);
    const stop = findBlockingOption(found);
    if (stop !== null && found.aggregate?.relation === "suppressed") {
      const aggregate = found.aggregate.prefix;
      const instead = `${aggregate}${route.slice(prefix.length)}`;
      return `${route} is suppressed by aggregate ${aggregate}; use --route ${instead} instead`;
    }
    if (stop !== null) return `${route} is blocked by the configuration: ${formatCause(stop)}`;
  }
  return null;
}

/** Prints the result. Unmet conditions were already logged. */
function printResults(results: readonly WaitResult[], met: boolean, seconds: number): void {
  print(met ? `Ready after ${seconds.toFixed(1)} s:\n` : `Not ready after ${seconds.toFixed(1)} s.\n`);
  if (met) for (const { state, text } of results) if (state === "reached") print(`  ${toPrintable(text)}\n`);
}
