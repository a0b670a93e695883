/**
 * Features that require newer database schemas. This file declares the shared features. A feature that is
 * used by a single reconciler is declared in that reconciler's directory.
 */
import type { ColumnSchema } from "ovsdb-client-ts";
import { compareNatural } from "../../util/natural-order.ts";
import type { DatabaseName } from "./databases.ts";
import { SCHEMAS } from "./databases.ts";

/** A feature that is disabled unless the servers have certain tables and columns. */
export interface SchemaFeature {
  /** A plural noun phrase for messages, e.g. "address sets". */
  readonly name: string;
  readonly requires: readonly SchemaRequirement[];
}

/** A table or column that a server's schema must have. */
export interface SchemaRequirement {
  readonly database: DatabaseName;
  readonly table: string;
  /** Omitted if only the table is required. */
  readonly column?: string;
}

/** IC-NB transit routers and their ports. */
export const TRANSIT_ROUTERS_FEATURE: SchemaFeature = {
  name: "transit routers",
  requires: [
    { database: "icNb", table: "Transit_Router" },
    { database: "icSb", table: "Datapath_Binding", column: "nb_ic_uuid" },
  ],
};

/** Transit switch ports that are declared in IC-NB. */
export const TRANSIT_SWITCH_PORTS_FEATURE: SchemaFeature = {
  name: "transit switch ports",
  requires: [{ database: "icNb", table: "Transit_Switch_Port" }],
};

/** The `nb_ic_cfg` counters that are used to implement `ovn-ic-nbctl --wait=sb`. */
export const SEQUENCE_NUMBERS_FEATURE: SchemaFeature = {
  name: "sequence numbers",
  requires: [
    { database: "icNb", table: "IC_NB_Global", column: "nb_ic_cfg" },
    { database: "icSb", table: "IC_SB_Global", column: "nb_ic_cfg" },
    { database: "icSb", table: "Availability_Zone", column: "nb_ic_cfg" },
  ],
};

/** Methods for inspecting the servers' schemas. */
export interface ServerSchemas {
  /** Returns the schema version, or null if it is not known yet. */
  version(database: DatabaseName): string | null;
  has(database: DatabaseName, table: string, column?: string): boolean;
  columnOf(database: DatabaseName, table: string, column: string): ColumnSchema | undefined;
}

/** Checks whether a server's schema has at least the version `minimum`. Returns false if the version is not known yet. */
export function hasSchemaVersion(schemas: ServerSchemas, database: DatabaseName, minimum: string): boolean {
  const version = schemas.version(database);
  return version !== null && compareNatural(version, minimum) >= 0;
}

/**
 * Returns the first table or column that is required by a feature but is missing from the servers' schemas.
 * Returns undefined if the feature is supported.
 */
export function findUnmetRequirement(
  schemas: ServerSchemas,
  feature: SchemaFeature,
): SchemaRequirement | undefined {
  return feature.requires.find(({ database, table, column }) => !schemas.has(database, table, column));
}

/** A disabled feature. */
export interface MissingFeature {
  /** The database whose schema is too old. */
  readonly database: DatabaseName;
  /** E.g. "transit routers are disabled: OVN_IC_Northbound 1.0.0 has no Transit_Router". */
  readonly text: string;
}

/** Returns the features that are used by `reconcilers` but are not supported by the servers' schemas. */
export function findMissingFeatures(
  schemas: ServerSchemas,
  reconcilers: readonly { readonly features?: readonly SchemaFeature[] }[],
): MissingFeature[] {
  return [...new Set(reconcilers.flatMap(({ features = [] }) => features))].flatMap((feature) => {
    const unmet = findUnmetRequirement(schemas, feature);
    if (unmet === undefined) return [];
    const { database, table, column } = unmet;
    const missing = column === undefined ? table : `${table}.${column}`;
    const text = `${feature.name} are disabled: ${SCHEMAS[database].name} ${schemas.version(database)} has no ${missing}`;
    return [{ database, text }];
  });
}
