/** The settings derived from the options and the environment. The settings are immutable after parsing. */
import type { RemoteCommands, TlsOptions } from "ovsdb-client-ts";
import type { OutputStyle } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";
import type { DatabaseName, Environment } from "#core/util/default-remotes";
import { getDefaultRemote, resolveCtlRemotes } from "#core/util/default-remotes";
import { LogLevels } from "#daemon/log-levels";

/** The information printed by `--help` and similar options. */
export type InfoTopic = "help" | "version" | "commands" | "options";

/** Operating mode selected by the options. */
export type CtlMode =
  | { readonly kind: "info"; readonly topic: InfoTopic }
  | { readonly kind: "one-shot" }
  | ({ readonly kind: "batch" } & Readonly<BatchSettings>);

/** Settings of `--batch`. */
export interface BatchSettings {
  /** Input file, or "-" for stdin. */
  file: string;
  singleTransaction: boolean;
  keepGoing: boolean;
}

/** Settings that apply to all command lines that a process runs. */
interface ProcessSettings {
  /** The number of seconds until SIGALRM terminates the process. A value of 0 disables the timeout. */
  timeout: number;
  dryRun: boolean;
  oneline: boolean;
  style: OutputStyle;
  /** Whether to increment nb_ic_cfg and wait for IC-SB to catch up. */
  wait: boolean;
  /** The database remotes exactly as the user typed them. Error messages quote this text. */
  remote: string;
  remoteCommands?: RemoteCommands;
  leaderOnly: boolean;
  tls: TlsOptions;
  logLevels: LogLevels;
  /**
   * The log file paths from the command line. A null entry stands for the default path. The program writes
   * its log to the last file in the list that it can open.
   */
  logFiles: (string | null)[];
}

export interface CtlSettings extends Readonly<Omit<ProcessSettings, "style" | "tls" | "logFiles">> {
  readonly mode: CtlMode;
  /** The value of `remote`, with absolute socket paths. */
  readonly resolvedRemote: string;
  readonly style: Readonly<OutputStyle>;
  readonly tls: Readonly<TlsOptions>;
  readonly logFiles: readonly (string | null)[];
}

/** Mutable settings, used while parsing options. */
export interface SettingsDraft extends ProcessSettings {
  /** Information to print instead of running commands. */
  infoTopic: InfoTopic | null;
  batch: Omit<BatchSettings, "file"> & { file: string | null };
}

/** Parses a timeout, which is an unsigned 32-bit decimal number. Returns 0 (no timeout) for any other text. */
export function parseSeconds(text: string): number {
  return /^\s*\+?\d+$/.test(text) && Number(text) <= 0xffffffff ? Number(text) : 0;
}

/** Returns the settings that apply when no options are given. */
export function createDefaultSettings(database: DatabaseName, environment: Environment): SettingsDraft {
  return {
    infoTopic: null,
    remote: getDefaultRemote(database, environment),
    leaderOnly: true,
    // An invalid value in OVS_CTL_TIMEOUT is ignored, whereas an invalid --timeout is an error.
    timeout: parseSeconds(environment.OVS_CTL_TIMEOUT ?? ""),
    dryRun: false,
    oneline: false,
    style: { format: "list", cellFormat: null, headings: true, pretty: false, maxColumnWidth: 0 },
    tls: {},
    logLevels: new LogLevels({
      modules: ["ic_nbctl", "ic_sbctl", "db_ctl_base"],
      console: "WARN",
      quiet: ["reconnect"],
    }),
    logFiles: [],
    wait: false,
    batch: { file: null, singleTransaction: false, keepGoing: false },
  };
}

/**
 * Validates the parsed settings and selects the operating mode.
 *
 * @param word the first word after the global options, or undefined if no command was given.
 * @throws CommandError if options conflict with each other or with a command.
 */
export function finalizeSettings(
  draft: SettingsDraft,
  word: string | undefined,
  environment: Environment,
): CtlSettings {
  const { infoTopic, batch, ...settings } = draft;
  return {
    ...settings,
    mode: selectMode(draft, word),
    resolvedRemote: resolveCtlRemotes(draft.remote, environment),
  };
}

function selectMode({ infoTopic, batch }: SettingsDraft, word: string | undefined): CtlMode {
  if (infoTopic !== null) return { kind: "info", topic: infoTopic };
  const { file, singleTransaction, keepGoing } = batch;
  if (file === null) {
    if (singleTransaction) throw new CommandError("--single-transaction requires --batch");
    if (keepGoing) throw new CommandError("--keep-going requires --batch");
    return { kind: "one-shot" };
  }
  if (singleTransaction && keepGoing) {
    throw new CommandError("--single-transaction and --keep-going are mutually exclusive");
  }
  if (word !== undefined)
    throw new CommandError(`--batch reads commands from a file: unexpected argument "${word}"`);
  return { kind: "batch", file, singleTransaction, keepGoing };
}
