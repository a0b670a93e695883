/**
 * Publishes in NB whether the controller's IC-SB connection is restricted, because the IC-SB server does not
 * report the role of a client to other clients. This reconciler has one work item.
 */

import { RBAC_RESTRICTED_OPTION } from "#core/schema/keys/index";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

export const restrictedOptionReconciler: Reconciler = {
  name: "rbac-restricted",
  writes: ["nb"],
  dependsOnLeader: false,
  watches: { nb: { NB_Global: () => ALL_KEYS } },
  keys: () => [""],
  plan(_key, view, plan) {
    const global = view.nb.NB_Global.first();
    if (global === undefined || view.access === undefined) return;
    updateRow(view, plan, "nb", "NB_Global", global, {
      columns: {},
      mapKeys: { options: { [RBAC_RESTRICTED_OPTION.name]: view.hasRbac ? String(view.restricted) : null } },
      why: "rbac-restricted: record the access of the IC-SB connection",
    });
  },
};
