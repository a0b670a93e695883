/**
 * What a unit has read feeds it: random worlds, in which rows change by chance. After each change all units
 * that have read anything of what changed are planned again. Those that make something else of it must be
 * among those that feeds name, since nobody would plan the others.
 *
 * `OVSDB_TEST_SEED` chooses the worlds, `OVSDB_TEST_WORLDS` how many there are.
 */
import { describe, expect, it } from "vitest";
import { getWatchedTables } from "#core/reconcile/index";
import { RECONCILERS } from "#core/reconcilers/index";
import { SEED } from "#test/harness/random";
import type { RandomChange } from "./random/change-generator.ts";
import type { MissedUpdate, WalkResult } from "./random/random-walk.ts";
import { runDirectedWalk, runRandomWalk } from "./random/random-walk.ts";

/** Worlds in which each feed is needed; where planners have changed, a test names those to be added. */
const COVERING_SEEDS = [31, 5, 464, 569, 19, 13, 85, 1002, 404, 755];
/** Seeds that exposed missed updates under `ic-max-routes`. */
const REGRESSION_SEEDS = [124, 776];
/** Scenarios for the watches that random changes rarely need. They do not depend on the value generators. */
const DIRECTED_SCENARIOS: Readonly<Record<string, readonly RandomChange[]>> = {
  // The missing gateway chassis is reported only while the router is enabled.
  "port-bindings nb.Logical_Router": [
    { database: "nb", edits: [{ update: "Logical_Router", uuid: "lr1", row: { enabled: false } }] },
    { database: "sb", edits: [{ update: "Port_Binding", uuid: "cr-lr1-ts2", row: { chassis: null } }] },
    { database: "nb", edits: [{ update: "Logical_Router", uuid: "lr1", row: { enabled: true } }] },
  ],
};
/** How many others are tried for that. */
const MAX_SEARCH_SEEDS = 1000;
const RANDOM_SEED_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 5);
const first = SEED * 1000;
const RANDOM_SEEDS = Array.from({ length: RANDOM_SEED_COUNT }, (_, i) => first + i);
const STEPS = 150;

/** Feeds that never have to name a unit, and why. */
const PASSIVE_WATCHES = new Map([
  ["availability-zone nb.NB_Global", "another name is another identity, whereupon everything is planned"],
  [
    "availability-zone icSb.Gateway",
    "it is read, so that it has to be known whole, but is no reason to do anything",
  ],
  ["availability-zone icSb.Port_Binding", "the same"],
  ["availability-zone icSb.Route", "the same"],
  ["availability-zone icSb.Service_Monitor", "the same"],
  ["availability-zone icSb.Address_Set", "the same"],
  [
    "transit-switches icNb.Transit_Router",
    "a datapath with another one's key, made before what it is for: no world is so unlikely",
  ],
  ["transit-routers icNb.Transit_Switch", "the same"],
]);

/** What need not be said at once, while nothing else is asked for. */
const DEFERRABLE_WARNINGS = [
  // What another row holds is warned of when that row changes, or ours, and by each full pass.
  /^warn: former-zone-owns-rows /,
];

/** Tables that are read and feed nothing, and why. */
const UNWATCHED_TABLES = new Map([
  ["address-sets icSb.Availability_Zone", "the zone's name is in a text"],
  ["gateways icSb.Availability_Zone", "the zone's name is in a text"],
  ["learned-routes icSb.Availability_Zone", "the zone's name is in a text"],
  ["port-bindings icSb.Availability_Zone", "the zone's name is in a text"],
  ["availability-zone icSb.Encap", "for what another row holds, see above; the same goes for those below"],
  ["availability-zone nb.Logical_Router", ""],
  ["availability-zone nb.Logical_Router_Port", ""],
  ["availability-zone nb.Logical_Switch", ""],
  ["availability-zone nb.Logical_Switch_Port", ""],
  ["availability-zone sb.Chassis", ""],
  ["availability-zone sb.Encap", ""],
]);

describe("what a unit reads", () => {
  const missedUpdates: MissedUpdate[] = [];
  const missingSeeds: number[] = [];
  const needed = new Set<string>();
  const tables = new Set<string>();
  const impure = new Set<string>();
  const leaderDependent = new Set<string>();
  const all = RECONCILERS.flatMap((reconciler) =>
    getWatchedTables(reconciler).map((table) => `${reconciler.name} ${table}`),
  );
  const idle = () => all.filter((watch) => !needed.has(watch) && !PASSIVE_WATCHES.has(watch));

  const runSeed = (seed: number) => record(runRandomWalk(seed, STEPS, RECONCILERS));

  function record(result: WalkResult): void {
    const { tracker, view } = result;
    missedUpdates.push(...result.missedUpdates);
    for (const watch of tracker.soleTriggerCounts.keys()) needed.add(watch);
    for (const table of tracker.tables) tables.add(table);
    for (const reconciler of tracker.planAll()) impure.add(reconciler);
    view.withContext({ leader: !view.leader }, () => {
      for (const reconciler of tracker.planAll()) leaderDependent.add(reconciler);
    });
  }

  it("feeds it", { timeout: 300_000 }, () => {
    for (const changes of Object.values(DIRECTED_SCENARIOS)) record(runDirectedWalk(0, changes, RECONCILERS));
    for (const seed of [...COVERING_SEEDS, ...REGRESSION_SEEDS]) runSeed(seed);
    for (let seed = 0; idle().length > 0 && seed < MAX_SEARCH_SEEDS; seed++) {
      const before = idle().length;
      runSeed(seed);
      if (idle().length < before) missingSeeds.push(seed);
    }
    for (const seed of RANDOM_SEEDS) runSeed(seed);
    const isUrgent = ({ before, after }: MissedUpdate) =>
      after.some((line) => !before.includes(line) && !DEFERRABLE_WARNINGS.some((one) => one.test(line)));
    expect(missedUpdates.filter(isUrgent).slice(0, 5)).toEqual([]);
  });

  it("is all that its plan follows from", () => {
    expect([...impure]).toEqual([]);
  });

  it("is told by no more feeds than are needed: without any one of them, a unit would have been forgotten", () => {
    expect(idle()).toEqual([]);
  });

  it("is shown so by the chosen worlds; to look for others takes a minute", () => {
    expect(missingSeeds, "add these to COVERING_SEEDS").toEqual([]);
  });

  it("is of tables that feed its planner, which so are known whole before anything is planned", () => {
    expect([...tables].filter((table) => !all.includes(table) && !UNWATCHED_TABLES.has(table))).toEqual([]);
  });

  it("is all but the lock, and that only where the planner says so", () => {
    const leading = RECONCILERS.filter(({ dependsOnLeader: leads }) => leads).map(({ name }) => name);
    expect([...leaderDependent].filter((name) => !leading.includes(name))).toEqual([]);
  });
});
