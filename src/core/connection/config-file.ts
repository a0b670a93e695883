// The config file: see ovn-ic-config(5).

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { isJsonObject, readTextFile } from "ovsdb-client-ts/internal";
import { parse, TomlError } from "smol-toml";
import type { Environment } from "../util/default-remotes.ts";
import { getInstallPrefix, resolveRemotePaths } from "../util/default-remotes.ts";
import { INPUT_LIMITS } from "../util/input-limits.ts";
import { ProblemError } from "../util/problem.ts";
import { describeErrno, getErrno } from "../util/system-error.ts";
import type { DatabaseEndpoint } from "./endpoints.ts";
import { findUntrustedAccess } from "./file-trust.ts";
import type { TlsSettingName } from "./tls-settings.ts";
import { resolveTlsPaths, setTlsSetting, TLS_SETTINGS } from "./tls-settings.ts";

export interface DeploymentConfig {
  /** The settings of the `[tls]` table, which apply to all databases. */
  readonly tls: TlsOptions;
  readonly icNb: DatabaseEndpoint | null;
  readonly icSb: DatabaseEndpoint | null;
  readonly zones: ReadonlyMap<
    string,
    { readonly nb: DatabaseEndpoint | null; readonly sb: DatabaseEndpoint | null }
  >;
}

export const EMPTY_CONFIG: DeploymentConfig = { tls: {}, icNb: null, icSb: null, zones: new Map() };

/** The error thrown when a config file is unreadable or invalid. */
class ConfigError extends Error {
  override readonly name = "ConfigError";
}

export const SYSTEM_CONFIG_PATH = "/etc/ovn/ovn-ic.toml";

/**
 * Returns the path of the config file to use when the caller gives none. If `$OVN_IC_CONFIG` is set,
 * returns its value. If the system-wide config file exists and the user's config file does not, returns the
 * system-wide path. Otherwise, returns the path of the user's config file.
 */
export function getDefaultConfigPath(environment: Environment, systemPath = SYSTEM_CONFIG_PATH): string {
  if (environment.OVN_IC_CONFIG) return environment.OVN_IC_CONFIG;
  const userPath = join(environment.XDG_CONFIG_HOME || join(homedir(), ".config"), "ovn-ic", "config.toml");
  return [userPath, getInstallPrefix() + systemPath, systemPath].find(existsSync) ?? userPath;
}

/**
 * Reads the config file from the path in `option` or `$OVN_IC_CONFIG`, or from a default location. A
 * missing file is an error unless a default location is used.
 *
 * @throws ProblemError
 */
export function loadConfig(option: string | undefined, environment: Environment): DeploymentConfig {
  const isFromEnvironment = option === undefined && Boolean(environment.OVN_IC_CONFIG);
  try {
    return readConfig(option ?? getDefaultConfigPath(environment), option !== undefined || isFromEnvironment);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const hints = isFromEnvironment ? ["this path comes from $OVN_IC_CONFIG"] : [];
    throw new ProblemError(error.message, { code: "invalid-config", hints });
  }
}

/**
 * Reads a config file. Relative paths in the file are resolved against the file's directory.
 *
 * @param required whether a missing file is an error
 * @throws ConfigError with the path and, for syntax errors, the line number
 */
export function readConfig(path: string, required: boolean): DeploymentConfig {
  // The check must precede the read, or another user could swap the file in between.
  const untrustedAccess = findUntrustedAccess(path);
  let text: string;
  try {
    text = readTextFile(path, INPUT_LIMITS.config);
  } catch (error) {
    if (!required && getErrno(error) === "ENOENT") return EMPTY_CONFIG;
    throw new ConfigError(`${path}: could not be read (${describeErrno(error)})`);
  }
  try {
    return new ConfigParser(dirname(path), untrustedAccess).read(parse(text));
  } catch (error) {
    if (error instanceof TomlError)
      throw new ConfigError(`${path}:${error.line}: ${error.message.split("\n")[0]}`);
    throw error instanceof ConfigError ? new ConfigError(`${path}: ${error.message}`) : error;
  }
}

/** Returns the line number of the `[zones.LABEL]` header, or null if the file has no such header. */
export function findZoneHeaderLine(path: string, label: string): number | null {
  const headers = [label, `"${label}"`, `'${label}'`].map((key) => `[zones.${key}]`);
  const lines = existsSync(path) ? readTextFile(path, INPUT_LIMITS.config).split("\n") : [];
  return lines.findIndex((line) => headers.some((header) => line.trim().startsWith(header))) + 1 || null;
}

type TomlTable = Readonly<Record<string, unknown>>;

/** Validates the parsed TOML. Unknown keys are errors, so that typos do not go unnoticed. */
class ConfigParser {
  readonly #directory: string;
  readonly #untrustedAccess: string | null;

