/**
 * Runs the same controller variant in every zone and measures how database changes propagate. A change is
 * complete when it has reached all zones. The cost of a change is the CPU time used by all controllers and
 * the IC-SB server.
 */
import { setPriority } from "node:os";
import type { ControllerVariant } from "../sync/controller-process.ts";
import { ControllerProcess } from "../sync/controller-process.ts";
import { readCpuTimeMs } from "../sync/cpu.ts";
import { ResponsivenessProbe } from "../sync/responsiveness.ts";
import { RowCounter, StepTimeoutError } from "../sync/row-counter.ts";
import type { RunResult, Sample } from "../sync/session.ts";
import type { DeploymentZone } from "./zones.ts";
import { addRoute, BenchDeployment, deleteGateway, getGatewayName, restoreGateway } from "./zones.ts";

const ROUTE_TABLE = "Logical_Router_Static_Route";

export interface DeploymentSize {
  readonly zones: number;
  readonly routes: number;
  /** The timeout of a step in milliseconds. */
  readonly limit: number;
  /** Whether the zones' controllers and servers run at the lowest priority. */
  readonly nice: boolean;
  /** Whether to skip all steps after the cold start. */
  readonly coldStartOnly: boolean;
}

export async function runDeployment(variant: ControllerVariant, size: DeploymentSize): Promise<RunResult> {
  const deployment = await BenchDeployment.start(size.zones, size.routes, variant.schemas, variant.relays);
  if (size.nice)
    for (const { servers } of deployment.zones)
      for (const { pid } of [servers.nb, servers.sb]) setPriority(pid, 19);
  const session = new DeploymentSession(size.nice ? withLowPriority(variant) : variant, deployment, size);
  try {
    await session.run();
    return { samples: session.samples, failure: null };
  } catch (error) {
    if (!(error instanceof StepTimeoutError)) throw error;
    return { samples: session.samples, failure: error.message };
  } finally {
    await session.stop();
    await deployment.stop();
  }
}

function withLowPriority(variant: ControllerVariant): ControllerVariant {
  return {
    ...variant,
    command(servers, directory) {
      const { program, args, ...rest } = variant.command(servers, directory);
      return { ...rest, program: "nice", args: ["-n", "19", program, ...args] };
    },
  };
}

class DeploymentSession {
  readonly samples: Sample[] = [];
  readonly #variant: ControllerVariant;
  readonly #deployment: BenchDeployment;
  readonly #size: DeploymentSize;
  readonly #running = new Map<DeploymentZone, ControllerProcess>();

  constructor(variant: ControllerVariant, deployment: BenchDeployment, size: DeploymentSize) {
    this.#variant = variant;
    this.#deployment = deployment;
    this.#size = size;
  }

