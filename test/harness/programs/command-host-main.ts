/**
 * The entry point of a command host: a process that runs one command after another. A command ends
 * when its own process would exit, which is when the event loop is empty. If it calls `process.exit`, the host exits.
 */
import type { EventEmitter } from "node:events";
import { once } from "node:events";
import { readdirSync, statSync } from "node:fs";
import { findSubcommand } from "#commands/icctl/subcommands";
import { installUncaughtExceptionHandler } from "#commands/shared/errors";
import { formatError } from "#commands/shared/hints";
import { TERMINATION_SIGNALS } from "#commands/shared/termination-signals";
import { writeStdio } from "#daemon/stdio";
import { createTestClock } from "../test-clock.ts";
import type { CommandRequest, SerializedPattern } from "./command-host-protocol.ts";
import { formatTrailer } from "./command-host-protocol.ts";

const processEvents: EventEmitter = process;
/** The patterns of the running command's clock. */
let patterns: RegExp[] = [];

const parsePattern = ({ source, flags }: SerializedPattern) => new RegExp(source, flags);

function countOpenSockets(): number {
  const isSocket = (descriptor: string) =>
    statSync(`/proc/self/fd/${descriptor}`, { throwIfNoEntry: false })?.isSocket();
  return readdirSync("/proc/self/fd").filter(isSocket).length;
}

function replaceEnvironment(env: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, env);
}

/** Does the work of the program's entry point, and sets `process.exitCode`. */
async function runProgram({ program, args, expiringWaits }: CommandRequest): Promise<void> {
  if (program === "ovn-icctl") {
    installUncaughtExceptionHandler(`${program} ${args[0]}`);
    patterns = expiringWaits.map(parsePattern);
    const { runCommandLine } = await import("#commands/icctl/program");
    return runCommandLine(findSubcommand(args[0]), args, createTestClock(patterns));
  }
  installUncaughtExceptionHandler(program);
  const { runProgram: runCtl } = await import("#commands/ctl/main");
  const ctl =
    program === "ovn-ic-nbctl"
      ? (await import("#commands/nbctl/program")).nbctl
      : (await import("#commands/sbctl/program")).sbctl;
  process.exitCode = await runCtl(ctl, args, process.env);
}

async function runCommand(request: CommandRequest): Promise<void> {
  const socketsAtStart = countOpenSockets();
  replaceEnvironment(request.env);
  runProgram(request).catch((error: unknown) => {
    writeStdio(2, `${request.program}: ${formatError(error)}\n`);
    process.exit(1);
  });
  process.channel?.unref();
  await once(process, "beforeExit");
  // Exit if the command left a socket open. The connection could hold an OVSDB lock, which a command in its
  // own process would release by exiting.
  if (countOpenSockets() > socketsAtStart) process.exit();
  process.channel?.ref();

  processEvents.emit("exit", process.exitCode ?? 0);
  for (const event of ["exit", "uncaughtException", ...TERMINATION_SIGNALS])
    processEvents.removeAllListeners(event);
  const trailer = formatTrailer(Number(process.exitCode ?? 0));
  process.exitCode = undefined;
  writeStdio(1, trailer);
  writeStdio(2, trailer);
}

process.on("message", (message: CommandRequest | SerializedPattern) =>
  "args" in message ? runCommand(message) : patterns.push(parsePattern(message)),
);
process.on("disconnect", () => process.exit());
