/** Compares the tag index with the evaluation of every route for every router. */
import { expect, it } from "vitest";
import { RejectionCounter } from "#commands/controller/rejection-counter";
import type { Diagnostic, ZoneView } from "#core/model/index";
import { joinKey, networkKey } from "#core/model/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { findLearnRejection, listLearningPorts } from "#core/sync/reconcilers/index";
import { learnedRouteReconciler as reconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { isOwnRoute } from "#core/sync/reconcilers/routes/learning-rules";
import type { AppliedChanges, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { RandomSource } from "../random/random-source.ts";
import { formatPlan, planItem } from "../support/plan-summary.ts";
import { mergeRows, twoZones } from "../support/table-tests.ts";

const RULES = "ic-route-learn-tag-rules";
const ADDRESS = "02:00:00:00:00:01 169.254.1.1/24";
const PREFIXES = ["10.1.0.0/24", "10.2.0.0/24", "10.3.0.1/24", "10.4.0.0/24", "0.0.0.0/0", "10.5.0.0/99"];

const range = (count: number) => Array.from({ length: count }, (_, n) => n);
const routerId = (n: number) => fixtureUuid("nb", "Logical_Router", `lr${n}`);

/** Builds transit switch ts1. Router lrN has the ports `portsByRouter[N]` and the static route sN, if it exists. */
function buildSwitch(
  portsByRouter: readonly (readonly number[])[],
  getOptions: (port: number) => Record<string, string>,
  hasRoute = false,
): FixtureRows {
  const ports = portsByRouter.flatMap((own, router) => own.map((n) => ({ n, router })));
  return mergeRows(twoZones({ "ic-route-learn": "true" }), {
    nb: {
      Logical_Router: portsByRouter.map((own, n) => ({
        name: `lr${n}`,
        ports: own.map((port) => `lrp${port}`),
        static_routes: hasRoute ? [`s${n}`] : [],
      })),
      Logical_Router_Port: ports.map(({ n }) => ({
        name: `lrp${n}`,
        networks: ["169.254.1.1/24"],
        options: getOptions(n),
      })),
      Logical_Switch: [
        { name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ports.map(({ n }) => `lsp${n}`) },
      ],
      Logical_Switch_Port: ports.map(({ n }) => ({
        name: `lsp${n}`,
        type: "router",
        options: { "router-port": `lrp${n}` },
      })),
    },
    icSb: {
      Port_Binding: ports.map(({ n, router }) => ({
        logical_port: `lsp${n}`,
        transit_switch: "ts1",
        availability_zone: "az1",
        tunnel_key: n + 1,
        address: ADDRESS,
        external_ids: { "router-id": routerId(router) },
      })),
    },
  });
}

function listWokenKeys({ view }: MemoryZone, { database, changes }: AppliedChanges): Set<string> {
  return view.passCache.run(() => {
    const keys = collectAffectedKeys(reconciler, view, new ChangeBatch(database, changes));
    return keys === ALL_KEYS ? listAllKeys(reconciler, view) : new Set(keys);
  });
}

function generatePortOptions(random: RandomSource): Record<string, string> {
  const rules = random.pickOne(["allow:a", "allow:b", "allow:c", "allow:a,c", "block:a", "allow:", null]);
  return rules === null ? {} : { [RULES]: rules };
}

function generateRoute(random: RandomSource, n: number) {
  const tag = random.pickOne(["a", "b", "c", "d", "", null]);
  const router = random.pickOne([routerId(0), routerId(1), routerId(9), routerId(9), "invalid", null]);
  return {
    transit_switch: "ts1",
    availability_zone: random.pickOne(["az1", "az2", "az2"]),
    ip_prefix: random.pickOne(PREFIXES),
    nexthop: `${random.pickOne(["169.254.1.", "169.254.1.", "169.254.1.", "10.9.9.", "fe80::", "x"])}${n + 2}`,
    origin: "static",
    external_ids: {
      ...(tag !== null && { "ic-route-tag": tag }),
      ...(router !== null && { "lr-id": router }),
    },
  } as const;
}

/** Evaluates every route for every router, except for the router's own routes. The routers have no local routes. */
function evaluateAllOffers(view: ZoneView) {
  const counts: Record<string, number> = {};
  const warnings = new Set<string>();
  const plan = { warn: ({ text }: Diagnostic) => void warnings.add(text) };
  for (const router of view.nb.Logical_Router)
    for (const route of [...view.icSb.Route].filter((row) => !isOwnRoute(view, router._uuid, row)))
      for (const port of listLearningPorts(view, router, route)) {
        const rejection = findLearnRejection({ view, plan, port, route, own: [] });
        if (rejection === null) break;
        counts[rejection.reason] = (counts[rejection.reason] ?? 0) + 1;
      }
  return { counts, warnings };
}

it.each(range(6))(
  "random tags and rules give the writes, warnings and counts of a full evaluation (%i)",
  (run) => {
    const random = new RandomSource(SEED * 100 + run);
    const routes = range(10).map((n) => ({ _uuid: `r${n}`, ...generateRoute(random, n) }));
    const learned = routes.slice(0, 4).map(({ _uuid, ip_prefix, nexthop }, n) => ({
      _uuid: `s${n}`,
      ip_prefix,
      nexthop,
      options: { origin: "static" },
      external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", _uuid) },
    }));
    const zone = new MemoryZone(
      mergeRows(
        buildSwitch([[0], [1], [2], [3, 4]], () => generatePortOptions(random), true),
        { icSb: { Route: routes }, nb: { Logical_Router_Static_Route: learned } },
      ),
    );
    const { view } = zone;
    const counter = new RejectionCounter();
    const results = new Map<string, { operations: string[]; warnings: string[] }>();
    const replan = (keys: Iterable<string>) => {
      for (const key of keys) {
        const { plan, diagnostics } = planItem(reconciler, key, view, true);
        const select = (level: string) => diagnostics.filter((diagnostic) => diagnostic.level === level);
        counter.beforePlan({ reconciler, key });
        for (const { diagnostic } of select("explain")) counter.explain(diagnostic);
        const warnings = select("warn").map(({ diagnostic }) => diagnostic.text);
        results.set(key, { operations: formatPlan(plan), warnings });
      }
    };
    const editRandomRow = (): AppliedChanges => {
      const [port, route] = [random.below(5), random.below(10)];
      const address = random.pickOne([ADDRESS, ADDRESS, ""]);
      const options = generatePortOptions(random);
      const row = generateRoute(random, route);
      return random.pickOne([
        () => zone.edit("icSb", [{ update: "Route", uuid: `r${route}`, row }]),
        () => zone.edit("icSb", [{ update: "Port_Binding", uuid: `lsp${port}`, row: { address } }]),
        () => zone.edit("nb", [{ update: "Logical_Router_Port", uuid: `lrp${port}`, row: { options } }]),
      ])();
    };
    const allKeys = range(4).flatMap((n) => PREFIXES.map((text) => joinKey(routerId(n), networkKey(text))));
    const listOperations = (keys: Iterable<string>) =>
      view.passCache.run(() =>
        [...keys].flatMap((key) => formatPlan(planItem(reconciler, key, view, false).plan)).sort(),
      );

    replan(listAllKeys(reconciler, view));
    for (let step = 0; step < 30; step++) {
      const expected = evaluateAllOffers(view);
      const planned = [...results.values()];
      const counts = [...counter.countAll(view)].filter(([, count]) => count > 0);
      expect(Object.fromEntries(counts)).toEqual(expected.counts);
      expect(new Set(planned.flatMap(({ warnings }) => warnings))).toEqual(expected.warnings);
      const allOperations = listOperations(allKeys);
      expect(planned.flatMap(({ operations }) => operations).sort()).toEqual(allOperations);
      expect(listOperations(listAllKeys(reconciler, view))).toEqual(allOperations);
      replan(listWokenKeys(zone, editRandomRow()));
    }
  },
);

it("a route of one of three routers on a switch wakes only the other two", () => {
  const zone = new MemoryZone(buildSwitch([[0], [1], [2]], () => ({})));
  const row = {
    transit_switch: "ts1",
    availability_zone: "az1",
    ip_prefix: "10.1.0.0/24",
    nexthop: "169.254.1.2",
    external_ids: { "lr-id": routerId(1) },
  };
  const others = new Set([0, 2].map((n) => joinKey(routerId(n), "10.1.0.0/24")));
  expect(listWokenKeys(zone, zone.edit("icSb", [{ insert: "Route", row }]))).toEqual(others);
  expect(listAllKeys(reconciler, zone.view)).toEqual(others);
});

it("50 tenants on one switch have one work item each, and a changed tag wakes two routers", () => {
  const routes = range(50).map((n) => ({
    _uuid: `r${n}`,
    transit_switch: "ts1",
    availability_zone: "az2",
    ip_prefix: `10.${n}.0.0/24`,
    nexthop: `169.254.1.${n + 2}`,
    origin: "static" as const,
    external_ids: { "ic-route-tag": `t${n}` },
  }));
  const ports = range(50).map((n) => [n]);
  const rows = buildSwitch(ports, (n) => ({ [RULES]: `allow:t${n}` }));
  const zone = new MemoryZone(mergeRows(rows, { icSb: { Route: routes } }));
  expect(listAllKeys(reconciler, zone.view).size).toBe(50);

  const row = { external_ids: { "ic-route-tag": "t7" } };
  const woken = listWokenKeys(zone, zone.edit("icSb", [{ update: "Route", uuid: "r3", row }]));
  expect(woken).toEqual(new Set([3, 7].map((n) => joinKey(routerId(n), "10.3.0.0/24"))));
});
