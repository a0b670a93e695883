/** Carries a connection over the standard input and output of a command, like OpenSSH's `ProxyCommand`. */

import type { Buffer } from "node:buffer";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Writable } from "node:stream";
import { setImmediate } from "node:timers";
import type { ByteStream } from "./byte-stream.ts";
import { describeSocketError } from "./socket-errors.ts";
import { acquireStartSlot } from "./start-slots.ts";

/**
 * The program and arguments for each `command:NAME` remote, by name. They are separate from the remote, so that
 * a remote from an untrusted source cannot choose a program, and so that messages do not reveal the arguments.
 *
 * @example const commands = { nb: ["ssh", "db1", "socat", "-", "UNIX-CONNECT:/run/ovn/ovnnb_db.sock"] };
 */
export type RemoteCommands = Readonly<Record<string, readonly string[]>>;

/** How much of the end of standard error is kept for the error message. */
const MAX_STDERR_CHARACTERS = 500;

/** How long to wait for output after the command has exited. A process that it started may keep the pipes open. */
const OUTPUT_DRAIN_MS = 200;

/**
 * Ends the process group `$1` when standard input closes. A line on standard input indicates that the command
 * has connected. Such a command first gets time to exit by itself, because its group may contain a process that
 * other connections share, such as the jump host connection of an ssh control master.
 */
const WATCHDOG_SCRIPT = `
if read -r line; then read -r line; sleep 2; fi
kill -0 "$1" && kill -TERM "-$1" && sleep 2 && kill -KILL "-$1"`;

/**
 * Starts the command of a `command:NAME` remote as soon as a start slot is free. If the command exits, the stream
 * emits an error with the exit status and the end of standard error.
 *
 * @throws Error if the command is not defined or cannot be started; `signal.reason`.
 */
export async function connectCommand(
  name: string,
  commands: RemoteCommands = {},
  signal?: AbortSignal,
): Promise<ByteStream> {
  const [program, ...args] = (Object.hasOwn(commands, name) ? commands[name] : undefined) ?? [];
  if (program === undefined) throw new Error("no command is configured for this remote");
  // The error that Node.js throws would quote the argument.
  if (args.some((argument) => argument.includes("\0")))
    throw new Error("an argument contains a NUL character");
  const releaseSlot = await acquireStartSlot(signal);
  try {
    signal?.throwIfAborted();
    return await startCommand(program, args, releaseSlot);
  } catch (error) {
    releaseSlot();
    throw error;
  }
}

/** @param onStartupEnd is called when the command first sends data, and when its output closes */
async function startCommand(program: string, args: string[], onStartupEnd: () => void): Promise<ByteStream> {
  // A detached command does not receive Ctrl-C, so the application can still use the connection to clean up.
  const child = spawn(program, args, { detached: true });
  if (child.pid === undefined) {
    const [error] = await once(child, "error");
    throw new Error(`cannot run ${program}: ${describeSocketError(error)}`);
  }
  child.stdout.once("close", onStartupEnd);
  return createCommandStream(child, startWatchdog(child.pid), onStartupEnd);
}

/**
 * Starts a process that ends a command when the returned pipe closes. The kernel closes the pipe however this
 * process ends. Signal handlers would miss SIGKILL, and would change how the application responds to signals.
 */
function startWatchdog(pid: number): Writable | undefined {
  const watchdog = spawn("/bin/sh", ["-c", WATCHDOG_SCRIPT, "ovsdb-command-watchdog", String(pid)], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  // Ignore a watchdog that fails to start. The command still reads end-of-file when this process ends.
  watchdog.on("error", () => {}).unref();
  return watchdog.pid === undefined ? undefined : watchdog.stdin.on("error", () => {});
}

function createCommandStream(
  child: ChildProcessWithoutNullStreams,
  watchdog: Writable | undefined,
  onFirstData: () => void,
): ByteStream {
  const { stdin, stdout, stderr } = child;
  const failure = waitForExit(child);
  // The exit status explains a broken pipe.
  stdin.on("error", () => {});
  stdout.on("error", () => {});
  const stream: ByteStream = {
    get writableLength() {
      return stdin.writableLength;
    },
    on(...[event, listener]: StreamSubscription) {
      if (event === "data")
        stdout
          .once("data", () => watchdog?.write("\n"))
          .once("data", onFirstData)
          .on("data", listener);
      if (event === "error") void failure.then(listener);
      return stream;
    },
    write: (text, onFlushed) => stdin.write(text, onFlushed),
    cork: () => stdin.cork(),
    uncork: () => stdin.uncork(),
    destroy() {
      for (const pipe of [stdin, stdout, stderr, watchdog]) pipe?.destroy();
      child.unref();
    },
  };
  return stream;
}

type StreamSubscription =
  ["data", (chunk: Buffer) => void] | ["error", (error: Error) => void] | ["end" | "close", () => void];

/** Resolves with an error that describes the command's exit. */
function waitForExit(child: ChildProcessWithoutNullStreams): Promise<Error> {
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(-MAX_STDERR_CHARACTERS);
  });
  return new Promise((resolve) => {
    const report = () => {
      const { exitCode, signalCode } = child;
      const outcome = signalCode === null ? `exited with status ${exitCode}` : `was killed by ${signalCode}`;
      const lines = stderr.trim().replace(/[\r\n]+/g, "; ");
      resolve(new Error(`the command ${outcome}${lines === "" ? "" : `: ${lines}`}`));
    };
    child.once("close", report);
    // If the event loop was blocked, output may be waiting. It is read before setImmediate runs.
    child.once("exit", () => setTimeout(() => setImmediate(report), OUTPUT_DRAIN_MS).unref());
  });
}
