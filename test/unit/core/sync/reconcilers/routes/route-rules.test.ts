// Single rules of advertising and learning, each with its near misses.
import { describe, expect, test } from "vitest";
import { evaluateCandidates, evaluateOffers, ROUTE_QUOTA } from "#core/sync/reconcilers/index";
import { discardRouteReconciler } from "#core/sync/reconcilers/routes/discard-routes";
import { freesRouteQuota, hasRouteGuard } from "#core/sync/reconcilers/routes/route-guards";
import type { RuleEvaluation } from "#core/sync/reconcilers/shared/rules";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { getRouter, required } from "../../../model/rows.ts";
import { summarizePlans } from "../support/plan-summary.ts";
import { attachedRouter, mergeRows, twoZones } from "../support/table-tests.ts";

type Options = Record<string, string>;
type StaticRoute = FixtureRow<"nb", "Logical_Router_Static_Route">;
type IcRoute = FixtureRow<"icSb", "Route">;

const PREFIX = "10.2.0.0/24";
const USABLE_ONLY = { "ic-route-usable-only": "true" };
const LEARNED = { "ic-learned-route": "00000000-0000-4000-8000-000000000001" };

/** Router lr1 on ts1, whose port has no gateway. By default, each route leads to `PREFIX` via zone az2. */
function createZone(
  options: Options,
  staticRoutes: StaticRoute[],
  icRoutes: IcRoute[],
  portOptions: Options = {},
) {
  const common = { ip_prefix: PREFIX, nexthop: "169.254.1.2" };
  const routes = staticRoutes.map((route, i) => ({ _uuid: `route${i}`, ...common, ...route }));
  const rows: FixtureRows = {
    nb: { Logical_Router_Static_Route: routes },
    icSb: {
      Route: icRoutes.map((route) => ({
        ...common,
        transit_switch: "ts1",
        availability_zone: "az2",
        origin: "static",
        ...route,
      })),
    },
  };
  const zones = twoZones({
    "ic-route-adv": "true",
    "ic-route-learn": "true",
    "ic-route-learn-default": "true",
    ...options,
  });
  return new MemoryZone(
    mergeRows(
      zones,
      attachedRouter(
        routes.map(({ _uuid }) => _uuid),
        portOptions,
      ),
      rows,
    ),
  );
}

const listReasons = (evaluations: readonly RuleEvaluation[]) =>
  evaluations.flatMap(({ rejection }) => rejection?.reason ?? []);

function evaluateOffer({ view }: MemoryZone): string[] {
  return evaluateOffers(view, getRouter(view, "lr1"), required(view.icSb.Route.first())).flatMap(
    ({ evaluations }) => listReasons(evaluations),
  );
}

const NO_GATEWAY = ["transit-port-without-gateway"];

describe("learning", () => {
  test.each<[Options, string, string[]]>([
    [{ "ic-route-learn-min-plen": "8" }, "10.0.0.0/7", ["prefix-too-short"]],
    [{ "ic-route-learn-min-plen": "8" }, "10.0.0.0/8", []],
    [{ "ic-route-learn-min-plen": "8" }, "0.0.0.0/0", []],
    [{ "ic-route-learn-protect-connected": "true" }, "128.0.0.0/1", ["overlaps-connected-network"]],
    [{ "ic-route-learn-protect-connected": "true" }, "0.0.0.0/0", []],
  ])("with %j, %s is rejected for %j", (options, ip_prefix, reasons) => {
    expect(evaluateOffer(createZone(options, [], [{ ip_prefix }]))).toEqual(reasons);
  });

  test.each<[StaticRoute, string[]]>([
    [{ external_ids: LEARNED }, []],
    [{ external_ids: LEARNED, nexthop: "169.254.1.3" }, NO_GATEWAY],
    [{ external_ids: LEARNED, route_table: "red" }, NO_GATEWAY],
    [{ external_ids: LEARNED, ip_prefix: "10.2.0.1/24" }, NO_GATEWAY],
    [{}, ["own-static-route-wins", ...NO_GATEWAY]],
    [{ route_table: "red" }, NO_GATEWAY],
  ])(
    "through a port without a gateway, next to the static route %j, a route is rejected for %j",
    (route, reasons) => {
      expect(evaluateOffer(createZone(USABLE_ONLY, [route], [{}]))).toEqual(reasons);
    },
  );

  test("the missing address of a disabled router is attributed to the router", () => {
    const zone = createZone({}, [{}], [{}]);
    zone.change("nb", { update: "Logical_Router", uuid: "lr1", row: { enabled: false } });
    zone.change("icSb", { update: "Port_Binding", uuid: "lsp1", row: { address: "" } });
    expect(evaluateOffer(zone)[0]).toBe("router-disabled");
    expect(
      evaluateCandidates(zone.view, "ts1", PREFIX).map(({ evaluations }) => listReasons(evaluations)),
    ).toEqual([["router-disabled"]]);
  });

  test.each(["true", "false"])(
    "a port with ic-route-learn-check-nexthop=%s decides the guard of its router",
    (value) => {
      const { view } = createZone({}, [], [], { "ic-route-learn-check-nexthop": value });
      expect(hasRouteGuard(view, getRouter(view, "lr1"), "nexthop")).toBe(value === "true");
    },
  );
});

