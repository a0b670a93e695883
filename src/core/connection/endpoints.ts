// The locations of a deployment's databases.

import type { RemoteCommands, TlsOptions } from "ovsdb-client-ts";
import type { ReadFailureKind } from "../util/connection-failures.ts";
import { SOCKET_OWNER_HINT } from "../util/connection-failures.ts";
import { findClosestMatch } from "../util/nearest.ts";
import { toPrintable } from "../util/printable.ts";
import type { Hint } from "../util/problem.ts";
import { ProblemError } from "../util/problem.ts";

/** The remotes and TLS settings of a database. */
export interface DatabaseEndpoint {
  readonly remotes: string;
  readonly tls: TlsOptions;
  /** The commands of `command:NAME` remotes. They come only from the config file, and may contain secrets. */
  readonly commands?: RemoteCommands;
  /** Where the remotes come from, such as a file or a variable. Undefined if the caller has passed them. */
  readonly source?: string;
  /** @internal The remotes in the database's variable, if a config file that was found by default overrides them. */
  readonly overriddenRemotes?: string;
}

/** Returns the first things to check if a database cannot be read. */
export function listRemoteHints(endpoint: DatabaseEndpoint | null, kind: ReadFailureKind): string[] {
  if (kind === "socket-denied") return [SOCKET_OWNER_HINT];
  return endpoint?.source === undefined
    ? []
    : [toPrintable(`check the remotes, which come from ${endpoint.source}`)];
}

/** The databases of a zone. A database that is not configured is null. */
export interface ZoneEndpoints {
  /** The zone's label. If it is null, the name is taken from `NB_Global.name`. */
  readonly name: string | null;
  readonly nb: DatabaseEndpoint | null;
  readonly sb: DatabaseEndpoint | null;
}

/** The IC databases and the databases of all configured zones. */
export interface DeploymentEndpoints {
  readonly icNb: DatabaseEndpoint;
  readonly icSb: DatabaseEndpoint;
  readonly zones: readonly ZoneEndpoints[];
  /** Returns the place where a zone's label is configured, such as `the config file at FILE:LINE`. */
  readonly locateLabel?: (label: string) => string | undefined;
}

/** Creates the error for a zone whose NB has no configured endpoint. */
export function createUnconfiguredZoneError(name: string, zones: readonly ZoneEndpoints[]): ProblemError {
  const closest = findClosestMatch(
    name,
    zones.flatMap((zone) => (zone.nb && zone.name) ?? []),
  );
  const suggestion =
    closest === undefined ? "check the name, or " : `did you mean "${toPrintable(closest)}"? Otherwise `;
  const hint: Hint = { parts: [`${suggestion}add it to `, { option: "configuredZones", values: [name] }] };
  return new ProblemError(`unknown zone "${toPrintable(name)}"`, { code: "unknown-zone", hints: [hint] });
}

/** Describes how to change a zone's label. */
export function describeRelabeling(
  { locateLabel }: DeploymentEndpoints,
  label: string,
  name: string,
): string {
  return `change ${label} to ${name} in ${locateLabel?.(label) ?? "the list of zones"}`;
}
