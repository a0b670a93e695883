import { constants } from "node:os";

/** The signals that ask a command to stop. */
export const TERMINATION_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Returns the number of a signal on this system. */
export function getSignalNumber(signal: NodeJS.Signals): number {
  return constants.signals[signal];
}

/**
 * Catches SIGINT, SIGTERM and SIGHUP until `release` is called. When the first signal arrives, `abortSignal`
 * is aborted and the `received` promise resolves. Every signal is passed to `onSignal`.
 */
export class TerminationSignals {
  readonly #abort = new AbortController();
  readonly #handler = (signal: NodeJS.Signals) => this.#handleSignal(signal);
  #resolve: () => void = () => {};
  firstSignal: NodeJS.Signals | undefined;
  onSignal: (signal: NodeJS.Signals) => void = () => {};
  readonly received: Promise<void>;

  constructor() {
    this.received = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    for (const signal of TERMINATION_SIGNALS) process.on(signal, this.#handler);
  }

  /** Aborted when the first signal has arrived. */
  get abortSignal(): AbortSignal {
    return this.#abort.signal;
  }

  /** The exit status that a shell would report if the first signal had killed the process. */
  get exitStatus(): number {
    return 128 + getSignalNumber(this.firstSignal ?? "SIGTERM");
  }

  release(): void {
    for (const signal of TERMINATION_SIGNALS) process.off(signal, this.#handler);
  }

  #handleSignal(signal: NodeJS.Signals): void {
    this.firstSignal ??= signal;
    this.onSignal(signal);
    this.#abort.abort();
    this.#resolve();
  }
}
