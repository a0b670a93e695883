import type { Uuid } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";

/** Identifies a monitored database. */
export interface DatabaseId {
  readonly database: DatabaseName;
  /** Index into the list of configured zones; null for an IC database. */
  readonly zone: number | null;
}

/** UUIDs of the inserted, updated and deleted rows of one database, by table. */
export type ChangedRowIds = ReadonlyMap<string, ReadonlySet<Uuid>>;
