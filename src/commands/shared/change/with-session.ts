import { OvsdbError } from "ovsdb-client-ts";
import type { IcTableSelection } from "#core/operations/pipeline/index";
import { ChangeSession } from "#core/operations/pipeline/index";
import { setUpV8 } from "#platform/v8-tuning";
import { resolveFleetEndpoints } from "../databases/endpoints.ts";
import { CommandError } from "../index.ts";
import { toTimeoutMs } from "../seconds.ts";
import type { QueryOptions } from "./options.ts";

/**
 * Connects to the databases that the options select, runs `work` and disconnects.
 *
 * @param icTables if given, only these tables of the IC databases are read, and the zone databases are
 * skipped
 * @throws ProblemError if the options are invalid or an IC database cannot be read. An `OvsdbError` is
 * converted to a `CommandError`.
 */
export async function withChangeSession<T>(
  options: QueryOptions,
  work: (session: ChangeSession) => Promise<T>,
  icTables?: IcTableSelection,
): Promise<T> {
  setUpV8();
  const session = await ChangeSession.open(resolveFleetEndpoints(options, process.env), {
    timeout: toTimeoutMs(options.timeout),
    maxMessageSize: options.maxMessageSize,
    icTables,
  });
  try {
    return await work(session);
  } catch (error) {
    throw error instanceof OvsdbError ? new CommandError(error.message) : error;
  } finally {
    await session.close();
  }
}
