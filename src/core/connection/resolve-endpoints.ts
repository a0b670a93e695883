// Finds the databases from the caller's options, the config file and the environment. The library and the
// subcommands share these rules; see ZONES in ovn-icctl(8).

import { statSync } from "node:fs";
import { devNull } from "node:os";
import type { RemoteCommands, TlsOptions } from "ovsdb-client-ts";
import { TLS_OPTIONS } from "ovsdb-client-ts/internal";
import type { IcDatabaseName } from "../model/tables/databases.ts";
import { DATABASE_LABELS, DATABASE_NAMES } from "../model/tables/databases.ts";
import { is, omitUndefined } from "../util/arguments.ts";
import type { DatabaseName, Environment } from "../util/default-remotes.ts";
import { getDefaultSocket, REMOTE_VARIABLES, readRemoteVariable } from "../util/default-remotes.ts";
import { createUnknownNameError } from "../util/known-names.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import type { DeploymentConfig } from "./config-file.ts";
import { EMPTY_CONFIG, findZoneHeaderLine, getDefaultConfigPath, loadConfig } from "./config-file.ts";
import type { DatabaseEndpoint, DeploymentEndpoints, ZoneEndpoints } from "./endpoints.ts";
import type { TlsByDatabase } from "./remotes.ts";
import { requireValidAlgorithms, requireValidRemotes, shareRemote } from "./remotes.ts";

/**
 * Where to find the databases. These options override the config file, and the config file overrides the
 * environment variables `OVN_IC_NB_DB`, `OVN_IC_SB_DB`, `OVN_NB_DB` and `OVN_SB_DB`. The last resort is the local
 * sockets. Writes are refused if a config file that was found by default and a variable name different IC databases.
 * A relative socket path in a variable is resolved against `$OVS_RUNDIR`. See ovn-ic-config(5).
 *
 * The properties that select a database may be omitted, but must not be `undefined`. Otherwise, an unset variable
 * would select the host's own deployment.
 */
export interface DatabaseOptions {
  /**
   * The path of the config file. Default: `$OVN_IC_CONFIG`, `~/.config/ovn-ic/config.toml` or
   * `/etc/ovn/ovn-ic.toml`. The default file is not read if `remotes` has all four databases and `zone` is omitted.
   */
  readonly config?: string;
  /**
   * The name of the zone whose NB and SB are used. Default: the zone whose NB is `remotes.nb` or `$OVN_NB_DB`, or
   * else the only zone of the config file, or else the zone of the local sockets.
   */
  readonly zone?: string;
  /** Comma-separated remotes of each database, as in ovsdb(7), "Connection Methods". */
  readonly remotes?: { readonly [D in DatabaseName]?: string };
  /** Credentials for `ssl:` remotes. Each setting overrides that of the config file. */
  readonly tls?: TlsOptions;
  /** The environment variables. Default: `process.env`. */
  readonly environment?: Environment;
  /** The size limit for a message from a server, in bytes. Default: 128 MiB, which is enough for 400,000 routes. */
  readonly maxMessageSize?: number | undefined;
  /** @internal Zones that are added to those of the config file, or replace them. */
  readonly addedZones?: readonly (ZoneEndpoints & { readonly name: string })[];
  /** @internal Returns an endpoint that takes precedence over the local socket of a database, if there is one. */
  readonly findFallback?: (database: DatabaseName, environment: Environment) => DatabaseEndpoint | undefined;
}

export const DATABASE_OPTIONS = is.object<DatabaseOptions>({
  config: is.selector,
  zone: is.selector,
  remotes: is.defined(
    is.object<NonNullable<DatabaseOptions["remotes"]>>({
      nb: is.selector,
      sb: is.selector,
      icNb: is.selector,
      icSb: is.selector,
    }),
  ),
  tls: TLS_OPTIONS,
  environment: is.defined(is.record(is.string)),
  maxMessageSize: is.number,
  addedZones: is.internal,
  findFallback: is.internal,
});

/** The four databases of a zone's controller. */
export interface ControllerEndpoints {
  readonly remotes: Readonly<Record<DatabaseName, string>>;
  readonly tls: TlsByDatabase;
  readonly commands: RemoteCommands;
}

