/**
 * Injects faults into a deployment whose controllers connect through proxies. A reference deployment receives
 * the same configuration changes but no faults. After each fault, both must contain the same rows.
 */
import type { TlsOptions } from "ovsdb-client-ts";
import type { Server } from "ovsdb-client-ts/testing";
import { startRelay } from "ovsdb-client-ts/testing";
import { expect } from "vitest";
import type { DatabaseName } from "#core/model/databases";
import { SCHEMAS } from "#core/model/databases";
import type { ZoneRemotes } from "../databases/names.ts";
import { toDatabaseId } from "../databases/names.ts";
import { createRandom, pickRandom, SEED } from "../random.ts";
import type { ControllerInstance } from "./controller-instances.ts";
import { InProcessInstance } from "./controller-instances.ts";
import { IS_UPSTREAM } from "./controller-under-test.ts";
import { DaemonInstance } from "./daemon-instance.ts";
import { DesiredState } from "./desired-state.ts";
import { FakeCms } from "./fake-cms.ts";
import type { FaultDatabaseId, FaultZoneName } from "./fault-deployment.ts";
import { FaultDeployment, ZONES } from "./fault-deployment.ts";
import { InvariantChecker } from "./invariant-checker.ts";
import { ReferenceDeployment } from "./reference-deployment.ts";
import { reportRecoveryTimes } from "./rounds.ts";
import type { ZoneProxies } from "./zone-proxies.ts";
import { startZoneProxies } from "./zone-proxies.ts";

/**
 * Milliseconds after which the C program won't get anywhere: up to 8000 lie between its attempts to connect.
 */
const UPSTREAM_CONVERGENCE_TIMEOUT_MS = 25_000;

/** OVSDB_TEST_RELAYS=1: all faults strike zones that read from relays. */
const USE_RELAYS = process.env.OVSDB_TEST_RELAYS === "1";

export interface FaultTestbedOptions {
  /** Databases that take the place of the sandbox's own. */
  readonly externalDatabases?: ReadonlyMap<FaultDatabaseId, string>;
  /** What controllers connect to instead of a database, and not over a gate. */
  readonly directRemotes?: ReadonlyMap<FaultDatabaseId, string>;
  /** Whether they connect over TCP. */
  readonly tcp?: boolean;
  /** What they identify themselves with where they connect over TLS. */
  readonly tls?: TlsOptions;
  /** What reaches a database for the controllers. Default: as everybody else does. */
  readonly resolveRemote?: (database: FaultDatabaseId) => string;
  /** Whether instances are daemons. Default: they are in this process, where they can be. */
  readonly daemons?: boolean;
  /** Whether controllers in this process read the global databases from relays, which no gate is before. */
  readonly relays?: boolean;
  /** How an instance is started otherwise. */
  readonly start?: (remotes: ZoneRemotes, zone: FaultZoneName) => ControllerInstance;
}

export class FaultTestbed {
  readonly deployment: FaultDeployment;
  readonly zoneProxies: ReadonlyMap<FaultZoneName, ZoneProxies>;
  readonly model = new DesiredState(ZONES);
  readonly random = createRandom(SEED);
  readonly instances = new Map<FaultZoneName, ControllerInstance>();
  readonly #reference: ReferenceDeployment;
  readonly #cms: FakeCms;
  readonly #invariants: InvariantChecker;
  readonly #options: FaultTestbedOptions;
  /** Of the global databases: none, or one each. */
  readonly relays: readonly Server[];

  private constructor(
    deployment: FaultDeployment,
    reference: ReferenceDeployment,
    zoneProxies: ReadonlyMap<FaultZoneName, ZoneProxies>,
    relays: readonly Server[],
    options: FaultTestbedOptions,
  ) {
    this.deployment = deployment;
    this.relays = relays;
    this.#reference = reference;
    this.zoneProxies = zoneProxies;
    this.#options = options;
    this.#invariants = new InvariantChecker((database) => deployment.remote(database));
    for (const one of zoneProxies.values()) this.#invariants.watch(one);
    this.#cms = new FakeCms(this.model, (database) => deployment.remote(database));
    reference.follow(this.model);
    for (const zone of ZONES) this.start(zone);
  }

  /** Starts it all; everything is in order then. */
  static async open(options: FaultTestbedOptions = {}): Promise<FaultTestbed> {
    const [deployment, reference] = await Promise.all([
      FaultDeployment.start(options.externalDatabases),
      ReferenceDeployment.start(),
    ]);
    const resolveRemote =
      options.resolveRemote ?? ((database: FaultDatabaseId) => deployment.remote(database));
    const zoneProxies = ZONES.map(
      async (zone) => [zone, await startZoneProxies(zone, resolveRemote, options.tcp)] as const,
    );
    const relays = (options.relays ?? USE_RELAYS) ? await startRelays(deployment) : [];
    const testbed = new FaultTestbed(
      deployment,
      reference,
      new Map(await Promise.all(zoneProxies)),
      relays,
      options,
    );
    await testbed.waitForConvergence();
    return testbed;
  }

