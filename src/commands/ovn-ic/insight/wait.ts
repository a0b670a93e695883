// `ovn-ic wait`: until what somebody names is there, for scripts.

import { Command } from "commander";
import { OvsdbError } from "ovsdb-client-ts";
import type { GlobalClients, Goal, Judgement } from "../../../core/insight/index.ts";
import { acknowledged, bound, explainRoute, forbiddenBy, gone, routed } from "../../../core/insight/index.ts";
import { parsePrefix } from "../../../core/net/prefix.ts";
import { printable } from "../../../core/printable.ts";
import { CommandError, show } from "../../cli/index.ts";
import { EndSignals } from "../end-signals.ts";
import { parseSeconds, timeoutMs } from "../seconds.ts";
import { Clients } from "./clients.ts";
import type { Place } from "./config.ts";
import { readNetwork } from "./network.ts";
import { EXIT, print, printJson, run } from "./output.ts";
import type { PlaceOptions, Places } from "./places.ts";
import { addPlaceOptions, findPlaces } from "./places.ts";
import { reasonOf } from "./route-output.ts";

interface Options extends PlaceOptions {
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
  const several = (value: string, before: readonly string[]) => [...before, value];
  const command = new Command("wait")
    .description("until zones, routes or ports are there, or a zone is gone")
    .argument("[ZONE...]", "their controllers have done what was asked for so far")
    .option("--all", "all zones that are registered now")
    .option("--except <ZONE>", "with --all: not this one, which is known to be down", several, [])
    .option("--route <PREFIX@ZONE[/ROUTER]>", "the zone, or that router of it, has the route", several, [])
    .option("--port <SWITCH-PORT>", "the port on a transit switch is bound to a gateway", several, [])
    .option("--gone <ZONE>", "nothing is left of the zone", several, [])
    .option("--any", "one of them is enough")
    .option("--timeout <SECONDS>", "give up after so long; 0: never", parseSeconds, 60)
    .option("--json", "print JSON at the end");
  return addPlaceOptions(command).action(async (zones: readonly string[], options: Options) => {
    await run("wait", () => wait(zones, options));
    // What `whyNever` is still reading is of no use any more, and a server may never answer.
    process.exit();
  });
}

async function wait(zones: readonly string[], options: Options): Promise<number> {
  if (options.except.length > 0 && options.all !== true)
    throw new CommandError("--except leaves a zone out of --all, which was not given");
  const places = findPlaces(options, process.env);
  const clients = new Clients(options);
  const signals = new EndSignals();
  const began = performance.now();
  try {
    const goals = await makeGoals(zones, options, places, clients, signals.aborted);
    if (goals.length === 0)
      throw new CommandError("nothing to wait for: name a zone, or use --all, --route, --port or --gone");
    const end = await followed(goals, options, signals.aborted, () => whyNever(options));
    if (signals.first !== undefined) return signals.exitStatus;
    const met = end === "met";
    const seconds = (performance.now() - began) / 1000;
    const results = goals.map((goal) => ({ name: goal.name, ...goal.judge() }));
    if (options.json === true) printJson("wait", { met, seconds, goals: results });
    else tell(results, met, seconds);
    if (met) return EXIT.fine;
    if (end === "never") return EXIT.never;
    return results.every(({ state }) => state === "unknown") ? EXIT.unknown : EXIT.late;
  } catch (error) {
    // Whoever ends it while it asks which zones there are has no use for an error.
    if (signals.first !== undefined) return signals.exitStatus;
    throw error;
  } finally {
    signals.release();
    await clients.close();
  }
}

async function makeGoals(
  zones: readonly string[],
  options: Options,
  places: Places,
  clients: Clients,
  signal: AbortSignal,
): Promise<Goal[]> {
  const global = clients.openGlobal(places);
  const registered = options.all === true ? await zonesNow(global, options, signal) : [];
  const unknown = options.except.find((name) => !registered.includes(name));
  if (unknown !== undefined)
    throw new CommandError(
      `--except ${unknown}: there is no such zone: there are ${registered.join(", ") || "none"}`,
    );
  const names = new Set([...zones, ...registered.filter((name) => !options.except.includes(name))]);
  return [
    ...[...names].map((zone) => acknowledged(global, zone)),
    ...options.route.map((text) => {
      const { prefix, zone, router } = parseRoute(text);
      return routed(clients.open("nb", placeOf(places, zone)), prefix, zone, router);
    }),
    ...options.port.map((port) => bound(global, port)),
    ...options.gone.map((zone) => gone(global, zone)),
  ];
}

