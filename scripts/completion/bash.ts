/**
 * Completion of all programs for bash, from their tables of commands and options.
 *
 * What the generated functions do is the same for `ovn-ic-nbctl` and `ovn-ic-sbctl`; they differ in their
 * lists. Names are asked of the databases, where these answer at once; completing a word never writes.
 */
import type { Command as CommanderCommand } from "commander";
import type { Command as CtlCommand, Program } from "#commands/ctl/command/index";
import { EXTENSION_OPTIONS, getGlobalOptions } from "#commands/ctl/command-line/index";
import { DAEMON_OPTIONS } from "#commands/daemon/options";
import { nbctl } from "#commands/nbctl/program";
import { loadCommanderSubcommands, SUBCOMMANDS } from "#commands/ovn-ic/subcommands";
import { sbctl } from "#commands/sbctl/program";
import { CHECK_GROUPS, DOCTOR_CHECKS } from "#core/doctor/index";
import { RECONCILERS } from "#core/reconcilers/index";

/**
 * The script.
 *
 * @example writeFileSync("completion/ovn-ic-tools.bash", await formatBash());
 */
export async function formatBash(): Promise<string> {
  const commands = await loadCommanderSubcommands();
  return [
    SCRIPT_HEADER,
    formatCtlWordLists("nbctl", nbctl),
    formatCtlWordLists("sbctl", sbctl),
    CTL_FUNCTIONS,
    formatValueFunction(commands),
    formatOvnIcFunction(commands),
    PRINT_FUNCTION,
    SCRIPT_FOOTER,
  ].join("\n");
}

const SCRIPT_HEADER = `# Completion of ovn-icctl, ovn-ic-nbctl, ovn-ic-sbctl and ovn-ic for bash: source it, or put it into a directory of bash-completion.
# Made by \`npm run completion\` from the tables of commands and options.
`;

/** The lists of one program, as shell variables. */
function formatCtlWordLists(short: string, program: Program): string {
  const commands = program.groups.flatMap((group) => group.commands);
  const options = [...getGlobalOptions(program.database), ...EXTENSION_OPTIONS];
  const own = [...new Set(commands.flatMap((command) => command.options ?? []))];
  const valued = options.filter(({ value }) => value === "required");
  const withUsage = (usage: RegExp) =>
    commands.filter((command) => usage.test(command.usage)).map(({ name }) => name);
  const lists: Readonly<Record<string, readonly string[]>> = {
    commands: commands.map(({ name }) => name),
    options: options.map(({ name, value }) => `--${name}${value === "required" ? "=" : ""}`),
    command_options: own,
    valued: [
      ...valued.flatMap(({ name, short }) =>
        short === undefined ? [`--${name}`] : [`--${name}`, `-${short}`],
      ),
      ...own.filter((option) => option.endsWith("=")).map((option) => option.slice(0, -1)),
    ],
    table_commands: withUsage(/^!TABLE/),
    record_commands: withUsage(/^!TABLE .RECORD/),
    tables: program.tables.map(([table]) => table),
    names: commands.flatMap(getArgumentTables),
  };
  return Object.entries(lists)
    .map(([name, words]) => `_ovn_ic_${short}_${name}="${words.join(" ")}"\n`)
    .join("");
}

/** What commands are about, by how their names begin. */
const TABLES: Readonly<Record<string, string>> = {
  ts: "Transit_Switch",
  tsp: "Transit_Switch_Port",
  tr: "Transit_Router",
  trp: "Transit_Router_Port",
};

/** `ts-del:1:Transit_Switch`: its first argument is the name of one. */
function getArgumentTables({ name, usage }: CtlCommand): string[] {
  const [about = "", verb] = name.split("-");
  const own = TABLES[about] ?? "";
  const tables: Readonly<Record<string, string | undefined>> = {
    SWITCH: TABLES.ts,
    ROUTER: TABLES.tr,
    PORT: own,
    AZ: "Availability_Zone",
  };
  return usage.split(" ").flatMap((argument, i) => {
    const table = tables[argument.slice(1)];
    // What is to be made has a new name.
    return table === undefined || (verb === "add" && table === own) ? [] : [`${name}:${i + 1}:${table}`];
  });
}

