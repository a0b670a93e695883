/** Reconciler inputs, written as plain rows and typed by the schemas. */
import type { ChangeSet, ColumnName, Insert, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, Schemas, TableKey, TableOf } from "#core/model/index";
import { isSameIdentity, SCHEMAS } from "#core/model/index";
import { reduceSchema } from "#core/model/rbac/index";
import type { ZoneSources } from "#core/model/zone/zone-view";
import type { IcSbAccess } from "#core/sync/plan/controller-view";
import { ControllerView } from "#core/sync/plan/controller-view";
import type { AnyColumns, AnyEdit } from "./fixture-database.ts";
import { FixtureDatabase, labelToUuid } from "./fixture-database.ts";

/**
 * A fixture row. `_uuid` holds the row's label. Other rows use this label to refer to the row, as in `ports:
 * ["lrp1"]`. The label defaults to `name` or `logical_port`. If `_uuid` is a real UUID, it is used unchanged.
 * This is useful for tests that depend on UUID order.
 */
export type FixtureRow<D extends DatabaseName, T extends TableOf<D>> = Insert<Schemas[D], T> & {
  readonly _uuid?: string;
};

/** The rows, keyed by database and then by table. Omitted columns have their default values. */
export type FixtureRows = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: readonly FixtureRow<D, T>[] };
};

type ColumnKey<D extends DatabaseName, T extends TableOf<D>> = `${D}.${T}.${ColumnName<Schemas[D], T>}`;
type AnyColumnKey = {
  [D in DatabaseName]: { [T in TableOf<D>]: ColumnKey<D, T> }[TableOf<D>];
}[DatabaseName];
type AnyTableKey = { [D in DatabaseName]: `${D}.${TableOf<D>}` }[DatabaseName];

export interface MemoryZoneOptions {
  readonly leader?: boolean;
  /** Whether IC-SB has the owner columns. Default: false. */
  readonly rbac?: boolean;
  readonly access?: IcSbAccess;
  readonly confirmed?: number | null;
  readonly incomplete?: readonly TableKey[];
  /** The tables and columns that are omitted to simulate an older release. */
  readonly without?: readonly (AnyTableKey | AnyColumnKey)[];
  /** The values that enum columns allow. Restricting these values simulates an older release. */
  readonly enums?: { readonly [C in AnyColumnKey]?: readonly string[] };
}

/** A change to one row. */
export type FixtureEdit<D extends DatabaseName> = {
  [T in TableOf<D>]:
    | { readonly insert: T; readonly row: FixtureRow<D, T> }
    | { readonly update: T; readonly uuid: string; readonly row: Insert<Schemas[D], T> }
    | { readonly delete: T; readonly uuid: string };
}[TableOf<D>];

/** Returns the UUID for a row label. Use this for references that are stored in string columns. */
export function fixtureUuid<D extends DatabaseName, T extends TableOf<D>>(
  database: D,
  table: T,
  label: string,
): Uuid<T> {
  // The cast is safe because the UUID was derived from `table`.
  return labelToUuid(database, table, label) as Uuid<T>;
}

export type FixtureDatabases = { readonly [D in DatabaseName]: FixtureDatabase<Schemas[D]> };

/** Four in-memory databases, together with the view through which the reconcilers read them. */
export class MemoryZone {
  readonly databases: FixtureDatabases;
  readonly view: ControllerView;

  constructor(
    given: FixtureRows,
    options: MemoryZoneOptions = {},
    watch: (databases: FixtureDatabases) => ZoneSources = (all) => all,
  ) {
    this.databases = {
      nb: new FixtureDatabase("nb", SCHEMAS.nb, buildServerSchema("nb", options)),
      sb: new FixtureDatabase("sb", SCHEMAS.sb, buildServerSchema("sb", options)),
      icNb: new FixtureDatabase("icNb", SCHEMAS.icNb, buildServerSchema("icNb", options)),
      icSb: new FixtureDatabase("icSb", SCHEMAS.icSb, buildServerSchema("icSb", options)),
    };
    const { leader = true, confirmed = null, incomplete = [] } = options;
    this.view = new ControllerView(watch(this.databases), {
      leader,
      access: options.access,
      confirmedNbIcCfg: confirmed,
      incompleteTables: new Set(incomplete),
    });
    for (const [database, tables] of Object.entries(given)) {
      const edits = Object.entries(tables).flatMap(([table, rows]) =>
        rows.map((row: AnyColumns) => ({ insert: table, row })),
      );
      this.#database(database).edit(edits);
    }
    this.view.refreshIdentity();
  }

