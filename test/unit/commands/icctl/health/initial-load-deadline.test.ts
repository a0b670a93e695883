import { expect, test } from "vitest";
import { InitialLoad } from "#commands/icctl/health/initial-load";
import type { ReplicatedDatabase } from "#deployment/reader/index";

test("after the timeout, the first analysis does not wait for a database that is still sending", async () => {
  const stop = new AbortController();
  const sending = {
    isConfigured: true,
    isLoaded: false,
    lastError: null,
    /** Only a poll reads the progress. */
    get progress() {
      stop.abort();
      return 1;
    },
  };
  const load = new InitialLoad([sending as unknown as ReplicatedDatabase], 0);
  expect(await load.waitUntilSilent(stop.signal)).toHaveLength(1);
  expect(stop.signal.aborted).toBe(false);
});
