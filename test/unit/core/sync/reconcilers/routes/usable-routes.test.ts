// Tests `ic-route-usable-only` with a real scheduler, in-memory databases and a simulated clock.
import { describe, expect, it } from "vitest";
import type { DatabaseName } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import { planFullPass, updateRow } from "#core/sync/plan/index";
import { evaluateCandidates } from "#core/sync/reconcilers/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { Scheduler } from "#core/sync/scheduler/index";
import { simulate } from "#core/sync/simulation/index";
import type { AnyColumns, AnyEdit } from "#test/harness/memory/fixture-database";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { OperationConverter } from "../random/operation-converter.ts";
import { mergeRows, twoZones } from "../support/table-tests.ts";

const OPTION = "ic-route-usable-only";
const EXCHANGE = { "ic-route-adv": "true", "ic-route-learn": "true" };
const RECONCILERS = [advertisedRouteReconciler, learnedRouteReconciler];
const [CONNECTED, STATIC, LEARNED] = ["10.1.0.1/24", "10.1.8.0/24", "10.2.0.0/24"];
const ALL_ROUTES = [CONNECTED, STATIC, LEARNED];

/** Router lr1 on ts1, with a connected network, a static route with BFD, and a route from az2. */
class ScheduledZone extends MemoryZone {
  scheduler!: Scheduler;
  /** The number of operations that the schedulers have committed. */
  writes = 0;
  #now = 0;
  readonly #converter = new OperationConverter(this.databases);

