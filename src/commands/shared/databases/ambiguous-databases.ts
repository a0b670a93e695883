// What a command does if a variable names another IC database than a config file that was found by default.

import type { ConnectionLimits } from "#core/connection/connection-pool";
import type { IcEndpoints } from "#core/connection/overridden-variables";
import {
  describeOverriddenVariable,
  findOverriddenVariables,
  requireUnambiguousDatabases,
} from "#core/connection/overridden-variables";
import { writeEscaped } from "../index.ts";

/** Whether a command changes the configuration in the databases. A dry run and a probe count as reads. */
export type DatabaseAccess = "read" | "write";

/**
 * Refuses a write to an ambiguous database. For a read, prints on standard error which database is used.
 *
 * @throws ProblemError
 */
export async function checkAmbiguousDatabases(
  endpoints: IcEndpoints,
  access: DatabaseAccess,
  limits: ConnectionLimits,
): Promise<void> {
  if (access === "write") return requireUnambiguousDatabases(endpoints, limits);
  for (const found of await findOverriddenVariables(endpoints, limits))
    writeEscaped(2, `warning: ${describeOverriddenVariable(found)}; using the config file\n`);
}
