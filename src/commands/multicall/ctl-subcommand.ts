/** Runs a ctl program as `ovn-icctl nbctl` or `sbctl`. Unlike the drop-in programs, these read the config file. */

import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { DEFAULT_TIMEOUT_MS } from "#core/connection/timeouts";
import type { Program } from "../ctl/command/index.ts";
import { runProgram } from "../ctl/main.ts";
import { findControllerEndpoint } from "../shared/databases/controller-params.ts";

/** Returns the exit status. */
export function runCtlSubcommand(program: Program, words: readonly string[]): Promise<number> {
  let endpoint: DatabaseEndpoint | undefined;
  const findEndpoint = (config?: string) => {
    const resolver = new EndpointResolver({ config, findFallback: findControllerEndpoint });
    endpoint = resolver.resolveIcDatabase(program.database);
    return endpoint;
  };
  return runProgram(program, words, process.env, findEndpoint, async ({ tls }, writes) => {
    if (endpoint?.overriddenRemotes === undefined) return;
    const { checkAmbiguousDatabases } = await import("../shared/databases/ambiguous-databases.ts");
    const endpoints = { [program.database]: { ...endpoint, tls } };
    await checkAmbiguousDatabases(endpoints, writes ? "write" : "read", { timeout: DEFAULT_TIMEOUT_MS });
  });
}
