/**
 * Two zones with controller processes, in which every committed state of IC-SB and of each NB is checked for
 * addresses without a route. The ports on ts2 use the route table "red".
 *
 *     az1 lr1 -- ts1 -- lr2 az2
 *     az1 lr3 -- ts2 -- lr2 az2
 *
 * The schemas have an extra unique index on routes, so that a test can make a server reject one insertion.
 */
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonValue } from "ovsdb-client-ts";
import { expect, onTestFinished } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "../command-line.ts";
import { DatabaseClients } from "../databases/database-clients.ts";
import { getSandboxRemotes, getZoneRemotes } from "../databases/names.ts";
import { insert, namedUuid, ovsdbMap, ovsdbSet } from "../databases/transact.ts";
import { DaemonInstance } from "../faults/daemon-instance.ts";
import { attachCommands } from "../lab/topology.ts";
import { programCommand } from "../programs/built-programs.ts";
import { writeNewestSchemas } from "../schemas/newest.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import { startTestSandbox } from "../zones/zones.ts";
import { ObservedRoutes, RouteHistory } from "./route-history.ts";
import type { PortConfig, PrefixNode } from "./route-model.ts";
import { computeCoverage, formatNode, isIpv6, listAdvertised } from "./route-model.ts";

export const ZONES = ["az1", "az2"] as const;
export type ZoneName = (typeof ZONES)[number];

const STATIC_ROUTE = "Logical_Router_Static_Route";
const AGGREGATE_OPTION = "ic-route-aggregate";

/** The port of router lrN on transit switch tsK, with its configuration and the routes that lead to it. */
export class TestPort {
  readonly zone: ZoneName;
  readonly routerNumber: number;
  readonly switchNumber: number;
  readonly advertised = new ObservedRoutes();
  readonly learned = new ObservedRoutes();
  /** The UUIDs of the static routes. */
  readonly routeUuids = new Map<PrefixNode, string>();
  config: PortConfig = { routes: new Set(), aggregates: [] };

  constructor(zone: ZoneName, routerNumber: number, switchNumber: number) {
    this.zone = zone;
    this.routerNumber = routerNumber;
    this.switchNumber = switchNumber;
  }

  get name(): string {
    return `lr${this.routerNumber}-ts${this.switchNumber}`;
  }

  get routeTable(): string {
    return this.switchNumber === 1 ? "" : "red";
  }

  /** The IPv4 and the IPv6 address. */
  get addresses(): [string, string] {
    const { routerNumber: n, switchNumber: k } = this;
    return [`169.254.${99 + k}.${n}`, `fd00:${k}::${n}`];
  }

  format(node: PrefixNode): string {
    return formatNode(ZONES.indexOf(this.zone) + 1, node);
  }
}

export class GapTestbed {
  readonly sandbox: Sandbox;
  readonly ports = [
    new TestPort("az1", 1, 1),
    new TestPort("az1", 3, 2),
    new TestPort("az2", 2, 1),
    new TestPort("az2", 2, 2),
  ] as const;
  readonly #databases: DatabaseClients;
  readonly #controllers = new Map<ZoneName, DaemonInstance>();
  readonly #histories: RouteHistory[];
  /** The node of each prefix that has been configured. */
  readonly #nodes = new Map<string, PrefixNode>();
  #nbIcCfg = 0;

