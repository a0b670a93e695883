// Resolves database endpoints from the options, the config file and the environment.

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { ConnectionError } from "ovsdb-client-ts";
import { parseRemotes } from "ovsdb-client-ts/internal";
import type { DatabaseEndpoint, DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import type { DatabaseName } from "#core/model/index";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultRemote, getRunDirectory } from "#core/util/default-remotes";
import { createEndpointOptions, extractTlsOptions } from "../connection-options.ts";
import { CommandError } from "../index.ts";
import { findZoneHeaderLine, getDefaultConfigPath, loadConfig } from "./config-file.ts";
import { manageConnections } from "./connections.ts";

export interface EndpointOptions {
  readonly az?: readonly string[];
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

/**
 * Resolves all endpoints. Options override the config file, and the config file overrides the environment.
 * The environment describes at most one zone, and that zone's name is null.
 *
 * @throws CommandError if an option or the config file is invalid
 */
export function resolveDeploymentEndpoints(
  options: EndpointOptions,
  environment: Environment,
): DeploymentEndpoints {
  const config = loadConfig(options.config, environment);
  const tls = extractTlsOptions(options);
  const at = (remotes: string): DatabaseEndpoint => ({ remotes, tls: {} });
  const complete = (endpoint: DatabaseEndpoint): DatabaseEndpoint => ({
    ...endpoint,
    remotes: validateRemoteSyntax(endpoint.remotes),
    tls: { ...endpoint.tls, ...tls },
  });
  const resolveIcEndpoint = (database: "icNb" | "icSb", typed: string | undefined): DatabaseEndpoint =>
    complete(
      typed !== undefined ? at(typed) : (config[database] ?? at(getDefaultRemote(database, environment))),
    );
  const zones = new Map<string, ZoneEndpoints>();
  for (const [name, endpoint] of config.zones) zones.set(name, { name, ...endpoint });
  for (const text of options.az ?? []) {
    const zone = parseAzOption(text);
    zones.set(zone.name, { ...zones.get(zone.name), ...zone });
  }
  const known = [...zones.values()];
  const all = known.length > 0 || !hasLocalZone(environment) ? known : [getLocalZoneEndpoints(environment)];
  return {
    icNb: resolveIcEndpoint("icNb", options.icNbDb),
    icSb: resolveIcEndpoint("icSb", options.icSbDb),
    zones: all.map(({ name, nb, sb }) => ({ name, nb: nb && complete(nb), sb: sb && complete(sb) })),
    locateLabel: (label) => locateLabel(options.config ?? getDefaultConfigPath(environment), label),
  };
}

function locateLabel(configPath: string, label: string): string {
  const line = findZoneHeaderLine(configPath, label);
  return line === null ? "the config file or the --az option" : `the config file at ${configPath}:${line}`;
}

/** @throws CommandError */
function parseAzOption(text: string): ZoneEndpoints & { readonly name: string } {
  const wrong = (reason: string) =>
    new CommandError(`invalid --az ${text}: ${reason}; expected NAME,nb=REMOTES,sb=REMOTES`);
  // A list of remotes can itself contain commas, so split only at commas that precede `nb=` or `sb=`.
  const [name = "", ...parts] = text.split(/,(?=(?:nb|sb)=)/);
  if (name === "" || name.includes("=")) throw wrong("missing zone name");
  const endpoints = new Map<string, DatabaseEndpoint>();
  for (const part of parts) {
    const remotes = part.slice(3);
    if (remotes === "") throw wrong(`missing remotes after ${part}`);
    endpoints.set(part.slice(0, 2), { remotes: validateRemoteSyntax(remotes), tls: {} });
  }
  if (endpoints.size === 0) throw wrong("missing databases");
  return { name, nb: endpoints.get("nb") ?? null, sb: endpoints.get("sb") ?? null };
}

/** @throws CommandError if `remotes` is not a valid list of remotes */
function validateRemoteSyntax(remotes: string): string {
  try {
    parseRemotes(remotes);
    return remotes;
  } catch (error) {
    throw error instanceof ConnectionError ? new CommandError(error.message) : error;
  }
}

/** Reports whether the environment or a local socket identifies a zone. */
function hasLocalZone(environment: Environment): boolean {
  const isNamed = (environment["OVN_NB_DB"] ?? "") !== "" || (environment["OVN_SB_DB"] ?? "") !== "";
  return isNamed || existsSync(`${getRunDirectory(environment)}/ovnnb_db.sock`);
}

function getLocalZoneEndpoints(environment: Environment): ZoneEndpoints {
  const endpoint = (database: DatabaseName): DatabaseEndpoint => ({
    remotes: getDefaultRemote(database, environment),
    tls: {},
  });
  return { name: null, nb: endpoint("nb"), sb: endpoint("sb") };
}