/** @throws CommandError */
function parseRoute(text: string): { prefix: string; zone: string; router: string | null } {
  const [, prefix = "", zone = "", router = null] = /^([^@]+)@([^/]+)(?:\/(.+))?$/.exec(text) ?? [];
  if (zone === "") throw new CommandError(`--route ${text}: it is PREFIX@ZONE or PREFIX@ZONE/ROUTER`);
  if (parsePrefix(prefix) === null)
    throw new CommandError(`--route ${text}: ${prefix} is no address or prefix, as 10.0.0.0/16 is`);
  return { prefix, zone, router };
}

/** Why one of the routes will not come as things are set; null if all may. With --any others may do. */
async function whyNever(options: Options): Promise<string | null> {
  if (options.route.length === 0 || options.any === true) return null;
  for (const route of options.route) {
    const { prefix, zone, router } = parseRoute(route);
    const { world, written } = await readNetwork(prefix, options);
    const stop = forbiddenBy(
      explainRoute(world, { text: prefix, from: null, to: { zone, router } }, written),
    );
    if (stop !== null) return `${route} will not come, as it is set: ${reasonOf(stop)}`;
  }
  return null;
}

async function zonesNow(
  { icSb }: GlobalClients,
  { timeout }: Options,
  signal: AbortSignal,
): Promise<string[]> {
  try {
    const options = { columns: ["name"], signal, timeout: timeoutMs(timeout) } as const;
    return (await icSb.select("Availability_Zone", options)).map(({ name }) => name).sort();
  } catch (error) {
    throw error instanceof OvsdbError ? new CommandError(`--all: ${error.message}`) : error;
  }
}

/** @throws CommandError */
function placeOf({ zones }: Places, zone: string): Place {
  // The environment knows one zone, and not its name: the database says whether it is this one.
  const found = zones.find(({ name }) => name === zone) ?? zones.find(({ name }) => name === null);
  if (found?.nb != null) return found.nb;
  throw new CommandError(`nobody said where the databases of zone ${zone} are: --az ${zone},nb=REMOTES does`);
}

/** Milliseconds that a database has to answer before it is said that it doesn't. */
const PATIENCE = 1000;

/** Milliseconds between two looks for what keeps a route back, at most. */
const LONGEST_PAUSE = 60_000;

type End = "met" | "late" | "never";

/**
 * Resolves when the goals are reached, can't be, or there is no more time; says what is missing, as it
 * changes.
 */
function followed(
  goals: readonly Goal[],
  { any, timeout }: Options,
  signal: AbortSignal,
  whyNever: () => Promise<string | null>,
): Promise<End> {
  return new Promise((resolve, reject) => {
    const said = new Map<Goal, string>();
    let patient = true;
    let finished = false;
    const ends: (() => void)[] = [];
    const finish = (end: End) => {
      finished = true;
      for (const stop of ends) stop();
      resolve(end);
    };
    const look = () => {
      const judgements = goals.map((goal) => [goal, goal.judge()] as const);
      const reached = judgements.filter(([, { state }]) => state === "reached").length;
      if (any === true ? reached > 0 : reached === goals.length) return finish("met");
      for (const [goal, { state, text }] of judgements) {
        if (said.get(goal) === text || (state === "unknown" && patient)) continue;
        said.set(goal, text);
        if (state !== "reached") show(2, `ovn-ic wait: ${printable(text)}\n`);
      }
    };
    const giveUp = () => finish("late");
    const timeUp = () => {
      // A database that doesn't answer may not have been named yet.
      patient = false;
      look();
      giveUp();
    };
    const after = (milliseconds: number, work: () => void) => {
      const timer = setTimeout(work, milliseconds);
      ends.push(() => clearTimeout(timer));
    };
    // The route, or what keeps it back, may come at any time. To look costs servers a read: ever more rarely.
    const lookForObstacles = (pause: number) => {
      whyNever().then((text) => {
        if (finished) return;
        if (text === null) return after(pause, () => lookForObstacles(Math.min(2 * pause, LONGEST_PAUSE)));
        show(2, `ovn-ic wait: ${printable(text)}\n`);
        finish("never");
      }, reject);
    };
    after(PATIENCE, () => {
      patient = false;
      look();
      lookForObstacles(2 * PATIENCE);
    });
    if (timeout > 0) after(timeoutMs(timeout), timeUp);
    signal.addEventListener("abort", giveUp);
    ends.push(() => signal.removeEventListener("abort", giveUp));
    for (const goal of goals) ends.push(goal.subscribe(look));
    look();
  });
}

/** What is missing was said while it waited. */
function tell(results: readonly Judgement[], met: boolean, seconds: number): void {
  print(met ? `Reached after ${seconds.toFixed(1)} s:\n` : `Not reached after ${seconds.toFixed(1)} s.\n`);
  if (met) for (const { state, text } of results) if (state === "reached") print(`  ${printable(text)}\n`);
}
