/** What is asked of our controllers, wherever they run in this process. */

import type { Controller } from "#core/controller/controller";
import { DATABASE_NAMES } from "#core/model/databases";
import { planFullPass } from "#core/reconcile/full-pass";
import type { PlannedTransaction } from "#core/reconcile/work-item";
import { RECONCILERS } from "#core/reconcilers/registry";

export function describePlan(plan: readonly PlannedTransaction[]): string[] {
  return plan.flatMap(({ database, parts }) =>
    parts.flatMap(({ operations }) =>
      operations.map((one) => `${database} ${one.kind} ${one.table}: ${one.why}`),
    ),
  );
}

/** What a full pass, from scratch, would write. */
export function listPendingWrites(
  controller: Controller,
  options: Parameters<typeof planFullPass>[2] = {},
): string[] {
  return describePlan(planFullPass(controller.view, RECONCILERS, options));
}

/**
 * Waits until it knows all that was committed before: what a server committed before it answers an `echo` has
 * been told before that.
 */
export async function waitForReplicas(controller: Controller): Promise<void> {
  await Promise.all(
    DATABASE_NAMES.map((name) =>
      controller.connections[name].client.session.request("echo", [], { wait: true }),
    ),
  );
}
