// Times that people type, and what timers take.

import { InvalidArgumentError } from "commander";

export function parseSeconds(value: string): number {
  if (!/^[0-9]+(\.[0-9]+)?$/.test(value)) throw new InvalidArgumentError("It must be a number of seconds.");
  return Number(value);
}

/** 24 days. A timer of more than 2^31 milliseconds goes off at once. */
const MAX_TIMEOUT_MS = 24 * 86_400_000;

/**
 * A `--timeout` in whole milliseconds, as every timer takes them. 0 is as long as one can wait.
 *
 * @example toTimeoutMs(2.01); // 2010
 */
export function toTimeoutMs(seconds: number): number {
  return seconds === 0 ? MAX_TIMEOUT_MS : Math.min(Math.max(1, Math.round(seconds * 1000)), MAX_TIMEOUT_MS);
}