  #database(name: string): FixtureDatabase<OvsSchema> {
    const found = Object.values(this.databases).find((database) => database.name === name);
    if (found === undefined) throw new Error(`unknown database ${name}`);
    // The cast is safe because edits are validated at run time.
    return found as unknown as FixtureDatabase<OvsSchema>;
  }

  /** Changes rows in one database, using a single transaction. */
  change<D extends DatabaseName>(database: D, ...edits: readonly FixtureEdit<D>[]): AppliedChanges {
    return this.edit(database, edits);
  }

  /** Like `change`, for untyped rows. */
  edit(database: DatabaseName, edits: readonly AnyEdit[]): AppliedChanges {
    const changes = this.#database(database).edit(edits);
    // Track reassigned rows, as the real controller does for each database update.
    this.view.reassignedRows.handleChanges(database, changes, this.view.zone);
    const before = this.view.identity;
    const identityChanged =
      affectsZoneIdentity(this.view, database, changes) &&
      !isSameIdentity(before, this.view.refreshIdentity());
    return { database, changes, identityChanged };
  }
}

/** The changes that a replica would emit. */
export interface AppliedChanges {
  readonly database: DatabaseName;
  readonly changes: ChangeSet<OvsSchema>;
  /** Whether the zone's identity changed. An identity change triggers a full reconciliation. */
  readonly identityChanged: boolean;
}

const IDENTITY_TABLES: readonly string[] = ["nb.NB_Global", "icSb.Availability_Zone"];
const UNCERTAIN_IDENTITY_TABLES: readonly string[] = [
  ...IDENTITY_TABLES,
  "sb.Chassis",
  "icSb.Gateway",
  "icSb.Port_Binding",
];

function affectsZoneIdentity(
  view: ControllerView,
  database: DatabaseName,
  changes: ChangeSet<OvsSchema>,
): boolean {
  const tables = view.isIdentityAmbiguous ? UNCERTAIN_IDENTITY_TABLES : IDENTITY_TABLES;
  return changes.some(({ table }) => tables.includes(`${database}.${table}`));
}

/** Returns the reconcilers' view of the given rows. */
export function createZoneView(given: FixtureRows, options: MemoryZoneOptions = {}): ControllerView {
  return new MemoryZone(given, options).view;
}

const STOCK_IC_SB = reduceSchema(SCHEMAS.icSb);

/** Builds a server schema. Parts of the schema can be omitted to simulate an older release. */
function buildServerSchema(
  database: DatabaseName,
  { without = [], enums = {}, rbac = false }: MemoryZoneOptions,
): OvsSchema {
  const described: OvsSchema = database === "icSb" && !rbac ? STOCK_IC_SB : SCHEMAS[database];
  if (without.length === 0 && Object.keys(enums).length === 0) return described;
  const lacks = (key: string) => without.some((omitted) => omitted === key);
  const tables = Object.entries(described.tables).flatMap(([table, { columns, ...rest }]) => {
    if (lacks(`${database}.${table}`)) return [];
    const left = Object.entries(columns).flatMap(([name, column]) => {
      const key = `${database}.${table}.${name}`;
      if (lacks(key)) return [];
      const [, allowed] = Object.entries(enums).find(([enumKey]) => enumKey === key) ?? [];
      if (allowed === undefined || typeof column.type === "string" || typeof column.type.key === "string")
        return [[name, column] as const];
      const narrowed = { ...column.type, key: { ...column.type.key, enum: ["set", allowed] as const } };
      return [[name, { ...column, type: narrowed }] as const];
    });
    // Drop indexes on omitted columns.
    const indexes = (rest.indexes ?? []).filter((index) =>
      index.every((column) => left.some(([name]) => name === column)),
    );
    return [[table, { ...rest, columns: Object.fromEntries(left), indexes }] as const];
  });
  return { ...described, tables: Object.fromEntries(tables) };
}
