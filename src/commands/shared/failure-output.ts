import { onNextOutput, writeStdio } from "#daemon/stdio";
import { getSignalNumber, TERMINATION_SIGNALS } from "./termination-signals.ts";

/** The signals that a user sends to end a command, and that a process can catch. */
const CAUGHT_SIGNALS = [...TERMINATION_SIGNALS, "SIGQUIT"] as const;

/**
 * Makes the process print a text if it ends with a nonzero status or by a signal, and has written nothing to standard
 * output. The handlers observe the process, so they also cover usage errors and uncaught exceptions.
 *
 * @param onSignal is called for each signal, also if the command catches it
 */
export function installFailureOutput(
  format: (exitStatus: number) => string,
  onSignal?: (signal: NodeJS.Signals) => void,
): void {
  const handleExit = (exitStatus: number) => {
    if (exitStatus !== 0) writeStdio(1, format(exitStatus));
  };
  const handleSignal = (signal: NodeJS.Signals) => {
    onSignal?.(signal);
    // A command that catches the signal cleans up first, and may still print a result.
    if (process.listenerCount(signal) > 1) return;
    // Printing removes this handler, so sending the signal again terminates the process.
    handleExit(128 + getSignalNumber(signal));
    process.kill(process.pid, signal);
  };
  process.on("exit", handleExit);
  for (const signal of CAUGHT_SIGNALS) process.on(signal, handleSignal);
  // The handlers are removed before the write, because they could not run while a full pipe blocks it.
  onNextOutput(() => {
    process.off("exit", handleExit);
    for (const signal of CAUGHT_SIGNALS) process.off(signal, handleSignal);
  });
}
