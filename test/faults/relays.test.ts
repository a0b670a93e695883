/** Fault tests for zones whose controllers read the IC databases from relays. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { InProcessInstance } from "../harness/faults/controller-instances.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { scaleRounds } from "../harness/faults/rounds.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

let testbed: FaultTestbed;
beforeAll(async () => {
  testbed = await FaultTestbed.open({ relays: true });
});
afterAll(() => testbed?.close());

describe("with relays", () => {
  it("converges without a fault", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("relays, no fault", scaleRounds(1, 25), async () => testbed.sleepRandom(500));
    for (const instance of testbed.instances.values()) {
      if (!(instance instanceof InProcessInstance))
        throw new Error("relays require an in-process controller");
      const { icNb, icSb } = instance.controller.connections;
      expect([icNb.client.replicationSource?.remote, icSb.client.replicationSource?.remote]).toEqual(
        testbed.relays.map(({ remote }) => remote),
      );
    }
  });

  it("converges after a relay is killed and restarted", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("relay killed", scaleRounds(3, 25), async (round) => {
      const relay = testbed.relays[round % testbed.relays.length];
      await relay?.kill("SIGKILL");
      await testbed.sleepRandom(500);
      await relay?.restart();
    });
  });

  it("converges after a relay is suspended", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    await testbed.injectFault("relay stopped", scaleRounds(2, 25), async (round) => {
      const relay = testbed.relays[round % testbed.relays.length];
      await relay?.kill("SIGSTOP");
      await testbed.sleepRandom(2000);
      await relay?.kill("SIGCONT");
    });
  });

  it("converges after the relays' source is killed and restarted", {
    timeout: SLOW_TEST_TIMEOUT_MS,
  }, async () => {
    await testbed.injectFault("source killed", scaleRounds(2, 25), async (round) => {
      const server = testbed.deployment.server(round % 2 === 0 ? "ic.sb" : "ic.nb");
      server.kill("SIGKILL");
      await server.ended;
      await testbed.sleepRandom(500);
      await server.start();
    });
  });

  it("the standby takes over when the active instance is killed", {
    timeout: SLOW_TEST_TIMEOUT_MS,
  }, async () => {
    await testbed.injectFault("instance ended", scaleRounds(1, 25), async () => {
      await testbed.instances.get("az1")?.stop();
      testbed.start("az1");
    });
  });
});
