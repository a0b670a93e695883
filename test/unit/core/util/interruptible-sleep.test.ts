import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { REAL_CLOCK } from "#core/util/clock";
import { interruptibleSleep } from "#core/util/interruptible-sleep";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each(["timeout", "abort", "wake"] as const)("a sleep that ends by %s leaves no timer", async (cause) => {
  const controller = new AbortController();
  const triggers = {
    timeout: () => vi.advanceTimersByTime(1000),
    abort: () => controller.abort(),
    wake: () => {},
  };
  const sleep = interruptibleSleep(1000, controller.signal, (end) => {
    triggers.wake = end;
  });
  expect(vi.getTimerCount()).toBe(1);
  triggers[cause]();
  expect(vi.getTimerCount()).toBe(0);
  await sleep;
});

test("a sleep with an aborted signal starts no timer", async () => {
  const sleep = interruptibleSleep(1000, AbortSignal.abort());
  expect(vi.getTimerCount()).toBe(0);
  await sleep;
});

test("a timer of the real clock fires unless it is cancelled", () => {
  const fired: string[] = [];
  const start = (name: string) =>
    REAL_CLOCK.startTimer({ name, timeout: 1000, listPending: () => [] }, () => fired.push(name));
  start("kept");
  start("cancelled")();
  vi.advanceTimersByTime(1000);
  expect(fired).toEqual(["kept"]);
});
