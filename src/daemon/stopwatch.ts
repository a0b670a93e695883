/** Duration statistics (ovs-appctl(8), "stopwatch/show"). */
import type { UnixctlCommand } from "./unixctl-server.ts";
import { UnixctlError } from "./unixctl-server.ts";

/** Number of recent samples used for the percentile. */
const PERCENTILE_WINDOW_SAMPLES = 1024;
/** Weights of the newest sample in the short-term and long-term moving averages. */
const SHORT_TERM_WEIGHT = 0.5;
const LONG_TERM_WEIGHT = 0.01;

const MILLISECONDS_BY_UNIT = new Map([
  ["msec", 1],
  ["usec", 1e-3],
  ["nsec", 1e-6],
]);

class Stopwatch {
  readonly #recent: number[] = [];
  #count = 0;
  #maximum = 0;
  #minimum = 0;
  #short = 0;
  #long = 0;

  add(milliseconds: number): void {
    const first = this.#count === 0;
    this.#recent[this.#count % PERCENTILE_WINDOW_SAMPLES] = milliseconds;
    this.#count++;
    this.#maximum = Math.max(this.#maximum, milliseconds);
    this.#minimum = first ? milliseconds : Math.min(this.#minimum, milliseconds);
    this.#short = first
      ? milliseconds
      : milliseconds * SHORT_TERM_WEIGHT + this.#short * (1 - SHORT_TERM_WEIGHT);
    this.#long = first ? milliseconds : milliseconds * LONG_TERM_WEIGHT + this.#long * (1 - LONG_TERM_WEIGHT);
  }

  /** Checks whether any sample has taken at least this long. */
  hasReached(milliseconds: number): boolean {
    return this.#count > 0 && this.#maximum >= milliseconds;
  }

  show(name: string): string {
    const sorted = [...this.#recent].sort((a, b) => a - b);
    const percentile = sorted[Math.max(0, Math.ceil(sorted.length * 0.95) - 1)] ?? 0;
    return (
      `Statistics for '${name}'\n` +
      `  Total samples: ${this.#count}\n` +
      `  Maximum: ${Math.floor(this.#maximum)} msec\n` +
      `  Minimum: ${Math.floor(this.#minimum)} msec\n` +
      `  95th percentile: ${percentile.toFixed(6)} msec\n` +
      `  Short term average: ${this.#short.toFixed(6)} msec\n` +
      `  Long term average: ${this.#long.toFixed(6)} msec\n`
    );
  }
}

export class Stopwatches {
  readonly #all: Map<string, Stopwatch>;
  readonly #disabled = new Set<string>();

  constructor(names: Iterable<string>) {
    this.#all = new Map([...names].map((name) => [name, new Stopwatch()]));
  }

  add(name: string, milliseconds: number): void {
    if (!this.#disabled.has(name)) this.#all.get(name)?.add(milliseconds);
  }

  /** Starts or stops sampling. A disabled stopwatch keeps its statistics. All stopwatches are initially enabled. */
  setEnabled(name: string, isEnabled: boolean): void {
    if (isEnabled) this.#disabled.delete(name);
    else this.#disabled.add(name);
  }

  get names(): string[] {
    return [...this.#all.keys()];
  }

  get commands(): UnixctlCommand[] {
    return [
      {
        name: "stopwatch/show",
        usage: "[ NAME | -t|--threshold N [unit] ]",
        args: [0, 3],
        run: (args) => (args.length > 1 ? this.#showSlow(parseThreshold(args)) : this.#show(args[0])),
      },
      { name: "stopwatch/reset", usage: "[NAME]", args: [0, 1], run: ([name]) => this.#reset(name) },
    ];
  }

  #show(requestedName: string | undefined): string {
    const chosen = [...this.#all].filter(([name]) => requestedName === undefined || name === requestedName);
    if (chosen.length === 0) throw new UnixctlError("No such stopwatch");
    return chosen.map(([name, stopwatch]) => stopwatch.show(name)).join("");
  }

  #showSlow(thresholdMs: number): string {
    return [...this.#all]
      .filter(([, stopwatch]) => stopwatch.hasReached(thresholdMs))
      .map(([name, stopwatch]) => stopwatch.show(name))
      .join("");
  }

  /** Resets one or all stopwatches. As in OVS, an unknown name is not an error. */
  #reset(requestedName: string | undefined): string {
    for (const name of this.#all.keys()) {
      if (requestedName === undefined || name === requestedName) this.#all.set(name, new Stopwatch());
    }
    return "";
  }
}

/** Parses `--threshold N [UNIT]` into milliseconds. The error messages are those of OVS. */
function parseThreshold([option, number = "", unit = "msec"]: readonly string[]): number {
  if (option !== "-t" && option !== "--threshold") throw new UnixctlError(`Unknown option: ${option}`);
  if (!/^\d+$/.test(number)) throw new UnixctlError(`Invalid threshold: ${number}`);
  const factor = MILLISECONDS_BY_UNIT.get(unit);
  if (factor === undefined) throw new UnixctlError(`Unknown units: ${unit} (supported: msec, usec or nsec).`);
  return Number(number) * factor;
}
