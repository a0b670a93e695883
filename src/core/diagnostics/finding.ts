import type { RowRef } from "../model/index.ts";
import type { Fix } from "./fixes.ts";

/** A problem that was found, with the rows involved and the suggested fix. */
export interface Finding {
  /** The zone that it was found in; null: in the interconnection databases. */
  readonly zone: string | null;
  /** One sentence, for people: what is. */
  readonly text: string;
  /** What it is about, the row to blame first. */
  readonly rows: readonly RowRef[];
  /** In order. */
  readonly fix: readonly Fix[];
  /** By what it is known to be the same as what another zone shows of it; default: its first row. */
  readonly key?: string;
  /** Marks a finding that has no effect yet, and is only reported in verbose mode. */
  readonly verboseOnly?: boolean;
}
