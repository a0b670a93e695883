// Where the databases are that a command looks at: by its options, a config, or the environment.

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { ConnectionError, parseRemotes } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultRemote, getRunDirectory } from "#core/util/default-remotes";
import { addConnectionOptions, extractTlsOptions } from "../connection-options.ts";
import { CommandError } from "../index.ts";
import type { DatabaseEndpoint, FleetConfig } from "./config-file.ts";
import { ConfigError, getDefaultConfigPath, readConfig } from "./config-file.ts";

export interface EndpointOptions {
  readonly az?: readonly string[];
  readonly config?: string;
  readonly icNbDb?: string;
  readonly icSbDb?: string;
  readonly maxMessageSize?: number;
}

/** Adds what says where zones are. */
export function addEndpointOptions(command: Command): Command {
  command
    .option(
      "--az <NAME,nb=REMOTES,sb=REMOTES>",
      "a zone's own databases; may be repeated",
      (value: string, before: readonly string[] = []) => [...before, value],
    )
    .option(
      "--config <FILE>",
      "zones and their databases (default: $OVN_IC_CONFIG or ~/.config/ovn-ic/config.toml)",
    )
    .option(
      "--ic-nb-db <REMOTES>",
      "OVN_IC_Northbound (default: the config's, $OVN_IC_NB_DB or the local socket)",
    )
    .option(
      "--ic-sb-db <REMOTES>",
      "OVN_IC_Southbound (default: the config's, $OVN_IC_SB_DB or the local socket)",
    );
  return addConnectionOptions(command);
}

function loadConfig({ config }: EndpointOptions, environment: Environment): FleetConfig {
  try {
    return readConfig(config ?? getDefaultConfigPath(environment), config !== undefined);
  } catch (error) {
    throw error instanceof ConfigError ? new CommandError(error.message) : error;
  }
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
}

/**
 * What is typed counts most, then the config, then the environment, which knows one zone.
 *
 * @throws CommandError for what somebody typed or wrote into a config
 */
export function resolveFleetEndpoints(options: EndpointOptions, environment: Environment): FleetEndpoints {
  const config = loadConfig(options, environment);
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
  };
}

/** @throws CommandError */
function parseAzOption(text: string): ZoneEndpoints & { readonly name: string } {
  const wrong = (what: string) => new CommandError(`--az ${text}: ${what}: it is NAME,nb=REMOTES,sb=REMOTES`);
  // Remotes may have commas themselves: the next database begins at `,nb=` or `,sb=`.
  const [name = "", ...parts] = text.split(/,(?=(?:nb|sb)=)/);
  if (name === "" || name.includes("=")) throw wrong("it has no name");
  const endpoints = new Map<string, DatabaseEndpoint>();
  for (const part of parts) {
    const remotes = part.slice(3);
    if (remotes === "") throw wrong(`${part} names no server`);
    endpoints.set(part.slice(0, 2), { remotes: validateRemoteSyntax(remotes), tls: {} });
  }
  if (endpoints.size === 0) throw wrong("it names no database");
  return { name, nb: endpoints.get("nb") ?? null, sb: endpoints.get("sb") ?? null };
}

/** @throws CommandError for what is no list of remotes */
function validateRemoteSyntax(remotes: string): string {
  try {
    parseRemotes(remotes);
    return remotes;
  } catch (error) {
    throw error instanceof ConnectionError ? new CommandError(error.message) : error;
  }
}

/** Whether this machine has, or knows of, a zone of its own. */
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
