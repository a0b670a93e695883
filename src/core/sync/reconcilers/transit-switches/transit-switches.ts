/**
 * Reconciles transit switches. Each transit switch has a logical switch in NB and a datapath in IC-SB. The
 * controller that holds the IC-SB lock creates the datapath. Work keys are transit switch names. The empty
 * key covers orphaned datapaths.
 */

import type { ZoneView } from "#core/model/index";
import {
  describeDuplicateTransitMarker,
  findContendedTransitSwitch,
  findSwitchForTransitSwitch,
  formatSwitchIdentity,
  isColumnChanged,
  isOptionChanged,
  oldAndNewRows,
  resolveSwitchClaims,
  switchRef,
} from "#core/model/index";
import { isSwitchDatapathType, usesVxlan } from "#core/model/tables/southbound-enumerations";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { DatapathBinding } from "#core/schema/ic-sb";
import {
  SWITCH_IDENTITY_KEY,
  SWITCH_TUNNEL_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  VXLAN_MODE_KEY,
  VXLAN_MODE_OPTION,
} from "#core/schema/keys/index";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import {
  ALL_KEYS,
  findDatapathsSharingKeys,
  findDatapathsSharingKeysByOwner,
  listSwitchDatapaths,
  reconcileRows,
  selectDatapathKey,
  sortDatapathsByPreference,
} from "#core/sync/plan/index";
import { listLimitingSwitches, selectVxlanModeValue } from "./vxlan-mode.ts";

export const transitSwitchReconciler: Reconciler = {
  name: "transit-switches",
  writes: ["icSb", "nb"],
  dependsOnLeader: true,
  watches: {
    icNb: {
      IC_NB_Global: (change) =>
        isColumnChanged(change, "_uuid") || isOptionChanged(change, VXLAN_MODE_OPTION) ? ALL_KEYS : [],
      Transit_Switch: (change, view) => [
        ...oldAndNewRows(change).map((row) => row.name),
        ...(change.old?.name === change.new?.name
          ? []
          : findSwitchesSharingKeys(view, oldAndNewRows(change))),
      ],
      Transit_Router: (change, view) =>
        change.old === null || change.new === null
          ? findSwitchesSharingKeys(view, oldAndNewRows(change))
          : [],
    },
    icSb: {
      Datapath_Binding: (change, view) =>
        findDatapathsSharingKeys(view, oldAndNewRows(change)).map((row) => row.transit_switch),
      Port_Binding: (change, view) =>
        oldAndNewRows(change)
          .map((row) => row.transit_switch)
          .filter((name) => !view.icNbIndexes.transitSwitchByName.has(name)),
      Encap: (change, view) =>
        oldAndNewRows(change).some(usesVxlan) && VXLAN_MODE_OPTION.get(view.icNb.IC_NB_Global.first())
          ? ALL_KEYS
          : [],
    },
    nb: {
      Logical_Switch: (change, view) => [
        ...oldAndNewRows(change).flatMap((row) => TRANSIT_SWITCH_KEY.get(row) ?? []),
        ...(isColumnChanged(change, "other_config") ? [listLimitingSwitches(view)] : []),
      ],
      Logical_Router: (change, view) =>
        isColumnChanged(change, "enabled") || isOptionChanged(change, TRANSIT_ROUTER_OPTION)
          ? [listLimitingSwitches(view)]
          : [],
      Logical_Switch_Port: (change, view) => findContendedTransitSwitch(view, change),
    },
  },
  formatKey: (name) => (name === "" ? "orphaned datapaths" : undefined),
  *keys(view) {
    for (const row of view.icNb.Transit_Switch) yield row.name;
    for (const name of view.nbIndexes.switchByTransitSwitch.keys()) yield String(name);
    for (const name of view.icSbIndexes.datapathBySwitch.keys()) yield String(name);
  },
  plan(name, view, plan) {
    if (view.zone === null) return;
    if (name === "") {
      if (view.leader) deleteOrphanDatapaths(view, plan);
      return;
    }
    const transitSwitch = view.icNbIndexes.transitSwitchByName.get(name);
    const datapaths = sortDatapathsByPreference(
      listSwitchDatapaths(view, name),
      () => findSwitchForTransitSwitch(view, name)?.other_config,
    );
    if (view.leader) planDatapath(view, plan, name, transitSwitch, datapaths);
    planSwitch(view, plan, name, transitSwitch, datapaths[0]);
  },
};

/** Returns the transit switches that share a tunnel key with an added or deleted switch or router. */
function findSwitchesSharingKeys(
  view: ZoneView,
  holders: Parameters<typeof findDatapathsSharingKeysByOwner>[1],
): string[] {
  return findDatapathsSharingKeysByOwner(view, holders).map((row) => row.transit_switch);
}