const CTL_FUNCTIONS = String.raw`
# Databases have so many seconds to tell names: then there are none.
_ovn_ic_timeout=\${OVN_IC_COMPLETION_TIMEOUT:-0.2}

# Reads the line as the program will get it: bash divides words at = and : too. Sets words, cur (the last of them), value (the
# part of cur that is to be completed) with option, whose value it is, and stem, the part of cur that stays as it is typed.
_ovn_ic_read() {
  local rest=\${COMP_LINE:0:COMP_POINT} at blank
  words=() COMPREPLY=()
  for ((at = 0; at <= COMP_CWORD; at++)); do
    blank=\${rest%%[![:space:]]*} rest=\${rest#"\${rest%%[![:space:]]*}"}
    [[ $at -eq 0 || $blank ]] && words+=("")
    if [[ $at -eq $COMP_CWORD ]]; then words[-1]+=$rest; else words[-1]+=\${COMP_WORDS[at]} rest=\${rest#"\${COMP_WORDS[at]}"}; fi
  done
  cur=\${words[-1]} value=\${words[-1]} prefix="" option=\${words[-2]}
  [[ $cur == --*=* ]] && option=\${cur%%=*} value=\${cur#*=} prefix=\${cur%%=*}=
  stem=\${cur%"\${cur##*["$COMP_WORDBREAKS"]}"}
  # An @ begins the name of a host to bash, and is a part of it.
  stem=\${stem%@}
}

# Offers those of the given words that begin as the value does.
_ovn_ic_offer() {
  local word all IFS=$' \t\n'
  for word in $1; do
    all=$prefix$word
    [[ $word == "$value"* ]] && COMPREPLY+=("\${all:\${#stem}}")
  done
  # What ends in = or : goes on.
  [[ \${#COMPREPLY[@]} -eq 1 && \${COMPREPLY[0]} == *[=:] ]] && compopt -o nospace
  return 0
}

_ovn_ic_files() {
  local file all
  while read -r file; do
    [[ -d $file ]] && file+=/ && compopt -o nospace
    all=$prefix$file
    COMPREPLY+=("\${all:\${#stem}}")
  done < <(compgen "$1" -- "$value")
}

# Offers what a command prints, a name a line, if it is quick enough. Whoever may write to the databases chooses these names:
# what a shell would take for more than a word is left out.
_ovn_ic_ask() {
  _ovn_ic_offer "$(timeout "$_ovn_ic_timeout" "$@" 2>/dev/null </dev/null | LC_ALL=C grep -xE '[A-Za-z0-9_][A-Za-z0-9_.:/@%+,-]*' | grep -F -e "$value")"
}

# The words from position $2 on are a line of the program $1 (nbctl or sbctl).
_ovn_ic_ctl() {
  local lists=_ovn_ic_$1_ at last=$((\${#words[@]} - 1)) command="" position=0 first=yes table="" named reach=() IFS=$' \t\n'
  local commands=\${lists}commands options=\${lists}options own=\${lists}command_options valued=\${lists}valued
  local on_tables=\${lists}table_commands on_records=\${lists}record_commands tables=\${lists}tables names=\${lists}names
  for ((at = $2; at < last; at++)); do
    case \${words[at]} in
      --) command="" position=0 first=no ;;
      -*)
        [[ $command ]] && continue
        # By these a server is reached: it is asked for names, too.
        case \${words[at]} in --db | --private-key | --certificate | --ca-cert | -[pcC]) reach+=("\${words[@]:at:2}") ;;
          --db=* | --private-key=* | --certificate=* | --ca-cert=* | --ssl-*=* | --no-leader-only) reach+=("\${words[at]}") ;; esac
        # Its value is the next word.
        [[ " \${!valued} " == *" \${words[at]} "* ]] && at=$((at + 1)) ;;
      *) if [[ $command ]]; then position=$((position + 1)); else command=\${words[at]} position=1; fi
        [[ $position -eq 2 ]] && table=\${words[at]} ;;
    esac
  done
  if [[ -z $command ]]; then
    case $option in
      --format | -f) _ovn_ic_offer "table list html csv json"; return ;;
      --data | -d) _ovn_ic_offer "string bare json"; return ;;
      --wait) _ovn_ic_offer "none sb"; return ;;
      --private-key | --certificate | --ca-cert | --bootstrap-ca-cert | --log-file | --batch | --unixctl | --pidfile | -p | -c | -C | -u)
        _ovn_ic_files -f; return ;;
      --db) _ovn_ic_offer "unix: tcp: ssl:"; return ;;
    esac
    if [[ $cur == -* && $first == yes ]]; then _ovn_ic_offer "\${!options} \${!own}"
    elif [[ $cur == -* ]]; then _ovn_ic_offer "\${!own}"
    else _ovn_ic_offer "\${!commands}"
    fi
  elif [[ $cur == -* ]]; then _ovn_ic_offer "--"
  elif [[ $position -eq 1 && " \${!on_tables} " == *" $command "* ]]; then _ovn_ic_offer "\${!tables}"
  elif [[ $command == set-ssl ]]; then _ovn_ic_files -f
  else
    [[ $position -eq 2 && " \${!on_records} " == *" $command "* ]] || table=""
    for named in \${!names}; do [[ $named == "$command:$position:"* ]] && table=\${named##*:}; done
    # Without --dry-run a line may write, if only the first row of an empty database.
    [[ $table ]] && _ovn_ic_ask "\${words[@]:0:$2}" "\${reach[@]}" --dry-run --bare --columns=name list "$table"
  fi
}

_ovn_ic_nbctl() {
  local words cur value prefix option stem
  _ovn_ic_read
  _ovn_ic_ctl nbctl 1
}
_ovn_ic_sbctl() {
  local words cur value prefix option stem
  _ovn_ic_read
  _ovn_ic_ctl sbctl 1
}

# Names of a kind from the databases that the rest of the line says, or the config. An option whose value is wanted has none yet.
_ovn_ic_names() {
  local last=$((\${#words[@]} - 1))
  [[ -z $prefix && $option == --* ]] && last=$((last - 1))
  _ovn_ic_ask "\${words[0]}" completion-names "$1" "\${words[@]:2:last-2}"
}

# Several names with commas between.
_ovn_ic_list() {
  [[ $value == *,* ]] && prefix+=\${value%,*}, value=\${value##*,}
  _ovn_ic_names "$1"
}

# PREFIX@ZONE[/ROUTER]
_ovn_ic_arrival() {
  if [[ $value == *@* ]]; then prefix+=\${value%@*}@ value=\${value##*@}; _ovn_ic_names zones-and-routers
  else _ovn_ic_names prefixes; compopt -o nospace
  fi
}
`.replaceAll("\\$", "$");

