/** Schema feature, indexes and monitor conditions of the address set reconciler. */
import type { Condition } from "ovsdb-client-ts";
import type { SchemaFeature, ZoneView } from "#core/model/index";
import { defineIndexes, isColumnChanged, parsePortGroupSetName } from "#core/model/index";
import {
  ADVERTISED_ADDRESS_SET_OPTION,
  LEARN_ADDRESS_SETS_OPTION,
  LEARNED_ADDRESS_SET_KEY,
} from "#core/schema/keys/index";
import type { MonitorCondition } from "#core/sync/plan/index";
import {
  identityWatches,
  listOwnZoneUuids,
  matchAnyOf,
  matchOwnedRows,
} from "../shared/monitor-conditions.ts";

/** The schema feature for advertising and learning address sets. */
export const ADDRESS_SETS_FEATURE: SchemaFeature = {
  name: "address sets",
  requires: [
    { database: "icSb", table: "Address_Set" },
    { database: "sb", table: "Address_Set", column: "options" },
  ],
};

/** Returns the indexes that are used only by the code in this directory. */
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
    LEARN_ADDRESS_SETS_OPTION.get(view)
      ? true
      : [...matchAnyOf("availability_zone", listOwnZoneUuids(view)), ...matchOwnedRows(view)],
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
    const learned: Condition = ["external_ids", "includes", { [LEARNED_ADDRESS_SET_KEY.name]: "true" }];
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
      (value): Condition => ["options", "includes", { [ADVERTISED_ADDRESS_SET_OPTION.name]: value }],
    );
    // An address set from another zone may have the same name as an address set that northd generates.
    return [...advertised, ...matchAnyOf("name", listLearnableSetNames(view))];
  },
};

/** Returns the names of the address sets that can be learned from other zones. */
function listLearnableSetNames(view: ZoneView): string[] {
  if (!view.supports(ADDRESS_SETS_FEATURE) || !LEARN_ADDRESS_SETS_OPTION.get(view)) return [];
  return [...view.icSb.Address_Set].map((row) => row.name);
}

/**
 * Selects the advertised and learned address sets, and any rows that have a name conflict with those sets.
 */
export const ADDRESS_SET_CONDITIONS: readonly MonitorCondition[] = [
  icAddressSetCondition,
  nbAddressSetCondition,
  nbPortGroupCondition,
  sbAddressSetCondition,
];
