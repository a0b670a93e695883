import { CONNECTION_METHODS_HELP } from "#commands/shared/index";
import type { Environment } from "#core/util/default-remotes";
import { getDefaultRemote, getInstallPrefix } from "#core/util/default-remotes";
import type { CommandGroup, HelpLine, Program } from "../command/index.ts";
import { BATCH_OPTIONS, EXTENSION_OPTIONS, getGlobalOptions } from "./options.ts";
import type { InfoTopic } from "./settings.ts";

/** Formats the output of `--help`, `--version`, `--commands` or `--options`. */
export function formatProgramInfo(program: Program, what: InfoTopic, environment: Environment): string {
  switch (what) {
    case "version":
      return formatVersion(program);
    case "commands":
      return formatCommandList(program);
    case "options":
      return formatOptionList(program);
    case "help":
      return formatHelp(program, environment);
  }
}

function formatVersion({ name, schemaVersion }: Program): string {
  return `${name} ${__OVN_IC_TOOLS_VERSION__} (ovn-ic-tools)\nDB Schema ${schemaVersion}\n`;
}

/**
 * Formats one line per command for shell completion. Each line lists the command's options, name and
 * arguments, separated by commas.
 */
function formatCommandList({ groups }: Program): string {
  const commands = groups.flatMap((group) => group.commands);
  return commands
    .map(
      ({ name, options = [], usage }) => `${options.map((text) => `[${text}] `).join("")},${name},${usage}\n`,
    )
    .join("");
}

function formatOptionList({ database }: Program): string {
  return [...getGlobalOptions(database), ...EXTENSION_OPTIONS]
    .map(({ name, short, value }) => {
      const argument = value === "none" ? ["", ""] : ["=ARG", " ARG"];
      return `--${name}${argument[0]}\n${short === undefined ? "" : `-${short}${argument[1]}\n`}`;
    })
    .join("");
}

function formatHelp(program: Program, environment: Environment): string {
  const { database } = program;
  return [
    `${program.name}: ${program.title}\n`,
    `\nusage: ${program.name} [OPTIONS] COMMAND [ARG...]\n`,
    ...program.groups.filter((group) => group.heading !== null).map((group) => `\n${formatGroupHelp(group)}`),
    formatRecordHelp(program),
    database === "icNb" ? SYNC_COMMAND_HELP : "",
    `\n${formatGeneralOptions(program, environment)}`,
    OUTPUT_OPTIONS_HELP,
    formatBatchOptions(),
    formatLoggingOptions(program),
    CONNECTION_METHODS_HELP,
  ].join("");
}

function formatGroupHelp({ heading, commands }: CommandGroup): string {
  const lines = commands.flatMap(({ help: text = [] }) => text).map(formatHelpLine);
  return `${heading}:\n${lines.join("")}`;
}

function formatHelpLine(line: HelpLine): string {
  if (typeof line === "string") return `  ${line}\n`;
  const [synopsis, text, column = 29] = line;
  return `${`  ${synopsis}`.padEnd(column)}${text}\n`;
}

function formatRecordHelp({ tables, recordNames }: Program): string {
  const records = [...tables]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([table, singleton]) => {
      const names = (recordNames[table] ?? []).map((column) => `    by "${column}"\n`);
      return `  ${table}:\n    by UUID\n${singleton ? '    as "."\n' : ""}${names.join("")}`;
    });
  return `Database commands may reference a row in each table in the following ways:
${records.join("")}`;
}

const SYNC_COMMAND_HELP = `
Synchronization command (use with --wait=sb):
  sync                     wait even for earlier changes to take effect
`;

const WAIT_OPTIONS_HELP = `  --no-wait, --wait=none      do not wait for OVN reconfiguration (default)
  --wait=sb                   wait for southbound database update
`;

function formatGeneralOptions({ database }: Program, environment: Environment): string {
  return `Options:
  --db=DATABASE               connect to DATABASE
                              (default: ${getDefaultRemote(database, environment)})
${database === "icNb" ? WAIT_OPTIONS_HELP : ""}  --no-leader-only            accept any cluster member, not just the leader
  -t, --timeout=SECS          wait at most SECS seconds
  --dry-run                   do not commit changes to database
  --oneline                   print exactly one line of output per command
`;
}

const OUTPUT_OPTIONS_HELP = `
Output formatting options:
  -f, --format=FORMAT         set output formatting to FORMAT
                              ("list", "table", "html", "csv", or "json")
  -d, --data=FORMAT           set table cell output formatting to
                              FORMAT ("string", "bare", or "json")
  --no-headings               omit table heading row
  --pretty                    pretty-print JSON in output
  --bare                      equivalent to "--format=list --data=bare --no-headings"
`;

function formatBatchOptions(): string {
  const lines = BATCH_OPTIONS.map(([, [synopsis, text]]) =>
    formatHelpLine([synopsis, text, BATCH_HELP_COLUMN]),
  );
  return `\nBatch options:\n${lines.join("")}`;
}

/** The column at which the descriptions of the batch options start. */
const BATCH_HELP_COLUMN = 26;

function formatLoggingOptions({ name }: Program): string {
  return `
Logging options:
  -vSPEC, --verbose=SPEC   set logging levels
  -v, --verbose            set maximum verbosity level
  --log-file[=FILE]        enable logging to specified FILE
                           (default: ${getInstallPrefix()}/var/log/openvswitch/${name}.log)
  --syslog-method=(libc|unix:file|udp:ip:port)
                           specify how to send messages to syslog daemon
  --syslog-target=HOST:PORT  also send syslog msgs to HOST:PORT via UDP
  --no-syslog             ignored (this program never logs to syslog)

Other options:
  -h, --help                  display this help message
  -V, --version               display version information
`;
}
