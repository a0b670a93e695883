import { InvalidArgumentError } from "commander";
import { MAX_TIMEOUT_MS } from "#core/connection/timeouts";

export function parseSeconds(value: string): number {
  if (!/^[0-9]+(\.[0-9]+)?$/.test(value)) throw new InvalidArgumentError("Expected a number of seconds.");
  return Number(value);
}

/**
 * Converts the value of `--timeout` to whole milliseconds. A value of 0 is converted to the longest supported
 * timeout.
 * @example toTimeoutMs(2.01); // 2010
 */
export function toTimeoutMs(seconds: number): number {
  return seconds === 0 ? MAX_TIMEOUT_MS : Math.min(Math.max(1, Math.round(seconds * 1000)), MAX_TIMEOUT_MS);
}