  private constructor(sandbox: Sandbox) {
    this.sandbox = sandbox;
    this.#databases = new DatabaseClients(getSandboxRemotes(sandbox));
    const follow = (database: "ic.sb" | `${ZoneName}.nb`, table: string, side: "advertised" | "learned") =>
      new RouteHistory(this.#databases.file(database), table, (prefix, nexthop) => {
        const port = this.ports.find(({ addresses }) => addresses.includes(nexthop));
        const node = this.#nodes.get(prefix);
        if (port === undefined || node === undefined)
          throw new Error(`${database} has the unexpected route ${prefix} via ${nexthop}`);
        return [port[side], node];
      });
    this.#histories = [
      follow("ic.sb", "Route", "advertised"),
      ...ZONES.map((zone) => follow(`${zone}.nb`, STATIC_ROUTE, "learned")),
    ];
  }

  /** Starts a testbed that stops when the test ends. */
  static async start(): Promise<GapTestbed> {
    const schemas = writeNewestSchemas();
    addRouteIndex(join(schemas, "ovn-nb.ovsschema"), STATIC_ROUTE);
    addRouteIndex(join(schemas, "ovn-ic-sb.ovsschema"), "Route");
    const testbed = new GapTestbed(await startTestSandbox({ schemas }));
    onTestFinished(() => testbed.#close());
    await testbed.#createTopology();
    return testbed;
  }

  async #createTopology(): Promise<void> {
    for (const zone of ZONES) this.startController(zone);
    await this.#databases.transact(
      "ic.nb",
      ["ts1", "ts2", "unused"].map((name) => insert("Transit_Switch", name, { name })),
    );
    await this.#databases.transact("ic.sb", [insert("Availability_Zone", "zone", { name: "other" })]);
    await Promise.all([...this.#controllers.values()].map(({ active }) => active));
    await this.waitForAcknowledgement();
    for (const zone of ZONES) {
      const commands = this.ports
        .filter((port) => port.zone === zone)
        .flatMap(({ name, routerNumber, switchNumber, routeTable }) => [
          `--may-exist lr-add lr${routerNumber}`,
          ...attachCommands(zone, routerNumber, switchNumber).map((command) =>
            command.slice(zone.length + 1),
          ),
          ...(routeTable === "" ? [] : [`set Logical_Router_Port ${name} options:route_table=${routeTable}`]),
        ]);
      await this.sandbox.run("ovn-nbctl", joinCtlCommands("--wait=sb lr-add unused", ...commands), zone);
    }
    await this.settle();
    await this.#databases.waitForNorthd(ZONES);
    // northd is needed only to bind the ports, and would use most of the CPU time from here on.
    for (const zone of ZONES) await this.sandbox.processes.get(`${zone}/northd`)?.stop();
  }

  async #close(): Promise<void> {
    await Promise.all(ZONES.map((zone) => this.killController(zone)));
    await this.#databases.close();
    for (const history of this.#histories) history.close();
  }

  /** The number of database states that have been checked. */
  get checkedStates(): number {
    return this.#histories.reduce((sum, { transactions }) => sum + transactions, 0);
  }

  startController(zone: ZoneName): void {
    const remotes = getZoneRemotes(zone, (database) => this.#databases.remote(database));
    const command = programCommand("ovn-ic");
    this.#controllers.set(zone, new DaemonInstance(remotes, this.sandbox.dir, { command }));
  }

  async killController(zone: ZoneName): Promise<void> {
    await this.#controllers.get(zone)?.kill();
  }

  signalController(zone: ZoneName, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#controllers.get(zone)?.signal(signal);
  }

  /** Configures a port in one transaction. Only the addresses that stay routed remain required. */
  async configure(port: TestPort, config: PortConfig): Promise<void> {
    const covered = computeCoverage(config);
    for (const routes of [port.advertised, port.learned])
      routes.required = routes.required.map((value, slot) => value & (covered[slot] ?? 0));
    for (const node of [...config.routes, ...config.aggregates]) this.#nodes.set(port.format(node), node);
    const removed = [...port.routeUuids].filter(([node]) => !config.routes.has(node));
    const added = [...config.routes]
      .filter((node) => !port.routeUuids.has(node))
      .map((node) => [node, randomUUID()] as const);
    for (const [node] of removed) port.routeUuids.delete(node);
    for (const [node, uuid] of added) port.routeUuids.set(node, uuid);
    port.config = config;
    const toSet = (rows: readonly (readonly [PrefixNode, string])[]): JsonValue => [
      "set",
      rows.map(([, uuid]) => ["uuid", uuid]),
    ];
    const aggregates = config.aggregates.map((node) => port.format(node)).join();
    await this.#databases.transact(`${port.zone}.nb`, [
      ...added.map(([node, uuid]) => {
        const nexthop = isIpv6(node) ? "2001:db8::9" : "192.0.2.9";
        const row = { ip_prefix: port.format(node), nexthop, route_table: port.routeTable };
        return { op: "insert", table: STATIC_ROUTE, uuid, row };
      }),
      mutate("Logical_Router", `lr${port.routerNumber}`, [
        ["static_routes", "delete", toSet(removed)],
        ["static_routes", "insert", toSet(added)],
      ]),
      mutate("Logical_Router_Port", port.name, [
        ["options", "delete", ovsdbSet(AGGREGATE_OPTION)],
        ["options", "insert", ovsdbMap(aggregates === "" ? {} : { [AGGREGATE_OPTION]: aggregates })],
      ]),
    ]);
  }

  /**
   * Makes IC-SB, or the NB of the learning zone, reject a route to a port. The route must not exist yet.
   *
   * @returns a function that ends the rejection
   */
  async rejectRoute(port: TestPort, node: PrefixNode, side: "advertised" | "learned") {
    const nexthop = port.addresses[isIpv6(node) ? 1 : 0];
    const row = { ip_prefix: port.format(node), nexthop, route_table: port.routeTable };
    if (side === "advertised") {
      const zones = await this.#databases.select("ic.sb", "Availability_Zone");
      const availability_zone = zones.find(({ name }) => name === "other")?._uuid ?? null;
      const owner = { availability_zone, transit_switch: "unused", origin: "static" };
      await this.#databases.transact("ic.sb", [insert("Route", "route", { ...row, ...owner })]);
      const where = [["transit_switch", "==", "unused"]];
      return () => this.#databases.transact("ic.sb", [{ op: "delete", table: "Route", where }]);
    }
    const database = port.zone === "az1" ? "az2.nb" : "az1.nb";
    const setRoutes = (static_routes: JsonValue): JsonValue => ({
      op: "update",
      table: "Logical_Router",
      where: [["name", "==", "unused"]],
      row: { static_routes },
    });
    await this.#databases.transact(database, [
      insert(STATIC_ROUTE, "route", row),
      setRoutes(namedUuid("route")),
    ]);
    return () => this.#databases.transact(database, [setRoutes(ovsdbSet())]);
  }

  /** Increments `nb_ic_cfg`, and waits until both zones have acknowledged it. */
  async waitForAcknowledgement(): Promise<void> {
    const row = { nb_ic_cfg: ++this.#nbIcCfg };
    await this.#databases.transact("ic.nb", [{ op: "update", table: "IC_NB_Global", where: [], row }]);
    const wait = { op: "wait", table: "Availability_Zone", columns: ["nb_ic_cfg"], until: "==", rows: [row] };
    await this.#databases.transact(
      "ic.sb",
      ZONES.map((zone) => ({ ...wait, where: [["name", "==", zone]], timeout: WAIT_TIMEOUT_MS })),
    );
  }

  /** Waits until both zones have advertised and learned all that they can. Fails if any state had a gap. */
  async expectNoGap(): Promise<void> {
    // The first acknowledgement follows the advertisements, and the second follows the learned routes.
    await this.waitForAcknowledgement();
    await this.waitForAcknowledgement();
    const gaps: string[] = [];
    for (const [routes, node] of this.#histories.flatMap((history) => history.replay())) {
      for (const port of this.ports) {
        if (routes !== port.learned && routes !== port.advertised) continue;
        const side = routes === port.learned ? "learned" : "advertised";
        gaps.push(`${side} route ${port.format(node)} to ${port.name}`);
      }
    }
    expect(gaps, "routes that were deleted before their replacements existed").toEqual([]);
  }

  /** Like `expectNoGap`, but also checks the final routes. All their addresses are required from now on. */
  async settle(): Promise<void> {
    await this.expectNoGap();
    const sort = (nodes: Iterable<PrefixNode>) => [...nodes].sort((left, right) => left - right);
    for (const port of this.ports) {
      const [expected, covered] = [sort(listAdvertised(port.config)), computeCoverage(port.config)];
      for (const side of ["advertised", "learned"] as const) {
        expect(sort(port[side].rows.values()), `${side} routes to ${port.name}`).toEqual(expected);
        port[side].required = covered;
      }
    }
  }
}

function mutate(table: string, name: string, mutations: JsonValue[]): JsonValue {
  return { op: "mutate", table, where: [["name", "==", name]], mutations };
}

function addRouteIndex(file: string, table: string): void {
  const schema = JSON.parse(readFileSync(file, "utf8"));
  const { indexes = [] } = schema.tables[table];
  schema.tables[table].indexes = [...indexes, ["route_table", "ip_prefix", "nexthop"]];
  writeFileSync(file, JSON.stringify(schema));
}
