/** Keeps the rows of a state while its tables change. */

import type { AnyRow, DatabaseSchema, JsonValue } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { AnyRowSource, DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";

const ROWS_PER_STEP = 1000;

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

  get rowCount(): number {
    return [this.#icNb, this.#icSb, ...this.#zones.flatMap(({ nb, sb }) => [nb, sb])]
      .flatMap(({ tables }) => tables)
      .reduce((sum, [, rows]) => sum + rows.length, 0);
  }

  /** Returns the state in the form that a snapshot stores. */
  *dump(): Steps<DeploymentDumps> {
    const { dumps, rows } = this.restore();
    const zones = [];
    for (const [i, zone] of dumps.zones.entries()) {
      const own = rows.zones[i];
      if (own)
        zones.push({ ...zone, nb: yield* fillDump(zone.nb, own.nb), sb: yield* fillDump(zone.sb, own.sb) });
    }
    const icNb = yield* fillDump(dumps.icNb, rows.icNb);
    return { ...dumps, icNb, icSb: yield* fillDump(dumps.icSb, rows.icSb), zones };
  }

  /** Returns a copy in which zones have other names. The keys of `renames` are their names in this state. */
  renameZones(renames: ReadonlyMap<string, string>): SavedState {
    const state = this.restore();
    const icSb = restoreDatabase("icSb", this.#icSb);
    const zones = [...state.rows.zones];
    const labels = new Map<number, string>();
    for (const [old, name] of renames) {
      const row = state.zones.get(old)?.row;
      if (row) icSb.loadDecoded("Availability_Zone", [{ ...row, name }]);
      const index = state.getConfigIndex(old);
      const [saved, rows] = [this.#zones[index], zones[index]];
      if (saved === undefined || rows === undefined) continue;
      const nb = restoreDatabase("nb", saved.nb);
      nb.loadDecoded(
        "NB_Global",
        Array.from(getTable(nb, "NB_Global"), (global) => ({ ...global, name })),
      );
      zones[index] = { ...rows, nb };
      labels.set(index, name);
    }
    const labeled = state.dumps.zones.map((zone, i) => ({ ...zone, name: labels.get(i) ?? zone.name }));
    const renamed = new DeploymentState({ ...state.dumps, zones: labeled }, { ...state.rows, icSb, zones });
    return new SavedState(renamed, renamed);
  }
}

function* fillDump(dump: DumpResult, rows: AnyRowSource): Steps<DumpResult> {
  if (!isDatabaseDump(dump)) return dump;
  const tables: Record<string, JsonValue[]> = {};
  for (const name of Object.keys(SCHEMAS[dump.database].tables)) {
    const table = getTable(rows, name);
    const encoded: JsonValue[] = [];
    for (const row of table) if (encoded.push(table.encode(row)) % ROWS_PER_STEP === 0) yield;
    if (encoded.length > 0) tables[name] = encoded;
  }
  return { ...dump, tables };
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
