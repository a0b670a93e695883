/** Counts rows of a table as they come and go, by a monitor of the benchmark's own. */
import type { OvsdbClient, Replica, Where } from "ovsdb-client-ts";
import type { Clients } from "./databases.ts";
import { OWN_ADDRESS, OWN_NEXTHOP } from "./dataset.ts";

/** A step took longer than it may. */
export class StepTimeoutError extends Error {}

export class RowCounter {
  readonly #replica: Replica;
  readonly #table: string;

  constructor(client: OvsdbClient, table: string, where: Where) {
    this.#table = table;
    // Without columns: what the benchmark does must cost the machine little.
    this.#replica = client.replica({ [table]: { columns: [], where } });
  }

  get count(): number {
    return this.#replica.table(this.#table).size;
  }

  async ready(): Promise<this> {
    await this.#replica.synced();
    return this;
  }

  close(): void {
    this.#replica.close();
  }

  /** Waits for a number of rows. @returns when it was reached, by `performance.now`. */
  async waitForCount(count: number, limit: number): Promise<number> {
    try {
      await this.#replica.when(() => this.count === count, { timeout: limit });
    } catch {
      throw new StepTimeoutError(
        `${this.#table}: ${this.count} rows, expected ${count}, after ${limit / 1000} s`,
      );
    }
    return performance.now();
  }
}

/** What the effects of a controller are seen by. */
export interface RowCounters {
  /** Routes that it learned. */
  readonly learned: RowCounter;
  /** Ports of other zones on its transit switches. */
  readonly remotePorts: RowCounter;
  /** Routes that it advertises. */
  readonly advertised: RowCounter;
  /** Bindings that lead to a chassis: those of other zones' ports, and one of each router of this zone. */
  readonly bound: RowCounter;
  readonly remoteChassis: RowCounter;
}

export async function startRowCounters({ nb, sb, icSb }: Clients): Promise<RowCounters> {
  const remote = ["type", "==", "remote"] as const;
  return {
    learned: await new RowCounter(nb, "Logical_Router_Static_Route", [
      ["nexthop", "!=", OWN_NEXTHOP],
    ]).ready(),
    remotePorts: await new RowCounter(nb, "Logical_Switch_Port", [remote]).ready(),
    advertised: await new RowCounter(icSb, "Route", [["nexthop", "==", OWN_ADDRESS]]).ready(),
    bound: await new RowCounter(sb, "Port_Binding", [["chassis", "!=", null]]).ready(),
    remoteChassis: await new RowCounter(sb, "Chassis", [["name", "!=", "gateway"]]).ready(),
  };
}