describe("the route quota with the rows of all owners", () => {
  const createLimitedZone = (icRoutes: IcRoute[]) => {
    const zone = createZone({ "ic-max-routes": "1" }, [], icRoutes);
    zone.view.monitorsOwnedRows = true;
    return zone;
  };

  test.each([
    ["ts1", "too-many-routes"],
    ["ts2", undefined],
  ])("after a route on %s, rejects the next one as %s", (transit_switch, reason) => {
    const { view } = createLimitedZone([{ transit_switch }, { ip_prefix: "10.3.0.0/24" }]);
    expect(ROUTE_QUOTA.check(view, { warn: () => {} }, required([...view.icSb.Route][1]))?.reason).toBe(
      reason,
    );
  });

  test.each([
    ["az1", "ts2", true],
    ["az1", "ts1", false],
    ["az2", "ts2", false],
  ])("if a port of %s moves from ts1 to %s, is freed: %s", (name, transit_switch, expected) => {
    const { view } = createLimitedZone([]);
    const old = {
      ...required(view.icSb.Port_Binding.first()),
      availability_zone: fixtureUuid("icSb", "Availability_Zone", name),
    };
    expect(freesRouteQuota(view, { old, new: { ...old, transit_switch } })).toBe(expected);
  });
});

describe("advertising", () => {
  const OWN = { availability_zone: "az1", nexthop: "169.254.1.1" };

  test.each<[IcRoute, string[], boolean]>([
    [OWN, [], true],
    [{ ...OWN, nexthop: "169.254.1.3" }, NO_GATEWAY, false],
    [{ ...OWN, route_table: "red" }, NO_GATEWAY, false],
  ])(
    "through a port without a gateway, with the IC-SB row %j, a discard route is rejected for %j",
    (icRoute, reasons, written) => {
      const { view } = createZone(USABLE_ONLY, [{ nexthop: "discard" }], [icRoute]);
      expect(
        evaluateCandidates(view, "ts1", PREFIX).map((found) => [
          listReasons(found.evaluations),
          found.written,
        ]),
      ).toEqual([[reasons, written]]);
    },
  );

  test.each([
    ["dst-ip", [[], ["duplicate-route"]]],
    ["src-ip", [["source-policy"], []]],
  ] as const)(
    "a route with the policy %s and a second route to its prefix are rejected for %j",
    (policy, reasons) => {
      const uuid = (n: number) => `00000000-0000-4000-8000-00000000000${n}`;
      const { view } = createZone({}, [{ _uuid: uuid(1), policy }, { _uuid: uuid(2) }], []);
      expect(
        evaluateCandidates(view, "ts1", PREFIX).map(({ evaluations }) => listReasons(evaluations)),
      ).toEqual(reasons);
    },
  );
});

describe("the discard route of an aggregate", () => {
  const AGGREGATE = { "ic-aggregate": "true" };
  const ids = {
    ...AGGREGATE,
    "lr-id": fixtureUuid("nb", "Logical_Router", "lr1"),
    "nb-id": fixtureUuid("nb", "Logical_Router_Port", "lrp1"),
  };

  test.each<[string, string, string, StaticRoute[], string[]]>([
    ["is added despite a route in another table", "az1", PREFIX, [{ route_table: "red" }], ["+"]],
    ["is not added for the row of another zone", "az2", PREFIX, [], []],
    ["is not added for an aggregate that is not configured", "az1", "", [{ policy: "src-ip" }], []],
    [
      "is not added because of a learned route with its marker",
      "az1",
      "",
      [{ external_ids: { ...AGGREGATE, ...LEARNED } }],
      [],
    ],
    [
      "is not moved from another table if the aggregate is not configured",
      "az1",
      "",
      [{ external_ids: AGGREGATE, route_table: "red" }],
      ["-"],
    ],
  ])("%s", (_name, availability_zone, configured, routes, expected) => {
    const { view } = createZone({}, routes, [{ availability_zone, external_ids: ids }], {
      "ic-route-aggregate": configured,
    });
    expect(summarizePlans(discardRouteReconciler, view).operations.map((line) => line.split(" ")[1])).toEqual(
      expected,
    );
  });
});
