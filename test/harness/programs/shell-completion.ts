// Shells that somebody sits at: what they complete depends on how each takes a line apart, and that no script
// shows.

import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { BIN_DIRECTORY, ROOT } from "./built-programs.ts";
import { createTempDirectory } from "./ic-daemon.ts";

/** The keys that have a shell write all that it offers into the line, and then the line into a file. */
const [INSERT_COMPLETIONS_KEY, DUMP_LINE_KEY] = ["\u0014", "\u0007"];

/** How each is told these keys, and where completion lies. */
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
  /** Seconds for names from databases; null: as people have it. Machines on which tests run are slow. */
  readonly timeoutSeconds?: number | null;
}

/** Types each line, and returns what the shell offers at its end, sorted. */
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
    // Bash leaves the line up to here, and puts the words that it offers behind.
    const stem = partialWord.slice(0, partialWord.search(/[^=:@]*$/));
    const words = outputs[i]?.split(" ").filter((word) => word !== "") ?? [];
    return words.map((word) => (word.startsWith(stem) ? word.slice(stem.length) : word)).sort();
  });
}

/** The words that come in the place of the one that was begun, for each line; none if nothing changes. */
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
  await ended;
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
  const outputs = (await text(process.stdout)).split("---\n");
  return outputs.map((words) => words.replaceAll("\n", " "));
}
