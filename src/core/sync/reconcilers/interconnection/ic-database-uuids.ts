/**
 * Records the UUIDs of the IC databases in NB. The controller uses the UUIDs to distinguish a recreated
 * database from a database whose rows were deleted. Each reconciler has one work item.
 */
import type { ZoneView } from "#core/model/index";
import { IC_NB_UUID_KEY, IC_SB_UUID_KEY } from "#core/schema/keys/index";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

export const icNbUuidReconciler: Reconciler = {
  name: "ic-nb-uuid",
  writes: ["nb"],
  dependsOnLeader: false,
  watches: {
    // The check for orphaned NB rows reads Logical_Switch_Port. The empty watch makes the reconciler wait
    // until that table is fully replicated.
    nb: { NB_Global: () => ALL_KEYS, Logical_Switch_Port: () => [] },
    icNb: { IC_NB_Global: () => ALL_KEYS },
  },
  keys: () => [""],
  plan(_key, view, plan) {
    const global = view.nb.NB_Global.first();
    const isFirst = global !== undefined && !IC_SB_UUID_KEY.has(global);
    recordUuids(view, plan, {
      [IC_NB_UUID_KEY.name]: getIcNbUuid(view),
      ...(isFirst ? { [IC_SB_UUID_KEY.name]: getIcSbUuid(view) } : {}),
    });
  },
};

/** Records a new IC-SB UUID only after all other work, including delayed deletions, is complete. */
export const icSbUuidReconciler: Reconciler = {
  name: "ic-sb-uuid",
  writes: ["nb"],
  dependsOnLeader: false,
  runsLast: true,
  watches: { nb: { NB_Global: () => ALL_KEYS }, icSb: { IC_SB_Global: () => ALL_KEYS } },
  keys: () => [""],
  plan: (_key, view, plan) => recordUuids(view, plan, { [IC_SB_UUID_KEY.name]: getIcSbUuid(view) }),
};

const getIcNbUuid = ({ icNb }: ZoneView) => icNb.IC_NB_Global.first()?._uuid;
const getIcSbUuid = ({ icSb }: ZoneView) => icSb.IC_SB_Global.first()?._uuid;

function recordUuids(view: ZoneView, plan: Plan, uuids: Readonly<Record<string, string | undefined>>): void {
  const zone = view.nb.NB_Global.first();
  const known = Object.entries(uuids).flatMap(([key, uuid]) => (uuid === undefined ? [] : [[key, uuid]]));
  if (view.zone === null || zone === undefined || known.length === 0) return;
  updateRow(view, plan, "nb", "NB_Global", zone, {
    columns: {},
    mapKeys: { external_ids: Object.fromEntries(known) },
    why: "interconnection: record the UUIDs of the IC databases",
  });
}
