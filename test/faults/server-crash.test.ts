/** Tests recovery after database servers are killed, suspended or rolled back. */
import { copyFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, it } from "vitest";
import type { FaultDatabaseId } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { IS_FULL_RUN, scaleRounds } from "../harness/faults/rounds.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

let testbed: FaultTestbed;
beforeAll(async () => {
  testbed = await FaultTestbed.open();
});
afterAll(() => testbed?.close());

describe.each<FaultDatabaseId>(["ic.nb", "ic.sb", "az1.nb", "az1.sb"])("the server of %s", (database) => {
  it("converges after a kill and restart", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`${database} killed`, scaleRounds(1, 25), async () => {
      const server = testbed.deployment.server(database);
      server.kill("SIGKILL");
      await server.ended;
      await testbed.sleepRandom(IS_FULL_RUN ? 3000 : 300);
      await server.start();
      await testbed.deployment.restartNorthd(database);
    });
  });

  it("converges after a suspension", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault(`${database} stopped`, scaleRounds(1, 10), async (round) => {
      const server = testbed.deployment.server(database);
      server.kill("SIGSTOP");
      // In a full run, one of the suspensions lasts a minute.
      if (IS_FULL_RUN && round === 0) await delay(60_000);
      else await testbed.sleepRandom(IS_FULL_RUN ? 5000 : 500);
      server.kill("SIGCONT");
    });
  });

  it("converges after a rollback to an older file", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    const file = testbed.deployment.file(database);
    await testbed.injectFault(`${database} rolled back`, scaleRounds(1, 25), async () => {
      copyFileSync(file, `${file}.backup`);
      await testbed.sleepRandom(300);
      const server = testbed.deployment.server(database);
      server.kill("SIGKILL");
      await server.ended;
      copyFileSync(`${file}.backup`, file);
      await server.start();
      await testbed.deployment.restartNorthd(database);
    });
  });
});
