// The checks that precede the first write of `syncZone` and `sync --watch`.

import { checkForSplit } from "#core/connection/cluster-guard";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import {
  describeOverriddenVariable,
  findOverriddenVariables,
  requireUnambiguousDatabases,
} from "#core/connection/overridden-variables";
import type { EndpointResolver } from "#core/connection/resolve-endpoints";
import { requireSelectedZone } from "#core/connection/zone-name";
import { IC_DATABASES } from "#core/model/index";
import type { ProblemError } from "#core/util/problem";

interface CheckOptions extends ConnectionLimits {
  readonly signal: AbortSignal;
  /** Receives the error for a split IC database. If omitted, that error is thrown. */
  readonly onSplit?: ((error: ProblemError) => void) | undefined;
  /** Receives a warning for each variable that names another IC database. If omitted, an error is thrown. */
  readonly onOverriddenVariable?: ((text: string) => void) | undefined;
}

/**
 * Rejects the NB of another zone, and an IC database that is ambiguous or whose remotes belong to different clusters.
 *
 * @throws ProblemError
 */
export async function checkDatabases(resolver: EndpointResolver, options: CheckOptions): Promise<void> {
  const { timeout, signal, onSplit } = options;
  const [icNb, icSb] = [resolver.resolveDatabase("icNb"), resolver.resolveDatabase("icSb")];
  if (options.onOverriddenVariable === undefined) await requireUnambiguousDatabases({ icNb, icSb }, options);
  else
    for (const found of await findOverriddenVariables({ icNb, icSb }, options))
      options.onOverriddenVariable(`${describeOverriddenVariable(found)}; using the config file`);
  const [, ...splits] = await withPool(options, (pool) =>
    Promise.all([
      requireSelectedZone(resolver, { pool, timeout, signal }),
      ...IC_DATABASES.map((name) =>
        checkForSplit(pool.getServers(name, resolver.resolveDatabase(name)), timeout),
      ),
    ]),
  );
  for (const split of splits.filter((error) => error !== null)) {
    if (onSplit === undefined) throw split;
    onSplit(split);
  }
}
