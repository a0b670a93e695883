/**
 * Advertises SB address sets that have the `ic-adv` option to IC-SB, and learns the address sets of other
 * zones. Learned sets with the same name are merged into one NB set. Each work key is the name of an address
 * set.
 */
import type { RowRef, ZoneView } from "#core/model/index";
import {
  describeGeneratedSet,
  isOptionChanged,
  isStrict,
  listPortGroupSetNames,
  oldAndNewRows,
  zoneOptionRef,
} from "#core/model/index";
import { isAddressSetElement } from "#core/net/port-addresses";
import type { AddressSet as IcAddressSet } from "#core/schema/ic-sb";
import {
  ADVERTISE_ADDRESS_SETS_OPTION,
  ADVERTISED_ADDRESS_SET_OPTION,
  LEARN_ADDRESS_SETS_OPTION,
  LEARNED_ADDRESS_SET_KEY,
  STRICT_OPTION,
} from "#core/schema/keys/index";
import type { AddressSet } from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, reconcileRows } from "#core/sync/plan/index";
import { formatNameList } from "#core/util/summarize-names";
import type { Rejection } from "../shared/rejection.ts";
import { describeRejection } from "../shared/rejection.ts";
import { ADDRESS_SET_CONDITIONS, ADDRESS_SETS_FEATURE, getAddressSetIndexes } from "./tables.ts";

export const addressSetReconciler: Reconciler = {
  name: "address-sets",
  features: [ADDRESS_SETS_FEATURE],
  conditions: ADDRESS_SET_CONDITIONS,
  writes: ["icSb", "nb"],
  dependsOnLeader: false,
  watches: {
    nb: {
      NB_Global: (change) =>
        [STRICT_OPTION, ADVERTISE_ADDRESS_SETS_OPTION, LEARN_ADDRESS_SETS_OPTION].some((key) =>
          isOptionChanged(change, key),
        )
          ? ALL_KEYS
          : [],
      Address_Set: (change, view) =>
        oldAndNewRows(change).flatMap((set) =>
          isLearnedSet(set) || getAddressSetIndexes(view).icSbAddressSetByName.has(set.name)
            ? [set.name]
            : [],
        ),
      Port_Group: (change) => oldAndNewRows(change).flatMap(({ name }) => listPortGroupSetNames(name)),
    },
    sb: {
      Address_Set: (change, view) =>
        oldAndNewRows(change).some(
          (set) =>
            ADVERTISED_ADDRESS_SET_OPTION.has(set) ||
            getAddressSetIndexes(view).icSbAddressSetByName.has(set.name),
        )
          ? oldAndNewRows(change).map(({ name }) => name)
          : [],
    },
    icSb: { Address_Set: (change) => oldAndNewRows(change).map(({ name }) => name) },
  },
  *keys(view) {
    // Use indexes instead of table scans. The `monitor` command records which rows each result has read, so a
    // scan would make every tenant's result depend on the address sets of all tenants.
    const advertised = view.sb.Address_Set.indexBy(
      "advertised",
      (set) => ADVERTISED_ADDRESS_SET_OPTION.has(set) || undefined,
    );
    const learned = view.nb.Address_Set.indexBy("learned", (set) => isLearnedSet(set) || undefined);
    for (const { name } of [...advertised.find(true), ...learned.find(true)]) yield name;
    for (const name of getAddressSetIndexes(view).icSbAddressSetByName.keys()) yield String(name);
  },
  plan(name, view, plan) {
    if (view.zone === null || !view.supports(ADDRESS_SETS_FEATURE)) return;
    const known = [...getAddressSetIndexes(view).icSbAddressSetByName.find(name)];
    planAdvertised(
      view,
      plan,
      name,
      known.filter((set) => set.availability_zone === view.zone),
    );
    planLearned(
      view,
      plan,
      name,
      known.filter((set) => set.availability_zone !== view.zone),
    );
  },
};

function isLearnedSet(set: AddressSet): boolean {
  return LEARNED_ADDRESS_SET_KEY.get(set);
}

function planAdvertised(view: ZoneView, plan: Plan, name: string, existing: readonly IcAddressSet[]): void {
  const set = view.sbIndexes.addressSetByName.get(name);
  const wanted = set !== undefined && ADVERTISED_ADDRESS_SET_OPTION.get(set);
  const allowed = ADVERTISE_ADDRESS_SETS_OPTION.get(view);
  if (wanted && !allowed) {
    plan.explain?.({
      reason: "address-set-advertising-off",
      text: `address set ${name} is not advertised`,
      subject: { database: "sb", table: "Address_Set", uuid: set._uuid, name },
    });
  }
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Address_Set",
    existing,
    matchKeys: () => [""],
    desired:
      wanted && allowed
        ? [
            {
              keys: [""],
              columns: { name, availability_zone: view.zone ?? "", addresses: set.addresses },
              why: `address-sets: SB Address_Set ${name} has ic-adv`,
            },
          ]
        : [],
    deletionReason: () => {
      if (!wanted) return `address-sets: no SB Address_Set ${name} with options:ic-adv=true`;
      if (allowed) return `address-sets: duplicate IC-SB Address_Set ${name}`;
      const rejection: Rejection = {
        reason: "address-set-advertising-off",
        decidedBy: zoneOptionRef(view, ADVERTISE_ADDRESS_SETS_OPTION),
      };
      return `address-sets: SB Address_Set ${name} is ${describeRejection(rejection)}`;
    },
  });
}

