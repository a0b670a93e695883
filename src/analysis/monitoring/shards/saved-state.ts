/** Keeps the rows of a state while its tables change. */

import type { AnyRow, DatabaseSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { AnyRowSource, DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";

interface SavedDatabase {
  readonly serverSchema: DatabaseSchema | null;
  readonly tables: readonly (readonly [name: string, rows: readonly AnyRow[]])[];
}

/** Rows are immutable and shared with the replicas, and no index is kept, so an unchanged row costs one reference. */
export class SavedState {
  readonly #dumps: DeploymentDumps;
  readonly #icNb: SavedDatabase;
  readonly #icSb: SavedDatabase;
  readonly #zones: readonly Record<"nb" | "sb", SavedDatabase>[];

  /**
   * Saves the rows of the first state, which has only the selected routing domains.
   *
   * The tables that belong to no domain are copied from the second state, which is the whole deployment.
   * Reads of the first state are tracked, so scanning these tables there would make the shard's result depend
   * on all of their rows.
   */
  constructor({ dumps, rows }: DeploymentState, { rows: all }: DeploymentState) {
    this.#dumps = dumps;
    this.#icNb = saveDatabase("icNb", rows.icNb, all.icNb);
    this.#icSb = saveDatabase("icSb", rows.icSb, all.icSb);
    this.#zones = rows.zones.map(({ nb, sb }, i) => ({
      nb: saveDatabase("nb", nb, all.zones[i]?.nb),
      sb: saveDatabase("sb", sb, all.zones[i]?.sb),
    }));
  }

  restore(): DeploymentState {
    return new DeploymentState(this.#dumps, {
      icNb: restoreDatabase("icNb", this.#icNb),
      icSb: restoreDatabase("icSb", this.#icSb),
      zones: this.#zones.map(({ nb, sb }) => ({
        nb: restoreDatabase("nb", nb),
        sb: restoreDatabase("sb", sb),
      })),
    });
  }
}

function saveDatabase(database: DatabaseName, selected: AnyRowSource, all = selected): SavedDatabase {
  const tables = Object.keys(SCHEMAS[database].tables)
    .map((name) => [name, [...getTable(isDomainTable(database, name) ? selected : all, name)]] as const)
    .filter(([, rows]) => rows.length > 0);
  return { serverSchema: all.serverSchema, tables };
}

function restoreDatabase<D extends DatabaseName>(database: D, { serverSchema, tables }: SavedDatabase) {
  const copy = new MemoryDatabase<Schemas[D]>(SCHEMAS[database], serverSchema ?? undefined);
  for (const [name, rows] of tables) copy.loadDecoded(name, rows);
  return copy;
}
