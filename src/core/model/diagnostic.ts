/** Rows and what is said about them, for people and for programs. */
import type { Uuid } from "ovsdb-client-ts";
import type { DatabaseName } from "./databases.ts";
import type { ReasonCode } from "./reason-codes.ts";

/** A row, as far as people need it to find it. */
export interface RowRef {
  readonly database: DatabaseName;
  readonly table: string;
  readonly uuid: Uuid;
  readonly name: string;
}

/** A row that decides, and its option if that does. */
export type DecidingRow = RowRef & { readonly option?: string; readonly value?: string };

/** A message about a row that is invalid, suspicious or rejected by a rule. */
export interface Diagnostic {
  /** For programs: `deny-list`, `own-static-route-wins` … */
  readonly reason: ReasonCode;
  /** What was left out, for people. */
  readonly text: string;
  /** The same without its zone, and without what to do about it, where these are in the text. */
  readonly summary?: string;
  readonly subject: RowRef;
  /** The row and the option that decided it. */
  readonly decidedBy?: DecidingRow;
}
