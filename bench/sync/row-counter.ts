/** Uses a separate OVSDB monitor to count the rows in a table. */
import type { OvsdbClient, Replica, Where } from "ovsdb-client-ts";
import type { Clients } from "./databases.ts";
import { OWN_ADDRESS, OWN_NEXTHOP } from "./dataset.ts";

export class StepTimeoutError extends Error {}

export class RowCounter {
  readonly #replica: Replica;
  readonly #table: string;

  constructor(client: OvsdbClient, table: string, where: Where) {
    this.#table = table;
    // Do not monitor any columns, so that the benchmark itself adds as little load as possible.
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

  /**
   * Waits until the table has `count` rows, and returns the `performance.now()` time at which that count was
   * reached.
   */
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

/** Counters for the rows that a controller writes. */
export interface RowCounters {
  readonly learned: RowCounter;
  readonly remotePorts: RowCounter;
  readonly advertised: RowCounter;
  /**
   * Counts the port bindings that have a chassis. Each remote port and each local router has one such
   * binding.
   */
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
