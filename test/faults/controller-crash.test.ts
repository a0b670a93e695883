import { afterAll, beforeAll, it } from "vitest";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import { DaemonInstance } from "../harness/faults/daemon-instance.ts";
import { ZONES } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { scaleRounds } from "../harness/faults/rounds.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

let testbed: FaultTestbed;
beforeAll(async () => {
  testbed = await FaultTestbed.open({ daemons: true });
});
afterAll(() => testbed?.close());

it("converges after the controller is killed at any message and restarted", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  await testbed.injectFault("controller killed", scaleRounds(4, 500), async () => {
    const zone = testbed.pick(ZONES);
    const { proxies } = testbed.getProxies(zone);
    const victim = testbed.instances.get(zone);
    if (!(victim instanceof DaemonInstance)) throw new Error("expected a daemon instance");
    let left = Math.floor(testbed.random() * 40);
    const kill = () => void victim.kill();
    for (const name of DATABASE_NAMES)
      void proxies[name].cutWhen(() => {
        if (--left === 0) kill();
        return left <= 0;
      });
    await Promise.race([victim.exited, testbed.sleepRandom(500)]);
    await victim.kill();
    const next = testbed.start(zone);
    // In some rounds, kill the new controller process before it becomes active.
    if (testbed.random() < 0.3) await Promise.race([next.active, testbed.sleepRandom(300)]);
    else await next.active;
  });
});
