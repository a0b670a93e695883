import type { ControllerView } from "./controller-view.ts";
import { Plan } from "./plan.ts";
import { TunnelKeyAllocator } from "./tunnel-keys.ts";
import type { WorkItem } from "./work-item.ts";

/** Plans a work item and discards its diagnostics, which the scheduler reports when it plans the same rows. */
export function planSilently(view: ControllerView, { reconciler, key }: WorkItem): Plan {
  const plan = new Plan({
    warn: () => {},
    explain: null,
    finding: null,
    tunnelKeys: new TunnelKeyAllocator(view),
    columnOf: view.schemas.columnOf,
    owner: view.rowOwner,
  });
  reconciler.plan(key, view, plan);
  return plan;
}