function planLearned(view: ZoneView, plan: Plan, name: string, sources: readonly IcAddressSet[]): void {
  const set = view.nbIndexes.addressSetByName.get(name);
  const desired: DesiredRow<"nb", "Address_Set">[] = [];
  const shouldLearn = sources.length > 0 && LEARN_ADDRESS_SETS_OPTION.get(view);
  if (shouldLearn && !conflictsWithGeneratedSet(view, plan, name, sources)) {
    if (set !== undefined && !isLearnedSet(set)) {
      plan.explain?.({
        reason: "own-address-set-wins",
        text: `address set ${name} is not learned from other zones`,
        subject: { database: "icSb", table: "Address_Set", uuid: sources[0]?._uuid ?? "", name },
        decidedBy: { database: "nb", table: "Address_Set", uuid: set._uuid, name },
      });
      return;
    }
    desired.push({
      keys: [""],
      columns: {
        name,
        addresses: [...new Set(sources.flatMap((source) => filterValidElements(view, plan, source)))],
      },
      mapKeys: { external_ids: { [LEARNED_ADDRESS_SET_KEY.name]: "true" } },
      why: `address-sets: IC-SB Address_Set ${name} of other zones`,
    });
  }
  reconcileRows(view, plan, {
    database: "nb",
    table: "Address_Set",
    existing: set !== undefined && isLearnedSet(set) ? [set] : [],
    matchKeys: () => [""],
    desired,
    deletionReason: () => `address-sets: ${describeRemoval(view, name, sources)}`,
    mayBeHeld: () =>
      sources.length === 0 &&
      LEARN_ADDRESS_SETS_OPTION.get(view) &&
      describeGeneratedSet(view, name) === null,
  });
}

function describeRemoval(view: ZoneView, name: string, sources: readonly IcAddressSet[]): string {
  // Check `ic-as-learn` first, because the address sets of other zones are not replicated while that option
  // is off.
  if (!LEARN_ADDRESS_SETS_OPTION.get(view)) {
    const rejection: Rejection = {
      reason: "address-set-learning-off",
      decidedBy: zoneOptionRef(view, LEARN_ADDRESS_SETS_OPTION),
    };
    return `Address_Set ${name} is ${describeRejection(rejection)}`;
  }
  if (sources.length === 0) return `no other zone advertises Address_Set ${name}`;
  const verdict = describeRejection({ reason: "address-set-name-taken" });
  return `IC-SB Address_Set ${name} is ${verdict} (${describeGeneratedSet(view, name)})`;
}

/**
 * Checks whether northd generates an SB address set with the given name. A learned set with the same name
 * would replace the generated set in every ACL.
 *
 * northd also copies learned sets from NB to SB. An SB set therefore indicates a conflict only if NB has no
 * set with the same name. An SB set may also be left over from a deleted NB set. In that case, northd deletes
 * the SB set, and the deletion requeues the work item.
 */
function conflictsWithGeneratedSet(
  view: ZoneView,
  plan: Plan,
  name: string,
  sources: readonly IcAddressSet[],
): boolean {
  const subject: RowRef = { database: "icSb", table: "Address_Set", uuid: sources[0]?._uuid ?? "", name };
  const reason = "address-set-name-taken";
  const from = describeGeneratedSet(view, name);
  if (from !== null) {
    plan.reject({ reason, text: `address set ${name} is not learned from other zones: ${from}`, subject });
    return true;
  }
  const generated = view.sbIndexes.addressSetByName.get(name);
  if (generated === undefined || view.nbIndexes.addressSetByName.has(name)) return false;
  const diagnostic = {
    reason,
    text: `address set ${name} is not learned from other zones: ovn-northd has generated an SB address set with this name`,
    subject,
    decidedBy: { database: "sb", table: "Address_Set", uuid: generated._uuid, name },
  } as const;
  plan.explain?.(diagnostic);
  plan.finding?.(diagnostic);
  return true;
}

/**
 * Returns the elements to learn from another zone's address set. In strict mode, invalid elements are
 * omitted.
 */
function filterValidElements(
  view: ZoneView,
  plan: Plan,
  { _uuid: uuid, name, availability_zone, addresses }: IcAddressSet,
): readonly string[] {
  if (!isStrict(view)) return addresses;
  const good = addresses.filter(isAddressSetElement);
  if (good.length === addresses.length) return good;
  const bad = addresses.filter((address) => !isAddressSetElement(address));
  const zone = view.icSb.Availability_Zone.follow(availability_zone)?.name ?? "";
  const shown = formatNameList(bad.map((address) => JSON.stringify(address.slice(0, 40))));
  plan.reject({
    reason: "invalid-address-set-element",
    text: `address set ${name} of zone ${zone}: ignoring invalid ${bad.length === 1 ? "element" : "elements"} ${shown}`,
    subject: { database: "icSb", table: "Address_Set", uuid, name },
  });
  return good;
}
