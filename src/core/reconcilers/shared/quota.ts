/**
 * How much another zone may have here: limits that the administrator sets, one for each kind of row that
 * zones make known.
 *
 * What has come first stays. That is what is here already, and then what is in the order in which rows came.
 * Where a zone has no more than it may have, or there is no limit, this costs nothing.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { ChangeBatchContext, Diagnostic, RowChange, RowRef, ZoneView } from "#core/model/index";
import { getNumericZoneOption, isColumnChanged, memoizePerPass, zoneOptionRef } from "#core/model/index";
import type { Rejection, WarningSink } from "./rejection.ts";
import { warnInvalidNumber } from "./rejection.ts";

type ZoneUuid = Uuid<"Availability_Zone">;

interface ZoneRow {
  readonly _uuid: Uuid;
  readonly availability_zone: ZoneUuid;
}

/** What is limited. */
export interface QuotaSpec<R extends ZoneRow> {
  /** What the rows are called, for people, and in the reason: `routes`. */
  readonly resource: "gateways" | "ports" | "routes";
  /** The key of NB_Global.options that has the limit. */
  readonly option: string;
  /** How many rows a zone has, or more: known without reading them. */
  countRows(view: ZoneView, zone: ZoneUuid): number;
  /** All rows of a zone, in the order in which they came. */
  listRows(view: ZoneView, zone: ZoneUuid): readonly R[];
  /** Whether a row has become something here. */
  isImported(view: ZoneView, row: R): boolean;
  /** The columns that decide whether it is, and whether it counts at all. */
  readonly identityColumns: readonly (keyof R)[];
}

/**
 * Makes a function from a quota's lists of rows to lists of units. Each of a thousand changes in a batch may
 * name the same thousand successors: they get the same list, which is gone through once.
 */
export function createKeyListMapper<R>(getKeys: (view: ZoneView, row: R) => readonly string[]) {
  const getKeyList = memoizePerPass((view: ZoneView, rows: readonly R[]) =>
    rows.flatMap((row) => getKeys(view, row)),
  );
  return (view: ZoneView, ...lists: (readonly R[])[]): string[][] =>
    lists.filter((rows) => rows.length > 0).map((rows) => getKeyList(view, rows));
}

export class Quota<R extends ZoneRow> {
  readonly #spec: QuotaSpec<R>;

  constructor(spec: QuotaSpec<R>) {
    this.#spec = spec;
  }

  get option(): string {
    return this.#spec.option;
  }

  /** Whether there is a limit. */
  isSet(view: ZoneView): boolean {
    return this.#limit(view) !== null;
  }

  /** Why a row of another zone is left out: its zone has too many. null if it hasn't. */
  check(view: ZoneView, plan: WarningSink, row: R): Rejection | null {
    warnInvalidNumber(view, plan, this.option);
    if (!this.#mayExceed(view, row.availability_zone)) return null;
    const admitted = this.#admitted(view, row.availability_zone);
    if (admitted === null || admitted.has(row._uuid)) return null;
    plan.warn(this.#describe(view, row.availability_zone));
    return { reason: `too-many-${this.#spec.resource}`, decidedBy: zoneOptionRef(view, this.option) };
  }

  /**
   * Lists of the rows that take the places of one that went, or is another one now: to be planned, since
   * nothing about themselves has changed.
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
    // One that comes from another zone may be here already, and then takes somebody's place.
    const displaced = now === null ? [] : this.listCompetingRows(view, now.availability_zone);
    return [displaced, this.#mayExceed(view, zone, size) ? this.#listRowsNearLimit(view, zone, size) : []];
  }

  /** Returns the rows that may be admitted because `row`, which is still in IC-SB, is no longer imported. */
  findReplacements(view: ZoneView, row: R | undefined, { size }: ChangeBatchContext): readonly R[] {
    if (row === undefined || !this.#mayExceed(view, row.availability_zone)) return [];
    return this.#listRowsNearLimit(view, row.availability_zone, size);
  }

  /**
   * Returns lists of the rows whose admission may have changed because `row` is now imported. Another writer can
   * import a row that was not admitted, which admits that row and displaces a later one.
   */
  findRowsAffectedByImport(
    view: ZoneView,
    row: R | undefined,
    { size }: ChangeBatchContext,
  ): (readonly R[])[] {
    if (row === undefined || !this.#mayExceed(view, row.availability_zone)) return [];
    return [[row], this.#listDisplacedRows(view, row.availability_zone, size)];
  }

  /** All rows of a zone that has more than it may have; none of another one. */
  readonly listCompetingRows = memoizePerPass((view: ZoneView, zone: ZoneUuid): readonly R[] =>
    this.#mayExceed(view, zone) ? this.#spec.listRows(view, zone) : [],
  );

  #limit(view: ZoneView): number | null {
    return getNumericZoneOption(view, this.option);
  }

  /** Whether another zone may have exceeded the limit, or had before it lost some rows. Reads no row. */
  #mayExceed(view: ZoneView, zone: ZoneUuid, removedCount = 0): boolean {
    const limit = this.#limit(view);
    return limit !== null && zone !== view.zone && this.#spec.countRows(view, zone) + removedCount > limit;
  }

  /**
   * Lists the waiting rows that have room, and the imported rows that a batch may have moved across the limit:
   * each change shifts them by at most one position. An imported route matters because another router may not
   * have learned it yet.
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

  /** Lists the imported rows that a batch may have pushed over the limit. */
  readonly #listDisplacedRows = memoizePerPass(
    (view: ZoneView, zone: ZoneUuid, batchSize: number): readonly R[] => {
      const limit = this.#limit(view) ?? 0;
      return this.#partitionRows(view, zone).imported.slice(limit, limit + batchSize);
    },
  );

  /** null if all rows of the zone may be here. */
  readonly #admitted = memoizePerPass((view: ZoneView, zone: ZoneUuid): ReadonlySet<Uuid> | null => {
    const { imported, waiting } = this.#partitionRows(view, zone);
    const limit = this.#limit(view);
    if (limit === null || imported.length + waiting.length <= limit) return null;
    return new Set([...imported, ...waiting].slice(0, limit).map((row) => row._uuid));
  });

  /** Rows that have become something here, and those that haven't. */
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
      // Without the number that there are: that changes, and the same warning is shown once only.
      text: `zone ${name} has more ${resource} than NB_Global.options:${this.option}=${view.options.get(this.option)} allows: ignoring the newest ${resource}`,
      subject,
      decidedBy: zoneOptionRef(view, this.option),
    };
  }
}
