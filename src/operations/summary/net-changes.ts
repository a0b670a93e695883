/** The combined effect of a plan's transactions on the rows of one database. */

import type { AnyRow } from "ovsdb-client-ts";
import { getMap } from "#core/model/tables/map-column";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { DescribedChange, EditStep } from "../pipeline/index.ts";
import { describeChanges, redactRow } from "../pipeline/index.ts";

/** A row before and after a plan. A side is null if the row does not exist then. */
export type RowVersions = DescribedChange["change"];

/** The changed rows of a database, and the unchanged rows that they belong to. */
export class NetChanges {
  /** One entry for each row, sorted by table and name. The descriptions have no secrets. */
  readonly changes: readonly DescribedChange[];
  readonly #byUuid = new Map<string, RowVersions>();
  readonly #last: EditStep;
  readonly #indexes = new Map<string, ReadonlyMap<unknown, readonly RowVersions[]>>();

  /** @param steps the steps that write the database, in the order of their commits */
  constructor(steps: readonly [EditStep, ...EditStep[]]) {
    this.#last = steps.at(-1) ?? steps[0];
    for (const { table, uuid, old, new: now } of steps.flatMap(({ simulated }) => simulated.changes)) {
      const first = this.#byUuid.get(uuid);
      const isTemporary = first?.old === null && now === null;
      this.#byUuid.set(uuid, { table, uuid, old: first && !isTemporary ? first.old : old, new: now });
    }
    const { database, simulated } = this.#last;
    this.changes = describeChanges(database, { ...simulated, changes: [...this.#byUuid.values()] }).map(
      ({ change, row }) => ({ change, row: redactRow(row) }),
    );
  }

  /** Returns a row, whether or not the plan changes it. */
  get(table: string, uuid: string): RowVersions | undefined {
    const changed = this.#byUuid.get(uuid);
    if (changed !== undefined) return changed;
    const row = this.#last.simulated.rows.table(table).get(uuid);
    return row && { table, uuid: row._uuid, old: row, new: row };
  }

  /** Lists the rows whose column has a value, or contains it, before or after the plan. `key` selects a map entry. */
  find(table: string, column: string, value: unknown, key?: string): readonly RowVersions[] {
    const listValues = (row: AnyRow | null): unknown[] =>
      key === undefined ? [row?.[column] ?? []].flat() : [getMap(row, column).get(key) ?? []].flat();
    const index = getOrCreate(this.#indexes, JSON.stringify([table, column, key]), () =>
      groupByKeys(this.#list(table), (row) => [...new Set([...listValues(row.old), ...listValues(row.new)])]),
    );
    return index.get(value) ?? [];
  }

  #list(table: string): RowVersions[] {
    const unchanged = [...this.#last.simulated.rows.table(table)].filter(
      ({ _uuid }) => !this.#byUuid.has(_uuid),
    );
    return [
      ...[...this.#byUuid.values()].filter((row) => row.table === table),
      ...unchanged.map((row) => ({ table, uuid: row._uuid, old: row, new: row })),
    ];
  }
}

/** Returns a set of strings or references, which is empty if the row does not exist. */
export function getSet(row: AnyRow | null | undefined, column: string): string[] {
  const value: unknown = row?.[column];
  return Array.isArray(value) ? value.map(String) : [];
}

/** Returns the last version of a row. */
export function getLatest(row: RowVersions | undefined): AnyRow | undefined {
  return row?.new ?? row?.old ?? undefined;
}

/** Returns the name of a row, or its UUID if it has none. */
export function getName(row: RowVersions): string {
  return String((row.old ?? row.new)?.["name"] || row.uuid);
}