/** For shells that have no completion of their own for the programs: see `zsh-fish.ts`. */
const PRINT_FUNCTION = `
# _ovn_ic_print WORD...: prints what is offered for the last word, whole, one a line.
_ovn_ic_print() {
  local COMP_WORDBREAKS=$' \\t\\n' COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*" COMPREPLY=()
  local COMP_POINT=\${#COMP_LINE}
  compopt() { :; }
  case \${1##*/} in ovn-ic-nbctl) _ovn_ic_nbctl ;; ovn-ic-sbctl) _ovn_ic_sbctl ;; *) _ovn_ic ;; esac
  [[ \${COMPREPLY[0]} ]] && printf '%s\\n' "\${COMPREPLY[@]}"
}
`;

/** What offers names for placeholders of options and arguments. */
const COMPLETERS_BY_PLACEHOLDER: Readonly<Record<string, string>> = {
  ZONE: "_ovn_ic_names zones",
  FORMER: "_ovn_ic_names zones",
  ZONES: "_ovn_ic_list zones",
  "[ZONE/]ROUTER": "_ovn_ic_names zones-and-routers",
  SOURCE: "_ovn_ic_names trace-endpoints",
  TARGET: "_ovn_ic_names trace-endpoints",
  TS: "_ovn_ic_names switches",
  SWITCHES: "_ovn_ic_list switches",
  PREFIXES: "_ovn_ic_list prefixes",
  FILE: "_ovn_ic_files -f",
  FILE2: "_ovn_ic_files -f",
  "ZONE[/ROUTER]": "_ovn_ic_names zones-and-routers",
  "PREFIX@ZONE[/ROUTER]": "_ovn_ic_arrival",
  "PREFIX|IP": "_ovn_ic_names prefixes",
  "SWITCH-PORT": "_ovn_ic_names ports",
  "CHECK[=ROW]": `_ovn_ic_offer "${DOCTOR_CHECKS.map(({ code }) => code).join(" ")}"`,
};

/** What values there are for options of the daemon, and of subcommands. */
function formatValueFunction(commands: readonly CommanderCommand[]): string {
  const remotes = "--ovnnb-db | --ovnsb-db | --ic-nb-db | --ic-sb-db | -d | -D | -i | -I";
  const files =
    "--private-key | --certificate | --ca-cert | --bootstrap-ca-cert | -p | -c | -C | --unixctl | -u | --from | --config | =--pidfile | =--log-file";
  const graphs = RECONCILERS.map(({ name }) => name).join(" ");
  const checks = [...DOCTOR_CHECKS.flatMap(({ code, name }) => [code, name]), ...CHECK_GROUPS].join(" ");
  const named = commands
    .flatMap((command) => [command, ...command.commands])
    .flatMap(({ options }) => options)
    .flatMap(({ long, flags }) => {
      const offer = COMPLETERS_BY_PLACEHOLDER[/<(.*?)(?:\.\.\.)?>/.exec(flags)?.[1] ?? ""];
      return offer === undefined ? [] : [[long, offer] as const];
    });
  return String.raw`
# Offers values of the option before the current word; fails if it has none, or none that is known. A value that may be missing comes after a =.
_ovn_ic_value() {
  local equals=\${prefix:+=}
  case $option in --pidfile | --log-file | --verbose | --dump-inc-proc-graph) option=$equals$option ;; esac
  case $option in
    ${remotes}) _ovn_ic_offer "unix: tcp: ssl:" ;;
    ${files}) _ovn_ic_files -f ;;
    --dir | --ovn-root | --schemas | --env | --stop) _ovn_ic_files -d ;;
    --controller) _ovn_ic_offer "none c builtin" ;;
    --check | --skip | --explain) _ovn_ic_offer "${checks}" ;;
${[...new Map(named)].map(([option, offer]) => `    ${option}) ${offer} ;;`).join("\n")}
    --fail-on) _ovn_ic_offer "info warning error never" ;;
    --log-format) _ovn_ic_offer "text json" ;;
    --syslog-method) _ovn_ic_offer "libc null unix: udp:" ;;
    --ssl-protocols) _ovn_ic_offer "TLSv1.2 TLSv1.3" ;;
    --user) _ovn_ic_files -u ;;
    =--verbose) _ovn_ic_offer "off emer err warn info dbg" ;;
    =--dump-inc-proc-graph) _ovn_ic_offer "${graphs}" ;;
    *) [[ $equals ]] ;;
  esac
}
`.replaceAll("\\$", "$");
}

