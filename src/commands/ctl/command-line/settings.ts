/**
 * The settings of a run: what its options and the environment come to. They are made once (`read.ts`), handed
 * down, and never changed.
 */
import type { TlsOptions } from "ovsdb-client-ts";
import type { OutputStyle } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";
import type { DatabaseName, Environment } from "#core/util/default-remotes";
import { getDefaultRemote } from "#core/util/default-remotes";
import { LogLevels } from "#daemon/log-levels";

/** What `--help` and its like tell. */
export type InfoTopic = "help" | "version" | "commands" | "options";

/**
 * What is to be done: something is told, or lines are run, and it is said where they come from and who runs
 * them.
 */
export type CtlMode =
  | { readonly kind: "info"; readonly topic: InfoTopic }
  /** `daemon`: the control socket of the one to ask, as -u says; null: nothing is said. */
  | { readonly kind: "one-shot"; readonly daemon: string | null }
  | ({ readonly kind: "batch" } & Readonly<BatchSettings>)
  | ({ readonly kind: "daemon" } & Readonly<CtlDaemonSettings>);

/** Lines from a file, instead of one from argv. */
export interface BatchSettings {
  /** "-": stdin. */
  file: string;
  singleTransaction: boolean;
  keepGoing: boolean;
}

/** Running as a daemon. */
export interface CtlDaemonSettings {
  /** Path of the control socket; null: the default one. */
  socket: string | null;
  /** Whether the daemon leaves the current directory. */
  chdir: boolean;
  /** Path of the pidfile; "": the default one; null: none. */
  pidfile: string | null;
  overwritePidfile: boolean;
  monitor: boolean;
}

/** What is about one line, and so may differ among those that one daemon runs. */
interface PerRequestSettings {
  /** Seconds until death by SIGALRM; 0: never. */
  timeout: number;
  dryRun: boolean;
  oneline: boolean;
  style: OutputStyle;
  /**
   * Whether to count the change in nb_ic_cfg, and wait until the southbound database has caught up with it.
   */
  wait: boolean;
}

/** What all lines of a process have in common. */
interface ProcessSettings {
  /** The database's remotes, as typed: errors name them so. */
  remote: string;
  /** Whether --db says so. */
  hasDbOption: boolean;
  leaderOnly: boolean;
  tls: TlsOptions;
  logLevels: LogLevels;
  /** Paths of log files, of which the last that can be opened counts; null: the default one. */
  logFiles: (string | null)[];
}

export interface CtlSettings
  extends Readonly<Omit<PerRequestSettings, "style">>,
    Readonly<Omit<ProcessSettings, "tls" | "logFiles">> {
  readonly mode: CtlMode;
  readonly style: Readonly<OutputStyle>;
  readonly tls: Readonly<TlsOptions>;
  readonly logFiles: readonly (string | null)[];
}

/** Settings while options are read. */
export interface SettingsDraft extends PerRequestSettings, ProcessSettings {
  /** What is to be told instead of running commands. */
  infoTopic: InfoTopic | null;
  detach: boolean;
  batch: Omit<BatchSettings, "file"> & { file: string | null };
  daemon: CtlDaemonSettings;
}

/** The settings of a line without options. */
export function createDefaultSettings(database: DatabaseName, environment: Environment): SettingsDraft {
  return {
    infoTopic: null,
    remote: getDefaultRemote(database, environment),
    hasDbOption: false,
    leaderOnly: true,
    // A value that is no number counts for nothing here, unlike one of --timeout.
    timeout: Number.parseInt(environment.OVS_CTL_TIMEOUT ?? "", 10) || 0,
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
    detach: false,
    batch: { file: null, singleTransaction: false, keepGoing: false },
    daemon: { socket: null, chdir: true, pidfile: null, overwritePidfile: false, monitor: false },
  };
}

/**
 * The settings that a draft comes to.
 *
 * @param word of a command, if the line has one.
 * @throws CommandError for options that make no sense together, or with words of a command.
 */
export function finalizeSettings(draft: SettingsDraft, word: string | undefined): CtlSettings {
  const { infoTopic, detach, batch, daemon, ...settings } = draft;
  return { ...settings, mode: selectMode(draft, word) };
}

/** Settings for one line of a daemon, which has the others in common with all of its lines. */
export function mergeRequestSettings(
  settings: CtlSettings,
  { timeout, dryRun, oneline, style, wait }: SettingsDraft,
): CtlSettings {
  return { ...settings, timeout, dryRun, oneline, style, wait };
}

function selectMode({ infoTopic, detach, batch, daemon }: SettingsDraft, word: string | undefined): CtlMode {
  if (infoTopic !== null) return { kind: "info", topic: infoTopic };
  if (detach && word !== undefined) {
    throw new CommandError("non-option arguments not supported with --detach (use --help for help)");
  }
  const { file, singleTransaction, keepGoing } = batch;
  if (file === null) {
    if (singleTransaction) throw new CommandError("--single-transaction needs --batch");
    if (keepGoing) throw new CommandError("--keep-going needs --batch");
    return detach ? { kind: "daemon", ...daemon } : { kind: "one-shot", daemon: daemon.socket };
  }
  if (singleTransaction && keepGoing) {
    throw new CommandError("--single-transaction and --keep-going exclude each other");
  }
  if (detach) throw new CommandError("--batch and --detach exclude each other");
  if (daemon.socket !== null) throw new CommandError("--batch and --unixctl exclude each other");
  if (word !== undefined)
    throw new CommandError(`--batch reads commands from a file: unexpected argument "${word}"`);
  return { kind: "batch", file, singleTransaction, keepGoing };
}
