/**
 * Implements `ovn-ic-nbctl --wait=sb`. Each zone acknowledges `nb_ic_cfg` after it has applied all earlier
 * changes. When every zone has acknowledged the value, it is copied to `sb_ic_cfg`. This reconciler has one
 * work item, which runs after all other work items.
 */

import { SEQUENCE_NUMBERS_FEATURE } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

export const sequenceNumberReconciler: Reconciler = {
  name: "sequence-numbers",
  features: [SEQUENCE_NUMBERS_FEATURE],
  writes: ["icNb", "icSb"],
  dependsOnLeader: false,
  runsLast: true,
  watches: {
    icNb: { IC_NB_Global: () => ALL_KEYS },
    icSb: { IC_SB_Global: () => ALL_KEYS, Availability_Zone: () => ALL_KEYS },
  },
  keys: () => [""],
  plan(_key, view, plan) {
    if (view.zone === null || !view.supports(SEQUENCE_NUMBERS_FEATURE)) return;
    const icNbGlobal = view.icNb.IC_NB_Global.first();
    const icSbGlobal = view.icSb.IC_SB_Global.first();
    const zone = view.icSb.Availability_Zone.get(view.zone);
    const missing = { why: "sequence-numbers: the global row is missing" };
    if (icNbGlobal === undefined && !view.restricted) plan.insert("icNb", "IC_NB_Global", {}, missing);
    if (icSbGlobal === undefined && !view.restricted) plan.insert("icSb", "IC_SB_Global", {}, missing);
    if (icNbGlobal === undefined || icSbGlobal === undefined || zone === undefined) return;

    const wanted = icNbGlobal.nb_ic_cfg;
    if (view.confirmedNbIcCfg !== wanted) return;
    const why = `sequence-numbers: IC_NB_Global.nb_ic_cfg is ${wanted}`;
    // A zone that joined after all other zones had acknowledged the requested value does not need to
    // acknowledge that value. A zone must reset its `nb_ic_cfg` if it is higher than the requested value.
    if (zone.nb_ic_cfg !== wanted && (icSbGlobal.nb_ic_cfg !== wanted || zone.nb_ic_cfg > wanted)) {
      updateRow(view, plan, "icSb", "Availability_Zone", zone, { columns: { nb_ic_cfg: wanted }, why });
      return;
    }
    const agreed =
      icSbGlobal.nb_ic_cfg === wanted ||
      [...view.icSb.Availability_Zone].every((registered) => registered.nb_ic_cfg === wanted);
    if (!agreed) return;
    updateRow(view, plan, "icSb", "IC_SB_Global", icSbGlobal, { columns: { nb_ic_cfg: wanted }, why });
    updateRow(view, plan, "icNb", "IC_NB_Global", icNbGlobal, { columns: { sb_ic_cfg: wanted }, why });
  },
};
