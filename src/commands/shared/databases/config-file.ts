// Where zones are, as a file says it: a config of ours (config.toml), which a sandbox makes of itself too.

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import type { TlsOptions } from "ovsdb-client-ts";
import { parse, TomlError } from "smol-toml";
import type { Environment } from "#core/util/default-remotes";
import { describeErrno } from "#core/util/system-error";
import { setTlsOption, TLS_OPTIONS } from "../index.ts";
import { resolveRemotePaths } from "../remotes.ts";

/** A database's server, and how it is to be spoken to. */
export interface DatabaseEndpoint {
  readonly remotes: string;
  readonly tls: TlsOptions;
}

export interface FleetConfig {
  readonly icNb: DatabaseEndpoint | null;
  readonly icSb: DatabaseEndpoint | null;
  readonly zones: ReadonlyMap<
    string,
    { readonly nb: DatabaseEndpoint | null; readonly sb: DatabaseEndpoint | null }
  >;
}

export const EMPTY_CONFIG: FleetConfig = { icNb: null, icSb: null, zones: new Map() };

/** A config that can't be used. */
export class ConfigError extends Error {}

/** The file that is read if nobody names one. */
export function getDefaultConfigPath(environment: Environment): string {
  const directory = environment.XDG_CONFIG_HOME || join(homedir(), ".config");
  return environment.OVN_IC_CONFIG || join(directory, "ovn-ic", "config.toml");
}

/**
 * Reads a config.
 *
 * @param required whether it must be there: the default one need not.
 * @throws ConfigError with the file's name, and the line of what is wrong, as far as that is known.
 */
export function readConfig(path: string, required: boolean): FleetConfig {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (!required && isFileNotFound(error)) return EMPTY_CONFIG;
    throw new ConfigError(`${path}: could not be read (${describeErrno(error)})`);
  }
  try {
    return new ConfigParser(dirname(path)).read(parse(text));
  } catch (error) {
    if (error instanceof TomlError)
      throw new ConfigError(`${path}:${error.line}: ${error.message.split("\n")[0]}`);
    throw error instanceof ConfigError ? new ConfigError(`${path}: ${error.message}`) : error;
  }
}

function isFileNotFound(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ENOENT";
}

type TomlTable = Readonly<Record<string, unknown>>;

/**
 * Looks at what the file says; a word that nothing stands for is a mistake that somebody wants to know of.
 */
class ConfigParser {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  read(root: TomlTable): FleetConfig {
    this.#checkKeys("", root, ["ic", "tls", "zones"]);
    const tls = this.#parseTls("tls", this.#expectTable("tls", root["tls"] ?? {}));
    const ic = this.#parseDatabases("ic", this.#expectTable("ic", root["ic"] ?? {}), tls);
    const zones = Object.entries(this.#expectTable("zones", root["zones"] ?? {}));
    return {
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
      return {
        remotes: resolveRemotePaths(this.#expectString(`${where}.${name}`, remotes), this.#directory),
        tls,
      };
    };
    return { nb: endpoint("nb"), sb: endpoint("sb") };
  }

  /** By the names of the options. */
  #parseTls(where: string, table: TomlTable): TlsOptions {
    this.#checkKeys(
      where,
      table,
      TLS_OPTIONS.map(({ name }) => name),
    );
    const tls: TlsOptions = {};
    for (const spec of TLS_OPTIONS) {
      const value = table[spec.name];
      if (value === undefined || value === false) continue;
      const text = spec.value === "none" ? "" : this.#expectString(`${where}.${spec.name}`, value);
      setTlsOption(tls, spec, text);
    }
    return tls;
  }

  #checkKeys(where: string, table: TomlTable, known: readonly string[]): void {
    const unknown = Object.keys(table).find((name) => !known.includes(name));
    if (unknown === undefined) return;
    const endpoint = where === "" ? "" : `in [${where}] `;
    throw new ConfigError(`${endpoint}"${unknown}" is nothing that is known there: ${known.join(", ")}`);
  }

  #expectTable(where: string, value: unknown): TomlTable {
    if (typeof value !== "object" || value === null || Array.isArray(value) || value instanceof Date)
      throw new ConfigError(`${where} must be a table`);
    return { ...value };
  }

  #expectString(where: string, value: unknown): string {
    if (typeof value === "string" && value !== "") return value;
    throw new ConfigError(`${where} must be a text`);
  }
}
