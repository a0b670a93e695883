import { Command, Option } from "commander";
import { OvsdbError } from "ovsdb-client-ts";
import { explainRoute, findBlockingOption, resolveRouterSelector } from "#core/analysis/explain/index";
import type { ControllerLiveness, WaitCondition, WaitResult } from "#core/analysis/status/wait-conditions";
import {
  portBoundCondition,
  routePresentCondition,
  zoneReadyCondition,
  zoneRemovedCondition,
} from "#core/analysis/status/wait-conditions";
import { ClientPool } from "#core/deployment/state/client-pool";
import { isControllerRunning } from "#core/deployment/state/controller-lock";
import type { DatabaseEndpoint, FleetEndpoints } from "#core/deployment/state/endpoints";
import { createUnconfiguredZoneError } from "#core/deployment/state/endpoints";
import type { IcClients } from "#core/deployment/state/fleet-monitor";
import { readRegisteredZones } from "#core/deployment/state/read-names";
import { readZoneName } from "#core/deployment/state/zone-name";
import { parsePrefix } from "#core/net/prefix";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import { readFleetForPrefix } from "../shared/databases/read-prefix.ts";
import { formatCause } from "../shared/format/route-explanation.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { collectNames } from "../shared/names.ts";
import { EXIT_STATUS, print, printJson, runSubcommand } from "../shared/output.ts";
import { parseSeconds, toTimeoutMs } from "../shared/seconds.ts";
import { TerminationSignals } from "../shared/termination-signals.ts";

interface WaitCommandOptions extends EndpointOptions {
  readonly all?: boolean;
  readonly except: readonly string[];
  readonly route: readonly string[];
  readonly port: readonly string[];
  readonly gone: readonly string[];
  readonly any?: boolean;
  readonly timeout: number;
  readonly json?: boolean;
}

export function waitCommand(): Command {
  const collect = (value: string, previous: readonly string[]) => [...previous, value];
  const repeatable = (flags: string, description: string, parse = collect) =>
    new Option(flags, description).argParser(parse).default([], "none");
  const command = new Command("wait")
    .argument("[ZONE...]", "Wait until these zones' controllers are running and up to date")
    .option("--all", "Wait for all registered zones")
    .addOption(repeatable("--except <ZONES>", "With --all, skip these zones", collectNames))
    .addOption(repeatable("--route <PREFIX@ZONE[/ROUTER]>", "Wait until the zone or router has the route"))
    .addOption(repeatable("--port <SWITCH-PORT>", "Wait until the transit port is bound to a gateway"))
    .addOption(repeatable("--gone <ZONES>", "Wait until these zones are removed", collectNames))
    .option("--any", "Succeed as soon as one condition is met")
    .option("--timeout <SECONDS>", "Time limit; 0 disables it", parseSeconds, 60)
    .option("--json", "Print JSON");
  return addEndpointOptions(command).action(async (zones: readonly string[], options: WaitCommandOptions) => {
    await runSubcommand("wait", () => runWait(zones, options));
    // Exit immediately, because `findUnsatisfiableReason` may still be waiting for a server that never
    // replies.
    process.exit();
  });
}

async function runWait(zones: readonly string[], options: WaitCommandOptions): Promise<number> {
  if (options.except.length > 0 && options.all !== true) throw new CommandError("--except requires --all");
  const endpoints = resolveFleetEndpoints(options, process.env);
  const clients = new ClientPool(options);
  const signals = new TerminationSignals();
  const began = performance.now();
  try {
    const goals = await buildGoals(zones, options, endpoints, clients, signals.abortSignal);
    if (goals.length === 0)
      throw new CommandError("nothing to wait for: name a zone, or use --all, --route, --port or --gone");
    const end = await waitForGoals(goals, options, signals.abortSignal, () =>
      findUnsatisfiableReason(options),
    );
    if (signals.firstSignal !== undefined) return signals.exitStatus;
    const met = end === "met";
    const seconds = (performance.now() - began) / 1000;
    const results = goals.map((goal) => {
      const { state, text } = goal.evaluate();
      return { name: goal.name, state, text };
    });
    if (options.json === true) printJson("wait", { met, seconds, goals: results });
    else printResults(results, met, seconds);
    if (met) return EXIT_STATUS.ok;
    if (end === "unsatisfiable") return EXIT_STATUS.unsatisfiable;
    return results.some(({ state }) => state === "missing") ? EXIT_STATUS.timeout : EXIT_STATUS.unknown;
  } catch (error) {
    // A termination signal aborts the pending requests. Do not report the resulting exception as an error.
    if (signals.firstSignal !== undefined) return signals.exitStatus;
    throw error;
  } finally {
    signals.release();
    await clients.close();
  }
}

