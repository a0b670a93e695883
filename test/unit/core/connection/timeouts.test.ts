import { expect, test } from "vitest";
import { getResponseTimeout, MAX_TIMEOUT_MS, requireValidTimeout } from "#core/connection/timeouts";

test.each([
  [1000, 1000],
  [9000, 5000],
  [30_000, 10_000],
  [MAX_TIMEOUT_MS, 600_000],
])("a timeout of %i ms allows %i ms for a response", (timeout, expected) => {
  expect(getResponseTimeout(timeout)).toBe(expected);
});

test.each([undefined, 1, MAX_TIMEOUT_MS])("the timeout %s is valid", (timeout) => {
  expect(() => requireValidTimeout(timeout)).not.toThrow();
});

test.each([0, 1.5, MAX_TIMEOUT_MS + 1])("the timeout %s is invalid", (timeout) => {
  expect(() => requireValidTimeout(timeout)).toThrow(`invalid timeout ${timeout}: expected 1 to`);
});
