/**
 * Injects faults into a deployment whose controllers connect through proxies. A reference deployment receives
 * the same configuration changes but no faults. After each fault, the two deployments must contain the same
 * rows.
 */

import type { TlsOptions } from "ovsdb-client-ts";
import type { Server } from "ovsdb-client-ts/testing";
import { startRelay } from "ovsdb-client-ts/testing";
import { expect } from "vitest";
import { shareTls } from "#core/connection/remotes";
import type { DatabaseName } from "#core/model/tables/databases";
import { SCHEMAS } from "#core/model/tables/databases";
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

/** The convergence timeout for OVN's ovn-ic. It allows for ovn-ic's reconnect backoff of up to 8 s. */
const UPSTREAM_CONVERGENCE_TIMEOUT_MS = 25_000;

/** If OVSDB_TEST_RELAYS=1 is set, controllers read from relays in all fault tests. */
const USE_RELAYS = process.env.OVSDB_TEST_RELAYS === "1";

export interface FaultTestbedOptions {
  /** Remotes of external databases to use instead of the sandbox's own databases. */
  readonly externalDatabases?: ReadonlyMap<FaultDatabaseId, string>;
  /** The remotes that controllers use directly, without a proxy. */
  readonly directRemotes?: ReadonlyMap<FaultDatabaseId, string>;
  /** Whether controllers connect over TCP. */
  readonly tcp?: boolean;
  /** The controllers' TLS credentials. */
  readonly tls?: TlsOptions;
  /**
   * Returns the remote that the controllers use for a database. By default, they use the same remote as the
   * rest of the deployment.
   */
  readonly resolveRemote?: (database: FaultDatabaseId) => string;
  /** Whether controllers run as daemons. By default, they run in this process if possible. */
  readonly daemons?: boolean;
  /** Whether in-process controllers read the IC databases from relays, without a proxy. */
  readonly relays?: boolean;
  /** A custom function that starts a zone's controller. */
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
  /** The relay servers, one per IC database. The list is empty if the test does not use relays. */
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
    for (const proxies of zoneProxies.values()) this.#invariants.watch(proxies);
    this.#cms = new FakeCms(this.model, (database) => deployment.remote(database));
  }

  /** Starts the testbed and waits for convergence. */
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
    reference.follow(testbed.model);
    for (const zone of ZONES) testbed.start(zone);
    await testbed.waitForConvergence();
    return testbed;
  }

  async close(): Promise<void> {
    await this.#cms.close();
    await Promise.all([...this.instances.values()].map((instance) => instance.stop()));
    await this.#invariants.close();
    await Promise.all([...this.zoneProxies.values(), ...this.relays].map((service) => service.stop()));
    await this.#reference.stop();
    await this.deployment.stop();
  }

  /** Starts a controller for a zone, replacing the zone's previous controller. */
  start(zone: FaultZoneName): ControllerInstance {
    const { start, daemons, tls } = this.#options;
    const remotes = this.#remotes(zone);
    const [icNb, icSb] = this.relays.map(({ remote }) => remote);
    const readFrom = { icNb, icSb };
    const daemon = () => new DaemonInstance(remotes, this.deployment.sandbox.dir, { tls });
    const createInstance = () =>
      daemons || IS_UPSTREAM ? daemon() : new InProcessInstance(remotes, { tls: shareTls(tls), readFrom });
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

  /** Sleeps for a random time, so that faults occur at arbitrary points. */
  async sleepRandom(maxMs: number): Promise<void> {
    await new Promise((resolve) => setTimeout(resolve, this.random() * maxMs));
  }

  /**
   * Injects a fault `count` times while the configuration is being changed. After each fault, the deployment
   * must match the reference deployment.
   * @param inject a function that injects one fault and resolves when the fault is over.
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
        failures.push(
          ...(await this.#recoverUpstream(durations)).map((failure) => `round ${round}: ${failure}`),
        );
      else durations.push(await this.waitForConvergence());
      const violations = this.#invariants.takeViolations();
      if (IS_UPSTREAM) failures.push(...violations.map((violation) => `round ${round}: ${violation}`));
      else expect(violations, `${name}, round ${round}`).toEqual([]);
    }
    reportRecoveryTimes(name, durations, failures);
  }

  /**
   * Repairs the zones that run OVN's ovn-ic, so that the next fault can be injected. Returns the failures
   * that were observed.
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
      await Promise.all([...this.instances.values()].map((instance) => instance.stop()));
      for (const zone of ZONES) this.instances.set(zone, start(zone));
    };
    if (await tryConverge("did not converge")) return failures;
    await restartAll((zone) => this.start(zone));
    if (await tryConverge("did not converge after a restart")) {
      durations.pop();
      return failures;
    }
    await restartAll(
      (zone) => new InProcessInstance(this.#remotes(zone), { tls: shareTls(this.#options.tls) }),
    );
    await this.waitForConvergence();
    await restartAll((zone) => this.start(zone));
    await this.waitForConvergence();
    return failures;
  }

  /** Applies an administrative change to the deployment under test and to the reference deployment. */
  async applyToBoth(work: (deployment: FaultDeployment) => Promise<void>): Promise<void> {
    await work(this.deployment);
    await this.#reference.restartAfter(work);
  }

  waitForConvergence(timeoutMs?: number): Promise<number> {
    return this.deployment.waitForConvergence(() => this.#reference.rows(), timeoutMs);
  }

  /** Starts a continuous series of configuration changes. */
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
