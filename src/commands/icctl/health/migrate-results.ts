/** Completes the results of a monitor that does not send every member that the client needs. */

import { isJsonObject } from "ovsdb-client-ts/internal";
import { decodeReadFailureKind } from "#deployment/state/stored-failures";

/** The only mark of an undo in results that lack `isUndo`. It must not follow changes to the text of `undoFix`. */
const UNMARKED_UNDO_CONDITION = "the change was a mistake";

/** Matches the conditions of the alternatives in results that lack `isAlternative`. It must not follow them either. */
const UNMARKED_ALTERNATIVE_CONDITION =
  /(^| )instead( |$)|belongs only to the deleted switch|cannot be recovered|is retired for good|is back in service|^VXLAN is required|^the zone runs sync from cron|^the loss is intended|^the missing resources/;

/** A reviver for `JSON.parse` that sets `kind` in each unavailable database, and `isUndo` and `isAlternative` in fixes. */
export function migrateResultMember(name: string, value: unknown): unknown {
  if (!Array.isArray(value)) return value;
  if (name === "unavailable") return value.map(addFailureKind);
  return name === "fix" ? value.map(markUndo).map(markAlternative) : value;
}

function addFailureKind(database: unknown): unknown {
  if (!isJsonObject(database) || typeof database.reason !== "string") return database;
  return { ...database, kind: decodeReadFailureKind(database.kind, database.reason) };
}

function markAlternative(fix: unknown): unknown {
  if (!isJsonObject(fix) || typeof fix.condition !== "string") return fix;
  return UNMARKED_ALTERNATIVE_CONDITION.test(fix.condition) ? { ...fix, isAlternative: true } : fix;
}

function markUndo(fix: unknown): unknown {
  return isJsonObject(fix) && fix.condition === UNMARKED_UNDO_CONDITION ? { ...fix, isUndo: true } : fix;
}
