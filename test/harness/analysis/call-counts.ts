/** Measures work for tests of scaling. */
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";

/** The number of calls, keyed by `URL@OFFSET NAME`. */
type CallCounts = Map<string, number>;

/** Counts the calls of each function, including callbacks. Unlike a duration, the counts do not depend on the load. */
export async function countCalls(work: () => unknown): Promise<CallCounts> {
  const [counts = new Map()] = await countEach([work]);
  return counts;
}

/**
 * Counts the calls of `work` for two inputs. This is faster than two calls of `countCalls`, because V8 visits the whole
 * heap whenever it starts or stops counting.
 */
export async function countCallsForBoth<T>(
  inputs: readonly [T, T],
  work: (input: T) => unknown,
): Promise<[CallCounts, CallCounts]> {
  const [first = new Map(), second = new Map()] = await countEach(inputs.map((input) => () => work(input)));
  return [first, second];
}

/** Sums the calls of all functions with the given name. */
export function sumCallsOf(name: string, calls: CallCounts): number {
  return [...calls].reduce((sum, [key, count]) => sum + (key.endsWith(` ${name}`) ? count : 0), 0);
}

async function countEach(tasks: readonly (() => unknown)[]): Promise<CallCounts[]> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true });
    const coverages = [];
    for (const task of tasks) {
      await task();
      // This request also resets the counts.
      coverages.push(await session.post("Profiler.takePreciseCoverage"));
    }
    // A conversion inside the loop would add its own calls to the counts of the next task.
    return coverages.map(toCallCounts);
  } finally {
    session.disconnect();
  }
}

function toCallCounts({ result }: Profiler.TakePreciseCoverageReturnType): CallCounts {
  return new Map(
    result.flatMap(({ url, functions }) =>
      functions.map(
        ({ functionName, ranges: [whole] }) =>
          [`${url}@${whole?.startOffset} ${functionName}`, whole?.count ?? 0] as const,
      ),
    ),
  );
}