async function buildGoals(
  zones: readonly string[],
  options: WaitCommandOptions,
  endpoints: FleetEndpoints,
  clients: ClientPool,
  signal: AbortSignal,
): Promise<WaitCondition[]> {
  const ic = clients.openIc(endpoints);
  const registered = options.all === true ? await listRegisteredZones(ic, options, signal) : [];
  requireKnownNames("zone", options.except, registered);
  const names = new Set([...zones, ...registered.filter((name) => !options.except.includes(name))]);
  const routeGoals: WaitCondition[] = [];
  for (const { prefix, zone, router } of options.route.map(parseRouteOption)) {
    const nb = await requireNbEndpoint(endpoints, zone, { timeout: toTimeoutMs(options.timeout), signal });
    routeGoals.push(routePresentCondition(clients.open("nb", nb), prefix, zone, router));
  }
  return [
    ...[...names].map((zone) => zoneReadyCondition(ic, zone, () => probeController(endpoints, zone, signal))),
    ...routeGoals,
    ...options.port.map((port) => portBoundCondition(ic, port)),
    ...options.gone.map((zone) => zoneRemovedCondition(ic, zone)),
  ];
}

/** @throws CommandError */
function parseRouteOption(text: string): { prefix: string; zone: string; router: string | null } {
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
  for (const route of options.route) {
    const { prefix, zone, router } = parseRouteOption(route);
    const { fleet, knownPrefixes } = await readFleetForPrefix(prefix, options);
    const to = resolveRouterSelector(fleet, { zone, router });
    const found = explainRoute(fleet, { text: prefix, from: null, to }, knownPrefixes);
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

async function listRegisteredZones(
  { icSb }: IcClients,
  { timeout }: WaitCommandOptions,
  signal: AbortSignal,
): Promise<string[]> {
  try {
    return await readRegisteredZones(icSb, { signal, timeout: toTimeoutMs(timeout) });
  } catch (error) {
    throw error instanceof OvsdbError ? new CommandError(`--all: ${error.message}`) : error;
  }
}

/**
 * Returns a zone's NB. If the zone's label is wrong, the wait condition reports the mismatch when it checks
 * the zone name in the NB.
 *
 * @throws CommandError if the zone is not configured
 */
async function requireNbEndpoint(
  { zones }: FleetEndpoints,
  zone: string,
  limits: Parameters<typeof readZoneName>[1],
): Promise<DatabaseEndpoint> {
  // The local zone has no label.
  const labelled = zones.find(({ name }) => name === zone) ?? zones.find(({ name }) => name === null);
  if (labelled?.nb != null) return labelled.nb;
  // A renamed zone may still be configured under its old name.
  const names = await Promise.all(zones.map(({ nb }) => nb && readZoneName(nb, limits)));
  const renamed = zones[names.indexOf(zone)]?.nb;
  if (renamed != null) return renamed;
  throw createUnconfiguredZoneError(zone, zones);
}

/** The timeout for each request that is sent while probing a controller. A failed probe is retried. */
const PROBE_TIMEOUT_MS = 10_000;

/** Checks whether a zone's controller is running. The zone is found by its label, or else by its name in NB. */
async function probeController(
  { zones }: FleetEndpoints,
  zone: string,
  signal: AbortSignal,
): Promise<ControllerLiveness> {
  const timeout = PROBE_TIMEOUT_MS;
  let found = zones.find(({ name }) => name === zone);
  if (found === undefined) {
    const names = await Promise.all(zones.map(({ nb }) => nb && readZoneName(nb, { timeout, signal })));
    found = zones[names.indexOf(zone)];
    if (found === undefined && names.some((name) => name instanceof Error)) return "unreachable";
  }
  if (found?.sb == null) return "unconfigured";
  const isRunning = await isControllerRunning({ ...found.sb, timeout });
  if (isRunning === null) return "unreachable";
  return isRunning ? "running" : "stopped";
}

/** How long a database may take to respond before it is reported as unreachable. */
const CONNECT_GRACE_MS = 1000;

/**
 * The command periodically checks whether the configuration blocks a requested route. This is the maximum
 * interval between those checks.
 */
const MAX_RECHECK_INTERVAL_MS = 60_000;

type WaitOutcome = "met" | "timeout" | "unsatisfiable";

/**
 * Waits until the conditions are met or the timeout expires. Stops early if the conditions become impossible
 * to meet. Logs each unmet condition whenever its status changes.
 */
function waitForGoals(
  goals: readonly WaitCondition[],
  { any, timeout }: WaitCommandOptions,
  signal: AbortSignal,
  findUnsatisfiableReason: () => Promise<string | null>,
): Promise<WaitOutcome> {
  return new Promise((resolve, reject) => {
    const lastMessages = new Map<WaitCondition, string>();
    let inGracePeriod = true;
    let finished = false;
    const cleanups: (() => void)[] = [];
    const finish = (end: WaitOutcome) => {
      finished = true;
      for (const stop of cleanups) stop();
      resolve(end);
    };
    const evaluateGoals = () => {
      const evaluations = goals.map((goal) => [goal, goal.evaluate()] as const);
      const reached = evaluations.filter(([, { state }]) => state === "reached").length;
      if (any === true ? reached > 0 : reached === goals.length) return finish("met");
      const isHopeless = evaluations.every(
        ([, { state, isFinal }]) => state === "reached" || isFinal === true,
      );
      for (const [goal, { state, text }] of evaluations) {
        if (lastMessages.get(goal) === text || (state === "unknown" && inGracePeriod && !isHopeless))
          continue;
        lastMessages.set(goal, text);
        if (state !== "reached") writeEscaped(2, `ovn-icctl wait: ${toPrintable(text)}\n`);
      }
      if (isHopeless) finish("timeout");
    };
    const giveUp = () => finish("timeout");
    const timeUp = () => {
      // Report unresponsive databases even if the grace period has not ended.
      inGracePeriod = false;
      evaluateGoals();
      giveUp();
    };
    const after = (milliseconds: number, work: () => void) => {
      const timer = setTimeout(work, milliseconds);
      cleanups.push(() => clearTimeout(timer));
    };
    // Check repeatedly whether the configuration blocks a requested route, because the configuration can
    // change at any time. Use exponential backoff, because each check reads the databases.
    const checkSatisfiable = (pause: number) => {
      findUnsatisfiableReason().then((text) => {
        if (finished) return;
        if (text === null)
          return after(pause, () => checkSatisfiable(Math.min(2 * pause, MAX_RECHECK_INTERVAL_MS)));
        writeEscaped(2, `ovn-icctl wait: ${toPrintable(text)}\n`);
        // With --any, another condition can still be met.
        if (any !== true) finish("unsatisfiable");
      }, reject);
    };
    after(CONNECT_GRACE_MS, () => {
      inGracePeriod = false;
      evaluateGoals();
      checkSatisfiable(2 * CONNECT_GRACE_MS);
    });
    if (timeout > 0) after(toTimeoutMs(timeout), timeUp);
    signal.addEventListener("abort", giveUp);
    cleanups.push(() => signal.removeEventListener("abort", giveUp));
    for (const goal of goals) cleanups.push(goal.subscribe(evaluateGoals));
    evaluateGoals();
  });
}

/** Prints the result. Unmet conditions were already logged. */
function printResults(results: readonly WaitResult[], met: boolean, seconds: number): void {
  print(met ? `Ready after ${seconds.toFixed(1)} s:\n` : `Not ready after ${seconds.toFixed(1)} s.\n`);
  if (met) for (const { state, text } of results) if (state === "reached") print(`  ${toPrintable(text)}\n`);
}
