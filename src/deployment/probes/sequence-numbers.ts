/** The sequence numbers with which ovn-northd, gateways and controllers acknowledge changes (ovn-nb(5)). */

import type { OvsdbClient, OvsSchema } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import type { ProbeLimits } from "#core/connection/database-servers";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { LeaderError } from "#core/connection/leader-error";
import { createCommentOperation } from "#core/connection/transaction-comment";
import { LeaderClient } from "./leader-client.ts";
import type { LivenessObservation } from "./settle.ts";
import { observeLeaderError, readFromLeader, settle } from "./settle.ts";

/**
 * The largest acknowledged value that `requestSequenceNumber` skips past. Larger values are ignored as
 * invalid, because the sequence number could otherwise overflow.
 */
const MAX_SKIPPED_NUMBER = 2 ** 52;

/** A sequence number that a component must acknowledge. */
export interface SequenceRequest {
  readonly value: number;
  /** Whether the probe requested the number. Only then does an acknowledgement count as a response. */
  readonly isNew: boolean;
}

/**
 * Reads a column of a table with one row, and increments it first if `increment` is true.
 *
 * @param acknowledged the acknowledgements that exist before the request. The increment skips past them, because they
 * can be ahead of a restored database and would then pass for responses.
 * @returns null if the server lacks the column or the row
 * @throws OvsdbError if the transaction fails
 */
export async function requestSequenceNumber<S extends OvsSchema>(
  client: OvsdbClient<S>,
  [table, column]: readonly [table: string, column: string],
  acknowledged: readonly (number | bigint)[],
  { increment, ...limits }: ProbeLimits & { readonly increment: boolean },
): Promise<SequenceRequest | null> {
  if (client.serverSchema.tables.get(table)?.columns.has(column) !== true) return null;
  const valid = acknowledged.map(Number).filter((value) => value <= MAX_SKIPPED_NUMBER);
  const highest = valid.reduce((a, b) => Math.max(a, b), 0);
  const skip = { op: "update", table, where: [[column, "<", highest]], row: { [column]: highest } };
  const mutate = { op: "mutate", table, where: [], mutations: [[column, "+=", 1]] };
  const select = { op: "select", table, where: [], columns: [column] };
  const operations = increment ? [createCommentOperation(), skip, mutate, select] : [select];
  const reply = await client.session.request("transact", [client.database, ...operations], limits);
  const results = Array.isArray(reply) ? reply.filter(isJsonObject) : [];
  const failure = results.find(({ error }) => error !== undefined);
  if (failure !== undefined) {
    const reason = [failure.error, failure.details].filter((part) => typeof part === "string").join(": ");
    throw new OvsdbError("transaction", `cannot ${increment ? "increment" : "read"} ${column}: ${reason}`);
  }
  const rows = results.at(-1)?.rows;
  const value = Array.isArray(rows) && isJsonObject(rows[0]) ? rows[0][column] : undefined;
  return value === undefined ? null : { value: Number(value), isNew: increment };
}

/** Compares the acknowledged value of `column` with the requested one. */
export function observeAcknowledgement(
  column: string,
  acknowledged: number | bigint,
  { value, isNew }: SequenceRequest,
): LivenessObservation {
  if (acknowledged < value) {
    const text = `is not responding (${column} ${acknowledged}, expected ${value})`;
    return { liveness: { state: "not-working", cause: "unresponsive", text }, isPending: true };
  }
  return isNew
    ? { liveness: { state: "working", text: `acknowledged ${column}` } }
    : { liveness: { state: "not-tested", text: `has no pending ${column}` } };
}

/**
 * Requests `NB_Global.nb_cfg`, and returns a function that observes whether ovn-northd has acknowledged it.
 *
 * @param acknowledged the numbers that the gateways have acknowledged so far
 */
export async function requestSbCfg(
  nb: LeaderClient<"nb">,
  increment: boolean,
  options: ProbeLimits,
  acknowledged: readonly (number | bigint)[] = [],
): Promise<{ request: SequenceRequest | null; observe: () => Promise<LivenessObservation> }> {
  const { limits } = nb;
  const request = await readFromLeader(options, () =>
    nb.run((client) =>
      requestSequenceNumber(client, ["NB_Global", "nb_cfg"], acknowledged, { increment, ...limits }),
    ),
  );
  if (request === null || request instanceof LeaderError) {
    const { liveness } = observeLeaderError(request ?? new LeaderError("NB has no NB_Global row", false));
    return { request: null, observe: async () => ({ liveness }) };
  }
  const observe = async () => {
    const [global] = await nb.run((client) => client.select("NB_Global", { columns: ["sb_cfg"], ...limits }));
    return observeAcknowledgement("sb_cfg", global?.sb_cfg ?? 0, request);
  };
  return { request, observe };
}

/**
 * Increments `nb_cfg` in a zone's NB and waits for `sb_cfg`, like `ovn-nbctl --wait=sb sync`.
 *
 * @returns the state of ovn-northd. If it is `working`, all earlier changes in NB are in the logical flows.
 */
export async function waitForLogicalFlows(
  target: DatabaseEndpoint,
  options: PoolLimits,
): Promise<ComponentLiveness> {
  const nb = new LeaderClient("nb", target, options);
  const { observe } = await requestSbCfg(nb, true, options);
  return settle(`flows ${target.remotes}`, [nb], options, observe);
}
