// Tests that each wait operation settles its promise exactly once and leaks no listeners or timers.

import { TimeoutError } from "ovsdb-client-ts";
import { expect, onTestFinished, test, vi } from "vitest";
import { waitFor } from "../../src/support/wait.ts";

/** An event source that tracks its listeners. */
class FakeEventSource {
  readonly stopped = vi.fn();
  resolve: (value: string) => void = () => undefined;
  reject: (error: unknown) => void = () => undefined;

  readonly listen = (resolve: (value: string) => void, reject: (error: unknown) => void) => {
    this.resolve = resolve;
    this.reject = reject;
    return this.stopped;
  };
}

test("the first result wins", async () => {
  const source = new FakeEventSource();
  const wait = waitFor<string>({ signal: new AbortController().signal, timeout: 60_000 }, source);
  expect(source.stopped).not.toHaveBeenCalled();
  source.resolve("first");
  expect(source.stopped).toHaveBeenCalledTimes(1);
  source.resolve("second");
  source.reject(new Error("third"));
  expect(await wait).toBe("first");
  expect(source.stopped).toHaveBeenCalledTimes(1);
});

test("a synchronous result resolves the wait and still unsubscribes", async () => {
  const stopped = vi.fn();
  const listen = (resolve: (value: string) => void) => {
    resolve("at once");
    return stopped;
  };
  expect(await waitFor({}, { listen })).toBe("at once");
  expect(stopped).toHaveBeenCalledTimes(1);
});

test("rejects with the source's error", async () => {
  const source = new FakeEventSource();
  const wait = waitFor<string>({}, source);
  source.reject(new Error("no"));
  await expect(wait).rejects.toThrow("no");
  expect(source.stopped).toHaveBeenCalledTimes(1);
});

test("an abort unsubscribes and then rejects with the signal's reason", async () => {
  const source = new FakeEventSource();
  const abort = new AbortController();
  const wait = waitFor<string>({ signal: abort.signal }, source);
  const reason = new Error("enough");
  abort.abort(reason);
  expect(source.stopped).toHaveBeenCalledTimes(1);
  await expect(wait).rejects.toBe(reason);
});

test("does not subscribe if the signal is already aborted", async () => {
  const listen = vi.fn();
  await expect(waitFor({ signal: AbortSignal.abort("before") }, { listen })).rejects.toBe("before");
  expect(listen).not.toHaveBeenCalled();
});

test("rejects with TimeoutError after the timeout", async () => {
  const source = new FakeEventSource();
  const late = (duration: string) => `nothing within ${duration}`;
  const wait = waitFor<string>({ timeout: 0.5 }, { listen: source.listen, timeoutMessage: late });
  await expect(wait).rejects.toThrow(new TimeoutError("nothing within 1 ms"));
  expect(source.stopped).toHaveBeenCalledTimes(1);
});

test("a timeout beyond the setTimeout limit does not fire early", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const year = 365 * 86_400_000;
  const source = new FakeEventSource();
  const wait = waitFor({ timeout: year }, source);
  vi.advanceTimersByTime(year - 1);
  expect(source.stopped).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  await expect(wait).rejects.toThrow(TimeoutError);
});
