import type { ZoneView } from "#core/model/index";
import { Plan } from "./plan.ts";
import { TunnelKeyAllocator } from "./tunnel-keys.ts";
import type { WorkItem } from "./work-item.ts";

/** Plans a work item and discards its diagnostics, which the scheduler reports when it plans the same rows. */
export function planSilently(view: ZoneView, { reconciler, key }: WorkItem): Plan {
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
