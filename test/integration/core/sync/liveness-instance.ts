/** Controller instances whose periodic checks a test triggers. The test must fake `setInterval`. */
import { Session } from "ovsdb-client-ts/internal";
import { vi } from "vitest";
import type { ChallengeLocks } from "#core/model/liveness/liveness-protocol";
import {
  getIcSbChallengeLocks,
  readControllerStatus,
  SB_CHALLENGE_LOCKS,
} from "#core/model/liveness/liveness-protocol";
import type { DatabaseName } from "#core/model/tables/databases";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/tables/databases";
import type { ControllerConfig } from "#core/sync/controller/options";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { getSandboxRemotes, getZoneRemotes } from "#test/harness/databases/names";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController, startTestSandbox } from "#test/harness/zones/zones";

export const deadline = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

export const startZone = (options: SandboxOptions = {}) =>
  startTestSandbox({ azs: ["az1"], northd: false, ...options });

export const getRemotes = (sandbox: Sandbox) =>
  getZoneRemotes("az1", (database) => getSandboxRemotes(sandbox).get(database) ?? "");

/** Starts an instance of az1, and waits until it has loaded NB and SB. */
export async function startInstance(sandbox: Sandbox, options: Partial<ControllerConfig> = {}) {
  const controller = createTestController(sandbox, "az1", options);
  const { connections } = controller;
  const stalled = new Set<DatabaseName>();
  const history: (string | null)[] = [];
  const readStatus = () => readControllerStatus(controller.view.nb.NB_Global.first());
  connections.nb.replica.subscribe(() => {
    const { problem } = readStatus();
    if (problem !== (history.at(-1) ?? null)) history.push(problem);
  });
  /** Completes enough round trips on the working connections for a response or a write. */
  const sync = async () => {
    const working = DATABASE_NAMES.filter((name) => !stalled.has(name) && connections[name].client.connected);
    for (let round = 0; round < 5; round++)
      await Promise.allSettled(working.map((name) => connections[name].client.sync()));
  };
  controller.start();
  await controller.waitUntil(
    () => connections.nb.replica.complete && connections.sb.replica.complete,
    deadline(),
  );
  return {
    controller,
    stalled,
    /** Each value that the published reason has had. */
    history,
    readStatus,
    sync,
    waitUntilSettled: () => controller.waitUntil(() => controller.settled, deadline()),
    async runChecks(seconds: number) {
      for (let second = 0; second < seconds; second++) {
        vi.advanceTimersByTime(1000);
        await sync();
      }
    },
    /** Sends one challenge, and returns whether it was answered within the given number of checks. */
    async responds(database: "sb" | "icSb", checks = 0) {
      const locks: ChallengeLocks = database === "sb" ? SB_CHALLENGE_LOCKS : getIcSbChallengeLocks("az1");
      await sync();
      const session = new Session({
        remotes: getRemotes(sandbox)[database],
        database: SCHEMAS[database].name,
      });
      session.start();
      const [request, response] = [session.lock(locks.request), session.lock(locks.responses[0] ?? "")];
      await response.acquire({ signal: deadline() });
      let responded = false;
      response.onChange(() => {
        responded = true;
      });
      await request.steal();
      await request.release();
      await sync();
      await this.runChecks(checks);
      await session.request("echo", []);
      const result = responded;
      await session.close();
      return result;
    },
  };
}
