/** Describes the keys that `apply` stores for itself: owners and assertions. */

import type { AnyRow } from "ovsdb-client-ts";
import { getMap } from "#core/model/tables/map-column";
import { isOwnershipKey, parseOwnershipRecord, parseRecordKey } from "#core/model/tables/ownership-keys";
import {
  ASSERTIONS_KEY_PREFIX,
  describeAssertion,
  listStoredAssertions,
} from "#core/model/transit/assertions";
import { CREATOR_KEY } from "#core/schema/keys/index";
import type { ChangedObject, ObjectDetail } from "#core/sync/plan/index";
import { groupByKeys } from "#core/util/group-by";
import { getCreator, getRecordColumn } from "../manifest/ownership.ts";
import type { RowVersions } from "./net-changes.ts";
import { getName } from "./net-changes.ts";

/** Checks whether a key records an owner, an earlier value or a choice of `apply`. */
export function isRecordKey(table: string, column: string, key: string): boolean {
  return column === getRecordColumn(table) && (isOwnershipKey(key) || key.startsWith(`${CREATOR_KEY.name}-`));
}

/** Describes a value before and after a plan. Returns nothing if it stays the same. */
export function compareValues(
  label: string,
  old: string | undefined,
  now: string | undefined,
): ObjectDetail[] {
  return old === now ? [] : [{ label, change: { old: old ?? null, new: now ?? null } }];
}

/** Describes the change of a row's owner. */
export function describeOwner({ table, old, new: now }: RowVersions): ObjectDetail[] {
  return compareValues("owner", getCreator(table, old ?? {}), getCreator(table, now ?? {}));
}

/**
 * Describes the keys of an existing row that get another owner. It omits a key whose record comes or goes with a new
 * value, and a key that follows the owner of its object.
 *
 * @param object the row that records the owner of the object
 */
export function describeKeyOwners(row: RowVersions, object: RowVersions = row): ObjectDetail[] {
  const { table, old, new: now } = row;
  if (old === null || now === null) return [];
  const [before, after] = [getMap(old, getRecordColumn(table)), getMap(now, getRecordColumn(table))];
  const [oldCreator, newCreator] = [object.old, object.new].map((side) =>
    getCreator(object.table, side ?? {}),
  );
  const transfers = [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((recordKey) => {
    const subject = parseRecordKey(recordKey);
    if (subject === undefined) return [];
    const [from, to] = [before.get(recordKey), after.get(recordKey)].map((record) =>
      record === undefined ? undefined : parseOwnershipRecord(record).owner,
    );
    const { column, key } = subject;
    // An adoption adds no record for a whole column.
    const hasNewValue = key === undefined || getMap(old, column).get(key) !== getMap(now, column).get(key);
    const followsValue = hasNewValue && (from === undefined || to === undefined);
    const followsObject =
      oldCreator !== newCreator && to === newCreator && (from ?? oldCreator) === oldCreator;
    return from === to || followsValue || followsObject ? [] : { key: key ?? column, from, to };
  });
  return [...groupByKeys(transfers, ({ from, to }) => [JSON.stringify([from, to])]).values()].flatMap(
    (group) =>
      compareValues(`owner of ${group.map(({ key }) => key).join(", ")}`, group[0]?.from, group[0]?.to),
  );
}

/** Lists the keys that `describeAssertions` covers. It does not cover a list with an invalid entry. */
export function listValidAssertionKeys({ old, new: now }: RowVersions): Set<string> {
  const stored = [old, now].flatMap((row) => listStoredAssertions(getMap(row, "external_ids")));
  const keys = new Set(stored.map(({ manifest }) => ASSERTIONS_KEY_PREFIX + manifest));
  for (const { manifest, error } of stored) if (error !== null) keys.delete(ASSERTIONS_KEY_PREFIX + manifest);
  return keys;
}

/** Describes each assertion of a transit switch that is added, is removed or gets another owner. */
export function describeAssertions(row: RowVersions): ChangedObject[] {
  const groupOwners = (side: AnyRow | null) =>
    groupByKeys(
      listStoredAssertions(getMap(side, "external_ids")).flatMap(({ manifest, assertions }) =>
        assertions.map((assertion) => ({ manifest, text: describeAssertion(assertion) })),
      ),
      ({ text }) => [text],
    );
  const [before, after] = [groupOwners(row.old), groupOwners(row.new)];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((text): ChangedObject[] => {
    const [from, to] = [before.get(text), after.get(text)].map(
      (entries) => entries && [...new Set(entries.map(({ manifest }) => manifest))].sort().join(", "),
    );
    if (from === to) return [];
    return [
      {
        action: from === undefined ? "insert" : to === undefined ? "delete" : "update",
        kind: "assertion",
        plural: "assertions",
        name: `"${text}" on ${getName(row)}`,
        details: compareValues("owner", from, to),
        isEssential: to === undefined,
      },
    ];
  });
}
