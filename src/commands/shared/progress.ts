import type { WriteStream } from "node:tty";

/** The delay before the progress line first appears. Commands that finish sooner show no progress line. */
const INITIAL_DELAY_MS = 500;
const REFRESH_INTERVAL_MS = 200;

const ERASE_LINE = "\r\u001b[K";

/**
 * A progress line that is redrawn in place on a terminal and erased at the end. Call `clear` before writing
 * other output.
 */
export class ProgressLine {
  readonly #output: WriteStream;
  readonly #enabled: boolean;
  readonly #text: () => string;
  readonly #timer: NodeJS.Timeout | null = null;
  #nextUpdateAt = performance.now() + INITIAL_DELAY_MS;
  #shown = false;

  /**
   * @param text returns the current text
   * @param when if "manual", the line is redrawn only when `update` is called. Use this mode if the caller
   * reads input from the same terminal.
   */
  constructor(output: WriteStream, enabled: boolean, text: () => string, when: "timer" | "manual" = "timer") {
    this.#output = output;
    this.#enabled = enabled && output.isTTY === true;
    this.#text = text;
    if (!this.#enabled || when === "manual") return;
    this.#timer = setInterval(() => this.update(), REFRESH_INTERVAL_MS);
    this.#timer.unref();
  }

  /** Redraws the progress line, unless it is too early for the next update. */
  update(): void {
    if (!this.#enabled || performance.now() < this.#nextUpdateAt) return;
    // Timer-driven updates need no rate limit.
    if (this.#timer === null) this.#nextUpdateAt = performance.now() + REFRESH_INTERVAL_MS;
    this.#shown = true;
    this.#output.write(`${ERASE_LINE}${this.#text().slice(0, Math.max(this.#output.columns - 1, 20))}`);
  }

  /** Erases the line. */
  clear(): void {
    if (this.#shown) this.#output.write(ERASE_LINE);
    this.#shown = false;
  }

  end(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.clear();
  }
}

/** The time for which a read shows no progress, in addition to `INITIAL_DELAY_MS`. */
const QUIET_READ_MS = 1500;

/** Awaits a read of the databases. If it takes long, shows the elapsed time on a terminal. */
export async function showReadProgress<T>(read: Promise<T>): Promise<T> {
  if (process.stderr.isTTY !== true) return read;
  const began = performance.now();
  const describe = () => `Reading the databases (${Math.floor((performance.now() - began) / 1000)} s)`;
  let line: ProgressLine | undefined;
  const timer = setTimeout(() => {
    line = new ProgressLine(process.stderr, true, describe);
  }, QUIET_READ_MS);
  try {
    return await read;
  } finally {
    clearTimeout(timer);
    line?.end();
  }
}
