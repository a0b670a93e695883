/** Completes the results of a monitor that does not send every member that the client needs. */

import { isJsonObject } from "ovsdb-client-ts/internal";
import { decodeReadFailureKind } from "#deployment/state/stored-failures";

/** The only mark of an undo in results that lack `isUndo`. It must not follow changes to the text of `undoFix`. */
const UNMARKED_UNDO_CONDITION = "the change was a mistake";

/** A reviver for `JSON.parse` that sets `kind` in each unavailable database, and `isUndo` in each undo. */
export function migrateResultMember(name: string, value: unknown): unknown {
  if (!Array.isArray(value)) return value;
  if (name === "unavailable") return value.map(addFailureKind);
  return name === "fix" ? value.map(markUndo) : value;
}

function addFailureKind(database: unknown): unknown {
  if (!isJsonObject(database) || typeof database.reason !== "string") return database;
  return { ...database, kind: decodeReadFailureKind(database.kind, database.reason) };
}

function markUndo(fix: unknown): unknown {
  return isJsonObject(fix) && fix.condition === UNMARKED_UNDO_CONDITION ? { ...fix, isUndo: true } : fix;
}
