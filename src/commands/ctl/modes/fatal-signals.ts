/**
 * Handles fatal signals as OVN's utilities do. The signal is logged and then raised again, so that the parent
 * process can see which signal terminated the program.
 */
import type { Logger } from "#daemon/logger";

const SIGNAL_DESCRIPTIONS = {
  SIGHUP: "signal 1 (Hangup)",
  SIGINT: "signal 2 (Interrupt)",
  SIGALRM: "signal 14 (Alarm clock)",
  SIGTERM: "signal 15 (Terminated)",
} as const;

type FatalSignal = keyof typeof SIGNAL_DESCRIPTIONS;

const HANDLED_SIGNALS: readonly FatalSignal[] = ["SIGHUP", "SIGINT", "SIGTERM"];

const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;

/** Terminates the process with SIGALRM after `seconds`, like alarm(2). 0 disables the alarm. */
export function setAlarm(seconds: number, signals: FatalSignalHandler): NodeJS.Timeout | undefined {
  if (seconds === 0) return undefined;
  return setTimeout(() => signals.terminate("SIGALRM"), Math.min(seconds * 1000, MAX_TIMER_DELAY_MS));
}

export class FatalSignalHandler {
  readonly #log: Logger;
  readonly #handlers = new Map<FatalSignal, () => void>();

  constructor(log: Logger) {
    this.#log = log;
    this.#installHandlers();
  }

  /** Logs `signal`, and then terminates the process by raising that signal. */
  terminate(signal: FatalSignal): void {
    this.#log.warn("fatal_signal", `terminating with ${SIGNAL_DESCRIPTIONS[signal]}`);
    this.stop();
    process.kill(process.pid, signal);
  }

  /**
   * Restores the default signal actions while the synchronous function `work` runs. This is necessary because
   * JavaScript signal handlers cannot run while the event loop is blocked.
   */
  runBlocking(work: () => void): void {
    this.stop();
    work();
    this.#installHandlers();
  }

  stop(): void {
    for (const [signal, handler] of this.#handlers) process.off(signal, handler);
    this.#handlers.clear();
  }

  #installHandlers(): void {
    for (const signal of HANDLED_SIGNALS) {
      const handler = () => this.terminate(signal);
      this.#handlers.set(signal, handler);
      process.on(signal, handler);
    }
  }
}
