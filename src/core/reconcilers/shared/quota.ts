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
    return [displaced, this.#findAdmissibleRows(view, zone, size)];
  }

  /** The same, of a row that is in the global database still, and has nothing here any more. */
  findReplacements(view: ZoneView, row: R | undefined): readonly R[] {
    return row === undefined ? [] : this.#findAdmissibleRows(view, row.availability_zone, 0);
  }

  /** All rows of a zone that has more than it may have; none of another one. */
  readonly listCompetingRows = memoizePerPass((view: ZoneView, zone: ZoneUuid): readonly R[] =>
    this.#mayExceed(view, zone) ? this.#spec.listRows(view, zone) : [],
  );

  /**
   * @param removedCount how many rows the zone may have lost just now: until then it may have had more than it may
   *   have
   */
  #findAdmissibleRows(view: ZoneView, zone: ZoneUuid, removedCount: number): readonly R[] {
    return this.#mayExceed(view, zone, removedCount) ? this.#admissibleRows(view, zone) : [];
  }

  #limit(view: ZoneView): number | null {
    return getNumericZoneOption(view, this.option);
  }

  /** Whether another zone may have exceeded the limit, or had before it lost some rows. Reads no row. */
  #mayExceed(view: ZoneView, zone: ZoneUuid, removedCount = 0): boolean {
    const limit = this.#limit(view);
    return limit !== null && zone !== view.zone && this.#spec.countRows(view, zone) + removedCount > limit;
  }

  /** The rows of a zone that are not here and for which there is room. */
  readonly #admissibleRows = memoizePerPass((view: ZoneView, zone: ZoneUuid): readonly R[] => {
    const { here: imported, waiting } = this.#partitionRows(view, this.#spec.listRows(view, zone));
    return waiting.slice(0, Math.max((this.#limit(view) ?? 0) - imported.length, 0));
  });

  /** null if all rows of the zone may be here. */
  readonly #admitted = memoizePerPass((view: ZoneView, zone: ZoneUuid): ReadonlySet<Uuid> | null => {
    const rows = this.#spec.listRows(view, zone);
    const limit = this.#limit(view);
    if (limit === null || rows.length <= limit) return null;
    const { here: imported, waiting } = this.#partitionRows(view, rows);
    return new Set([...imported, ...waiting].slice(0, limit).map((row) => row._uuid));
  });

  /** Rows that have become something here, and those that haven't. */
  #partitionRows(view: ZoneView, rows: readonly R[]) {
    const imported: R[] = [];
    const waiting: R[] = [];
    for (const row of rows) (this.#spec.isImported(view, row) ? imported : waiting).push(row);
    return { here: imported, waiting };
  }

  #describe(view: ZoneView, zone: ZoneUuid): Diagnostic {
    const { resource } = this.#spec;
    const name = view.icSb.Availability_Zone.get(zone)?.name ?? "?";
    const subject: RowRef = { database: "icSb", table: "Availability_Zone", uuid: zone, name };
    return {
      reason: `too-many-${resource}`,
      // Without the number that there are: that changes, and the same warning is shown once only.
      text: `zone ${name} has more ${resource} than NB_Global.options:${this.option}=${view.options.get(this.option)} allows: those that came first stay, the others are left out`,
      subject,
      decidedBy: zoneOptionRef(view, this.option),
    };
  }
}
