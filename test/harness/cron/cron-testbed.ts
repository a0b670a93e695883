/** Two zones that run from cron, on real servers. Only the wall clock is simulated. */
import { expect, onTestFinished, vi } from "vitest";
import type { ControllerConfig } from "#core/sync/controller/options";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "../command-line.ts";
import { getDatabaseFile } from "../databases/database-clients.ts";
import { readTransactionLog } from "../databases/transaction-log.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import type { TestController } from "../zones/zones.ts";
import { createTestController, listLearnedRoutes, selectRows, startTwoSyncedZones } from "../zones/zones.ts";

export const ZONES = ["az1", "az2"] as const;
export type Zone = (typeof ZONES)[number];

export const INTERVAL_SECONDS = 60;

/** The column that names the rows of each table that the judge inspects. */
const NAME_COLUMNS = {
  Logical_Router_Static_Route: "ip_prefix",
  Logical_Switch_Port: "name",
  Logical_Switch: "name",
  Chassis: "name",
} as const;

const getZoneNumber = (zone: Zone) => ZONES.indexOf(zone) + 1;

export class CronTestbed {
  readonly sandbox: Sandbox;
  /** The prefixes of the static routes that each zone advertises on ts1. */
  readonly routes: Record<Zone, string[]> = { az1: [], az2: [] };
  /** The names of each zone's ports on ts2. */
  readonly ports: Record<Zone, string[]> = { az1: [], az2: [] };
  /** The routes and ports that were removed from the configuration. A name is never used again. */
  readonly #removed = new Set<string>();
  #lastId = 0;

  private constructor(sandbox: Sandbox) {
    this.sandbox = sandbox;
  }

  static async start(): Promise<CronTestbed> {
    const testbed = new CronTestbed(await startTwoSyncedZones());
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    await testbed.addTransitSwitches();
    for (const zone of ZONES) await testbed.run(zone);
    return testbed;
  }

  advanceClock(seconds: number): void {
    vi.setSystemTime(Date.now() + seconds * 1000);
  }

  async addTransitSwitches(): Promise<void> {
    await this.sandbox.run(
      "ovn-ic-nbctl",
      joinCtlCommands("--may-exist ts-add ts1", "--may-exist ts-add ts2"),
    );
  }

  /** Starts a run of a zone's job. */
  startRun(zone: Zone, options: Partial<ControllerConfig> = {}): TestController {
    const controller = createTestController(this.sandbox, zone, {
      mode: "cron",
      cronInterval: INTERVAL_SECONDS,
      rules: { ...CONTROLLER_RULES, failover: undefined },
      ...options,
    });
    controller.start();
    return controller;
  }

  /** Runs a zone's job until it has finished or cannot proceed. */
  async run(zone: Zone, options: Partial<ControllerConfig> = {}): Promise<void> {
    const controller = this.startRun(zone, options);
    await waitForEnd(controller);
    await controller.close();
  }

  /** Calls `interrupt` after a number of transactions, unless the run ends earlier. Then kills the run. */
  async interruptRun(
    zone: Zone,
    transactions: number,
    interrupt: (controller: TestController) => Promise<void>,
  ): Promise<void> {
    let left = transactions;
    let interruption: Promise<void> | undefined;
    const controller: TestController = this.startRun(zone, {
      onOutcome: () => {
        left--;
        if (left === 0) interruption = interrupt(controller);
      },
    });
    await waitForEnd(controller, () => left <= 0);
    await interruption;
    await controller.close();
  }

  async addRoute(zone: Zone): Promise<void> {
    const n = getZoneNumber(zone);
    const prefix = `172.${16 + n}.${++this.#lastId}.0/24`;
    await this.#configure(zone, `lr-route-add lr1 ${prefix} 10.0.${n}.9`);
    this.routes[zone].push(prefix);
  }

  async removeRoute(zone: Zone, prefix: string): Promise<void> {
    await this.#configure(zone, `lr-route-del lr1 ${prefix}`);
    this.routes[zone] = this.routes[zone].filter((route) => route !== prefix);
    this.#removed.add(prefix);
  }

  async addPort(zone: Zone): Promise<void> {
    const id = ++this.#lastId;
    const name = `ts2-${zone}-${id}`;
    await this.#configure(
      zone,
      `lr-add lr-${name}`,
      `lrp-add lr-${name} lrp-${name} aa:aa:aa:aa:bb:${id.toString(16).padStart(2, "0")} 169.254.101.${id}/24`,
      `lsp-add ts2 ${name}`,
      `lsp-set-type ${name} router`,
      `lsp-set-addresses ${name} router`,
      `lsp-set-options ${name} router-port=lrp-${name}`,
    );
    this.ports[zone].push(name);
  }

  async removePort(zone: Zone, name: string): Promise<void> {
    await this.#configure(zone, `lsp-del ${name}`, `lr-del lr-${name}`);
    this.ports[zone] = this.ports[zone].filter((port) => port !== name);
    this.#removed.add(name);
  }

  /**
   * Lists the rows that a controller has deleted from a zone although their source is still configured. Reads every
   * committed transaction, so it also finds a row that was inserted again.
   */
  listWrongDeletions(): string[] {
    return [...this.sandbox.azs.values()].flatMap(({ name: zone, nb, sb }) =>
      [nb, sb]
        .flatMap((remote) => listControllerDeletions(getDatabaseFile(remote)))
        .filter((name) => !this.#removed.has(name))
        .map((name) => `${zone}: ${name}`),
    );
  }

  /** Asserts that each zone has exactly the routes and ports of the other one. */
  async expectConverged(message: string): Promise<void> {
    for (const zone of ZONES) {
      const peer = zone === "az1" ? "az2" : "az1";
      const n = getZoneNumber(peer);
      const ports = await selectRows(this.sandbox, `${zone}.nb`, "Logical_Switch_Port", "name,type");
      const actual = {
        routes: (await listLearnedRoutes(this.sandbox, zone)).sort(),
        ports: ports
          .filter(([, type]) => type === "remote")
          .map(([name]) => name)
          .sort(),
      };
      expect(actual, message).toEqual({
        routes: [`10.0.${n}.1/24`, ...this.routes[peer]].map((prefix) => `${prefix} 169.254.100.${n}`).sort(),
        ports: [`ts1-${peer}`, ...this.ports[peer]].sort(),
      });
    }
  }

  async #configure(zone: Zone, ...commands: string[]): Promise<void> {
    await this.sandbox.run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);
  }
}

function waitForEnd(controller: TestController, isInterrupted = () => false): Promise<void> {
  const hasEnded = () => isInterrupted() || controller.settled || controller.stuck;
  return controller.waitUntil(hasEnded, AbortSignal.timeout(WAIT_TIMEOUT_MS)).catch((error) => {
    // The interruption may have closed the controller.
    if (!isInterrupted()) throw error;
  });
}

/** Returns the names of the routes, ports, switches and chassis that a controller has deleted from a database. */
function listControllerDeletions(file: string): string[] {
  const names = new Map<string, string>();
  const deleted: string[] = [];
  for (const { comment, tables } of readTransactionLog(file))
    for (const [table, column] of Object.entries(NAME_COLUMNS))
      for (const [uuid, row] of Object.entries(tables[table] ?? {})) {
        if (row === null && comment === "ovn-ic") deleted.push(names.get(uuid) ?? uuid);
        if (row !== null && column in row) names.set(uuid, String(Reflect.get(row, column)));
      }
  return deleted;
}
