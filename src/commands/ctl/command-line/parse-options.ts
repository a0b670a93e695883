/**
 * Parses the options at the start of a command line. These are the global options and the first command's
 * options.
 */

import { describeMissingValue } from "#commands/shared/getopt";
import { CommandError, readOptions } from "#commands/shared/index";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import type { DatabaseName, Environment } from "#core/util/default-remotes";
import type { Command, CommandOptions } from "../command/index.ts";
import type { CommandOption, GlobalOption } from "./options.ts";
import { collectCommandOptions, EXTENSION_OPTIONS, getGlobalOptions } from "./options.ts";
import type { CtlSettings } from "./settings.ts";
import { createDefaultSettings, finalizeSettings } from "./settings.ts";

/** A command line without its global options. */
export interface LineWords {
  /** The first command's options. On the command line, they may be mixed with the global options. */
  readonly first: CommandOptions;
  /** The remaining command-line arguments, starting at the first command. */
  readonly rest: readonly string[];
}

/** A command line whose global options have been parsed. */
export interface ParsedGlobalOptions extends LineWords {
  readonly settings: CtlSettings;
}

/** Options that may precede the first command of a command line. */
export type OptionTable = readonly (GlobalOption | CommandOption)[];

/** Returns a program's global options and the options of all its commands. */
export function buildOptionTable(database: DatabaseName, commands: Iterable<Command>): OptionTable {
  return [...getGlobalOptions(database), ...EXTENSION_OPTIONS, ...collectCommandOptions(commands)];
}

/** Finds the program's database as `ovn-icctl` does, with the default config file if `file` is undefined. */
export type EndpointFinder = (file: string | undefined) => DatabaseEndpoint;

const CONFIG_OPTION: GlobalOption = { name: "config", value: "required", isExtension: true, apply: () => {} };

/**
 * Parses the options that this process was started with.
 *
 * @param findEndpoint enables `--config` and the stricter option values of `ovn-icctl`. Options override its result.
 * @throws CommandError with the same message as in OVN's utilities.
 */
export function parseGlobalOptions(
  args: readonly string[],
  database: DatabaseName,
  commands: Iterable<Command>,
  environment: Environment,
  findEndpoint?: EndpointFinder,
): ParsedGlobalOptions {
  const draft = createDefaultSettings(database, environment);
  const table = [...buildOptionTable(database, commands), ...(findEndpoint ? [CONFIG_OPTION] : [])];
  const given = new Map<string, string>();
  const words = read(args, table, ({ name, apply }, value, isSeparate) => {
    if (findEndpoint !== undefined && isSeparate && value.startsWith("--"))
      throw new CommandError(describeMissingValue(`--${name}`));
    given.set(name, value);
    apply(draft, value);
    return draft.infoTopic === null;
  });
  const empty = findEndpoint && ["db", "config"].find((name) => given.get(name) === "");
  if (empty !== undefined) throw new CommandError(`the value of option '--${empty}' is empty`);
  const needsRemote = draft.infoTopic === null && !given.has("db");
  const endpoint = needsRemote ? findEndpoint?.(given.get("config")) : undefined;
  if (endpoint !== undefined) {
    draft.remote = endpoint.remotes;
    draft.remoteCommands = endpoint.commands;
  }
  draft.tls = { ...endpoint?.tls, ...draft.tls };
  const [word] = [...words.rest, ...[...words.first.keys()].map((name) => `--${name}`)];
  return { settings: finalizeSettings(draft, word, environment), ...words };
}

/**
 * Parses the options of the first command on a batch input line.
 *
 * @throws CommandError if the line contains a global option.
 */
export function parseBatchOptions(args: readonly string[], table: OptionTable): LineWords {
  return read(args, table, ({ name }) => {
    throw new CommandError(`option '--${name}' is not allowed in a batch line; pass it on the command line`);
  });
}

/**
 * @param take a callback that receives each global option and its value. Parsing stops if the callback
 * returns false.
 */
function read(
  args: readonly string[],
  table: OptionTable,
  take: (option: GlobalOption, value: string, isSeparate: boolean) => boolean,
): LineWords {
  const first = new Map<string, string | null>();
  const options = readOptions(args, table);
  for (;;) {
    const step = options.next();
    if (step.done) return { first, rest: args.slice(step.value) };
    const { spec, value, consumedNext } = step.value;
    if (spec.apply === null) first.set(spec.name, value);
    else if (!take(spec, value ?? "", consumedNext)) return { first, rest: [] };
  }
}
