/** Tests dropped and stalled connections between controllers and servers. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import { ZONES } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { IS_FULL_RUN, scaleRounds } from "../harness/faults/rounds.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

describe("controller connections", () => {
  let testbed: FaultTestbed;
  beforeAll(async () => {
    testbed = await FaultTestbed.open();
  });
  afterAll(() => testbed?.close());

  it("recover from a drop after or within any message", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("connection cut", scaleRounds(6, 500), async (round) => {
      const proxy = testbed.getProxies(testbed.pick(ZONES)).proxies[testbed.pick(DATABASE_NAMES)];
      let left = 1 + Math.floor(testbed.random() * 12);
      const cut =
        round % 2 === 0
          ? proxy.cutAfter(left, testbed.pick(["client", "server"] as const))
          : proxy.cutBefore(() => --left <= 0);
      // An idle connection would never trigger the scheduled disconnect, so also drop the connection after a
      // random delay.
      await Promise.race([cut, testbed.sleepRandom(600).then(() => proxy.cut())]);
    });
  });

  it("recover when all are dropped at once", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("all connections cut", scaleRounds(1, 50), async () => {
      for (const proxies of testbed.zoneProxies.values()) {
        await testbed.sleepRandom(20);
        for (const name of DATABASE_NAMES) proxies.proxies[name].cut();
      }
    });
  });
});

describe("controller connections over TCP", () => {
  let testbed: FaultTestbed;
  beforeAll(async () => {
    testbed = await FaultTestbed.open({ tcp: true });
    await testbed.applyToBoth(async (deployment) => {
      const options = ["map", [["ic_probe_interval", "1000"]]];
      const mutations = [["options", "insert", options]];
      for (const database of ["az1.nb", "az2.nb"] as const)
        await deployment.transact(database, [{ op: "mutate", table: "NB_Global", where: [], mutations }]);
      await deployment.transact("ic.nb", [{ op: "mutate", table: "IC_NB_Global", where: [], mutations }]);
    });
  });
  afterAll(() => testbed?.close());

  it("recover after being half-open", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("half-open TCP", scaleRounds(2, 40), async (round) => {
      const proxy = testbed.getProxies(testbed.pick(ZONES)).proxies[DATABASE_NAMES[round % 4] ?? "nb"];
      const before = proxy.connections;
      proxy.stall();
      // Some stalls last long enough for the inactivity probe to time out, and others do not.
      await testbed.sleepRandom(round % 3 === 0 ? 500 : IS_FULL_RUN ? 6000 : 3000);
      proxy.resume();
      expect(proxy.connections).toBeGreaterThanOrEqual(before);
    });
  });
});