/** The daemon's options: those that must have a value end in =. */
function formatDaemonOptions(): string {
  return DAEMON_OPTIONS.map(({ name, value }) => `--${name}${value === "required" ? "=" : ""}`).join(" ");
}

/**
 * Generates the completion function of `ovn-icctl` and `ovn-ic`.
 */
function formatOvnIcFunction(commands: readonly CommanderCommand[]): string {
  const cases = commands.map(
    (command) => `    ${command.name()}) _ovn_ic_value || { ${formatCandidates(command)}; } ;;`,
  );
  const names = Object.keys(SUBCOMMANDS).sort();
  return `_ovn_ic_daemon_options="${formatDaemonOptions()}"

_ovn_ic() {
  local words cur value prefix option stem
  _ovn_ic_read
  if [[ \${#words[@]} -eq 2 && $cur != -?* ]]; then _ovn_ic_offer "${[...names, "help", "--help", "--version"].join(" ")}"; return; fi
  case \${words[1]} in
    nbctl | sbctl) _ovn_ic_ctl "\${words[1]}" 2 ;;
    help) _ovn_ic_offer "${names.join(" ")} connection" ;;
${cases.join("\n")}
    -*) if [[ \${words[0]##*/} == ovn-icctl ]]; then _ovn_ic_offer "--help --version"; return; fi
      [[ $prefix || \${#words[@]} -gt 2 ]] && _ovn_ic_value || _ovn_ic_offer "$_ovn_ic_daemon_options" ;;
  esac
}
`;
}

/** Subcommands or names; options after a -, or where there is nothing else. */
function formatCandidates(command: CommanderCommand): string {
  const below = command.commands.map(
    (subcommand) => `${subcommand.name()}) ${formatArgumentCompletion(subcommand)} ;;`,
  );
  const first = command.commands.map((subcommand) => subcommand.name()).join(" ");
  const other =
    below.length === 0
      ? formatArgumentCompletion(command)
      : `if [[ \${#words[@]} -eq 3 ]]; then _ovn_ic_offer "${first}"; else case \${words[2]} in ${below.join(" ")} esac; fi`;
  return `[[ $cur == -* ]] || ${other === ":" ? other : `{ ${other}; }`}; [[ $cur != -* && ($cur || \${COMPREPLY[0]}) ]] || _ovn_ic_offer "${listOptionFlags(command).join(" ")}"`;
}

/** What offers arguments, whichever of them it is; `:` if nothing does. */
function formatArgumentCompletion({ registeredArguments }: CommanderCommand): string {
  const offers = [
    ...new Set(registeredArguments.flatMap((argument) => COMPLETERS_BY_PLACEHOLDER[argument.name()] ?? [])),
  ];
  // Several kinds are asked for at once.
  const kinds = offers.map((offer) => /^_ovn_ic_names ([\w-]+)$/.exec(offer)?.[1]);
  return kinds.length > 1 && !kinds.includes(undefined)
    ? `_ovn_ic_names ${kinds.join(",")}`
    : (offers[0] ?? ":");
}

/** Options, with those of the subcommands. */
function listOptionFlags(command: CommanderCommand): string[] {
  const all = [command, ...command.commands].flatMap((subcommand) =>
    subcommand.options.flatMap(({ long }) => long ?? []),
  );
  return [...new Set([...all, "--help"])];
}

const SCRIPT_FOOTER = `complete -F _ovn_ic_nbctl ovn-ic-nbctl
complete -F _ovn_ic_sbctl ovn-ic-sbctl
complete -F _ovn_ic ovn-ic
complete -F _ovn_ic ovn-icctl
`;
