import type { EchoExchange, EchoPath } from "./echo-session.ts";
import { ECHO_REQUEST_BYTES } from "./echo-session.ts";

/** The largest IP packet that is tested, in bytes. */
export const MAX_TESTED_MTU = 9216;

/** With 20 sizes per exchange, three exchanges cover all sizes. */
const SIZES_PER_EXCHANGE = 20;
const CONFIRMATION_REQUESTS = 3;

/**
 * Finds the largest IP packet that gets a reply on each path. Each path must already be known to carry echo
 * requests of ordinary size. A path is omitted from the result if its replies were inconsistent, for example
 * because of random packet loss.
 */
export async function measurePathMtus(
  paths: readonly EchoPath[],
  exchange: EchoExchange,
): Promise<Map<EchoPath, number>> {
  const ranges = new Map(
    paths.map((path) => [path, { passes: ECHO_REQUEST_BYTES, fails: MAX_TESTED_MTU + 1 }]),
  );
  for (;;) {
    const open = [...ranges].filter(([, { passes, fails }]) => fails - passes > 1);
    if (open.length === 0) break;
    const sizes = new Map(open.map(([path, { passes, fails }]) => [path, listSizesBetween(passes, fails)]));
    const replies = await exchange(sizes);
    for (const [path, { passes, fails }] of open) {
      // Only packets up to the size limit get a reply, so the number of replies indicates where the limit is.
      const [count, sent = []] = [replies.get(path), sizes.get(path)];
      if (count === undefined) ranges.delete(path);
      else ranges.set(path, { passes: sent[count - 1] ?? passes, fails: sent[count] ?? fails });
    }
  }
  if (ranges.size === 0) return new Map();
  // Random packet loss makes the result too small. In that case, the next size above the result also gets
  // replies.
  const repeat = (size: number) =>
    new Array<number>(size > MAX_TESTED_MTU ? 0 : CONFIRMATION_REQUESTS).fill(size);
  const replies = await exchange(
    new Map([...ranges].map(([path, { passes, fails }]) => [path, [...repeat(passes), ...repeat(fails)]])),
  );
  const confirmed = [...ranges].filter(([path]) => replies.get(path) === CONFIRMATION_REQUESTS);
  return new Map(confirmed.map(([path, { passes }]) => [path, passes]));
}

/** Returns evenly spaced sizes in ascending order, excluding both bounds. */
function listSizesBetween(low: number, high: number): number[] {
  const step = Math.ceil((high - low) / (SIZES_PER_EXCHANGE + 1));
  return Array.from({ length: SIZES_PER_EXCHANGE }, (_, i) => low + (i + 1) * step).filter(
    (size) => size < high,
  );
}
