/**
 * Configurable limits on the number of rows that are imported from each remote zone. A row counts as imported
 * if it has a counterpart in this zone's NB or SB.
 *
 * Rows that are already imported have priority, followed by the other rows in order of arrival. A remote
 * zone's rows are read only if the remote zone exceeds the limit.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { ChangeBatchContext, Diagnostic, RowChange, RowRef, ZoneView } from "#core/model/index";
import { isColumnChanged, memoizePerPass, zoneOptionRef } from "#core/model/index";
import type { ZoneOption } from "#core/schema/keys/index";
import type { Rejection, WarningSink } from "./rejection.ts";
import { warnInvalidNumber } from "./rejection.ts";

type ZoneUuid = Uuid<"Availability_Zone">;

interface ZoneRow {
  readonly _uuid: Uuid;
  readonly availability_zone: ZoneUuid;
}

type QuotaResource = "gateways" | "ports" | "routes";

/** The definition of a quota. */
export interface QuotaSpec<R extends ZoneRow, N extends QuotaResource = QuotaResource> {
  /** The resource name used in messages and in the reason code. */
  readonly resource: N;
  /** The key of NB_Global.options that sets the limit. */
  readonly option: ZoneOption<number | null>;
  /** Returns an upper bound for a zone's row count without reading rows. */
  countRows(view: ZoneView, zone: ZoneUuid): number;
  /** Returns a zone's rows in order of arrival. */
  listRows(view: ZoneView, zone: ZoneUuid): readonly R[];
  /** Checks whether a row has a counterpart in this zone. */
  isImported(view: ZoneView, row: R): boolean;
  /** The columns that determine whether a row is imported and whether it counts toward the limit. */
  readonly identityColumns: readonly (keyof R)[];
}

/**
 * Creates a function that converts a list of rows from a quota to a list of work keys. Many changes in one
 * batch can produce the same list of rows. In that case, the function returns the same list of keys each
 * time, so that the keys are iterated only once.
 */
export function createKeyListMapper<R>(getKeys: (view: ZoneView, row: R) => readonly string[]) {
  const getKeyList = memoizePerPass((view: ZoneView, rows: readonly R[]) =>
    rows.flatMap((row) => getKeys(view, row)),
  );
  return (view: ZoneView, ...lists: (readonly R[])[]): string[][] =>
    lists.filter((rows) => rows.length > 0).map((rows) => getKeyList(view, rows));
}

export class Quota<R extends ZoneRow, N extends QuotaResource = QuotaResource> {
  readonly #spec: QuotaSpec<R, N>;

  constructor(spec: QuotaSpec<R, N>) {
    this.#spec = spec;
  }

  get option(): ZoneOption<number | null> {
    return this.#spec.option;
  }

  /** Checks whether a limit is configured. */
  isSet(view: ZoneView): boolean {
    return this.#limit(view) !== null;
  }

