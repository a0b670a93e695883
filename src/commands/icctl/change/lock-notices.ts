import { writeEscaped } from "#commands/shared/index";
import { TerminationSignals } from "#commands/shared/termination-signals";
import type { LockEvent } from "#operations/pipeline/index";

/** Reports on stderr that a command waits for the writer lock, is interrupted meanwhile, or runs without it. */
export class LockNotices {
  readonly #command: string;
  #signals: TerminationSignals | null = null;

  constructor(command: string) {
    this.#command = command;
  }

  /** Implements `ChangeReporter.onLock`. */
  report(event: LockEvent): void {
    this.#signals?.release();
    if (event.state === "skipped") this.#print(`warning: ${event.reason}; continuing because of --force`);
    if (event.state !== "waiting") return;
    const signals = new TerminationSignals();
    signals.onSignal = (signal) => {
      this.#print("interrupted while waiting for the writer lock");
      signals.release();
      process.kill(process.pid, signal);
    };
    this.#signals = signals;
    // Print the message after installing the signal handler, because a caller may send a signal as soon as it
    // sees the message.
    this.#print("waiting for another command to release the writer lock in IC-NB");
  }

  #print(text: string): void {
    writeEscaped(2, `ovn-icctl ${this.#command}: ${text}\n`);
  }
}