  constructor(directory: string, untrustedAccess: string | null) {
    this.#untrustedAccess = untrustedAccess;
    this.#directory = directory;
  }

  read(root: TomlTable): DeploymentConfig {
    this.#checkKeys("", root, ["ic", "tls", "zones"]);
    const tls = this.#parseTls("tls", this.#expectTable("tls", root["tls"] ?? {}));
    const ic = this.#parseDatabases("ic", this.#expectTable("ic", root["ic"] ?? {}), tls);
    const zones = Object.entries(this.#expectTable("zones", root["zones"] ?? {}));
    return {
      tls,
      icNb: ic.nb,
      icSb: ic.sb,
      zones: new Map(
        zones.map(([name, zone]) => {
          const where = `zones.${name}`;
          return [name, this.#parseDatabases(where, this.#expectTable(where, zone), tls)];
        }),
      ),
    };
  }

  #parseDatabases(where: string, table: TomlTable, above: TlsOptions) {
    this.#checkKeys(where, table, ["nb", "sb", "tls"]);
    const own = this.#parseTls(`${where}.tls`, this.#expectTable(`${where}.tls`, table["tls"] ?? {}));
    const tls = { ...above, ...own };
    const endpoint = (name: "nb" | "sb"): DatabaseEndpoint | null => {
      const remotes = table[name];
      if (remotes === undefined) return null;
      if (typeof remotes === "object") return { ...this.#parseCommands(`${where}.${name}`, remotes), tls };
      return {
        remotes: resolveRemotePaths(this.#expectString(`${where}.${name}`, remotes), this.#directory),
        tls,
      };
    };
    return { nb: endpoint("nb"), sb: endpoint("sb") };
  }

  /** Parses `{ command = [...] }`, or a list of them for a cluster. The remotes are named after the key. */
  #parseCommands(where: string, value: unknown): Omit<DatabaseEndpoint, "tls"> {
    const servers: unknown[] = [value].flat();
    if (servers.length === 0 || servers.some((server) => typeof server !== "object"))
      throw new ConfigError(`${where} must be a string, { command = [...] } or a list of such tables`);
    if (this.#untrustedAccess !== null)
      throw new ConfigError(
        `${where}: a command requires a file that only you or root can change: ${this.#untrustedAccess}`,
      );
    const entries = servers.map((server, i) => {
      const key = servers.length === 1 ? where : `${where}.${i + 1}`;
      // A zone's label may contain a comma, which separates remotes.
      return [encodeURIComponent(key), this.#parseCommand(key, this.#expectTable(key, server))] as const;
    });
    return {
      remotes: entries.map(([name]) => `command:${name}`).join(),
      commands: Object.fromEntries(entries),
    };
  }

  #parseCommand(where: string, table: TomlTable): string[] {
    this.#checkKeys(where, table, ["command"]);
    const [program, ...args]: unknown[] = Array.isArray(table["command"]) ? table["command"] : [];
    if (typeof program !== "string" || program === "" || !args.every((word) => typeof word === "string"))
      throw new ConfigError(`${where}.command must be a list of strings: a program and its arguments`);
    return [program.includes("/") ? resolve(this.#directory, program) : program, ...args];
  }

  /** Parses a table of TLS settings. The keys have the same names as the command-line options. */
  #parseTls(where: string, table: TomlTable): TlsOptions {
    // The cast is safe because the object is a constant.
    const names = Object.keys(TLS_SETTINGS) as TlsSettingName[];
    this.#checkKeys(where, table, names);
    const tls: TlsOptions = {};
    for (const name of names) {
      const value = table[name];
      if (value === undefined) continue;
      if (name === "ssl-check-name") tls.checkName = this.#expectBoolean(`${where}.${name}`, value);
      else setTlsSetting(tls, name, this.#expectString(`${where}.${name}`, value));
    }
    return resolveTlsPaths(tls, this.#directory);
  }

  #checkKeys(where: string, table: TomlTable, known: readonly string[]): void {
    const unknown = Object.keys(table).find((name) => !known.includes(name));
    if (unknown === undefined) return;
    const location = where === "" ? "" : ` in [${where}]`;
    throw new ConfigError(`unknown key "${unknown}"${location}; expected one of ${known.join(", ")}`);
  }

  #expectTable(where: string, value: unknown): TomlTable {
    if (!isJsonObject(value) || value instanceof Date) throw new ConfigError(`${where} must be a table`);
    return { ...value };
  }

  #expectBoolean(where: string, value: unknown): boolean {
    if (typeof value === "boolean") return value;
    throw new ConfigError(`${where} must be true or false, without quotes`);
  }

  #expectString(where: string, value: unknown): string {
    if (typeof value === "string" && value !== "") return value;
    throw new ConfigError(`${where} must be a non-empty string`);
  }
}
