import { InProcessInstance } from "./controller-instances.ts";
import type { DesiredState } from "./desired-state.ts";
import { FakeCms } from "./fake-cms.ts";
import { FaultDeployment, ZONES } from "./fault-deployment.ts";

/**
 * A deployment into which no faults are injected. Fault tests use its database rows as the expected result.
 */
export class ReferenceDeployment {
  readonly #deployment: FaultDeployment;
  readonly #cms: FakeCms[] = [];
  #instances: InProcessInstance[] = [];

  private constructor(deployment: FaultDeployment) {
    this.#deployment = deployment;
    this.#startInstances();
  }

  static async start(): Promise<ReferenceDeployment> {
    return new ReferenceDeployment(await FaultDeployment.start());
  }

  follow(model: DesiredState): void {
    this.#cms.push(new FakeCms(model, (database) => this.#deployment.remote(database)));
  }

  /** Waits until the controllers have settled, and returns the normalized rows. */
  async rows(): Promise<readonly string[]> {
    const signal = AbortSignal.timeout(20_000);
    for (let before = ""; ; ) {
      await this.#deployment.waitForNorthd();
      for (const { controller } of this.#instances)
        await controller.waitUntil(() => controller.settled, signal);
      const rows = await this.#deployment.rows();
      if (rows.join("\n") === before) return rows;
      before = rows.join("\n");
    }
  }

  /** Stops the controllers, runs `work`, and starts new controllers. */
  async restartAfter(work: (deployment: FaultDeployment) => Promise<void>): Promise<void> {
    await Promise.all(this.#instances.map((instance) => instance.stop()));
    await work(this.#deployment);
    this.#startInstances();
  }

  async stop(): Promise<void> {
    await Promise.all([
      ...this.#cms.map((cms) => cms.close()),
      ...this.#instances.map((instance) => instance.stop()),
    ]);
    await this.#deployment.stop();
  }

  #startInstances(): void {
    this.#instances = ZONES.map((zone) => new InProcessInstance(this.#deployment.remotes(zone)));
  }
}