/**
 * Deletes datapaths that do not belong to any transit switch or router. Transit router datapaths are orphaned
 * in this way when the schema is downgraded and then upgraded again.
 */
function deleteOrphanDatapaths(view: ZoneView, plan: Plan): void {
  for (const row of view.icSbIndexes.datapathBySwitch.find("")) {
    if (!isSwitchDatapathType(row.type)) continue;
    plan.delete("icSb", "Datapath_Binding", row, {
      why: "transit-switches: datapath has no transit switch",
      leader: true,
    });
  }
}

function planDatapath(
  view: ZoneView,
  plan: Plan,
  name: string,
  transitSwitch: TransitSwitch | undefined,
  datapaths: readonly DatapathBinding[],
): void {
  // A zone keeps using a switch that a restore of IC-NB has dropped. The recreated switch must have the same tunnel key.
  if (
    transitSwitch === undefined &&
    view.icSbIndexes.portBySwitch.find(name).some((port) => port.availability_zone !== view.zone)
  )
    return;
  const why = `transit-switches: IC-NB Transit_Switch ${name}`;
  const desired: DesiredRow<"icSb", "Datapath_Binding">[] = [];
  if (transitSwitch !== undefined) {
    const [current] = datapaths;
    const options = findSwitchForTransitSwitch(view, name)?.other_config;
    const key = selectDatapathKey(view, plan.tunnelKeys, current, view.vxlanMode, options);
    if (key === null) {
      warnNoKey(plan, transitSwitch);
      return;
    }
    if (key !== current?.tunnel_key) {
      plan.requireAbsent("icSb", "Datapath_Binding", { tunnel_key: key }, { why, leader: true });
      if (current === undefined) {
        plan.requireAbsent("icSb", "Datapath_Binding", { transit_switch: name }, { why, leader: true });
      }
    }
    const columns = {
      transit_switch: name,
      type: "transit-switch",
      nb_ic_uuid: transitSwitch._uuid,
      tunnel_key: key,
    } as const;
    desired.push({ keys: [""], columns, why });
  }
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Datapath_Binding",
    existing: datapaths,
    matchKeys: () => [""],
    desired,
    deletionReason: () =>
      transitSwitch === undefined
        ? `transit-switches: no IC-NB Transit_Switch ${name}`
        : `transit-switches: duplicate datapath for ${name}`,
    leader: true,
  });
}

function warnNoKey(plan: Plan, transitSwitch: TransitSwitch): void {
  const { _uuid: uuid, name } = transitSwitch;
  plan.warn({
    reason: "no-free-tunnel-key",
    text: `Transit_Switch ${name}: no free tunnel key for a datapath`,
    subject: { database: "icNb", table: "Transit_Switch", uuid, name },
  });
}

function planSwitch(
  view: ZoneView,
  plan: Plan,
  name: string,
  transitSwitch: TransitSwitch | undefined,
  datapath: DatapathBinding | undefined,
): void {
  const { chosen, redundant, foreign } = resolveSwitchClaims(view, name);
  if (transitSwitch !== undefined && chosen !== undefined)
    for (const row of foreign)
      plan.warn(describeDuplicateTransitMarker(`interconn-ts=${name}`, switchRef(row), switchRef(chosen)));
  const others = transitSwitch === undefined ? [...redundant, ...foreign] : redundant;
  const desired: DesiredRow<"nb", "Logical_Switch">[] = [];
  if (transitSwitch !== undefined) {
    const keys: Record<string, string | null> = { [TRANSIT_SWITCH_KEY.name]: name };
    if (datapath !== undefined) keys[SWITCH_TUNNEL_KEY.name] = String(datapath.tunnel_key);
    if (
      chosen === undefined ||
      VXLAN_MODE_KEY.get(chosen) !== view.vxlanMode ||
      listLimitingSwitches(view).has(name)
    )
      keys[VXLAN_MODE_KEY.name] = selectVxlanModeValue(view, name);
    desired.push({
      keys: [""],
      columns: {},
      initial: () => {
        // `switch-identities.ts` maintains the record. Inserting it here saves a transaction.
        const identity = formatSwitchIdentity(view, name);
        return { name, ...(identity && { external_ids: { [SWITCH_IDENTITY_KEY.name]: identity } }) };
      },
      mapKeys: { other_config: keys },
      why: `transit-switches: IC-NB Transit_Switch ${name}`,
    });
  }
  reconcileRows(view, plan, {
    database: "nb",
    table: "Logical_Switch",
    // The deletion must fail if another client adds a port concurrently.
    verify: transitSwitch === undefined ? [] : ["ports"],
    existing: chosen === undefined ? others : [chosen, ...others],
    matchKeys: () => [""],
    desired,
    deletionReason: () =>
      transitSwitch === undefined
        ? `transit-switches: no IC-NB Transit_Switch ${name}`
        : `transit-switches: duplicate logical switch for ${name}`,
  });
}
