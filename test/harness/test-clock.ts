/** A clock that expires selected waits on an event, and runs all others in real time. */
import type { Clock, TimedWait } from "#core/util/clock";

/**
 * How long a wait stays blocked before it expires. No correct program depends on this time. It exposes a program
 * that ends the wait by mistake, and a test whose fault blocks nothing.
 */
const MIN_BLOCKED_MS = 250;
const POLL_INTERVAL_MS = 25;
/** This wait reads the time only once while it is blocked. */
const WRITER_LOCK_WAIT = "writer lock";

/**
 * Creates a clock on which a wait expires once each of its pending conditions matches one of `patterns`. The matched
 * text is `NAME: CONDITION`. A notice about slow progress appears only if it matches.
 *
 * @example createTestClock([/^gateway gw1: is not responding/]);
 */
export function createTestClock(patterns: readonly RegExp[]): Clock {
  return {
    startWait(wait) {
      const isDue = watchConditions(wait, patterns);
      let hasExpired = false;
      return () => {
        hasExpired ||= isDue();
        return performance.now() + (hasExpired ? wait.timeout : 0);
      };
    },
    startTimer(wait, onTimeout) {
      const isDue = watchConditions(wait, patterns);
      const cancel = () => {
        clearInterval(poll);
        clearTimeout(timer);
      };
      const expire = () => {
        cancel();
        onTimeout();
      };
      const poll = setInterval(() => isDue() && expire(), POLL_INTERVAL_MS).unref();
      const timer = wait.isNotice ? undefined : setTimeout(expire, wait.timeout);
      return cancel;
    },
  };
}

/** Returns a function that checks whether only matching conditions have been pending for long enough. */
function watchConditions({ name, listPending }: TimedWait, patterns: readonly RegExp[]): () => boolean {
  const isExpected = (condition: string) => patterns.some((pattern) => pattern.test(`${name}: ${condition}`));
  let blockedSince: number | null = null;
  return () => {
    if (patterns.length === 0) return false;
    const [pending, now] = [listPending(), performance.now()];
    blockedSince = pending.length > 0 && pending.every(isExpected) ? (blockedSince ?? now) : null;
    return blockedSince !== null && (name === WRITER_LOCK_WAIT || now - blockedSince >= MIN_BLOCKED_MS);
  };
}
