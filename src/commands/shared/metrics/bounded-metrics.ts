/**
 * Metrics that are collected when the server is scraped. The number of time series and the length of labels
 * are limited.
 */
import type { Registry } from "prom-client";
import { Counter, Gauge } from "prom-client";
import { toPrintable } from "#core/util/printable";

/**
 * Maximum number of time series per metric. The limit is needed because any client of the IC databases can
 * create any number of zones and switches.
 */
const MAX_SERIES_PER_METRIC = 1000;

/**
 * Maximum length of a label value, in characters. Labels contain names from the IC databases, which can be
 * arbitrarily long.
 */
const MAX_LABEL_LENGTH = 200;

type Samples<L extends string> = Iterable<readonly [labels: Record<L, string>, value: number]>;

export class BoundedMetrics<Name extends string> {
  readonly #registry: Registry;
  readonly #help: Readonly<Record<Name, string>>;
  /** Number of omitted series, by metric. */
  readonly omittedCounts = new Map<string, number>();

  constructor(registry: Registry, help: Readonly<Record<Name, string>>) {
    this.#registry = registry;
    this.#help = help;
  }

  gauge<L extends string>(name: Name, labelNames: readonly L[], values: () => Samples<L>): void {
    this.#register(Gauge, name, labelNames, values);
  }

  /** Registers a counter whose values are maintained by the caller. */
  counter<L extends string>(name: Name, labelNames: readonly L[], values: () => Samples<L>): void {
    this.#register(Counter, name, labelNames, values);
  }

  #register<L extends string>(
    Metric: typeof Gauge | typeof Counter,
    name: Name,
    labelNames: readonly L[],
    values: () => Samples<L>,
  ): void {
    const metric: Gauge<L> | Counter<L> = new Metric({
      name,
      help: this.#help[name],
      labelNames,
      registers: [this.#registry],
      collect: () => {
        metric.reset();
        // `reset` leaves a metric without labels at zero, but a metric without a sample must be absent.
        metric.remove({});
        for (const [labels, value] of this.#limitSamples(name, values())) metric.inc(labels, value);
      },
    });
  }

  /** Limits a metric to MAX_SERIES_PER_METRIC samples, keeping the samples with the highest values. */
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

/**
 * Returns one sample for each state, with the number of items in that state. For a single item, its state has
 * the value 1 and all others have 0, which OpenMetrics calls a state set.
 */
export function countByState<L extends object, S extends string>(
  labels: L,
  states: readonly S[],
  items: readonly { readonly state: NoInfer<S> }[],
): (readonly [L & { state: S }, number])[] {
  return states.map((state) => [{ ...labels, state }, items.filter((item) => item.state === state).length]);
}
