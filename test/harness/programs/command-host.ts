/**
 * Runs commands in reusable processes. In a small deployment, a new process spends most of its CPU
 * time on loading and compiling code.
 */
import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { findSubcommand } from "#commands/icctl/subcommands";
import { listExpiringWaits } from "../expiring-waits.ts";
import { IS_NATIVE, programCommand, ROOT } from "./built-programs.ts";
import type { CommandRequest } from "./command-host-protocol.ts";
import { splitTrailer } from "./command-host-protocol.ts";
import type { ProgramResult } from "./process.ts";
import { V8_OPTIONS } from "./v8-options.ts";

/** scripts/vitest/build-for-tests.mjs builds this file from command-host-main.ts. */
const HOST_SCRIPT = join(ROOT, "dist/command-host/main.mjs");

/** `sandbox` starts copies of its own program. */
const SUBCOMMANDS_WITH_OWN_PROCESS = ["sandbox"];

/** Node.js reads these variables only when a process starts. */
const STARTUP_VARIABLES = ["NODE_OPTIONS", "NODE_V8_COVERAGE"];

/** Limits the memory that remains in use after a test has run many commands at once. */
const MAX_IDLE_HOSTS = 4;

interface CommandHost {
  readonly child: ChildProcess;
  commandCount: number;
}

/**
 * The hosts that wait for a command. The last has run the most commands, and is therefore the fastest. They exit
 * with the test process.
 */
const idleHosts: CommandHost[] = [];

const serializePattern = ({ source, flags }: RegExp) => ({ source, flags });

/** Returns the request for a command line, or null if the command needs a process of its own. */
export function toCommandRequest(command: readonly string[], env: NodeJS.ProcessEnv): CommandRequest | null {
  const startsWith = (prefix: readonly string[]) => prefix.every((word, i) => command[i] === word);
  const program = [programCommand("ovn-icctl"), programCommand("ovn-ic")].find(startsWith);
  if (program === undefined || STARTUP_VARIABLES.some((name) => env[name] !== process.env[name])) return null;
  const expiringWaits = listExpiringWaits()
    .filter((pattern) => pattern instanceof RegExp)
    .map(serializePattern);
  // When testing the standalone executable, use a command host only if a wait must expire. The executable
  // cannot be given a test clock.
  if (IS_NATIVE && listExpiringWaits().length === 0) return null;
  const args = command.slice(program.length);
  const [name = ""] = args;
  if (findSubcommand(name)?.load === undefined || SUBCOMMANDS_WITH_OWN_PROCESS.includes(name)) return null;
  return { program: "ovn-icctl", args, env, expiringWaits };
}

/** Runs a command in an idle or new host. The host is killed after `timeout` milliseconds. */
export async function runInCommandHost(request: CommandRequest, timeout: number): Promise<ProgramResult> {
  // `wait` always ends its process, which would discard the compiled code of an idle host.
  const idle = request.args[0] === "wait" ? undefined : idleHosts.pop();
  const host = idle ?? startHost();
  const { child } = host;
  const timer = setTimeout(() => child.kill("SIGKILL"), timeout);
  child.send(request);
  let isRunning = true;
  for (const later of listExpiringWaits().filter((pattern) => pattern instanceof Promise))
    void later.then((pattern) => isRunning && child.connected && child.send(serializePattern(pattern)));
  const [stdout, stderr] = await Promise.all([
    readOutput(child, child.stdout),
    readOutput(child, child.stderr),
  ]);
  isRunning = false;
  clearTimeout(timer);
  if (child.connected) releaseHost(host);
  return { stdout: stdout.output, stderr: stderr.output, status: stdout.status };
}

function startHost(): CommandHost {
  return { child: fork(HOST_SCRIPT, { execArgv: V8_OPTIONS, silent: true }), commandCount: 0 };
}

function releaseHost(host: CommandHost): void {
  host.commandCount++;
  idleHosts.push(host);
  idleHosts.sort((left, right) => left.commandCount - right.commandCount);
  if (idleHosts.length > MAX_IDLE_HOSTS) idleHosts.shift()?.child.kill();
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
