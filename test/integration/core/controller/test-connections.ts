import { onTestFinished, vi } from "vitest";
import { createConnections } from "#core/sync/controller/connections";
import { Controller } from "#core/sync/controller/controller";
import type { ControllerConfig, ControllerConnectOptions } from "#core/sync/controller/options";
import { ControllerView } from "#core/sync/plan/controller-view";
import type { MonitorCondition } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { waitForReplicas } from "#test/harness/controllers";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

/** Opens the connections of a controller without the controller, and waits for their rows. */
export async function openConnections(
  options: ControllerConnectOptions,
  conditions: readonly MonitorCondition[] = [],
) {
  const connections = createConnections(options, conditions);
  const all = Object.values(connections);
  onTestFinished(async () => void (await Promise.all(all.map(({ client }) => client.close()))));
  for (const { client } of all) client.start();
  await waitUntil(() => all.every(({ replica }) => replica.complete), "the replicas are complete");
  const { nb, sb, icNb, icSb } = connections;
  const view = new ControllerView(
    { nb: nb.source, sb: sb.source, icNb: icNb.source, icSb: icSb.source },
    { leader: true, confirmedNbIcCfg: null, incompleteTables: new Set() },
  );
  /** Completes enough round trips for a lease and a write. */
  const sync = async () => {
    for (let round = 0; round < 4; round++) await Promise.all(all.map(({ client }) => client.sync()));
  };
  return { connections, view, sync };
}

/** Starts a controller that records its states, and closes when the test ends. */
export function startController(
  remotes: ControllerConfig["remotes"],
  options: Partial<ControllerConfig> = {},
) {
  const states: string[] = [];
  const onStateChange = (state: string) => states.push(state);
  const controller = new Controller({ remotes, rules: CONTROLLER_RULES, onStateChange, ...options });
  onTestFinished(() => controller.close());
  controller.start();
  const until = (condition: () => boolean) =>
    controller.waitUntil(condition, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  const settle = async () => {
    await waitForReplicas(controller);
    await until(() => controller.settled);
  };
  return { controller, states, until, settle };
}

/** Fakes the given functions until the test ends. */
export function stopClock(...toFake: ("performance" | "setTimeout" | "clearTimeout")[]): void {
  vi.useFakeTimers({ toFake });
  onTestFinished(() => void vi.useRealTimers());
}
