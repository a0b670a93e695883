// Tests completion in interactive shells, because completion depends on how each shell splits the command
// line.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { withDeadline } from "#test/harness/wait";
import { BIN_DIRECTORY, ROOT } from "./built-programs.ts";
import { createTempDirectory } from "./ic-daemon.ts";

/**
 * Two key bindings: the first inserts all completions into the command line, and the second writes the
 * command line to a file.
 */
const [INSERT_COMPLETIONS_KEY, DUMP_LINE_KEY] = ["\u0014", "\u0007"];

/** The shell startup files, which set up the key bindings for the tests and load the completion scripts. */
const SHELL_RC_FILES = {
  bash: (directory: string) => `set +o history
    source '${ROOT}/completion/ovn-ic-tools.bash'
    tell() { printf '%s\\n' "$READLINE_LINE" >> '${directory}/lines'; READLINE_LINE= READLINE_POINT=0; }
    bind -x '"\\C-g": tell'
    bind '"\\C-t": insert-completions'
    `,
  zsh: (directory: string) => `fpath=('${ROOT}/completion' $fpath)
    autoload -U compinit; compinit -u -d '${directory}/dump'
    zstyle ':completion:insert-all:*' completer _all_matches _complete
    zstyle ':completion:insert-all:*' insert true
    zle -C insert-all complete-word _generic
    bindkey '^T' insert-all
    tell() { print -r -- "$BUFFER" >> '${directory}/lines'; BUFFER= }
    zle -N tell
    bindkey '^G' tell
    `,
};

export type CompletionShell = keyof typeof SHELL_RC_FILES | "fish";

export interface CompletionOptions {
  readonly env?: Readonly<Record<string, string | undefined>>;
  /**
   * The timeout in seconds for reading completion candidates from the databases. Tests use a longer timeout
   * than production to allow for slow machines. Null selects the production default.
   */
  readonly timeoutSeconds?: number | null;
}

/** Types each command line into a shell, and returns the sorted completions. */
export async function getCompletions(
  shell: CompletionShell,
  lines: readonly string[],
  { env: more = {}, timeoutSeconds = 5 }: CompletionOptions = {},
): Promise<string[][]> {
  const env = {
    ...process.env,
    ...(timeoutSeconds === null ? {} : { OVN_IC_COMPLETION_TIMEOUT: String(timeoutSeconds) }),
    ...more,
    PATH: `${BIN_DIRECTORY}:${process.env["PATH"]}`,
  };
  const outputs =
    shell === "fish" ? await completeWithFish(lines, env) : await completeInteractively(shell, lines, env);
  return lines.map((line, i) => {
    const partialWord = /\S*$/.exec(line)?.[0] ?? "";
    // Bash keeps the beginning of the word, up to the last `=`, `:` or `@`. Each completion is appended to
    // this prefix.
    const stem = partialWord.slice(0, partialWord.search(/[^=:@]*$/));
    const words = outputs[i]?.split(" ").filter((word) => word !== "") ?? [];
    return words.map((word) => (word.startsWith(stem) ? word.slice(stem.length) : word)).sort();
  });
}

/**
 * Returns the completions that the shell inserted in place of the last word of each command line. A result is
 * empty if the shell left the command line unchanged.
 */
async function completeInteractively(
  shell: keyof typeof SHELL_RC_FILES,
  lines: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string[]> {
  const directory = createTempDirectory();
  const settings = join(directory, ".zshrc");
  writeFileSync(join(directory, "lines"), "");
  writeFileSync(settings, SHELL_RC_FILES[shell](directory));
  const command = shell === "bash" ? `bash --noprofile --rcfile '${settings}' -i` : "zsh -i";
  const process = spawn("script", ["-qec", command, "/dev/null"], {
    env: { ...env, ZDOTDIR: directory },
    cwd: ROOT,
    stdio: ["pipe", "ignore", "inherit"],
  });
  const ended = new Promise((resolve) => process.once("close", resolve));
  process.stdin.write(
    `${lines.map((line) => `${line}${INSERT_COMPLETIONS_KEY}${DUMP_LINE_KEY}`).join("")}exit\n`,
  );
  await withDeadline(ended, `${shell} has completed all lines`).finally(() => process.kill());
  const outputs = readFileSync(join(directory, "lines"), "utf8").split("\n");
  return lines.map((line, i) => {
    const now = outputs[i] ?? "";
    return now === line ? "" : now.slice(line.search(/\S*$/));
  });
}

async function completeWithFish(lines: readonly string[], env: NodeJS.ProcessEnv): Promise<string[]> {
  const queries = lines.map((line) => `complete -C '${line}'; echo ---`);
  const script = ["source completion/ovn-ic-tools.fish", ...queries].join("\n");
  const process = spawn("fish", ["--no-config", "-c", script], {
    env,
    cwd: ROOT,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const output = await withDeadline(text(process.stdout), "fish has completed all lines").finally(() =>
    process.kill(),
  );
  const outputs = output.split("---\n");
  return outputs.map((words) => words.replaceAll("\n", " "));
}

/** For each shell, the command that starts it, and the lines that load the completion and define the stub. */
const STUB_SESSIONS = {
  bash: [
    "bash --norc -i",
    `source '${ROOT}/completion/ovn-ic-tools.bash'; ovn-icctl() { printf '%s\\0' "$@" $'\\n' >>~/arguments; }`,
  ],
  zsh: [
    "zsh -f -i",
    `fpath=('${ROOT}/completion' $fpath); autoload -U compinit; compinit -u -D; ovn-icctl() { printf '%s\\0' "$@" $'\\n' >>~/arguments; }`,
  ],
  fish: [
    "fish --no-config -i",
    `source '${ROOT}/completion/ovn-ic-tools.fish'; function ovn-icctl; printf '%s\\0' $argv \\n >>~/arguments; end`,
  ],
} as const;

/**
 * Types each line and Enter into a shell, and returns the arguments that a stub of `ovn-icctl` has received.
 *
 * @param home the shell's home directory and working directory
 * @param lines the keys after the program's name, including Tab
 */
export async function typeArguments(
  shell: CompletionShell,
  home: string,
  lines: readonly string[],
): Promise<string[][]> {
  const [command, setup] = STUB_SESSIONS[shell];
  const terminal = spawn("script", ["-qec", command, "/dev/null"], {
    env: {
      PATH: `${BIN_DIRECTORY}:${process.env["PATH"]}`,
      HOME: home,
      TERM: "vt100",
      LC_ALL: "C.UTF-8",
    },
    cwd: home,
    stdio: ["pipe", "ignore", "inherit"],
  });
  terminal.stdin.write([setup, ...lines.map((line) => `ovn-icctl ${line}`), "exit\n"].join("\n"));
  await withDeadline(once(terminal, "close"), `${shell} has run all lines`).finally(() => terminal.kill());
  const calls = readFileSync(join(home, "arguments"), "utf8").split("\0\n\0").slice(0, -1);
  return calls.map((call) => call.split("\0"));
}
