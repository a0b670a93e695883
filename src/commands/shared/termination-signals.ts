// The signals that ask a foreground program to end, as an AbortSignal, a promise and a callback.
//
// States: listening -> (first signal: `abortSignal` fires, `received` resolves) -> asked to end; further
// signals only reach `onSignal`. `release` gives the signals their default meaning back.

import { constants } from "node:os";

const TERMINATION_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The number of a signal on this system: a shell shows a process that it ended as 128 plus this. */
export function getSignalNumber(signal: NodeJS.Signals): number {
  return constants.signals[signal];
}

/** From its creation on, SIGINT, SIGTERM and SIGHUP don't end the process but are told here. */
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

  /** What a shell would report if the first signal had ended the process. */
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
