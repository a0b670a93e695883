import type { RowRef } from "../model/index.ts";
import type { Fix } from "./fixes.ts";

/** A problem that was found, with the rows involved and the suggested fix. */
export interface Finding {
  /** Affected zone; null for the IC databases. */
  readonly zone: string | null;
  /** One-sentence description of the problem. */
  readonly text: string;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  /** Commands to run, in order. */
  readonly fix: readonly Fix[];
  /**
   * The key by which findings are deduplicated when the same problem is visible from several zones. By
   * default, the key consists of the zone and the UUIDs of the rows involved.
   */
  readonly key?: string;
  /** Whether the problem has no effect yet and is therefore reported only in verbose mode. */
  readonly verboseOnly?: boolean;
}
