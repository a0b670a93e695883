// Converts the connection options of a subcommand to the library's options.

import type { Command } from "commander";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { requireValidRemotes } from "#core/connection/remotes";
import type { DatabaseOptions } from "#core/connection/resolve-endpoints";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { omitUndefined } from "#core/util/arguments";
import type { Environment } from "#core/util/default-remotes";
import { createEndpointOptions, extractTlsOptions, parseRemotesOption } from "../connection-options.ts";
import { CommandError } from "../index.ts";
import type { DatabaseAccess } from "./ambiguous-databases.ts";
import { checkAmbiguousDatabases } from "./ambiguous-databases.ts";
import { getConnections, manageConnections } from "./connections.ts";
import { findControllerEndpoint } from "./controller-params.ts";

export interface EndpointOptions {
  readonly az?: readonly string[];
  /** The zone of this host, if `--az` adds to it. Set by the command, not by an option. */
  readonly localZone?: ZoneEndpoints & { readonly name: string };
  readonly config?: string;
  readonly icNbDb?: string;
  readonly icSbDb?: string;
  readonly maxMessageSize?: number;
}

/**
 * Adds the connection and TLS options to a command. These options are documented in `help connection` instead
 * of in the command's own help.
 */
export function addEndpointOptions(command: Command): Command {
  for (const option of createEndpointOptions()) command.addOption(option.hideHelp());
  return manageConnections(command);
}

/** @throws ProblemError if `--az` is invalid */
export function toDatabaseOptions(options: EndpointOptions, environment: Environment): DatabaseOptions {
  const { az = [], localZone } = options;
  return omitUndefined({
    config: options.config,
    remotes: omitUndefined({ icNb: options.icNbDb, icSb: options.icSbDb }),
    addedZones: [...(localZone ? [localZone] : []), ...az.map(parseAzOption)],
    findFallback: findControllerEndpoint,
    tls: extractTlsOptions(options),
    maxMessageSize: options.maxMessageSize,
    environment,
  });
}

/**
 * Resolves the endpoints of the IC databases and of all zones.
 *
 * @throws ProblemError if an option or the config file is invalid
 */
export function resolveDeploymentEndpoints(
  options: EndpointOptions,
  environment: Environment,
): DeploymentEndpoints {
  const endpoints = new EndpointResolver(toDatabaseOptions(options, environment)).resolveDeployment();
  const isFromOption = (label: string) => options.az?.some((text) => parseAzOption(text).name === label);
  return {
    ...endpoints,
    locateLabel: (label) => (isFromOption(label) ? "the --az option" : endpoints.locateLabel?.(label)),
  };
}

/** The commands that have checked their databases, identified by their connections. A command can read twice. */
const checkedCommands = new WeakSet<ConnectionLimits>();

/**
 * Like `resolveDeploymentEndpoints`, for a command that is about to connect. See `checkAmbiguousDatabases`.
 *
 * @throws ProblemError
 */
export async function selectDeployment(
  options: EndpointOptions,
  access: DatabaseAccess,
  limits: ConnectionLimits = getConnections(),
): Promise<DeploymentEndpoints> {
  const endpoints = resolveDeploymentEndpoints(options, process.env);
  if (access === "write" || !checkedCommands.has(limits))
    await checkAmbiguousDatabases(endpoints, access, limits);
  checkedCommands.add(limits);
  return endpoints;
}

/** @throws ProblemError */
function parseAzOption(text: string): ZoneEndpoints & { readonly name: string } {
  const wrong = (reason: string) =>
    new CommandError(`invalid --az ${text}: ${reason}; expected NAME,nb=REMOTES,sb=REMOTES`);
  // A list of remotes can itself contain commas, so split only at commas that precede `nb=` or `sb=`.
  const [name = "", ...parts] = text.split(/,(?=(?:nb|sb)=)/);
  if (name === "" || name.includes("=")) throw wrong("missing zone name");
  const endpoints = new Map<string, DatabaseEndpoint>();
  for (const part of parts) {
    const remotes = parseRemotesOption(part.slice(3));
    if (remotes === "") throw wrong(`missing remotes after ${part}`);
    requireValidRemotes([remotes]);
    endpoints.set(part.slice(0, 2), { remotes, tls: {} });
  }
  if (endpoints.size === 0) throw wrong("missing databases");
  return { name, nb: endpoints.get("nb") ?? null, sb: endpoints.get("sb") ?? null };
}
