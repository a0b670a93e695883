/** Event counters and their rates (ovs-appctl(8), "coverage/show"). */
import type { UnixctlCommand } from "./unixctl-server.ts";
import { UnixctlError } from "./unixctl-server.ts";

const SAMPLE_INTERVAL_SECONDS = 5;
const SAMPLES_PER_MINUTE = 60 / SAMPLE_INTERVAL_SECONDS;
const MINUTES_PER_HOUR = 60;

/** Returns the current value of an externally maintained counter. */
export type CoverageCounter = () => number;

export class CoverageCounters {
  readonly #counters: ReadonlyMap<string, CoverageCounter>;
  readonly #timer: NodeJS.Timeout;
  /**
   * Counter samples from the last minute, newest first. The samples from the last hour are in
   * `#minuteSamples`.
   */
  readonly #samples: Map<string, number>[] = [];
  readonly #minuteSamples: Map<string, number>[] = [];
  #count = 0;

  constructor(counters: Readonly<Record<string, CoverageCounter>>) {
    this.#counters = new Map(Object.entries(counters).sort(([a], [b]) => (a < b ? -1 : 1)));
    this.#timer = setInterval(() => this.#sample(), SAMPLE_INTERVAL_SECONDS * 1000);
    this.#timer.unref();
    this.#sample();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  get commands(): UnixctlCommand[] {
    return [
      { name: "coverage/show", usage: "", args: [0, 0], run: () => this.#show() },
      {
        name: "coverage/read-counter",
        usage: "COUNTER",
        args: [1, 1],
        run: ([name = ""]) => {
          const counter = this.#counters.get(name);
          if (counter === undefined) throw new UnixctlError("No such counter");
          return `${counter()}`;
        },
      },
    ];
  }

  #sample(): void {
    const values = new Map([...this.#counters].map(([name, counter]) => [name, counter()]));
    this.#samples.unshift(values);
    this.#samples.length = Math.min(this.#samples.length, SAMPLES_PER_MINUTE + 1);
    const startsMinute = this.#count % SAMPLES_PER_MINUTE === 0;
    this.#count++;
    if (!startsMinute) return;
    this.#minuteSamples.unshift(values);
    this.#minuteSamples.length = Math.min(this.#minuteSamples.length, MINUTES_PER_HOUR + 1);
  }

  #show(): string {
    const hit = [...this.#counters].filter(([, counter]) => counter() > 0);
    const lines = hit.map(([name, counter]) => {
      const increase = (samples: readonly Map<string, number>[], back: number) =>
        counter() - (samples[Math.min(back, samples.length) - 1]?.get(name) ?? 0);
      return [
        name.padEnd(24),
        `${(increase(this.#samples, 2) / SAMPLE_INTERVAL_SECONDS).toFixed(1).padStart(5)}/sec`,
        `${(increase(this.#samples, SAMPLES_PER_MINUTE + 1) / 60).toFixed(3).padStart(9)}/sec`,
        `${(increase(this.#minuteSamples, MINUTES_PER_HOUR + 1) / 3600).toFixed(4).padStart(13)}/sec`,
        `  total: ${counter()}\n`,
      ].join(" ");
    });
    const hash = hashFnv1a(hit.map(([name]) => name).join())
      .toString(16)
      .padStart(8, "0");
    const head = `Event coverage, avg rate over last: ${SAMPLE_INTERVAL_SECONDS} seconds, last minute, last hour,  hash=${hash}:\n`;
    return `${head}${lines.join("")}${this.#counters.size - hit.length} events never hit\n`;
  }
}

/** Computes the 32-bit FNV-1a hash that identifies a set of counters. */
function hashFnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(text)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  return hash;
}