  async run(): Promise<void> {
    const { zones } = this.#deployment;
    const last = zones.at(-1);
    const [first, ...others] = zones;
    if (first === undefined || last === undefined) throw new Error("no zones");
    const before = zones.slice(0, -1);
    await this.#measure(
      "cold start of all zones but one",
      () => this.#everywhere(before, before.length),
      async () => {
        for (const zone of before) this.#start(zone);
      },
    );
    if (this.#size.coldStartOnly) return;
    await this.#measure(
      "last zone joins",
      () => this.#everywhere(zones, zones.length),
      async () => this.#start(last),
    );
    for (let n = 0; n < 5; n++) {
      const prefix = `172.31.${n}.0/24`;
      await this.#measure(
        "add a route",
        () => this.#seen(others, ROUTE_TABLE, ["ip_prefix", "==", prefix], 1),
        () => addRoute(first, prefix),
      );
    }
    const gateway = ["name", "==", getGatewayName(first)] as const;
    await this.#measure(
      "delete a gateway",
      () => this.#seen(others, "Chassis", gateway, 0),
      () => deleteGateway(first),
    );
    await this.#measure(
      "restore the gateway",
      () => this.#seen(others, "Chassis", gateway, 1),
      () => restoreGateway(first),
    );
    await this.#restart(zones);
    await this.#restartServer(first, others);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((controller) => controller.stop()));
  }

  /**
   * Stops the controllers, adds a route to each zone, and measures the restart. The restart is complete when
   * every zone has all the added routes.
   */
  async #restart(zones: readonly DeploymentZone[]): Promise<void> {
    await this.stop();
    this.#running.clear();
    for (const zone of zones) await addRoute(zone, `172.30.${zone.n}.0/24`);
    const more = 5 + zones.length;
    await this.#measure(
      "restart all controllers",
      () => this.#everywhere(zones, zones.length, more),
      async () => {
        for (const zone of zones) this.#start(zone);
      },
    );
    const sizes = [...this.#running.values()].map(({ memory }) => memory.peak);
    this.#sample("peak memory per controller", Math.max(...sizes), "MiB");
  }

  /**
   * Restarts the server, so that all controllers reconnect and reload their data. Inactivity probes are
   * enabled, as they would be on a real network.
   */
  async #restartServer(first: DeploymentZone, others: readonly DeploymentZone[]): Promise<void> {
    const prefix = "172.29.0.0/24";
    await this.#deployment.setProbeInterval(5000);
    await this.#deployment.icSb.server.restart();
    await this.#measure(
      "restart the IC-SB server",
      () => this.#seen(others, ROUTE_TABLE, ["ip_prefix", "==", prefix], 1),
      () => addRoute(first, prefix),
    );
  }

  #start(zone: DeploymentZone): void {
    this.#running.set(zone, new ControllerProcess(this.#variant, zone.servers));
  }

  #sample(metric: string, value: number, unit: Sample["unit"] = "ms"): void {
    this.samples.push({ metric, unit, value });
  }

  /**
   * Waits until each zone in `zones` has its own routes and the routes of all other zones.
   *
   * @param more the number of routes added since the start
   */
  async #everywhere(
    zones: readonly DeploymentZone[],
    count: number,
    more = 0,
  ): Promise<() => Promise<number>> {
    // Each zone also advertises its router's network.
    const expected = count * (this.#size.routes + 1) - 1 + more;
    const watches = await Promise.all(zones.map(({ nb }) => new RowCounter(nb, ROUTE_TABLE, true).ready()));
    return () => waitForAllZones(watches, expected, this.#size.limit);
  }

  /** Waits until each zone has the expected number of rows. */
  async #seen(
    zones: readonly DeploymentZone[],
    table: "Chassis" | typeof ROUTE_TABLE,
    condition: readonly [string, "==", string],
    count: number,
  ): Promise<() => Promise<number>> {
    const clientOf = ({ nb, sb }: DeploymentZone) => (table === "Chassis" ? sb : nb);
    const watches = await Promise.all(
      zones.map((zone) => new RowCounter(clientOf(zone), table, [condition]).ready()),
    );
    return () => waitForAllZones(watches, count, this.#size.limit);
  }

  /**
   * Makes a change and measures the time until it takes effect.
   * @param effect a callback that starts monitoring before the change is made. It returns a function that
   * waits for the change to take effect.
   */
  async #measure(
    metric: string,
    effect: () => Promise<() => Promise<number>>,
    change: () => Promise<void>,
  ): Promise<void> {
    const { server, client } = this.#deployment.icSb;
    const reached = await effect();
    const questions = new ResponsivenessProbe(() => client.session.request("list_dbs", []));
    const before = this.#cpu;
    const ofServer = readCpuTimeMs(server.pid);
    const begin = performance.now();
    await change();
    const ended = [...this.#running.values()].map((controller) => controller.ended);
    try {
      this.#sample(metric, (await Promise.race([reached(), ...ended])) - begin);
    } finally {
      this.#sample(`${metric}: longest IC-SB latency`, await questions.end());
    }
    await Promise.all([...this.#running.values()].map((controller) => controller.waitUntilIdle()));
    this.#sample(`${metric}: total controller CPU`, this.#cpu - before);
    this.#sample(`${metric}: IC-SB server CPU`, readCpuTimeMs(server.pid) - ofServer);
  }

  get #cpu(): number {
    return [...this.#running.values()].reduce((sum, { cpu }) => sum + cpu, 0);
  }
}

async function waitForAllZones(
  watches: readonly RowCounter[],
  count: number,
  limit: number,
): Promise<number> {
  const times = await Promise.all(watches.map((watch) => watch.waitForCount(count, limit)));
  for (const watch of watches) watch.close();
  return Math.max(...times);
}
