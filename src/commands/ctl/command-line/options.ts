/** Definitions of the options that precede the first command. */

import type { OutputStyle } from "#commands/shared/datum/index";
import type { OptionSpec } from "#commands/shared/index";
import {
  applyLogLevelSpec,
  CommandError,
  checkSyslogMethod,
  option,
  TLS_OPTIONS,
} from "#commands/shared/index";
import { setTlsSetting } from "#core/connection/tls-settings";
import type { DatabaseName } from "#core/util/default-remotes";
import type { LogLevels } from "#daemon/log-levels";
import type { Command } from "../command/index.ts";
import type { InfoTopic, SettingsDraft } from "./settings.ts";
import { parseSeconds } from "./settings.ts";

export interface GlobalOption extends OptionSpec {
  /**
   * The name of a database. If this property is set, only the program that manages the database accepts the
   * option.
   */
  readonly only?: DatabaseName;
  /** Stores the option's value in the settings. `value` is "" if the option was given without a value. */
  readonly apply: (draft: SettingsDraft, value: string) => unknown;
}

/**
 * An option that belongs to a single command. On the command line, the options of the first command may be
 * mixed with the global options.
 */
export interface CommandOption extends OptionSpec {
  readonly apply: null;
}

const GLOBAL_OPTIONS: readonly GlobalOption[] = [
  option("db", "required", (draft, value) => (draft.remote = value)),
  option("no-syslog", "none", ({ logLevels }) => {
    for (const module of ["ic_nbctl", "ic_sbctl"]) logLevels.set(`${module}:syslog:warn`);
  }),
  { ...option("no-wait", "none", (draft) => (draft.wait = false)), only: "icNb" },
  { ...option("wait", "required", (draft, value) => (draft.wait = parseWait(value))), only: "icNb" },
  option("dry-run", "none", (draft) => (draft.dryRun = true)),
  option("oneline", "none", (draft) => (draft.oneline = true)),
  option("timeout", "required", (draft, value) => (draft.timeout = parseTimeout(value)), "t"),
  infoOption("help", "h"),
  infoOption("commands"),
  infoOption("options"),
  option("leader-only", "none", (draft) => (draft.leaderOnly = true)),
  option("no-leader-only", "none", (draft) => (draft.leaderOnly = false)),
  infoOption("version", "V"),
  option("verbose", "optional", ({ logLevels }, value) => applyVerboseOption(logLevels, value), "v"),
  option("log-file", "optional", (draft, value) => draft.logFiles.push(value || null)),
  // This program does not log to syslog, but it rejects invalid values as OVN's utilities do.
  option("syslog-method", "required", (_, value) => checkSyslogMethod(value)),
  option("syslog-target", "required", () => undefined),
  ...TLS_OPTIONS.filter((spec) => !("isExtension" in spec)).map(tlsOption),
  option("format", "required", ({ style }, value) => (style.format = parseFormat(value)), "f"),
  option("data", "required", ({ style }, value) => (style.cellFormat = parseCellFormat(value)), "d"),
  option("no-headings", "none", ({ style }) => (style.headings = false)),
  option("pretty", "none", ({ style }) => (style.pretty = true)),
  option("bare", "none", ({ style }) =>
    Object.assign(style, { format: "list", cellFormat: "bare", headings: false }),
  ),
  option("max-column-width", "required", ({ style }, value) => (style.maxColumnWidth = parseWidth(value))),
];

/** An option and its `--help` text. */
type DocumentedOption = readonly [option: GlobalOption, help: readonly [synopsis: string, text: string]];

/** The options of batch mode, which OVN's utilities do not have. */
export const BATCH_OPTIONS: readonly DocumentedOption[] = [
  [
    option("batch", "required", ({ batch }, value) => (batch.file = value)),
    ["--batch=FILE", 'run each line of FILE ("-" for stdin)'],
  ],
  [
    option("single-transaction", "none", ({ batch }) => (batch.singleTransaction = true)),
    ["--single-transaction", "with --batch, run all lines in one transaction"],
  ],
  [
    option("keep-going", "none", ({ batch }) => (batch.keepGoing = true)),
    ["--keep-going", "with --batch, continue after a line fails"],
  ],
];

/** The options that OVN's utilities do not have, in the order in which `--options` prints them. */
export const EXTENSION_OPTIONS: readonly GlobalOption[] = [
  ...TLS_OPTIONS.filter((spec) => "isExtension" in spec).map(tlsOption),
  ...BATCH_OPTIONS.map(([spec]) => ({ ...spec, isExtension: true })),
];

/**
 * Returns the global options of the program that manages `database`, in the order in which `--options` prints
 * them.
 */
export function getGlobalOptions(database: DatabaseName): readonly GlobalOption[] {
  return GLOBAL_OPTIONS.filter(({ only }) => only === undefined || only === database);
}

/** Returns the options of all commands, without duplicates. */
export function collectCommandOptions(commands: Iterable<Command>): CommandOption[] {
  const specs = new Map<string, CommandOption>();
  for (const command of commands) {
    for (const text of command.options ?? []) {
      const name = text.replace(/^--|=$/g, "");
      specs.set(name, { name, value: text.endsWith("=") ? "required" : "none", apply: null });
    }
  }
  return [...specs.values()];
}

function tlsOption(spec: (typeof TLS_OPTIONS)[number]): GlobalOption {
  return { ...spec, apply: ({ tls }, value) => setTlsSetting(tls, spec.name, value) };
}

function infoOption(what: InfoTopic, short?: string): GlobalOption {
  return option(what, "none", (draft) => (draft.infoTopic = what), short);
}

function parseTimeout(text: string): number {
  const seconds = parseSeconds(text);
  if (seconds === 0) {
    throw new CommandError(`value ${text} on -t or --timeout is invalid`);
  }
  return seconds;
}

function parseFormat(text: string): OutputStyle["format"] {
  switch (text) {
    case "table":
    case "list":
    case "html":
    case "csv":
    case "json":
      return text;
    default:
      throw new CommandError(`unknown output format "${text}"`);
  }
}

function parseCellFormat(text: string): "string" | "bare" | "json" {
  if (text === "string" || text === "bare" || text === "json") return text;
  throw new CommandError(`unknown data format "${text}"`);
}

/** Parses a column width. As with atoi(3), non-numeric text yields 0, which means no limit. */
function parseWidth(text: string): number {
  return Math.max(0, Number.parseInt(text, 10) || 0);
}

function parseWait(text: string): boolean {
  if (text === "none" || text === "sb") return text === "sb";
  throw new CommandError('argument to --wait must be "none", "sb" ');
}

function applyVerboseOption(levels: LogLevels, spec: string): void {
  // Ignore `pattern:` and `facility:` log settings. They configure syslog, which this program does not use.
  if (/^(pattern|facility):/i.test(spec)) return;
  applyLogLevelSpec(levels, spec);
}
