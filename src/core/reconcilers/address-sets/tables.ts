/** Schema feature, indexes and monitor conditions of the address set reconciler. */
import type { Condition } from "ovsdb-client-ts";
import type { SchemaFeature, ZoneView } from "#core/model/index";
import { defineIndexes, isColumnChanged, isTrue, parsePortGroupSetName } from "#core/model/index";
import type { MonitorCondition } from "#core/reconcile/index";
import { identityWatches, listOwnZoneUuids, matchAnyOf } from "../shared/monitor-conditions.ts";

/** The schema feature for advertising and learning address sets. */
export const ADDRESS_SETS_FEATURE: SchemaFeature = {
  name: "address sets",
  requires: [
    { database: "icSb", table: "Address_Set" },
    { database: "sb", table: "Address_Set", column: "options" },
  ],
};

/** Returns the indexes that only this directory uses. */
export const getAddressSetIndexes = defineIndexes(({ icSb }) => ({
  icSbAddressSetByName: icSb.Address_Set.index("name"),
}));

const icAddressSetCondition: MonitorCondition = {
  database: "icSb",
  table: "Address_Set",
  watches: {
    ...identityWatches,
    nb: { NB_Global: (change) => isColumnChanged(change, "options") || isColumnChanged(change, "name") },
  },
  where: (view) =>
    isTrue(view.options.get("ic-as-learn")) ? true : matchAnyOf("availability_zone", listOwnZoneUuids(view)),
};

const nbAddressSetCondition: MonitorCondition = {
  database: "nb",
  table: "Address_Set",
  watches: {
    nb: { NB_Global: (change) => isColumnChanged(change, "options") },
    icSb: { Address_Set: (change) => isColumnChanged(change, "name") },
  },
  where: (view) => {
    if (!view.supports(ADDRESS_SETS_FEATURE)) return false;
    const learned: Condition = ["external_ids", "includes", { "ic-learnt": "true" }];
    return [
      learned,
      ...matchAnyOf(
        "name",
        [...view.icSb.Address_Set].map((row) => row.name),
      ),
    ];
  },
};

/**
 * Selects NB port groups. northd generates address sets that are named after port groups, and those names can
 * conflict with the names of learned address sets.
 */
const nbPortGroupCondition: MonitorCondition = {
  database: "nb",
  table: "Port_Group",
  watches: nbAddressSetCondition.watches,
  where: (view) =>
    matchAnyOf(
      "name",
      listLearnableSetNames(view).flatMap((name) => parsePortGroupSetName(name) ?? []),
    ),
};

const sbAddressSetCondition: MonitorCondition = {
  database: "sb",
  table: "Address_Set",
  watches: nbAddressSetCondition.watches,
  where: (view) => {
    if (!view.supports(ADDRESS_SETS_FEATURE)) return false;
    const advertised = ["true", "True", "TRUE"].map(
      (value): Condition => ["options", "includes", { "ic-adv": value }],
    );
    // A set that another zone advertises may have the name of a set that northd generates.
    return [...advertised, ...matchAnyOf("name", listLearnableSetNames(view))];
  },
};

/** Returns the names of the address sets that can be learned from other zones. */
function listLearnableSetNames(view: ZoneView): string[] {
  if (!view.supports(ADDRESS_SETS_FEATURE) || !isTrue(view.options.get("ic-as-learn"))) return [];
  return [...view.icSb.Address_Set].map((row) => row.name);
}

/** Selects the address sets that are advertised or learned, and the rows whose names conflict with them. */
export const ADDRESS_SET_CONDITIONS: readonly MonitorCondition[] = [
  icAddressSetCondition,
  nbAddressSetCondition,
  nbPortGroupCondition,
  sbAddressSetCondition,
];
