/** Asks the reconcilers why they keep a port out of IC-SB, so that no analysis has to infer the reason. */

import type { RegistrationReason } from "#core/model/diagnostics/reason-codes";
import { isRegistrationReason } from "#core/model/diagnostics/reason-codes";
import type { DecidingRow, Diagnostic, ZoneView } from "#core/model/index";
import { findMarkedTransitSwitch, memoizePerPass } from "#core/model/index";
import { getDryRunView } from "#core/sync/plan/controller-view";
import { Plan, TunnelKeyAllocator } from "#core/sync/plan/index";
import { admitPort } from "./port-admission.ts";
import { transitSwitchPortReconciler } from "./transit-switch-ports.ts";

/** The reason why a port is not registered. With the zone, it identifies the fault that `doctor` reports. */
export interface RegistrationObstacle {
  readonly reason: RegistrationReason;
  readonly decidedBy: DecidingRow;
}

/**
 * Returns the reason why the zone's controller refuses to register a switch port, or removes it from IC-SB. Returns
 * null if the port stays registered, or if nothing but the controller's next update is missing.
 */
export const findRegistrationObstacle = memoizePerPass(
  (zone: ZoneView, name: string): RegistrationObstacle | null => {
    const view = getDryRunView(zone);
    const obstacles: RegistrationObstacle[] = [];
    const collect = ({ reason, subject, decidedBy = subject }: Diagnostic) => {
      if (isRegistrationReason(reason)) obstacles.push({ reason, decidedBy });
    };
    const plan = new Plan({
      warn: collect,
      explain: collect,
      finding: null,
      tunnelKeys: new TunnelKeyAllocator(view),
      columnOf: view.schemas.columnOf,
      owner: view.rowOwner,
    });
    // The writes for an admitted port are not planned, because they need SB columns that `watch` does not read.
    admitPort(view, plan, name);
    transitSwitchPortReconciler.plan(name, view, plan);
    const port = view.nbIndexes.switchPortByName.get(name);
    const binding = view.icSbIndexes.portByName.get(name);
    const staysRegistered =
      binding !== undefined &&
      view.isOwnRow(binding) &&
      binding.transit_switch === (port && findMarkedTransitSwitch(view, port)) &&
      !plan.operations.icSb.some(({ kind }) => kind === "delete");
    return staysRegistered ? null : (obstacles[0] ?? null);
  },
);
