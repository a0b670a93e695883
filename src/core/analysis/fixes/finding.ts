import type { RowRef } from "#core/model/index";
import type { Fix } from "./fixes.ts";
import type { Severity } from "./severity.ts";

/** A problem that was found, with the rows involved and the suggested fix. */
export interface Finding {
  /** Affected zone; null for the IC databases. */
  readonly zone: string | null;
  /** One-sentence description of the problem. */
  readonly text: string;
  /** The severity of this finding. Default: the severity of the check. */
  readonly severity?: Severity;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  /** Commands to run, in order. */
  readonly fix: readonly Fix[];
  /**
   * The deduplication key. Findings with the same key are merged, so that a problem is reported only once
   * even if it is visible from several zones. By default, the key consists of the zone and the UUIDs of the
   * affected rows.
   */
  readonly key?: string;
  /**
   * Whether the problem is reported only in verbose mode. This is true for problems that have no effect yet.
   */
  readonly verboseOnly?: boolean;
}
