/** A learned route is planned once, unless a change affects it before its insertion is complete. */
import { describe, expect, it } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { planFullPass } from "#core/sync/plan/full-pass";
import type { CommitOutcome, PlannedTransaction, Reconciler } from "#core/sync/plan/index";
import { lazyKeys } from "#core/sync/plan/index";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import { MAX_BULK_ADDITIONS } from "#core/sync/scheduler/staged-writes";
import type { AnyColumns, AnyEdit } from "#test/harness/memory/fixture-database";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { OperationConverter } from "../reconcilers/random/operation-converter.ts";
import { RandomSource } from "../reconcilers/random/random-source.ts";
import { attachedRouter, mergeRows, twoZones } from "../reconcilers/support/table-tests.ts";

const RANDOM_ZONE_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 100);
const LONGER_THAN_ANY_DELAY_MS = 120_000;

/** A scheduler for learned routes. The test decides when a transaction is applied and when it is answered. */
class LearningZone {
  readonly memory: MemoryZone;
  readonly scheduler: Scheduler;
  readonly #converter: OperationConverter;
  #now = 0;

  constructor(given: FixtureRows, reconciler: Reconciler) {
    this.memory = new MemoryZone(given);
    this.#converter = new OperationConverter(this.memory.databases);
    this.scheduler = new Scheduler({
      sources: this.memory.databases,
      reconcilers: [reconciler],
      getWallTime: () => 0,
    });
    this.scheduler.enqueueAll();
    this.scheduler.setEnabled(true);
  }

