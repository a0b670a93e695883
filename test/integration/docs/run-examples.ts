/**
 * Pages whose examples are run. All blocks of `sh` of a page are one shell's, in their order; a block of
 * `text` right after one is what it prints. A page starts from nothing, and has its sandbox stopped for it.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quoteForShell } from "#sandbox/index";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { waitForControllers } from "./wait-for-controllers.ts";

/** Commands, and what they are said to print. */
const EXAMPLE_PATTERN = /^```sh\n(?<commands>.*?)^```\n(?:\n```text\n(?<output>.*?)^```\n)?/gms;

/**
 * Addresses that pages give to servers with fixed ports. Each run has its own in their place, so that two
 * on one machine don't meet.
 */
const NETWORK = "127.0.1.";
const OWN_NETWORK = `127.${1 + (process.pid % 254)}.${(process.pid >> 8) & 255}.`;

/** After each block the shell tells how it went, between characters that no program prints. */
const SEPARATOR = "\u001e";
const REPORT_COMMAND = `printf '${SEPARATOR}%s${SEPARATOR}%s${SEPARATOR}%s${SEPARATOR}' "$?" "$OVN_IC_SANDBOX" "$OVN_IC_CONFIG"`;

/** What is another one each time. */
const VOLATILE_PATTERNS: readonly [RegExp, string][] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID"],
  [/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?/g, "TIME"],
  [/\d+(\.\d+)? (ms|s|KiB|kB)\b/g, "SIZE"],
  [/\/tmp\/[\w./-]+/g, "PATH"],
  // What was missing after a second, if it took as long.
  [/^(ovn-icctl wait: .*\n)+(?=Reached after|ovn-icctl wait: .* is blocked by)/gm, ""],
  [/^ovn-ic az \w+: waiting: .*\n/gm, ""],
];

const maskVolatileOutput = (output: string): string =>
  VOLATILE_PATTERNS.reduce((kept, [pattern, name]) => kept.replace(pattern, name), output);

/**
 * The page with what its commands print now.
 *
 * @returns the same text, if nothing but times, uuids and the like has changed
 * @throws Error when a block fails whose output the page doesn't show: a reader would be left with it.
 */
export async function runPageExamples(page: string): Promise<string> {
  const outcomes = await runBlocks(
    [...page.matchAll(EXAMPLE_PATTERN)].map(({ groups }) => groups?.["commands"] ?? ""),
  );
  return page.replace(EXAMPLE_PATTERN, (whole, commands: string, shown: string | undefined) => {
    const { output = "", status } = outcomes.shift() ?? {};
    if (shown === undefined && status !== "0") throw new Error(`status ${status}: ${commands}${output}`);
    if (shown === undefined || maskVolatileOutput(shown) === maskVolatileOutput(output)) return whole;
    return `\`\`\`sh\n${commands}\`\`\`\n\n\`\`\`text\n${output}\`\`\`\n`;
  });
}

interface Outcome {
  readonly output: string;
  readonly status: string;
}

/** Types each block when all has come to rest that the one before has set going. */
async function runBlocks(blocks: readonly string[]): Promise<Outcome[]> {
  const home = await mkdtemp(join(tmpdir(), "page-"));
  const shell = spawn("bash", ["--noprofile", "--norc"], {
    cwd: home,
    env: { ...process.env, HOME: home, PATH: `${BIN_DIRECTORY}:${process.env["PATH"]}` },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(shell, "exit");
  const chunks = shell.stdout.setEncoding("utf8")[Symbol.asyncIterator]();
  const outcomes: Outcome[] = [];
  try {
    shell.stdin.write(
      `trap '[ -z "$OVN_IC_SANDBOX" ] || ovn-ic sandbox --stop "$OVN_IC_SANDBOX" >/dev/null 2>&1' EXIT\n`,
    );
    for (const commands of blocks) {
      const block = quoteForShell(commands.replaceAll(NETWORK, OWN_NETWORK));
      shell.stdin.write(`eval ${block} 2>&1 </dev/null; ${REPORT_COMMAND}\n`);
      let printed = "";
      while (printed.split(SEPARATOR).length < REPORT_COMMAND.split(SEPARATOR).length) {
        const { done, value } = await chunks.next();
        if (done) throw new Error(`the shell has ended: ${commands}${printed}`);
        printed += value;
      }
      const [output = "", status = "", sandbox, config] = printed.split(SEPARATOR);
      outcomes.push({ output: output.replaceAll(OWN_NETWORK, NETWORK), status });
      if (sandbox && config) await waitForControllers(sandbox, config);
    }
    return outcomes;
  } finally {
    shell.stdin.end();
    await ended;
    await rm(home, { recursive: true, force: true });
  }
}
