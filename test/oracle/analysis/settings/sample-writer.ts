/** Writes one sample at a time to the databases of a zone. */
import type { JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { DatabaseClients } from "#test/harness/databases/database-clients";
import type { JsonRow } from "#test/harness/databases/transact";
import { ovsdbMap, ovsdbSet } from "#test/harness/databases/transact";
import { SAMPLES } from "./samples.ts";

/** Splits the name of a sample. `key` is undefined for a column. */
export function parseSetting(name: string) {
  const [, database, table = "", column = "", key] = /^(nb|sb)\.(\w+)\.(\w+)(?::(.+))?$/.exec(name) ?? [];
  if (database !== "nb" && database !== "sb") throw new Error(`invalid setting ${name}`);
  return { database, table, column, key } as const;
}

function listWithNeeds(name: string): string[] {
  return [name, ...(SAMPLES[name]?.needs ?? []).flatMap(listWithNeeds)];
}

export class SampleWriter {
  readonly #databases: DatabaseClients;
  readonly #zone: string;
  /** The rows before the first sample, by `DATABASE.TABLE`. */
  readonly #original = new Map<string, readonly JsonRow[]>();
  /** The operations that remove the current sample. */
  #undo: Record<"nb" | "sb", JsonValue[]> = { nb: [], sb: [] };

  private constructor(databases: DatabaseClients, zone: string) {
    this.#databases = databases;
    this.#zone = zone;
  }

  static async open(databases: DatabaseClients, zone: string): Promise<SampleWriter> {
    const writer = new SampleWriter(databases, zone);
    for (const database of ["nb", "sb"] as const)
      for (const table of await databases.listTables(`${zone}.${database}`))
        writer.#original.set(`${database}.${table}`, await databases.select(`${zone}.${database}`, table));
    return writer;
  }

  /**
   * Checks whether the release has the columns of a sample.
   * @throws Error if the layout has no row in the table
   */
  supports(name: string): boolean {
    return listWithNeeds(name).every((setting) => {
      const { database, table, column } = parseSetting(setting);
      const rows = this.#original.get(`${database}.${table}`);
      if (rows?.length === 0) throw new Error(`the layout has no row in ${database}.${table}`);
      return rows?.[0]?.[column] !== undefined;
    });
  }

  /** Replaces the previous sample, with one transaction per database. Returns the number of rows that got the value. */
  async write(name: string): Promise<number> {
    const operations = this.#undo;
    this.#undo = { nb: [], sb: [] };
    const counts = listWithNeeds(name).map((setting) => {
      const { database, table, column, key } = parseSetting(setting);
      const sample = SAMPLES[setting];
      if (sample === undefined) throw new Error(`no sample for ${setting}`);
      const value = this.#resolve(database, sample.value);
      const rows = (this.#original.get(`${database}.${table}`) ?? []).filter((row) =>
        Object.entries(sample.where ?? {}).every(([field, wanted]) => row[field] === wanted),
      );
      operations[database].push(...(sample.inserts ?? []));
      for (const row of rows) {
        const target = { table, where: [["_uuid", "==", row._uuid ?? null]] };
        operations[database].push(
          key === undefined
            ? { op: "update", ...target, row: { [column]: value } }
            : { op: "mutate", ...target, mutations: replaceKey(column, key, String(value)) },
        );
        this.#undo[database].push({ op: "update", ...target, row: { [column]: row[column] ?? null } });
      }
      return rows.length;
    });
    for (const database of ["nb", "sb"] as const)
      if (operations[database].length > 0)
        await this.#databases.transact(`${this.#zone}.${database}`, operations[database]);
    return counts[0] ?? 0;
  }

  #resolve(database: string, value: JsonValue): JsonValue {
    return isJsonObject(value)
      ? (this.#original.get(`${database}.${value.uuidOf}`)?.[0]?._uuid ?? null)
      : value;
  }
}

function replaceKey(column: string, key: string, value: string): JsonValue {
  return [
    [column, "delete", ovsdbSet(key)],
    [column, "insert", ovsdbMap({ [key]: value })],
  ];
}
