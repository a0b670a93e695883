/**
 * Runs the examples in the documentation. The `sh` blocks on a page run in order in one shell. A `text` block
 * that directly follows an `sh` block contains the output of that `sh` block. Each page starts from scratch,
 * and the page's sandbox is stopped afterwards.
 *
 * HTML comments hold the parts that a reader of the rendered page must not see:
 *
 * - An `sh` block in a comment runs like any other block. Use it to set up the sandbox.
 * - A one-line comment `filter: PIPELINE` directly before an `sh` block selects the output that the page shows.
 *   The pipeline reads the standard output and standard error of the whole block.
 *
 * Start each of these lines in the first column:
 *
 *     <!-- Creates the fault in the sandbox.
 *     ```sh
 *     in_az2 ovn-nbctl lrp-set-enabled lrp-lr2-ts1 disabled
 *     ```
 *     -->
 *
 *     <!-- filter: head -n 1 -->
 *     ```sh
 *     ovn-icctl reachability
 *     ```
 *
 *     ```text
 *     2 of 2 paths are broken.
 *     ```
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quoteForShell } from "#sandbox/index";
import { EXAMPLE_PATTERN, filterOutput } from "#test/harness/guide-examples";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { WAIT_TIMEOUT_MS, withDeadline } from "#test/harness/wait";
import { waitForControllers } from "./wait-for-controllers.ts";

const CLOSING_FENCE = "```\n";

/** The delimiter around each block's exit status. It consists of characters that no program prints. */
const SEPARATOR = "\u001e";
const REPORT_COMMAND = `printf '${SEPARATOR}%s${SEPARATOR}%s${SEPARATOR}%s${SEPARATOR}' "$?" "$OVN_IC_SANDBOX" "$OVN_IC_CONFIG"`;

/** Masks output that varies between runs. */
const VOLATILE_PATTERNS: readonly [RegExp, string][] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID"],
  [/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?/g, "TIME"],
  [/(?<=until:? "?)\d{4}-\d\d-\d\d/g, "DAY"],
  [/\d+(\.\d+)? (ms|s|KiB|kB)\b/g, "SIZE"],
  [/\/tmp\/[\w./-]+/g, "PATH"],
  [/(?<= row "[^"]+" )\([0-9a-f]{8}\)/g, "ROW"],
  [/\(user .+, host .+, plan [0-9a-f]{64}\)/g, "AUTHOR"],
  // Port keys depend on the order in which the controllers register their ports.
  [/(?<=keys: datapath \d+, port )\d+/g, "KEY"],
  // Progress lines appear only if the wait exceeds a second.
  [/^(ovn-icctl wait: .*\n)+(?=Ready after|ovn-icctl wait: .* is blocked by)/gm, ""],
  [/^ovn-icctl az \w+: waiting: .*\n/gm, ""],
];

const maskVolatileOutput = (output: string): string =>
  VOLATILE_PATTERNS.reduce((kept, [pattern, name]) => kept.replace(pattern, name), output);

/**
 * Returns the page with its current command output.
 *
 * @returns the original text if only timestamps, UUIDs and similar values changed
 * @throws Error if a block without documented output fails, or if a filter fails
 */
export async function runPageExamples(page: string): Promise<string> {
  const outcomes = await runBlocks(
    [...page.matchAll(EXAMPLE_PATTERN)].map(({ groups }) => groups?.["commands"] ?? ""),
  );
  return page.replace(
    EXAMPLE_PATTERN,
    (whole, filter: string | undefined, commands: string, shown: string | undefined) => {
      const { output = "", status } = outcomes.shift() ?? {};
      if (shown === undefined && status !== "0") throw new Error(`status ${status}: ${commands}${output}`);
      if (shown === undefined) return whole;
      const current = filterOutput(output, filter);
      if (maskVolatileOutput(shown) === maskVolatileOutput(current)) return whole;
      return `${whole.slice(0, -`${shown}${CLOSING_FENCE}`.length)}${current}${CLOSING_FENCE}`;
    },
  );
}

interface Outcome {
  readonly output: string;
  readonly status: string;
}

/**
 * Runs the blocks in order. Before each block, waits until the changes from the previous block have been
 * processed.
 */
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
      const block = quoteForShell(commands);
      shell.stdin.write(`eval ${block} 2>&1 </dev/null; ${REPORT_COMMAND}\n`);
      let printed = "";
      while (printed.split(SEPARATOR).length < REPORT_COMMAND.split(SEPARATOR).length) {
        const { done, value } = await withDeadline(
          chunks.next(),
          () => `the block has ended: ${commands}${printed}`,
          3 * WAIT_TIMEOUT_MS,
        );
        if (done) throw new Error(`the shell has ended: ${commands}${printed}`);
        printed += value;
      }
      const [output = "", status = "", sandbox, config] = printed.split(SEPARATOR);
      outcomes.push({ output, status });
      if (sandbox && config) await waitForControllers(sandbox, config);
    }
    return outcomes;
  } catch (error) {
    // A shell whose command hangs would not read the end of its input.
    shell.kill();
    throw error;
  } finally {
    shell.stdin.end();
    await withDeadline(ended, "the shell has exited");
    await rm(home, { recursive: true, force: true });
  }
}
