// A zone is identified by its NB_Global.name. Its name in the config file or in `--az` is only a label.

import { OvsdbError } from "ovsdb-client-ts";
import { DatabaseReadError, getReadFailureKind } from "../util/connection-failures.ts";
import { createUnknownNameError } from "../util/known-names.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import type { PoolLimits } from "./connection-pool.ts";
import type { DatabaseEndpoint, DeploymentEndpoints } from "./endpoints.ts";
import { describeRelabeling } from "./endpoints.ts";
import type { EndpointResolver } from "./resolve-endpoints.ts";
import { isConnected } from "./server-connection.ts";

/** Reads `NB_Global.name` without retrying. Returns "" if the zone has no name, or the error on failure. */
export async function readZoneName(nb: DatabaseEndpoint, limits: PoolLimits): Promise<string | Error> {
  const servers = limits.pool.getServers("nb", nb);
  try {
    const client = await servers.findClient(isConnected, limits);
    limits.signal?.throwIfAborted();
    if (client === null) return servers.createFailure();
    const { signal, timeout } = limits;
    const [global] = await client.select("NB_Global", { columns: ["name"], signal, timeout });
    return String(global?.["name"] ?? "");
  } catch (error) {
    if (error instanceof OvsdbError) return error;
    if (limits.signal?.aborted) return new Error("interrupted");
    throw error;
  }
}

/**
 * Rejects a zone if its configured label differs from the zone name in NB. Such a mismatch may mean that the
 * remotes were mixed up.
 *
 * @param name `NB_Global.name` of the database at `remotes`. A zone without a name is accepted.
 * @throws ProblemError
 */
export function requireMatchingLabel(
  endpoints: DeploymentEndpoints,
  { label, name, remotes }: { readonly label: string; readonly name: string; readonly remotes: string },
): void {
  if (name === "" || name === label) return;
  const message = `zone ${label} is configured at ${remotes}, but that database belongs to zone ${name}`;
  const hint = `correct the remotes, or if the zone was renamed, ${describeRelabeling(endpoints, label, name)}`;
  throw new ProblemError(toPrintable(message), { code: "invalid-config", hints: [toPrintable(hint)] });
}

/**
 * Checks that the NB of the selected zone has the expected zone name.
 *
 * Also rejects an ambiguous default. For example, if the config file lists only az1, but the local sockets
 * belong to az2, the user must select a zone explicitly.
 */
export async function requireSelectedZone(resolver: EndpointResolver, limits: PoolLimits): Promise<void> {
  const label = resolver.selectZone().name;
  if (label === null) return;
  const nb = resolver.resolveDatabase("nb");
  const name = await readZoneName(nb, limits);
  if (typeof name !== "string")
    throw new DatabaseReadError(
      `cannot read the NB of zone ${label}: ${name.message}`,
      getReadFailureKind(name),
    );
  if (resolver.hasLabel(label))
    requireMatchingLabel(resolver.resolveDeployment(), { label, name, remotes: nb.remotes });
  else if (name !== "" && name !== label) throw createUnknownNameError("zone", label, [name]);
  const localNb = resolver.findUnlistedLocalNb();
  const localName = localNb && (await readZoneName(localNb, limits));
  if (typeof localName === "string" && localName !== "" && localName !== name)
    throw new ProblemError(
      toPrintable(
        `no zone is selected: the configured zone is ${label}, but the local sockets belong to ${localName}`,
      ),
      {
        code: "invalid-argument",
        hints: [`select ${toPrintable(label)} by name, or set OVN_NB_DB to the local socket`],
      },
    );
}
