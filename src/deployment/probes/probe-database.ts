/** Probes one IC database. */

import { randomUUID } from "node:crypto";
import type { JsonObject, JsonValue, Session } from "ovsdb-client-ts";
import { TimeoutError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import { assessDatabase } from "#core/connection/database-liveness";
import type { DatabaseServers, ProbeLimits } from "#core/connection/database-servers";
import { LeaderError } from "#core/connection/leader-error";
import { getTransactionComment } from "#core/connection/transaction-comment";
import type { IcDatabaseName } from "#core/model/index";
import { IC_GLOBAL_TABLES } from "#core/model/index";
import { WRITE_TEST_KEY } from "#core/schema/keys/index";
import type { LeaderClient } from "./leader-client.ts";
import { readFromLeader } from "./settle.ts";

/**
 * The size of the comment that the server logs with the write. A shorter record would succeed on a full disk if
 * it fits into the last block of the file.
 */
const WRITE_TEST_BYTES = 4096;

/** The errors of a client that may not write: RBAC restricts it, or the server is a read-only backup. */
const ACCESS_ERRORS: readonly JsonValue[] = ["permission error", "not allowed"];

/** Determines the quorum and the members of a database, and writes nothing. */
export async function probeDatabase(
  servers: DatabaseServers,
  limits: ProbeLimits,
  needsAll = false,
): Promise<DatabaseLiveness> {
  return assessDatabase(await servers.identify({ ...limits, needsLeader: true, needsAll }));
}

/**
 * Tests whether a working database can write to its file. A server on a full disk still responds to reads and
 * lock requests, and reports nothing in `_Server`.
 *
 * @param probed the result of `probeDatabase`
 * @returns `probed`, with the result of the test
 */
export async function testDatabaseWrite<D extends IcDatabaseName>(
  database: D,
  servers: DatabaseServers,
  leader: LeaderClient<D>,
  probed: DatabaseLiveness,
  limits: ProbeLimits,
): Promise<DatabaseLiveness> {
  if (probed.liveness.state !== "working") return probed;
  const result = await readFromLeader(limits, () =>
    leader.run(({ session }) => writeAndRevert(session, IC_GLOBAL_TABLES[database], limits.timeout)),
  );
  const { text } = probed.liveness;
  if (result instanceof LeaderError) {
    // A cluster member that cannot write to its log leaves the cluster instead of reporting an error.
    const after = await probeDatabase(servers, limits);
    if (after.liveness.state === "not-working") return after;
    const hint = "run the command again";
    return { ...probed, liveness: { state: "unknown", text: `was not tested: ${result.message}`, hint } };
  }
  if (result.outcome === "passed")
    return { ...probed, writeTest: "passed", liveness: { state: "working", text } };
  if (result.outcome === "not-tested")
    return {
      ...probed,
      liveness: { ...probed.liveness, text: `${text}; writes were not tested: ${result.reason}` },
    };
  return {
    ...probed,
    liveness: { state: "not-working", cause: "impaired", text: `cannot write: ${result.reason}` },
    hints: ["check the log of each server, and the free space on the file system of its database file"],
    toleratedFailures: null,
    writeTest: "failed",
  };
}

type WriteResult =
  { readonly outcome: "passed" } | { readonly outcome: "failed" | "not-tested"; readonly reason: string };

/** @throws OvsdbError if the connection is lost; LeaderError if the leader changes */
async function writeAndRevert(session: Session, table: string, timeout: number): Promise<WriteResult> {
  const { remote, database } = session;
  const mutate = async (mutations: JsonValue[], comment: string): Promise<JsonObject[]> => {
    const operations: JsonObject[] = [
      { op: "mutate", table, where: [], mutations },
      { op: "comment", comment },
    ];
    const reply = await session.request("transact", [database, ...operations], { timeout });
    return Array.isArray(reply) ? reply.filter(isJsonObject) : [];
  };
  const remove = ["external_ids", "delete", ["set", [WRITE_TEST_KEY.name]]];
  const insert = ["external_ids", "insert", ["map", [[WRITE_TEST_KEY.name, randomUUID()]]]];
  const comment = `${getTransactionComment()}: write test`;
  try {
    const results = await mutate([remove, insert], comment.padEnd(WRITE_TEST_BYTES));
    if (results[0]?.["count"] === 0) return { outcome: "not-tested", reason: `${table} has no row` };
    const failure = results.find(isFailure) ?? (await mutate([remove], comment)).find(isFailure);
    if (failure === undefined) return { outcome: "passed" };
    const { error = null, details = [] } = failure;
    if (ACCESS_ERRORS.includes(error)) return { outcome: "not-tested", reason: "this client may not write" };
    const reason = `${remote}: ${[error, details].flat().join(": ")}`;
    // A leader that steps down reports "cluster error" for its pending transactions.
    if (error === "cluster error") throw new LeaderError(reason, true);
    return { outcome: "failed", reason };
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error;
    return { outcome: "failed", reason: `${remote} did not commit a transaction within ${timeout / 1000} s` };
  }
}

function isFailure(result: JsonObject): boolean {
  return result["error"] !== undefined;
}
