import { InvalidArgumentError } from "commander";

export function parseSeconds(value: string): number {
  if (!/^[0-9]+(\.[0-9]+)?$/.test(value)) throw new InvalidArgumentError("Expected a number of seconds.");
  return Number(value);
}

/** The longest supported timeout, 24 days. A timer with a delay above 2^31 ms would fire immediately. */
const MAX_TIMEOUT_MS = 24 * 86_400_000;

/**
 * Converts the value of `--timeout` to whole milliseconds. A value of 0 is converted to the longest supported
 * timeout.
 * @example toTimeoutMs(2.01); // 2010
 */
export function toTimeoutMs(seconds: number): number {
  return seconds === 0 ? MAX_TIMEOUT_MS : Math.min(Math.max(1, Math.round(seconds * 1000)), MAX_TIMEOUT_MS);
}