/** The `source` of a local socket. */
export const DEFAULT_SOURCE = "the defaults";

/** A zone with both of its databases. */
interface SelectedZone extends ZoneEndpoints {
  readonly nb: DatabaseEndpoint;
  readonly sb: DatabaseEndpoint;
}

/** The options select no zone, and there is more than one candidate. */
export class AmbiguousZoneError extends ProblemError {
  override readonly name = "AmbiguousZoneError";
}

/** Applies the order of precedence to each database. All members throw ProblemError for invalid settings. */
export class EndpointResolver {
  readonly #options: DatabaseOptions;
  readonly #environment: Environment;
  readonly #config: DeploymentConfig;
  readonly #configPath: string;
  readonly #namedZones: readonly ZoneEndpoints[];

  constructor(options: DatabaseOptions) {
    const { config, zone, remotes = {}, environment = process.env, addedZones = [] } = options;
    const isComplete = (config ?? zone) === undefined && DATABASE_NAMES.every((name) => remotes[name]);
    this.#options = options;
    this.#environment = environment;
    this.#config = isComplete ? EMPTY_CONFIG : loadConfig(config, environment);
    this.#configPath = config ?? getDefaultConfigPath(environment);
    const zones = new Map<string, ZoneEndpoints>();
    const source = this.#configPath;
    for (const [name, { nb, sb }] of this.#config.zones)
      zones.set(name, { name, nb: nb && { ...nb, source }, sb: sb && { ...sb, source } });
    for (const added of addedZones) zones.set(added.name, added);
    this.#namedZones = [...zones.values()];
  }

  /** Returns the databases of all zones. If no zone is named, the environment describes one whose name is null. */
  resolveDeployment(): DeploymentEndpoints {
    const usesLocalZone = this.#namedZones.length === 0 && this.#hasLocalZone();
    const zones = usesLocalZone ? [this.#getLocalZone(null)] : this.#namedZones;
    return {
      icNb: this.resolveIcDatabase("icNb"),
      icSb: this.resolveIcDatabase("icSb"),
      zones: zones.map(({ name, nb, sb }) => ({
        name,
        nb: nb && this.#complete(nb),
        sb: sb && this.#complete(sb),
      })),
      locateLabel: (label) => this.#locateLabel(label),
    };
  }

  /** Returns an IC database, or a database of the selected zone. */
  resolveDatabase(database: DatabaseName): DatabaseEndpoint {
    if (database === "nb" || database === "sb") return this.#complete(this.selectZone()[database]);
    const isConfigured = (this.#options.remotes?.[database] ?? this.#config[database]) !== null;
    if (!isConfigured && !this.#hasDefaultRemote(database)) throw this.#createMissingError(database);
    return this.resolveIcDatabase(database);
  }

  /** Returns the databases for the controller of the selected zone. */
  resolveController(): ControllerEndpoints {
    const [nb, sb] = [this.resolveDatabase("nb"), this.resolveDatabase("sb")];
    const [icNb, icSb] = [this.resolveDatabase("icNb"), this.resolveDatabase("icSb")];
    return {
      remotes: { nb: nb.remotes, sb: sb.remotes, icNb: icNb.remotes, icSb: icSb.remotes },
      tls: { nb: nb.tls, sb: sb.tls, icNb: icNb.tls, icSb: icSb.tls },
      commands: { ...nb.commands, ...sb.commands, ...icNb.commands, ...icSb.commands },
    };
  }

  /** Returns the zone that the options select. Its name is null if it is selected by its remotes. */
  selectZone(): SelectedZone {
    const zone = this.#findZone();
    const resolve = (database: "nb" | "sb"): DatabaseEndpoint => {
      const remotes = this.#options.remotes?.[database];
      const configured = zone[database];
      if (remotes !== undefined) return { remotes, tls: configured?.tls ?? {} };
      if (configured !== null) return configured;
      const subject = zone.name === null ? `the zone at ${zone.nb?.remotes}` : `zone ${zone.name}`;
      throw new ProblemError(
        toPrintable(`the ${DATABASE_LABELS[database]} of ${subject} is not configured`),
        {
          code: "invalid-config",
          hints: [`add it to ${this.#configPath}`],
        },
      );
    };
    return { name: zone.name, nb: resolve("nb"), sb: resolve("sb") };
  }

  /**
   * Returns this host's NB if the config file may be hiding the host's own zone, and otherwise null. That is
   * possible if the file's only zone was selected by default, and its remotes do not include the host's NB.
   *
   * Different remotes can lead to the same database, so the caller must compare `NB_Global.name` in both.
   */
  findUnlistedLocalNb(): DatabaseEndpoint | null {
    const { zone, addedZones = [] } = this.#options;
    if (zone !== undefined || addedZones.length > 0 || this.selectZone().name === null) return null;
    const local = this.#findHostNb();
    return local !== null && this.#findNamedZoneAt(local.remotes) === undefined ? local : null;
  }

  #findHostNb(): DatabaseEndpoint | null {
    try {
      return this.#hasDefaultRemote("nb") ? this.#complete(this.#getHostEndpoint("nb")) : null;
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      // The config file names the databases to use, so an unreadable fallback must not stop the command.
      return { remotes: `unix:${getDefaultSocket("nb", this.#environment)}`, tls: {} };
    }
  }

  /** Whether a zone has this label in the config file or in `addedZones`. */
  hasLabel(label: string): boolean {
    return this.#namedZones.some(({ name }) => name === label);
  }

  #findZone(): ZoneEndpoints {
    const { zone: name, remotes } = this.#options;
    if (name !== undefined) return this.#findZoneByName(name);
    const nb = remotes?.nb ?? (readRemoteVariable("nb", this.#environment) || undefined);
    if (nb !== undefined) return this.#findZoneByNb(nb);
    const [first, ...others] = this.#namedZones;
    if (first === undefined) {
      if (!this.#hasLocalZone()) throw this.#createMissingError("nb");
      return this.#getLocalZone(null);
    }
    if (others.length === 0) return first;
    const local = this.#findNamedZoneAt(this.#getDefaultEndpoint("nb").remotes);
    if (local !== undefined) return local;
    throw this.#createAmbiguityError(this.#namedZones.map((zone) => zone.name).join(", "));
  }

  #findZoneByName(name: string): ZoneEndpoints {
    const named = this.#namedZones.find((zone) => zone.name === name);
    if (named !== undefined) return named;
    // As in `resolveDeployment`, use this host's databases only if the config file lists no zone. The caller
    // verifies that their `NB_Global.name` matches `name`.
    if (this.#config.zones.size === 0 && (this.#options.remotes?.nb !== undefined || this.#hasLocalZone()))
      return this.#getLocalZone(name);
    if (this.#namedZones.length === 0) throw this.#createMissingError("nb");
    throw createUnknownNameError(
      "zone",
      name,
      this.#namedZones.flatMap((zone) => zone.name ?? []),
    );
  }

  #findZoneByNb(nb: string): ZoneEndpoints {
    const named = this.#findNamedZoneAt(nb);
    const { addedZones = [], remotes } = this.#options;
    // Fail if `$OVN_NB_DB` points to none of the zones that the caller has added. The variable may only be
    // inherited from the shell, so it must not silently override those zones.
    if (remotes?.nb === undefined && addedZones.length > 0 && !addedZones.some((zone) => zone === named)) {
      const added = addedZones.map(({ name }) => name).join(", ");
      throw this.#createAmbiguityError(`${added}, and the zone of $${REMOTE_VARIABLES.nb}`);
    }
    // Do not pair another NB with this host's SB socket if zones are configured. The socket may belong to one
    // of those zones, and the controller would then write to the wrong SB.
    const isSbKnown = () =>
      Boolean(this.#environment[REMOTE_VARIABLES.sb]) ||
      this.#namedZones.length === 0 ||
      nb === this.#getHostEndpoint("nb").remotes;
    // Omit the name, so that an outdated label in the config file does not reject a zone that was selected by
    // its remotes.
    return {
      name: null,
      nb: named?.nb ?? this.#getDefaultEndpoint("nb"),
      sb: named?.sb ?? (remotes?.sb === undefined && isSbKnown() ? this.#getDefaultEndpoint("sb") : null),
    };
  }

  #findNamedZoneAt(nb: string): ZoneEndpoints | undefined {
    requireValidRemotes([nb]);
    return this.#namedZones.find((zone) => zone.nb !== null && shareRemote(zone.nb.remotes, nb));
  }

  #hasLocalZone(): boolean {
    return this.#hasDefaultRemote("nb") || Boolean(this.#environment[REMOTE_VARIABLES.sb]);
  }

  #hasDefaultRemote(database: DatabaseName): boolean {
    return (
      Boolean(this.#environment[REMOTE_VARIABLES[database]]) ||
      this.#options.findFallback?.(database, this.#environment) !== undefined ||
      mayExist(getDefaultSocket(database, this.#environment))
    );
  }

  #getLocalZone(name: string | null): SelectedZone {
    return { name, nb: this.#getDefaultEndpoint("nb"), sb: this.#getDefaultEndpoint("sb") };
  }

  /** Returns the endpoint of a database that the config file does not name. */
  #getDefaultEndpoint(database: DatabaseName): DatabaseEndpoint {
    const given = this.#options.remotes?.[database];
    if (given !== undefined) return { remotes: given, tls: {} };
    const source = `$${REMOTE_VARIABLES[database]}`;
    const remotes = readRemoteVariable(database, this.#environment);
    if (remotes === "")
      throw new ProblemError(`${source} is empty`, {
        code: "invalid-config",
        hints: ["set it to the remotes of the database, or unset it"],
      });
    return remotes === undefined ? this.#getHostEndpoint(database) : { remotes, tls: {}, source };
  }

  /** Returns the endpoint that this host uses if nothing names the database. */
  #getHostEndpoint(database: DatabaseName): DatabaseEndpoint {
    const remotes = `unix:${getDefaultSocket(database, this.#environment)}`;
    return (
      this.#options.findFallback?.(database, this.#environment) ?? {
        remotes,
        tls: {},
        source: DEFAULT_SOURCE,
      }
    );
  }

  /** Returns an IC database, even if it is a local socket that does not exist. */
  resolveIcDatabase(database: IcDatabaseName): DatabaseEndpoint {
    const remotes = this.#options.remotes?.[database];
    const configured = this.#config[database];
    if (configured === null) return this.#complete(this.#getDefaultEndpoint(database));
    if (remotes !== undefined) return this.#complete({ remotes, tls: configured.tls });
    const isDefaultFile = this.#options.config === undefined && !this.#environment.OVN_IC_CONFIG;
    const overriddenRemotes = isDefaultFile && readRemoteVariable(database, this.#environment);
    return this.#complete({
      ...configured,
      source: this.#configPath,
      ...(overriddenRemotes && { overriddenRemotes }),
    });
  }

  #complete(endpoint: DatabaseEndpoint): DatabaseEndpoint {
    requireValidRemotes([endpoint.remotes]);
    const tls = { ...this.#config.tls, ...endpoint.tls, ...omitUndefined(this.#options.tls ?? {}) };
    requireValidAlgorithms(tls);
    return { ...endpoint, tls };
  }

  #locateLabel(label: string): string {
    const line = findZoneHeaderLine(this.#configPath, label);
    return line === null ? "the list of zones" : `the config file at ${this.#configPath}:${line}`;
  }

  #createMissingError(database: DatabaseName): ProblemError {
    const subject =
      database === "nb" ? "no zone is configured" : `${DATABASE_LABELS[database]} is not configured`;
    const socket = getDefaultSocket(database, this.#environment);
    const variables =
      database === "nb" ? [REMOTE_VARIABLES.nb, REMOTE_VARIABLES.sb] : [REMOTE_VARIABLES[database]];
    const file = this.#configPath === devNull ? "a config file" : this.#configPath;
    return new ProblemError(`${subject}, and ${socket} does not exist`, {
      code: "invalid-config",
      hints: [`add it to ${file} (see ovn-ic-config(5)), or set ${variables.join(" and ")}`],
    });
  }

  #createAmbiguityError(candidates: string): ProblemError {
    const source = this.#config.zones.size === 0 ? [] : [`the zones are listed in ${this.#configPath}`];
    const message = toPrintable(`several zones are configured, but none is selected: ${candidates}`);
    return new AmbiguousZoneError(message, { code: "invalid-argument", hints: source });
  }
}

/** Like `existsSync`, but a file in a directory that the user cannot search may exist. */
function mayExist(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return true;
  }
}
