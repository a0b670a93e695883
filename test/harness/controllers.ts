/** Helpers for in-process controllers. */

import { DATABASE_NAMES } from "#core/model/tables/databases";
import type { Controller } from "#core/sync/controller/controller";
import { planFullPass } from "#core/sync/plan/full-pass";
import type { PlannedTransaction } from "#core/sync/plan/work-item";
import { RECONCILERS } from "#core/sync/reconcilers/registry";
import { waitUntil, withDeadline } from "./wait.ts";

export function describePlan(plan: readonly PlannedTransaction[]): string[] {
  return plan.flatMap(({ database, parts }) =>
    parts.flatMap(({ operations }) =>
      operations.map((operation) => `${database} ${operation.kind} ${operation.table}: ${operation.why}`),
    ),
  );
}

/** Returns the writes that a full reconciliation would plan. */
export function listPendingWrites(
  controller: Controller,
  options: Parameters<typeof planFullPass>[2] = {},
): string[] {
  return describePlan(planFullPass(controller.view, RECONCILERS, options));
}

/**
 * Waits until an active controller has written every switch port that it may write for the current IC-SB. Unlike
 * `Controller.settled`, this does not need a response from IC-NB.
 */
export async function waitForPortWrites(controller: Controller): Promise<void> {
  await withDeadline(controller.connections.icSb.client.sync(), "icSb replies to the controller");
  const hasWrites = () =>
    listPendingWrites(controller).some((write) => write.includes("Logical_Switch_Port:"));
  await waitUntil(() => controller.state === "active" && !hasWrites(), "the switch ports are written");
}

/**
 * Waits until the controller's replicas contain all earlier commits. An `echo` request is sufficient, because
 * a server sends all pending updates before it replies.
 */
export async function waitForReplicas(controller: Controller): Promise<void> {
  await Promise.all(
    DATABASE_NAMES.map((name) =>
      withDeadline(
        controller.connections[name].client.session.request("echo", [], { wait: true }),
        `${name} replies to the controller`,
      ),
    ),
  );
}
