// Finds the databases from the caller's options, the config file and the environment. The library and the
// subcommands share these rules; see ZONES in ovn-icctl(8).

import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { RemoteCommands, TlsOptions } from "ovsdb-client-ts";
import { TLS_OPTIONS } from "ovsdb-client-ts/internal";
import type { IcDatabaseName } from "../model/databases.ts";
import { DATABASE_LABELS, DATABASE_NAMES } from "../model/databases.ts";
import { is } from "../util/arguments.ts";
import type { DatabaseName, Environment } from "../util/default-remotes.ts";
import { getDefaultRemote, getDefaultSocket, REMOTE_VARIABLES } from "../util/default-remotes.ts";
import { createUnknownNameError } from "../util/known-names.ts";
import { toPrintable } from "../util/printable.ts";
import { ProblemError } from "../util/problem.ts";
import type { DeploymentConfig } from "./config-file.ts";
import { EMPTY_CONFIG, findZoneHeaderLine, getDefaultConfigPath, loadConfig } from "./config-file.ts";
import type { DatabaseEndpoint, DeploymentEndpoints, ZoneEndpoints } from "./endpoints.ts";
import { requireValidRemotes, shareRemote } from "./remotes.ts";

/**
 * Where to find the databases. These options override the config file, and the config file overrides the
 * environment variables `OVN_IC_NB_DB`, `OVN_IC_SB_DB`, `OVN_NB_DB` and `OVN_SB_DB`. The last resort is the local
 * sockets. See ovn-ic-config(5).
 */
export interface DatabaseOptions {
  /**
   * The path of the config file. Default: `$OVN_IC_CONFIG`, `~/.config/ovn-ic/config.toml` or
   * `/etc/ovn/ovn-ic.toml`. The default file is not read if `remotes` has all four databases and `zone` is omitted.
   */
  readonly config?: string | undefined;
  /**
   * The name of the zone whose NB and SB are used. Default: the zone whose NB is `remotes.nb` or `$OVN_NB_DB`, or
   * else the only zone of the config file, or else the zone of the local sockets.
   */
  readonly zone?: string | undefined;
  /** Comma-separated remotes of each database, as in ovsdb(7), "Connection Methods". */
  readonly remotes?: { readonly [D in DatabaseName]?: string | undefined };
  /** Credentials for `ssl:` remotes. Each setting overrides that of the config file. */
  readonly tls?: TlsOptions;
  /** The environment variables. Default: `process.env`. */
  readonly environment?: Environment;
  /** The size limit for a message from a server, in bytes. Default: 128 MiB, which is enough for 400,000 routes. */
  readonly maxMessageSize?: number | undefined;
  /** @internal Zones that are added to those of the config file, or replace them. */
  readonly addedZones?: readonly (ZoneEndpoints & { readonly name: string })[];
}

export const DATABASE_REMOTES = is.object<Partial<Record<DatabaseName, string>>>({
  nb: is.string,
  sb: is.string,
  icNb: is.string,
  icSb: is.string,
});

export const DATABASE_OPTIONS = is.object<DatabaseOptions>({
  config: is.string,
  zone: is.string,
  remotes: DATABASE_REMOTES,
  tls: TLS_OPTIONS,
  environment: is.record(is.string),
  maxMessageSize: is.number,
  addedZones: is.internal,
});

