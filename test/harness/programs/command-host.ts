/**
 * Runs `ovn-icctl` commands in reusable processes. In a small deployment, a new process spends most of its CPU
 * time on loading and compiling code.
 */
import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { findSubcommand } from "#commands/ovn-ic/subcommands";
import { IS_NATIVE, programCommand, ROOT } from "./built-programs.ts";
import type { CommandRequest } from "./command-host-protocol.ts";
import { splitTrailer } from "./command-host-protocol.ts";
import type { ProgramResult } from "./process.ts";

/** scripts/build-for-tests.mjs builds this file from command-host-main.ts. */
const HOST_SCRIPT = join(ROOT, "dist/command-host/main.mjs");

/** `sandbox` starts copies of its own program, and `wait` always ends its process. */
const SUBCOMMANDS_WITH_OWN_PROCESS = ["sandbox", "wait"];

/** Limits the memory that remains in use after a test has run many commands at once. */
const MAX_IDLE_HOSTS = 4;

/** The hosts that wait for a command. They exit with the test process. */
const idleHosts: ChildProcess[] = [];

/** Returns the request for a command line, or null if the command needs a process of its own. */
export function toCommandRequest(command: readonly string[], env: NodeJS.ProcessEnv): CommandRequest | null {
  const startsWith = (prefix: readonly string[]) => prefix.every((word, i) => command[i] === word);
  const program = [programCommand("ovn-icctl"), programCommand("ovn-ic")].find(startsWith);
  if (program === undefined || IS_NATIVE || env.NODE_OPTIONS !== process.env.NODE_OPTIONS) return null;
  const args = command.slice(program.length);
  const [name = ""] = args;
  if (findSubcommand(name)?.load === undefined || SUBCOMMANDS_WITH_OWN_PROCESS.includes(name)) return null;
  return { args, env };
}

/** Runs a command in an idle or new host. The host is killed after `timeout` milliseconds. */
export async function runInCommandHost(request: CommandRequest, timeout: number): Promise<ProgramResult> {
  const host = idleHosts.pop() ?? fork(HOST_SCRIPT, { execArgv: [], silent: true });
  const timer = setTimeout(() => host.kill("SIGKILL"), timeout);
  host.send(request);
  const [stdout, stderr] = await Promise.all([readOutput(host, host.stdout), readOutput(host, host.stderr)]);
  clearTimeout(timer);
  if (host.connected && idleHosts.length < MAX_IDLE_HOSTS) idleHosts.push(host);
  else host.kill();
  return { stdout: stdout.output, stderr: stderr.output, status: stdout.status };
}

/** Reads a stream until the command ends or its host exits. */
function readOutput(
  host: ChildProcess,
  stream: Readable | null,
): Promise<{ output: string; status: number | null }> {
  return new Promise((resolve) => {
    let text = "";
    const onClose = () => resolve({ output: text, status: host.exitCode });
    const onData = (chunk: string) => {
      text += chunk;
      const result = splitTrailer(text);
      if (result === null) return;
      stream?.off("data", onData);
      host.off("close", onClose);
      resolve(result);
    };
    stream?.setEncoding("utf8").on("data", onData);
    host.once("close", onClose);
  });
}