  async close(): Promise<void> {
    await this.#cms.close();
    await Promise.all([...this.instances.values()].map((one) => one.stop()));
    await this.#invariants.close();
    await Promise.all([...this.zoneProxies.values(), ...this.relays].map((one) => one.stop()));
    await this.#reference.stop();
    await this.deployment.stop();
  }

  /** Starts an instance in a zone, which takes the place of the one that was. */
  start(zone: FaultZoneName): ControllerInstance {
    const { start, daemons, tls } = this.#options;
    const remotes = this.#remotes(zone);
    const [icNb, icSb] = this.relays.map(({ remote }) => remote);
    const readFrom = { icNb, icSb };
    const daemon = () => new DaemonInstance(remotes, this.deployment.sandbox.dir, { tls });
    const createInstance = () =>
      daemons || IS_UPSTREAM ? daemon() : new InProcessInstance(remotes, { tls, readFrom });
    const instance = start?.(remotes, zone) ?? createInstance();
    this.instances.set(zone, instance);
    return instance;
  }

  #remotes(zone: FaultZoneName): ZoneRemotes {
    const { remotes } = this.getProxies(zone);
    const of = (name: DatabaseName) =>
      this.#options.directRemotes?.get(toDatabaseId(zone, name)) ?? remotes[name];
    return { nb: of("nb"), sb: of("sb"), icNb: of("icNb"), icSb: of("icSb") };
  }

  getProxies(zone: FaultZoneName): ZoneProxies {
    const zoneProxies = this.zoneProxies.get(zone);
    if (zoneProxies === undefined) throw new Error(`no zone ${zone}`);
    return zoneProxies;
  }

  pick<T>(values: readonly T[]): T {
    return pickRandom(this.random, values);
  }

  /** A random moment: that it comes at any time is the point. */
  async sleepRandom(maxMs: number): Promise<void> {
    await new Promise((resolve) => setTimeout(resolve, this.random() * maxMs));
  }

  /**
   * Lets a fault strike while changes flow, several times. After each, everything has to be as the twin is.
   *
   * @param inject resolves when the fault is over.
   */
  async injectFault(name: string, count: number, inject: (round: number) => Promise<void>): Promise<void> {
    const durations: number[] = [];
    const failures: string[] = [];
    for (let round = 0; round < count; round++) {
      const churn = this.#startChurn();
      try {
        await this.sleepRandom(150);
        await inject(round);
        await this.sleepRandom(50);
      } finally {
        churn.stop();
      }
      if (IS_UPSTREAM)
        failures.push(...(await this.#recoverUpstream(durations)).map((one) => `round ${round}: ${one}`));
      else durations.push(await this.waitForConvergence());
      const violations = this.#invariants.takeViolations();
      if (IS_UPSTREAM) failures.push(...violations.map((one) => `round ${round}: ${one}`));
      else expect(violations, `${name}, round ${round}`).toEqual([]);
    }
    reportRecoveryTimes(name, durations, failures);
  }

  /**
   * Returns what goes wrong while the C program's zones converge; after that everything is in order for the
   * next round.
   */
  async #recoverUpstream(durations: number[]): Promise<string[]> {
    const failures: string[] = [];
    const tryConverge = async (what: string) => {
      try {
        durations.push(await this.waitForConvergence(UPSTREAM_CONVERGENCE_TIMEOUT_MS));
        return true;
      } catch (error) {
        failures.push(`${what}: ${error}`);
        return false;
      }
    };
    const restartAll = async (start: (zone: FaultZoneName) => ControllerInstance) => {
      await Promise.all([...this.instances.values()].map((one) => one.stop()));
      for (const zone of ZONES) this.instances.set(zone, start(zone));
    };
    if (await tryConverge("did not converge")) return failures;
    await restartAll((zone) => this.start(zone));
    if (await tryConverge("did not converge after a restart")) {
      durations.pop();
      return failures;
    }
    await restartAll((zone) => new InProcessInstance(this.#remotes(zone), { tls: this.#options.tls }));
    await this.waitForConvergence();
    await restartAll((zone) => this.start(zone));
    await this.waitForConvergence();
    return failures;
  }

  /** Does to both worlds what isn't a fault but their operators' will. */
  async applyToBoth(work: (deployment: FaultDeployment) => Promise<void>): Promise<void> {
    await work(this.deployment);
    await this.#reference.restartAfter(work);
  }

  waitForConvergence(timeoutMs?: number): Promise<number> {
    return this.deployment.waitForConvergence(() => this.#reference.rows(), timeoutMs);
  }

  /** Changes by the operators, one after the other. */
  #startChurn(): { stop(): void } {
    const timer = setInterval(() => this.model.mutate(this.random), 8);
    return { stop: () => clearInterval(timer) };
  }
}

async function startRelays(deployment: FaultDeployment): Promise<Server[]> {
  const of = (name: "icNb" | "icSb", database: FaultDatabaseId) =>
    startRelay({ of: { remote: deployment.remote(database), database: SCHEMAS[name].name } });
  return Promise.all([of("icNb", "ic.nb"), of("icSb", "ic.sb")]);
}
