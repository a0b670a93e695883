import { expect, onTestFinished } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";

/** Matches the operations (RFC 7047, section 5.2) and the method that modify a database. */
const WRITE_PATTERN = /"op":"(insert|update|mutate|delete)"|"method":"convert"/;

/** Records the requests of one program through proxies, so that the writes of other clients do not count. */
export class WriteRecorder {
  readonly #requests = new Map<string, string[]>();

  /** Starts a proxy for a database until the end of the test, and returns the remote for the program. */
  async intercept(target: string): Promise<string> {
    const proxy = await startProxy({ target });
    onTestFinished(() => proxy.stop());
    const requests: string[] = [];
    this.#requests.set(target, requests);
    proxy.onMessage(({ from, text }) => {
      if (from === "client") requests.push(text);
    });
    return proxy.remote;
  }

  /**
   * Asserts that the program has monitored every database through its proxy, and has requested no write.
   *
   * @param allowedKey a map key whose writes are ignored
   */
  expectNoWrites(allowedKey?: string): void {
    for (const [target, requests] of this.#requests) {
      expect(requests, target).toContainEqual(expect.stringContaining('"method":"monitor'));
      expect(
        requests.filter((text) => WRITE_PATTERN.test(text) && !(allowedKey && text.includes(allowedKey))),
        target,
      ).toEqual([]);
    }
  }
}