  edit(database: DatabaseName, edits: readonly AnyEdit[]): void {
    this.scheduler.handleChanges(database, this.memory.edit(database, edits).changes, this.#now);
  }

  /** Plans until the scheduler has to wait, and returns the transactions that it sends. */
  send(): PlannedTransaction[] {
    const sent: PlannedTransaction[] = [];
    for (;;) {
      const transactions = this.scheduler.planNext(this.#now);
      if (transactions.length === 0 && !this.scheduler.interrupted) return sent;
      sent.push(...transactions);
    }
  }

  toEdits(transactions: readonly PlannedTransaction[]): AnyEdit[] {
    const operations = transactions.flatMap(({ parts }) => parts.flatMap((part) => part.operations));
    const edits = this.#converter.toEdits("nb", operations);
    // Each update of a router includes the earlier ones, so the fixture needs only the last.
    const isRouter = (edit: AnyEdit) => "update" in edit && edit.update === "Logical_Router";
    const routers = new Map(edits.filter(isRouter).map((edit) => ["uuid" in edit && edit.uuid, edit]));
    return [...edits.filter((edit) => !isRouter(edit)), ...routers.values()];
  }

  answer(transactions: readonly PlannedTransaction[], status: CommitOutcome["status"]): void {
    for (const transaction of transactions) this.scheduler.handleOutcome(transaction, { status }, this.#now);
  }

  /** Commits transactions until none is left, and returns their sizes. */
  converge(): number[] {
    const sizes: number[] = [];
    for (let sent = this.send(); sent.length > 0; sent = this.send()) {
      this.edit("nb", this.toEdits(sent));
      this.answer(sent, "committed");
      sizes.push(...sent.map(({ parts }) => parts.length));
      this.#now += LONGER_THAN_ANY_DELAY_MS;
    }
    return sizes;
  }

  /** The next hops of the router's static routes. */
  get nexthops(): (string | undefined)[] {
    const { nb } = this.memory.view;
    const routes = nb.Logical_Router.first()?.static_routes ?? [];
    return routes.map((uuid) => nb.Logical_Router_Static_Route.get(uuid)?.nexthop);
  }
}

const NEXTHOP = "169.254.1.2";
const OTHER_NEXTHOP = "169.254.1.3";

/** Creates a zone with one router, to which another zone advertises the routes r0, r1 and so on. */
function createZone(routeCount: number, reconciler = learnedRouteReconciler): LearningZone {
  return new LearningZone(
    mergeRows(twoZones({ "ic-route-learn": "true" }), attachedRouter(), {
      icSb: {
        Route: Array.from({ length: routeCount }, (_, n) => ({
          _uuid: `r${n}`,
          transit_switch: "ts1",
          availability_zone: "az2",
          ip_prefix: `10.${n >> 8}.${n & 255}.0/24`,
          nexthop: NEXTHOP,
          origin: "static",
        })),
      },
    }),
    reconciler,
  );
}

it("a cold start plans each route once, and fills its transactions", () => {
  const count = 2 * MAX_BULK_ADDITIONS + 100;
  const zone = createZone(count);
  expect(zone.converge()).toEqual([MAX_BULK_ADDITIONS, MAX_BULK_ADDITIONS, 100]);
  expect(zone.scheduler).toMatchObject({ settled: true, counters: { planned: count } });
  expect(zone.nexthops).toHaveLength(count);
});

const withdraw = (zone: LearningZone) => zone.edit("icSb", [{ delete: "Route", uuid: "r0" }]);

function setZoneOptions(zone: LearningZone, options: Record<string, string>, name = "az1"): void {
  const uuid = zone.memory.view.nb.NB_Global.first()?._uuid ?? "";
  zone.edit("nb", [{ update: "NB_Global", uuid, row: { name, options } }]);
}

describe.each(["before", "after"])("while an insertion is in flight, %s its row arrives", (moment) => {
  it.each<[string, (zone: LearningZone) => void, string[]]>([
    ["a withdrawal removes the route", withdraw, []],
    [
      "a new next hop replaces the route",
      (zone) => zone.edit("icSb", [{ update: "Route", uuid: "r0", row: { nexthop: OTHER_NEXTHOP } }]),
      [OTHER_NEXTHOP],
    ],
    [
      "detaching the router removes the route",
      (zone) => zone.edit("icSb", [{ delete: "Port_Binding", uuid: "lsp1" }]),
      [],
    ],
    [
      "disabling learning and a withdrawal remove the route",
      (zone) => {
        setZoneOptions(zone, {});
        withdraw(zone);
      },
      [],
    ],
    ["a full pass with learning disabled removes the route", (zone) => setZoneOptions(zone, {}, "az3"), []],
  ])("%s", (_, change, nexthops) => {
    const zone = createZone(1);
    const sent = zone.send();
    if (moment === "before") change(zone);
    zone.send();
    zone.edit("nb", zone.toEdits(sent));
    if (moment === "after") change(zone);
    zone.answer(sent, "committed");
    zone.converge();
    expect(zone.nexthops).toEqual(nexthops);
  });
});

describe("the router ends up with exactly one correct route if", () => {
  it.each<[string, (zone: LearningZone, sent: PlannedTransaction[]) => void]>([
    ["the committed row never arrives", (zone, sent) => zone.answer(sent, "committed")],
    ["the outcome is unknown and nothing was written", (zone, sent) => zone.answer(sent, "unknown")],
    [
      "the row arrives after an unknown outcome",
      (zone, sent) => {
        zone.answer(sent, "unknown");
        zone.edit("nb", zone.toEdits(sent));
      },
    ],
    [
      "another client inserts the same route",
      (zone, sent) => {
        zone.edit("nb", zone.toEdits(sent));
        zone.edit("nb", zone.toEdits(sent));
        zone.answer(sent, "committed");
      },
    ],
    [
      "another client changes the row before it arrives",
      (zone, sent) => {
        const change = (edit: AnyEdit) =>
          "insert" in edit ? { ...edit, row: { ...edit.row, nexthop: OTHER_NEXTHOP } } : edit;
        zone.edit("nb", zone.toEdits(sent).map(change));
        zone.answer(sent, "committed");
      },
    ],
  ])("%s", (_, complete) => {
    const zone = createZone(1);
    complete(zone, zone.send());
    zone.converge();
    expect(zone.nexthops).toEqual([NEXTHOP]);
  });
});

it("a staged route is not inserted if another client inserts it first", () => {
  const zone = createZone(1);
  const sent = zone.send();
  const row = { transit_switch: "ts1", availability_zone: "az2", nexthop: NEXTHOP, origin: "static" };
  zone.edit("icSb", [{ insert: "Route", row: { ...row, _uuid: "r1", ip_prefix: "10.8.0.0/24" } }]);
  expect(zone.send()).toEqual([]);
  const pending = planFullPass(zone.memory.view, [learnedRouteReconciler]);
  zone.edit("nb", zone.toEdits(pending));
  zone.answer(sent, "tryAgain");
  expect(zone.converge()).toEqual([]);
});

it("a route in flight is planned again after a watch returns a lazy list that omits it", () => {
  const watches = { ...learnedRouteReconciler.watches, icNb: { Transit_Switch: () => [lazyKeys(() => [])] } };
  const zone = createZone(1, { ...learnedRouteReconciler, watches });
  const sent = zone.send();
  zone.edit("icNb", [{ insert: "Transit_Switch", row: { name: "ts2" } }]);
  zone.edit("nb", zone.toEdits(sent));
  zone.answer(sent, "committed");
  zone.converge();
  expect(zone.scheduler.counters.planned).toBe(2);
});

const ROUTE_COUNT = 4;

/** Changes a route, the options of the zone or the port, the attachment, or the router's static routes. */
function changeRandomly(zone: LearningZone, random: RandomSource): void {
  const n = random.below(ROUTE_COUNT);
  const prefix = `10.0.${random.below(ROUTE_COUNT)}.0/24`;
  const transit_switch = random.pickOne(["ts1", "ts1", "ts2"]);
  const someOf = (options: Record<string, string>) =>
    Object.fromEntries(random.pickSome(Object.entries(options)));
  const updateRoute = (row: AnyColumns) => () => zone.edit("icSb", [{ update: "Route", uuid: `r${n}`, row }]);
  random.pickOne([
    updateRoute({ nexthop: random.pickOne([NEXTHOP, OTHER_NEXTHOP]) }),
    // The host bits keep the rows unique when several routes have the same network.
    updateRoute({ ip_prefix: prefix.replace(".0/", `.${n + 1}/`) }),
    updateRoute({ transit_switch }),
    () => zone.edit("icSb", [{ update: "Port_Binding", uuid: "lsp1", row: { transit_switch } }]),
    () =>
      setZoneOptions(zone, {
        "ic-route-learn": String(random.withProbability(0.7)),
        ...someOf({ "ic-route-denylist": prefix, "ic-max-routes": "2" }),
      }),
    () => {
      const options = someOf({ "ic-route-deny-learn": prefix });
      zone.edit("nb", [{ update: "Logical_Router_Port", uuid: "lrp1", row: { options } }]);
    },
    () => {
      const static_routes = random.pickSome(zone.memory.view.nb.Logical_Router.first()?.static_routes ?? []);
      zone.edit("nb", [{ update: "Logical_Router", uuid: "lr1", row: { static_routes } }]);
    },
  ])();
}

it("random changes while transactions are in flight leave nothing for a full pass", () => {
  for (let seed = SEED * 1000; seed < SEED * 1000 + RANDOM_ZONE_COUNT; seed++) {
    const random = new RandomSource(seed);
    const zone = createZone(ROUTE_COUNT);
    const changeSometimes = () => {
      while (random.withProbability(0.5)) changeRandomly(zone, random);
    };
    for (let rounds = 1 + random.below(4); rounds > 0; rounds--) {
      const sent = zone.send();
      const isApplied = random.withProbability(0.8);
      changeSometimes();
      if (isApplied) zone.edit("nb", zone.toEdits(sent));
      changeSometimes();
      zone.answer(sent, isApplied && random.withProbability(0.8) ? "committed" : "unknown");
    }
    zone.converge();
    expect(planFullPass(zone.memory.view, [learnedRouteReconciler]), `seed ${seed}`).toEqual([]);
  }
});
