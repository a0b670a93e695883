import type { Command } from "commander";
import { ConnectionError } from "ovsdb-client-ts";
import { getConnections } from "#commands/shared/databases/connections";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { addEndpointOptions, resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import type { Environment } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";

/** Like `addEndpointOptions`, for a command that reads all zones. `--az` adds to the local zone. */
export function addZoneEndpointOptions(command: Command): Command {
  return addEndpointOptions(command).hook("preAction", (_, action) => keepLocalZone(action, process.env));
}

/**
 * Makes `--az` add to the zone of this host instead of replacing it. This applies only if the command would
 * use the local zone without `--az`. The local zone must also belong to the same deployment.
 */
async function keepLocalZone(command: Command, environment: Environment): Promise<void> {
  const { az, ...options } = command.opts<EndpointOptions>();
  if (az === undefined || "from" in options) return;
  try {
    const [local] = resolveDeploymentEndpoints(options, environment).zones;
    if (local?.name !== null || local.nb === null || local.sb === null) return;
    const endpoints = resolveDeploymentEndpoints({ ...options, az }, environment);
    const { identifyUnlistedZone } = await import("#deployment/reader/index");
    const name = await identifyUnlistedZone(local.nb, endpoints, getConnections());
    if (name !== null) command.setOptionValue("localZone", { ...local, name });
  } catch (error) {
    // The command itself reports invalid options.
    if (!(error instanceof ProblemError || error instanceof ConnectionError)) throw error;
  }
}
