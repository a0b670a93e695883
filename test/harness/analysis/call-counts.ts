/** Measures work for tests of scaling. */
import { Session } from "node:inspector/promises";

/** Counts the calls of each function, including callbacks. Unlike a duration, the counts do not depend on the load. */
export async function countCalls(work: () => unknown): Promise<Map<string, number>> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true });
    await work();
    const { result } = await session.post("Profiler.takePreciseCoverage");
    return new Map(
      result.flatMap(({ url, functions }) =>
        functions.map(
          ({ functionName, ranges: [whole] }) =>
            [`${url}@${whole?.startOffset} ${functionName}`, whole?.count ?? 0] as const,
        ),
      ),
    );
  } finally {
    session.disconnect();
  }
}