  /** Returns a rejection if a row exceeds its zone's quota, otherwise null. */
  check(view: ZoneView, plan: WarningSink, row: R): Rejection<`too-many-${N}`> | null {
    warnInvalidNumber(view, plan, this.option);
    if (!this.#mayExceed(view, row.availability_zone)) return null;
    const admitted = this.#admitted(view, row.availability_zone);
    if (admitted === null || admitted.has(row._uuid)) return null;
    plan.warn(this.#describe(view, row.availability_zone));
    return { reason: `too-many-${this.#spec.resource}`, decidedBy: zoneOptionRef(view, this.option) };
  }

  /**
   * Returns lists of the other rows that must be rechecked against the limit after a row is deleted or
   * modified.
   */
  findRowsAffectedByChange(
    view: ZoneView,
    change: RowChange<R>,
    { size }: ChangeBatchContext,
  ): (readonly R[])[] {
    const { old, new: now } = change;
    const zone = old?.availability_zone;
    if (zone === undefined) return [];
    if (zone === now?.availability_zone)
      return this.#spec.identityColumns.some((column) => isColumnChanged(change, column))
        ? [this.listCompetingRows(view, zone)]
        : [];
    // A row that was reassigned to a different zone may already be imported. It then has priority in its new
    // zone and can push another row over that zone's limit.
    const displaced = now === null ? [] : this.listCompetingRows(view, now.availability_zone);
    return [displaced, this.#mayExceed(view, zone, size) ? this.#listRowsNearLimit(view, zone, size) : []];
  }

  /**
   * Returns the rows that may now fit within the limit. This is called when `row` is no longer imported but
   * still exists in IC-SB.
   */
  findReplacements(view: ZoneView, row: R | undefined, { size }: ChangeBatchContext): readonly R[] {
    if (row === undefined || !this.#mayExceed(view, row.availability_zone)) return [];
    return this.#listRowsNearLimit(view, row.availability_zone, size);
  }

  /**
   * Returns lists of the rows that must be rechecked against the limit after `row` is imported. Another
   * client may import a row that did not fit within the limit. The imported row then gains priority and
   * displaces a later row.
   */
  findRowsAffectedByImport(
    view: ZoneView,
    row: R | undefined,
    { size }: ChangeBatchContext,
  ): (readonly R[])[] {
    if (row === undefined || !this.#mayExceed(view, row.availability_zone)) return [];
    return [[row], this.#listDisplacedRows(view, row.availability_zone, size)];
  }

  /** Returns all rows of a zone if the zone may exceed the limit, otherwise an empty list. */
  readonly listCompetingRows = memoizePerPass((view: ZoneView, zone: ZoneUuid): readonly R[] =>
    this.#mayExceed(view, zone) ? this.#spec.listRows(view, zone) : [],
  );

  #limit(view: ZoneView): number | null {
    return this.option.get(view);
  }

  /**
   * Checks whether a remote zone may have more rows than the limit allows. The count includes `removedCount`
   * rows that were just deleted. The rows are only counted, not read.
   */
  #mayExceed(view: ZoneView, zone: ZoneUuid, removedCount = 0): boolean {
    const limit = this.#limit(view);
    return limit !== null && zone !== view.zone && this.#spec.countRows(view, zone) + removedCount > limit;
  }

  /**
   * Lists the rows that must be rechecked against the limit after a batch of changes. Rows are ranked by
   * priority, and each change moves a row by at most one rank. The list includes the imported rows whose rank
   * is near the limit. It also includes the rows that fit within the limit but are not yet imported.
   *
   * Imported rows are included because one router may have learned a route while another router has not.
   */
  readonly #listRowsNearLimit = memoizePerPass(
    (view: ZoneView, zone: ZoneUuid, batchSize: number): readonly R[] => {
      const { imported, waiting } = this.#partitionRows(view, zone);
      const limit = this.#limit(view) ?? 0;
      return [
        ...imported.slice(Math.max(limit - batchSize, 0), limit + batchSize),
        ...waiting.slice(0, Math.max(limit - imported.length, 0)),
      ];
    },
  );

  /** Lists the imported rows that may no longer fit within the limit after a batch of changes. */
  readonly #listDisplacedRows = memoizePerPass(
    (view: ZoneView, zone: ZoneUuid, batchSize: number): readonly R[] => {
      const limit = this.#limit(view) ?? 0;
      return this.#partitionRows(view, zone).imported.slice(limit, limit + batchSize);
    },
  );

  /** Returns the UUIDs of the rows that fit within a zone's limit, or null if all of the zone's rows fit. */
  readonly #admitted = memoizePerPass((view: ZoneView, zone: ZoneUuid): ReadonlySet<Uuid> | null => {
    const { imported, waiting } = this.#partitionRows(view, zone);
    const limit = this.#limit(view);
    if (limit === null || imported.length + waiting.length <= limit) return null;
    return new Set([...imported, ...waiting].slice(0, limit).map((row) => row._uuid));
  });

  readonly #partitionRows = memoizePerPass((view: ZoneView, zone: ZoneUuid) => {
    const imported: R[] = [];
    const waiting: R[] = [];
    for (const row of this.#spec.listRows(view, zone))
      (this.#spec.isImported(view, row) ? imported : waiting).push(row);
    return { imported, waiting };
  });

  #describe(view: ZoneView, zone: ZoneUuid): Diagnostic {
    const { resource } = this.#spec;
    const name = view.icSb.Availability_Zone.get(zone)?.name ?? "?";
    const subject: RowRef = { database: "icSb", table: "Availability_Zone", uuid: zone, name };
    return {
      reason: `too-many-${resource}`,
      // The message omits the actual count, because the log suppresses repeated messages only if their text
      // is identical.
      text: `zone ${name} has too many ${resource} (NB_Global.options:${this.option.name}=${this.option.getText(view)}): ignoring the newest ${resource}`,
      subject,
      decidedBy: zoneOptionRef(view, this.option),
    };
  }
}
