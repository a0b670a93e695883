/**
 * Death by a signal as the C programs die: the log says so, and whoever waits for the process sees which
 * signal it was.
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

/** Ends the process by SIGALRM after some seconds, as alarm(2) does to the C programs; 0: never. */
export function setAlarm(seconds: number, signals: FatalSignalHandler): NodeJS.Timeout | undefined {
  if (seconds === 0) return undefined;
  return setTimeout(() => signals.terminate("SIGALRM"), Math.min(seconds * 1000, MAX_TIMER_DELAY_MS));
}

/** Waits for signals that end the process. */
export class FatalSignalHandler {
  readonly #log: Logger;
  readonly #handlers = new Map<FatalSignal, () => void>();

  constructor(log: Logger) {
    this.#log = log;
    this.#installHandlers();
  }

  /** Ends the process by a signal. */
  terminate(signal: FatalSignal): void {
    this.#log.warn("fatal_signal", `terminating with ${SIGNAL_DESCRIPTIONS[signal]}`);
    this.stop();
    process.kill(process.pid, signal);
  }

  /** Does what may block, with signals as the system handles them: no handler runs before it is over. */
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
