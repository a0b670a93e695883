import type { WriteStream } from "node:tty";
import { setProgressListener } from "#core/util/progress";
import { setWriteListener } from "#daemon/stdio";

/** The delay before the progress line first appears. Commands that finish sooner show no progress line. */
const INITIAL_DELAY_MS = 500;
const REFRESH_INTERVAL_MS = 200;

const ERASE_LINE = "\r\u001b[K";

/** A progress line that is redrawn in place on a terminal. Call `clear` before other output, and at the end. */
export class ProgressLine {
  readonly #output: WriteStream;
  readonly #enabled: boolean;
  readonly #text: () => string;
  #nextUpdateAt: number;
  #shown = false;

  /**
   * @param text returns the current text
   * @param silentSince the `performance.now()` time from which the initial delay is counted
   */
  constructor(output: WriteStream, enabled: boolean, text: () => string, silentSince = performance.now()) {
    this.#output = output;
    this.#enabled = enabled && output.isTTY === true;
    this.#text = text;
    this.#nextUpdateAt = silentSince + INITIAL_DELAY_MS;
  }

  /** Redraws the progress line, unless it is too early for the next update. */
  update(): void {
    if (!this.#enabled || performance.now() < this.#nextUpdateAt) return;
    this.#nextUpdateAt = performance.now() + REFRESH_INTERVAL_MS;
    this.#shown = true;
    this.#output.write(`${ERASE_LINE}${this.#text().slice(0, Math.max(this.#output.columns - 1, 20))}`);
  }

  /** Erases the line. */
  clear(): void {
    if (this.#shown) this.#output.write(ERASE_LINE);
    this.#shown = false;
  }
}

/** The progress line of the running subcommand. */
let current: { readonly line: ProgressLine; readonly timer: NodeJS.Timeout } | null = null;
let activity = "";
let isFirstLine = true;

/**
 * Shows an activity and the elapsed time on stderr, if that is a terminal. The line is erased before any other
 * output, and ends with the next output to stdout or with `hideProgress`.
 *
 * @example showProgress("Reading the databases"); // "Reading the databases (3 s)"
 */
export function showProgress(text: string, terminal: WriteStream = process.stderr): void {
  activity = text;
  if (current !== null || terminal.isTTY !== true) return;
  // The first progress line counts from the start of the process (time 0 of `performance.now`), because the
  // user has been waiting since then.
  const startedAt = isFirstLine ? 0 : performance.now();
  isFirstLine = false;
  const describe = () => `${activity} (${Math.floor((performance.now() - startedAt) / 1000)} s)`;
  const line = new ProgressLine(terminal, true, describe, startedAt);
  current = { line, timer: setInterval(() => line.update(), REFRESH_INTERVAL_MS / 2).unref() };
  setProgressListener(() => line.update());
  setWriteListener((descriptor) => (descriptor === 1 ? hideProgress() : line.clear()));
}

/** Erases the line of `showProgress`, if there is one. */
export function hideProgress(): void {
  if (current === null) return;
  clearInterval(current.timer);
  current.line.clear();
  current = null;
  setProgressListener(null);
  setWriteListener(null);
}