/** The four databases of a zone's controller, which uses the same TLS settings for all of them. */
export interface ControllerEndpoints {
  readonly remotes: Readonly<Record<DatabaseName, string>>;
  readonly tls: TlsOptions;
  readonly commands: RemoteCommands;
}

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
    for (const [name, endpoints] of this.#config.zones) zones.set(name, { name, ...endpoints });
    for (const added of addedZones) zones.set(added.name, added);
    this.#namedZones = [...zones.values()];
  }

  /** Returns the databases of all zones. If no zone is named, the environment describes one whose name is null. */
  resolveDeployment(): DeploymentEndpoints {
    const usesLocalZone = this.#namedZones.length === 0 && this.#hasLocalZone();
    const zones = usesLocalZone ? [this.#getLocalZone(null)] : this.#namedZones;
    return {
      icNb: this.#resolveIcDatabase("icNb"),
      icSb: this.#resolveIcDatabase("icSb"),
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
    return this.#resolveIcDatabase(database);
  }

  /** Returns the databases for the controller of the selected zone. */
  resolveController(): ControllerEndpoints {
    const [nb, sb] = [this.resolveDatabase("nb"), this.resolveDatabase("sb")];
    const [icNb, icSb] = [this.resolveDatabase("icNb"), this.resolveDatabase("icSb")];
    const secured = [nb, sb, icNb, icSb].filter(({ remotes }) => /(^|,)\s*p?ssl:/.test(remotes));
    const { tls } = secured[0] ?? icSb;
    if (secured.some((endpoint) => !isDeepStrictEqual(endpoint.tls, tls)))
      throw new ProblemError("the zone's databases and the IC databases must use the same TLS settings", {
        code: "invalid-config",
      });
    return {
      remotes: { nb: nb.remotes, sb: sb.remotes, icNb: icNb.remotes, icSb: icSb.remotes },
      tls,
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
   * Returns the NB of the local sockets if the config file's only zone was selected by default, and has other remotes.
   * Only the names in the two databases show whether they are the same zone.
   */
  findUnlistedLocalNb(): DatabaseEndpoint | null {
    const { zone, addedZones = [] } = this.#options;
    if (zone !== undefined || addedZones.length > 0 || this.selectZone().name === null) return null;
    if (!this.#hasDefaultRemote("nb")) return null;
    const local = { remotes: `unix:${getDefaultSocket("nb", this.#environment)}`, tls: {} };
    return this.#findNamedZoneAt(local.remotes) === undefined ? local : null;
  }

  /** Whether a zone has this label in the config file or in `addedZones`. */
  hasLabel(label: string): boolean {
    return this.#namedZones.some(({ name }) => name === label);
  }

  #findZone(): ZoneEndpoints {
    const { zone: name, remotes } = this.#options;
    if (name !== undefined) return this.#findZoneByName(name);
    const nb = remotes?.nb ?? (this.#environment[REMOTE_VARIABLES.nb] || undefined);
    if (nb !== undefined) return this.#findZoneByNb(nb);
    const [first, ...others] = this.#namedZones;
    if (first === undefined) {
      if (!this.#hasLocalZone()) throw this.#createMissingError("nb");
      return this.#getLocalZone(null);
    }
    if (others.length === 0) return first;
    const local = this.#findNamedZoneAt(getDefaultRemote("nb", this.#environment));
    if (local !== undefined) return local;
    throw this.#createAmbiguityError(this.#namedZones.map((zone) => zone.name).join(", "));
  }

  #findZoneByName(name: string): ZoneEndpoints {
    const named = this.#namedZones.find((zone) => zone.name === name);
    if (named !== undefined) return named;
    // As in `resolveDeployment`, the config file's zones hide the local zone. The caller verifies its name.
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
    // An inherited variable must not silently take the place of a zone that the caller has described.
    if (remotes?.nb === undefined && addedZones.length > 0 && !addedZones.some((zone) => zone === named)) {
      const added = addedZones.map(({ name }) => name).join(", ");
      throw this.#createAmbiguityError(`${added}, and the zone of $${REMOTE_VARIABLES.nb}`);
    }
    const localSb = this.#getLocalZone(null).sb;
    // The local SB socket may belong to one of the named zones, whose rows the controller would then change.
    const isSbKnown =
      Boolean(this.#environment[REMOTE_VARIABLES.sb]) ||
      this.#namedZones.length === 0 ||
      nb === `unix:${getDefaultSocket("nb", this.#environment)}`;
    // The remotes identify the zone, so its label may be out of date.
    return {
      name: null,
      nb: named?.nb ?? { remotes: nb, tls: {} },
      sb: named?.sb ?? (isSbKnown ? localSb : null),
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
    const environment = this.#environment;
    return (
      Boolean(environment[REMOTE_VARIABLES[database]]) || existsSync(getDefaultSocket(database, environment))
    );
  }

  #getLocalZone(name: string | null): SelectedZone {
    return {
      name,
      nb: { remotes: getDefaultRemote("nb", this.#environment), tls: {} },
      sb: { remotes: getDefaultRemote("sb", this.#environment), tls: {} },
    };
  }

  #resolveIcDatabase(database: IcDatabaseName): DatabaseEndpoint {
    const remotes = this.#options.remotes?.[database];
    if (remotes !== undefined) return this.#complete({ remotes, tls: this.#config[database]?.tls ?? {} });
    const fallback = { remotes: getDefaultRemote(database, this.#environment), tls: {} };
    return this.#complete(this.#config[database] ?? fallback);
  }

  #complete(endpoint: DatabaseEndpoint): DatabaseEndpoint {
    requireValidRemotes([endpoint.remotes]);
    const overrides = Object.entries(this.#options.tls ?? {}).filter(([, value]) => value !== undefined);
    return { ...endpoint, tls: { ...this.#config.tls, ...endpoint.tls, ...Object.fromEntries(overrides) } };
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
    return new ProblemError(`${subject}, and ${socket} does not exist`, {
      code: "invalid-config",
      hints: [`add it to ${this.#configPath} (see ovn-ic-config(5)), or set ${variables.join(" and ")}`],
    });
  }

  #createAmbiguityError(candidates: string): ProblemError {
    const source = this.#config.zones.size === 0 ? [] : [`the zones are listed in ${this.#configPath}`];
    const message = toPrintable(`several zones are configured, but none is selected: ${candidates}`);
    return new AmbiguousZoneError(message, { code: "invalid-argument", hints: source });
  }
}
