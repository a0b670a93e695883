/**
 * Records the identities of the IC databases in NB. The controller uses them to distinguish a database that was
 * reset from a database whose rows were deleted. Each reconciler has one work item.
 */
import type { ZoneView } from "#core/model/index";
import {
  findPeerGraceSeconds,
  isIcDatabaseReplaced,
  oldAndNewRows,
  SEQUENCE_NUMBERS_FEATURE,
} from "#core/model/index";
import {
  IC_NB_UUID_KEY,
  IC_SB_GRACE_PERIOD_KEY,
  IC_SB_UUID_KEY,
  PEER_GRACE_KEY,
  REQUESTED_GRACE_KEY,
} from "#core/schema/keys/index";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

/** Records the UUID of IC-NB, and the identity of IC-SB if NB has none yet. */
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
    recordKeys(view, plan, RECORD_IDENTITY, {
      [IC_NB_UUID_KEY.name]: getIcNbUuid(view),
      [IC_SB_UUID_KEY.name]: IC_SB_UUID_KEY.get(global) ?? getIcSbUuid(view),
    });
  },
};

/**
 * Records the identity of IC-SB in NB. While deletions are held after a reset, it records only the grace
 * period.
 *
 * A reset is detected by a difference from the recorded identity. The new identity is therefore recorded only
 * after all other work, including the held deletions, is complete. Until then, every run detects the reset
 * again, so a run that is killed cannot shorten the grace period.
 *
 * The period that other zones request (`PEER_GRACE_KEY`) is not updated earlier either, because a recreated
 * IC-SB has lost their requests.
 */
export const icSbUuidReconciler: Reconciler = {
  name: "ic-sb-uuid",
  writes: ["nb", "icSb"],
  dependsOnLeader: false,
  runsLast: true,
  watches: {
    nb: { NB_Global: () => ALL_KEYS },
    icSb: {
      IC_SB_Global: () => ALL_KEYS,
      Gateway: (change) => (oldAndNewRows(change).some(REQUESTED_GRACE_KEY.has) ? ALL_KEYS : []),
    },
  },
  keys: () => [""],
  plan(_key, view, plan) {
    const { holdsRows, record } = view.icSbReset;
    const uuid = getIcSbUuid(view);
    if (uuid === undefined) insertGlobalRow(view, plan);
    if (holdsRows) recordKeys(view, plan, RECORD_GRACE_PERIOD, { [IC_SB_GRACE_PERIOD_KEY.name]: record });
    else
      recordKeys(view, plan, RECORD_IDENTITY, {
        [IC_SB_UUID_KEY.name]: uuid,
        [IC_SB_GRACE_PERIOD_KEY.name]: null,
        [PEER_GRACE_KEY.name]: findPeerGraceSeconds(view)?.toString() ?? null,
      });
  },
};

const RECORD_IDENTITY = "interconnection: record the UUIDs of the IC databases";
const RECORD_GRACE_PERIOD = "interconnection: record the grace period of IC-SB";

const getIcNbUuid = ({ icNb }: ZoneView) => icNb.IC_NB_Global.first()?._uuid;
const getIcSbUuid = ({ icSb }: ZoneView) => icSb.IC_SB_Global.first()?._uuid;

/**
 * Inserts the missing IC_SB_Global row, whose UUID is the identity of IC-SB. The row is needed in two cases:
 * - IC-SB was recreated. Without a new identity to record, it would count as recreated forever.
 * - This zone runs from cron. Without an identity, the other zones could not detect a reset.
 *
 * If the schemas have `nb_ic_cfg`, the reconciler of the sequence numbers inserts the row instead.
 */
function insertGlobalRow(view: ControllerView, plan: Plan): void {
  if (view.zone === null || view.restricted || view.supports(SEQUENCE_NUMBERS_FEATURE)) return;
  if (view.mode === "cron" || isIcDatabaseReplaced(view, "icSb"))
    plan.insert("icSb", "IC_SB_Global", {}, { why: "interconnection: IC-SB has no global row" });
}

/** @param values null removes a key, and undefined leaves it unchanged */
function recordKeys(
  view: ZoneView,
  plan: Plan,
  why: string,
  values: Readonly<Record<string, string | null | undefined>>,
): void {
  const zone = view.nb.NB_Global.first();
  if (view.zone === null || zone === undefined) return;
  const known = Object.entries(values).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]]));
  const mapKeys = { external_ids: Object.fromEntries(known) };
  updateRow(view, plan, "nb", "NB_Global", zone, { columns: {}, mapKeys, why });
}
