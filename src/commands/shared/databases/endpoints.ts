// Resolves database endpoints from the options, the config file and the environment.

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { ConnectionError, parseRemotes } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultRemote, getRunDirectory } from "#core/util/default-remotes";
import { findClosestMatch } from "#core/util/nearest";
import { toPrintable } from "#core/util/printable";
import { createEndpointOptions, extractTlsOptions } from "../connection-options.ts";
import { CommandError } from "../index.ts";
import type { DatabaseEndpoint } from "./config-file.ts";
import { findZoneHeaderLine, getDefaultConfigPath, loadConfig } from "./config-file.ts";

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
  return command;
}

export interface ZoneEndpoints {
  readonly name: string | null;
  readonly nb: DatabaseEndpoint | null;
  readonly sb: DatabaseEndpoint | null;
}

export interface FleetEndpoints {
  readonly icNb: DatabaseEndpoint;
  readonly icSb: DatabaseEndpoint;
  readonly zones: readonly ZoneEndpoints[];
  /** The config file that is searched for endpoints. The file does not have to exist. */
  readonly configPath?: string;
}

/**
 * Resolves all endpoints. Options override the config file, and the config file overrides the environment.
 * The environment describes at most one zone, and that zone's name is null.
 *
 * @throws CommandError if an option or the config file is invalid
 */
export function resolveFleetEndpoints(options: EndpointOptions, environment: Environment): FleetEndpoints {
  const config = loadConfig(options.config, environment);
  const tls = extractTlsOptions(options);
  const at = (remotes: string): DatabaseEndpoint => ({ remotes, tls: {} });
  const complete = (endpoint: DatabaseEndpoint): DatabaseEndpoint => ({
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
    configPath: options.config ?? getDefaultConfigPath(environment),
  };
}

/** Creates the error for a zone whose NB has no configured endpoint. */
export function createUnconfiguredZoneError(name: string, zones: readonly ZoneEndpoints[]): CommandError {
  const closest = findClosestMatch(
    name,
    zones.flatMap((zone) => (zone.nb && zone.name) ?? []),
  );
  const suggestion = closest === undefined ? "" : `did you mean "${closest}"? Otherwise `;
  const hint = `${suggestion}add it to the config file or pass --az ${name},nb=REMOTES`;
  return new CommandError(`unknown zone "${toPrintable(name)}"`, { hints: [toPrintable(hint)] });
}

/**
 * Describes how to change a zone's label. If the label is in the config file, the description includes the
 * file and line number.
 */
export function describeRelabeling({ configPath }: FleetEndpoints, label: string, name: string): string {
  const line = configPath === undefined ? null : findZoneHeaderLine(configPath, label);
  return line === null
    ? `change ${label} to ${name} in the config file or the --az option`
    : `change ${label} to ${name} in the config file at ${configPath}:${line}`;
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
