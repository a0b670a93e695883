// Stores the tunnel record in this gateway's Chassis_Private row, which SB's RBAC lets the chassis update.

import type { OvsdbClient } from "ovsdb-client-ts";
import { TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import type { Schemas } from "#core/model/index";
import { ProblemError } from "#core/util/problem";
import { getUnavailableReason } from "#deployment/reader/index";

/** Limits how long an unresponsive SB can delay the exit of the watcher. */
const WRITE_TIMEOUT_MS = 5000;

/** The record of one chassis. The row is replicated, because a restart of ovn-controller can recreate it empty. */
export class RecordStore {
  readonly #client;
  readonly #replica;
  #chassis: string;

  constructor(client: OvsdbClient<Schemas["sb"]>, chassis: string) {
    this.#client = client;
    this.#replica = this.#client.replica({ Chassis_Private: { where: [["name", "==", chassis]] } });
    this.#chassis = chassis;
  }

  /** Whether the row had a record when SB was last readable. */
  get hasRecord(): boolean {
    return this.#row?.external_ids.has(TUNNEL_RECORD_KEY) === true;
  }

  get #row() {
    return [...this.#replica.table("Chassis_Private")].find(({ name }) => name === this.#chassis);
  }

  /** Follows a change of `system-id`. */
  setChassis(chassis: string): void {
    if (chassis === this.#chassis) return;
    this.#chassis = chassis;
    void this.#replica.setConditions({ Chassis_Private: [["name", "==", chassis]] });
  }

  /**
   * Writes the record, or removes it if `text` is null. Other keys are unchanged.
   *
   * @throws OvsdbError if the transaction fails; ProblemError if SB is unreadable or the row is missing
   */
  async write(text: string | null): Promise<void> {
    const { session } = this.#client;
    const failure = session.lastError ? getUnavailableReason(this.#replica, session) : null;
    if (failure !== null) throw new ProblemError(failure, { code: "unreachable" });
    await this.#replica.transact(
      (txn) => {
        const uuid = this.#row?._uuid;
        if (uuid === undefined)
          throw new ProblemError(`chassis ${this.#chassis} has no Chassis_Private row`, {
            code: "unknown-gateway",
          });
        if (text === null) txn.removeKey("Chassis_Private", uuid, "external_ids", TUNNEL_RECORD_KEY);
        else txn.setKey("Chassis_Private", uuid, "external_ids", TUNNEL_RECORD_KEY, text);
      },
      { timeout: WRITE_TIMEOUT_MS },
    );
  }
}