  constructor() {
    super(
      mergeRows(twoZones({ ...EXCHANGE, [OPTION]: "true" }), {
        nb: {
          Logical_Router: [{ name: "lr1", ports: ["lrp1", "net"], static_routes: ["s1"] }],
          Logical_Router_Port: [
            { name: "lrp1", networks: ["169.254.1.1/24"] },
            { name: "net", networks: [CONNECTED] },
          ],
          BFD: [{ _uuid: "b1", logical_port: "net", dst_ip: "10.1.0.9", status: "up" }],
          Logical_Router_Static_Route: [{ _uuid: "s1", ip_prefix: STATIC, nexthop: "10.1.0.9", bfd: "b1" }],
          Logical_Switch: [
            { name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] },
            { name: "ls1", ports: ["ls1-net"] },
          ],
          Logical_Switch_Port: [
            { name: "lsp1", type: "router", options: { "router-port": "lrp1" } },
            { name: "ls1-net", type: "router", options: { "router-port": "net" } },
          ],
        },
        icNb: { Transit_Switch: [{ name: "ts1" }] },
        icSb: {
          Encap: ["gw1", "gw2"].map((name, i) => ({ _uuid: name, type: "geneve", ip: `192.0.2.${i + 1}` })),
          Gateway: ["gw1", "gw2"].map((name) => ({ name, availability_zone: "az1", encaps: [name] })),
          Port_Binding: [
            {
              _uuid: "lsp1",
              logical_port: "lsp1",
              transit_switch: "ts1",
              availability_zone: "az1",
              tunnel_key: 1,
              gateway: "gw1",
              address: "02:00:00:00:00:01 169.254.1.1/24",
              external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", "lr1") },
            },
          ],
          Route: [
            {
              transit_switch: "ts1",
              availability_zone: "az2",
              ip_prefix: LEARNED,
              nexthop: "169.254.1.2",
              origin: "static",
            },
          ],
        },
      }),
    );
    this.restart();
  }

  /** Replaces the scheduler, as a restart or a standby takeover does. */
  restart(): this {
    this.scheduler = new Scheduler({
      sources: this.databases,
      reconcilers: RECONCILERS,
      getWallTime: () => 0,
    });
    this.scheduler.enqueueAll();
    this.scheduler.setEnabled(true);
    return this.advance(0);
  }

  /** Advances the clock, and commits all transactions that are due. */
  advance(ms: number): this {
    this.#now += ms;
    for (;;) {
      const transactions = this.scheduler.planNext(this.#now);
      if (transactions.length === 0) return this;
      for (const transaction of transactions) {
        const { database, parts } = transaction;
        for (const { operations } of parts) {
          this.writes += operations.length;
          this.#apply(database, this.#converter.toEdits(database, operations));
        }
        this.scheduler.handleOutcome(transaction, { status: "committed" }, this.#now);
      }
    }
  }

  update(table: string, uuid: string, row: AnyColumns, database: DatabaseName = "nb"): this {
    this.#apply(database, [{ update: table, uuid, row }]);
    return this.advance(0);
  }

  setGateway(gateway: string): this {
    return this.update("Port_Binding", "lsp1", { gateway }, "icSb");
  }

  /** The advertised prefixes, followed by the learned prefixes. */
  get routes(): string[] {
    const { icSb, nb, zone } = this.view;
    return [
      [...icSb.Route].filter((row) => row.availability_zone === zone),
      [...nb.Logical_Router_Static_Route].filter((row) => row.external_ids.has("ic-learned-route")),
    ].flatMap((rows) => rows.map((row) => row.ip_prefix).sort());
  }

  /** Returns the first reason why a prefix is not advertised, as `route explain` evaluates it. */
  explain(prefix: string): string | undefined {
    const evaluations = evaluateCandidates(this.view, "ts1", prefix)[0]?.evaluations ?? [];
    const rejection = evaluations.find((evaluation) => evaluation.rejection !== null)?.rejection;
    return rejection ? `${rejection.reason} ${rejection.decidedBy?.name ?? ""}`.trim() : undefined;
  }

  #apply(database: DatabaseName, edits: readonly AnyEdit[]): void {
    this.scheduler.handleChanges(database, this.edit(database, edits).changes, this.#now);
  }
}

describe("unusable routes and ports", () => {
  const [ROUTE, PORT, PEER] = ["Logical_Router_Static_Route", "Logical_Router_Port", "Logical_Switch_Port"];

  it.each([
    ["BFD", "b1", { status: "down" }, "bfd-down 10.1.0.9", [CONNECTED, LEARNED]],
    [ROUTE, "s1", { nexthop: "10.9.9.9" }, "no-output-port", [CONNECTED, LEARNED]],
    [PORT, "net", { enabled: false }, "output-port-disabled net", [LEARNED]],
    [PEER, "ls1-net", { enabled: false }, "output-port-disabled ls1-net", [LEARNED]],
    [PORT, "lrp1", { enabled: false }, "transit-port-disabled lrp1", []],
    [PEER, "lsp1", { enabled: false }, "transit-port-disabled lsp1", []],
    ["Logical_Router", "lr1", { enabled: false }, "router-disabled lr1", []],
  ])("%s %s with %j is rejected at once as %s", (table, uuid, row, reason, routes) => {
    const zone = new ScheduledZone();
    expect(zone.routes).toEqual(ALL_ROUTES);
    expect(zone.update(table, uuid, row).routes).toEqual(routes);
    expect(zone.explain(STATIC)).toBe(reason);
  });

  it.each([
    [undefined, undefined, undefined, false],
    ["true", "false", undefined, false],
    ["true", undefined, "false", false],
    [undefined, "true", undefined, true],
    ["false", "false", "true", true],
  ])("NB_Global=%s, router=%s and port=%s enable the option: %s", (global, router, port, isEnabled) => {
    const toOptions = (value: string | undefined) => (value === undefined ? {} : { [OPTION]: value });
    const zone = new ScheduledZone()
      .update("NB_Global", "NB_Global", { options: { ...EXCHANGE, ...toOptions(global) } })
      .update("Logical_Router", "lr1", { options: toOptions(router) })
      .update(PORT, "lrp1", { options: toOptions(port) })
      .setGateway("");
    expect(zone.scheduler.settled).toBe(!isEnabled);
    expect(zone.advance(5000).routes).toEqual(isEnabled ? [] : ALL_ROUTES);
  });

  it("an aggregate is withdrawn with its last usable contributor, and returns with it", () => {
    const zone = new ScheduledZone().update("Logical_Router", "lr1", {
      options: { "ic-route-aggregate": "10.1.8.0/21" },
    });
    expect(zone.routes).toEqual([CONNECTED, "10.1.8.0/21", LEARNED]);
    expect(zone.update("BFD", "b1", { status: "down" }).routes).toEqual([CONNECTED, LEARNED]);
    expect(zone.explain("10.1.8.0/21")).toBe("no-contributor lr1");
    expect(zone.update("BFD", "b1", { status: "up" }).routes).toEqual([CONNECTED, "10.1.8.0/21", LEARNED]);
  });
});

describe("a transit port without a gateway", () => {
  it.each(["", "unregistered"])("loses its routes after 5 s with gateway=%j, and regains them", (gateway) => {
    const zone = new ScheduledZone().setGateway(gateway);
    expect(zone.scheduler).toMatchObject({ deadline: 5000, settled: false });
    expect(zone.advance(4999).routes).toEqual(ALL_ROUTES);
    expect(zone.advance(1).routes).toEqual([]);
    expect(zone.scheduler).toMatchObject({ deadline: null, settled: true });
    expect(zone.explain(STATIC)).toBe("transit-port-without-gateway lrp1");
    expect(zone.setGateway("gw2").routes).toEqual(ALL_ROUTES);
  });

  it("plans no work item during repeated failovers", () => {
    const zone = new ScheduledZone();
    const { planned } = zone.scheduler.counters;
    for (const gateway of ["gw2", "gw1"]) zone.setGateway("").advance(4000).setGateway(gateway);
    expect(zone.advance(10_000).scheduler.counters.planned).toBe(planned);
  });

  it("keeps its routes if the controller is stopped during a failover, and reads the new gateway late", () => {
    const zone = new ScheduledZone().setGateway("");
    const { writes } = zone;
    expect(zone.advance(6000).advance(50).setGateway("gw2").advance(10_000).writes).toBe(writes);
  });

  it("loses its routes even if every timer is late", () => {
    expect(new ScheduledZone().setGateway("").advance(6000).advance(6000).routes).toEqual([]);
  });

  it("advertises a new route during a failover", () => {
    const zone = new ScheduledZone().setGateway("");
    zone.update("Logical_Router_Static_Route", "s1", { ip_prefix: "10.1.9.0/24" });
    expect(zone.routes).toEqual([CONNECTED, "10.1.9.0/24", LEARNED]);
  });

  it("keeps its routes and aggregates if the controller restarts during a failover", () => {
    const zone = new ScheduledZone().update("Logical_Router", "lr1", {
      options: { "ic-route-aggregate": "10.1.8.0/21" },
    });
    const { writes } = zone;
    zone.setGateway("").advance(2000).restart().advance(4000).setGateway("gw2").advance(10_000);
    expect(zone.writes).toBe(writes);
  });

  it("loses its routes 5 s after a restart, and does not regain them in the next restart", () => {
    const zone = new ScheduledZone().setGateway("").restart();
    expect(zone.advance(4999).routes).toEqual(ALL_ROUTES);
    const { writes } = zone.advance(1);
    expect(zone.routes).toEqual([]);
    expect(zone.restart().advance(5000).writes).toBe(writes);
    expect(zone.restart().setGateway("gw1").routes).toEqual(ALL_ROUTES);
  });

  it("gets a new grace period after a lost connection, which may have hidden a recovery", () => {
    const zone = new ScheduledZone().setGateway("");
    zone.scheduler.setEnabled(false);
    zone.advance(60_000).scheduler.setEnabled(true);
    expect(zone.advance(0).advance(4999).routes).toEqual(ALL_ROUTES);
    expect(zone.advance(1).routes).toEqual([]);
  });

  it("keeps its routes in a dry run that also publishes its new gateway", async () => {
    const publishGateway: Reconciler = {
      name: "publish-gateway",
      writes: ["icSb"],
      dependsOnLeader: false,
      watches: {},
      keys: () => ["lsp1"],
      plan(name, view, plan) {
        for (const row of view.icSbIndexes.portByName.find(name).filter(({ gateway }) => gateway === ""))
          updateRow(view, plan, "icSb", "Port_Binding", row, { columns: { gateway: "gw2" }, why: "" });
      },
    };
    const { databases } = new ScheduledZone().setGateway("");
    const { rows } = await simulate(databases, [publishGateway, ...RECONCILERS]);
    expect(rows.map(({ action, table }) => `${action} ${table}`)).toEqual(["update Port_Binding"]);
  });

  it("has no pending changes for doctor, whereas a dry run predicts the withdrawal", async () => {
    const zone = new ScheduledZone().setGateway("");
    expect(planFullPass(zone.view, RECONCILERS)).toEqual([]);
    expect((await simulate(zone.databases, RECONCILERS)).rows).toHaveLength(ALL_ROUTES.length);
    expect(planFullPass(zone.advance(5000).view, RECONCILERS)).toEqual([]);
  });
});
