// A wait ends once, whoever ends it, and leaves no listener and no timer behind.

import { TimeoutError } from "ovsdb-client-ts";
import { expect, onTestFinished, test, vi } from "vitest";
import { waitFor } from "../../src/support/wait.ts";

/** Something to wait for, with what becomes of its listeners. */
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

test("what is told first counts", async () => {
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

test("what is told before listening has begun is heard, and listening ends all the same", async () => {
  const stopped = vi.fn();
  const listen = (resolve: (value: string) => void) => {
    resolve("at once");
    return stopped;
  };
  expect(await waitFor({}, { listen })).toBe("at once");
  expect(stopped).toHaveBeenCalledTimes(1);
});

test("an error that is told is thrown", async () => {
  const source = new FakeEventSource();
  const wait = waitFor<string>({}, source);
  source.reject(new Error("no"));
  await expect(wait).rejects.toThrow("no");
  expect(source.stopped).toHaveBeenCalledTimes(1);
});

test("a signal ends the wait with its reason, before the promise settles", async () => {
  const source = new FakeEventSource();
  const abort = new AbortController();
  const wait = waitFor<string>({ signal: abort.signal }, source);
  const reason = new Error("enough");
  abort.abort(reason);
  expect(source.stopped).toHaveBeenCalledTimes(1);
  await expect(wait).rejects.toBe(reason);
});

test("with a signal that is aborted already nothing begins", async () => {
  const listen = vi.fn();
  await expect(waitFor({ signal: AbortSignal.abort("before") }, { listen })).rejects.toBe("before");
  expect(listen).not.toHaveBeenCalled();
});

test("the time is up", async () => {
  const source = new FakeEventSource();
  const late = (milliseconds: number) => `nothing within ${milliseconds} ms`;
  const wait = waitFor<string>({ timeout: 0.5 }, { listen: source.listen, timeoutMessage: late });
  await expect(wait).rejects.toThrow(new TimeoutError("nothing within 1 ms"));
  expect(source.stopped).toHaveBeenCalledTimes(1);
});

test("a timeout that is longer than a timer can be ends neither at once nor early", async () => {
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
