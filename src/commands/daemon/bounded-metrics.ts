/** Metrics whose values are found when somebody asks, so many of them and so long as a reader can bear. */
import type { Registry } from "prom-client";
import { Counter, Gauge } from "prom-client";
import { toPrintable } from "#core/util/printable";

/**
 * Series of one metric: how many zones and switches there are is up to all who may write to the global
 * databases.
 */
const MAX_SERIES_PER_METRIC = 1000;

/** Characters of a label: so is how they are called. */
const MAX_LABEL_LENGTH = 200;

type Samples<L extends string> = Iterable<readonly [labels: Record<L, string>, value: number]>;

export class BoundedMetrics<Name extends string> {
  readonly #registry: Registry;
  readonly #help: Readonly<Record<Name, string>>;
  /** By metric, how many series are not shown. */
  readonly omittedCounts = new Map<string, number>();

  constructor(registry: Registry, help: Readonly<Record<Name, string>>) {
    this.#registry = registry;
    this.#help = help;
  }

  gauge<L extends string>(name: Name, labelNames: readonly L[], values: () => Samples<L>): void {
    const metric: Gauge<L> = new Gauge({
      name,
      help: this.#help[name],
      labelNames,
      registers: [this.#registry],
      collect: () => {
        metric.reset();
        for (const [labels, value] of this.#limitSamples(name, values())) metric.inc(labels, value);
      },
    });
  }

  /** A counter that is kept elsewhere. */
  counter<L extends string>(name: Name, labelNames: readonly L[], values: () => Samples<L>): void {
    const metric: Counter<L> = new Counter({
      name,
      help: this.#help[name],
      labelNames,
      registers: [this.#registry],
      collect: () => {
        metric.reset();
        for (const [labels, value] of this.#limitSamples(name, values())) metric.inc(labels, value);
      },
    });
  }

  /** Those of the greatest values, if there are too many. */
  #limitSamples<L extends string>(name: Name, values: Samples<L>): Samples<L> {
    const all = [...values];
    if (all.length > MAX_SERIES_PER_METRIC) all.sort(([, a], [, b]) => b - a);
    this.omittedCounts.set(name, Math.max(0, all.length - MAX_SERIES_PER_METRIC));
    return all
      .slice(0, MAX_SERIES_PER_METRIC)
      .map(([labels, value]) => [truncateLabels(labels), value] as const);
  }
}

function truncateLabels<L extends string>(labels: Record<L, string>): Record<L, string> {
  const short = Object.entries<string>(labels).map(([name, text]) => [
    name,
    toPrintable(text, MAX_LABEL_LENGTH),
  ]);
  return { ...labels, ...Object.fromEntries(short) };
}
