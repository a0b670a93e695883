/** Lets the rows of a snapshot or a database file stand in for a replica, so that a change can be planned on them. */

import type { OvsdbError } from "ovsdb-client-ts";
import { ConnectionError } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import type { ReadFailureKind } from "#core/util/connection-failures";
import type { DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DatabaseId } from "../state/database-id.ts";
import type { AnyRowSource, DeploymentState } from "../state/deployment-state.ts";
import { findRows } from "../state/deployment-state.ts";
import type { DeploymentReplicasListener } from "./replicated-database.ts";
import { ReplicatedDatabase } from "./replicated-database.ts";

/** Returns the databases of a stored state, in the order of `DeploymentReplicas.databases`. */
export function listStoredDatabases(
  { dumps, rows }: DeploymentState,
  listener: DeploymentReplicasListener,
): ReplicatedDatabase[] {
  const create = (dump: DumpResult, zone: number | null = null) => {
    const id = { database: dump.database, zone };
    return new StoredDatabase(id, listener, dump, findRows(rows, id));
  };
  return [
    create(dumps.icNb),
    create(dumps.icSb),
    ...dumps.zones.flatMap(({ nb, sb }, i) => [create(nb, i), create(sb, i)]),
  ];
}

/** A database that has all of its rows from the start. It has no client, so nothing is ever requested. */
class StoredDatabase extends ReplicatedDatabase {
  override readonly partialTables = [];
  readonly #dump: DumpResult;
  readonly #rows: AnyRowSource | undefined;

  constructor(
    id: DatabaseId,
    listener: DeploymentReplicasListener,
    dump: DumpResult,
    rows: AnyRowSource | undefined,
  ) {
    super(id, null, listener);
    this.#dump = dump;
    this.#rows = rows;
  }

  override get isLoaded(): boolean {
    return isDatabaseDump(this.#dump);
  }

  override get dumpResult(): DumpResult {
    return this.#dump;
  }

  override get lastError(): OvsdbError | null {
    return isDatabaseDump(this.#dump) ? null : new ConnectionError(this.#dump.reason);
  }

  override get failureKind(): ReadFailureKind {
    return isDatabaseDump(this.#dump) ? super.failureKind : this.#dump.kind;
  }

  override rows<D extends DatabaseName>(_database: D): RowSource<Schemas[D]> {
    // The cast is safe because the rows were loaded with this database's schema.
    return this.#rows as unknown as RowSource<Schemas[D]>;
  }

  override snapshot<D extends DatabaseName>(database: D): RowSource<Schemas[D]> {
    return this.rows(database);
  }
}
