/** Measures the latency and the CPU time of database changes. */
import type { OvsdbClient, Where } from "ovsdb-client-ts";
import type { Dataset } from "./dataset.ts";
import { RowCounter } from "./row-counter.ts";
import type { BenchSession } from "./session.ts";

/** The idle time that ends a change. A longer one would add the CPU time of unrelated timers to each change. */
const CHANGE_IDLE_WINDOW_MS = 50;

/** Returns how often a change is repeated. Large datasets get fewer repetitions, because OVN takes seconds for each. */
export const getRepeatCount = ({ routes }: Dataset) => (routes > 20_000 ? 5 : 10);

/** Makes a change, and returns the time from the commit request until the change takes effect. */
export async function timeChange(
  session: BenchSession,
  change: () => Promise<unknown>,
  effect: () => Promise<number>,
): Promise<number> {
  const reached = effect();
  // Avoid an unhandled rejection. The error is thrown when the promise is awaited below.
  reached.catch(() => {});
  const begin = performance.now();
  await change();
  const value = (await Promise.race([reached, session.running.ended])) - begin;
  await session.waitUntilIdle(CHANGE_IDLE_WINDOW_MS);
  return value;
}

/** Makes `count` changes, and records the mean CPU time of the controller and of the servers for one of them. */
async function measureCpu(
  session: BenchSession,
  metric: string,
  count: number,
  once: (n: number) => Promise<void>,
): Promise<void> {
  const [controller, servers] = [session.running.cpu, session.readServerCpu()];
  for (let n = 0; n < count; n++) await once(n);
  session.sample(`${metric}, CPU`, (session.running.cpu - controller) / count);
  session.sample(`${metric}, server CPU`, (session.readServerCpu() - servers) / count);
}

/** Measures the latency and CPU time of one change. */
export function measureOnce(
  session: BenchSession,
  metric: string,
  change: () => Promise<unknown>,
  effect: () => Promise<number>,
): Promise<void> {
  return measureRepeatedly(session, metric, () => timeChange(session, change, effect), 1);
}

/** Measures the latency and CPU time of repeated changes. `once` makes the n-th change, and returns its latency. */
export function measureRepeatedly(
  session: BenchSession,
  metric: string,
  once: (n: number) => Promise<number>,
  count = getRepeatCount(session.dataset),
): Promise<void> {
  return measureCpu(session, metric, count, async (n) => session.sample(metric, await once(n)));
}

/** Measures the CPU time of repeated changes after which a controller has nothing to write. */
export function measureUnrelated(
  session: BenchSession,
  metric: string,
  change: (n: number) => Promise<unknown>,
): Promise<void> {
  return measureCpu(session, metric, getRepeatCount(session.dataset), async (n) => {
    await change(n);
    await session.waitUntilIdle(CHANGE_IDLE_WINDOW_MS);
  });
}

/** Counts rows only while `use` runs, so that the counter does not load the server in other steps. */
export async function withRowCounter(
  client: OvsdbClient,
  table: string,
  where: Where,
  use: (counter: RowCounter) => Promise<void>,
): Promise<void> {
  const counter = await new RowCounter(client, table, where).ready();
  try {
    await use(counter);
  } finally {
    counter.close();
  }
}
