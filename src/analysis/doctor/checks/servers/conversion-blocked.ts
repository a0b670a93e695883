import type { AnyRow, OvsSchema, ReplicaTable, TableSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import { listDatabases } from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { chassisSettingFix, icSbctlFix } from "#analysis/fixes/fixes";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { compareNatural } from "#core/util/natural-order";
import type { Fix } from "#core/util/problem";
import { isDatabaseDump } from "#deployment/state/database-dump";
import { getTable } from "#deployment/state/deployment-state";

interface ConversionBlocker {
  readonly key: readonly string[];
  readonly text: string;
  readonly fix: readonly Fix[];
}

export const conversionBlocked = defineCheck({
  code: "IC0911",
  name: "conversion-blocked",
  subject: "interconnection",
  severity: "warning",
  title: "existing rows block conversion to a newer schema",
  requires: [],
  *find(deployment) {
    for (const { zone, reading, rows } of listDatabases(deployment)) {
      if (!isDatabaseDump(reading)) continue;
      const { database, schema } = reading;
      const description: OvsSchema = SCHEMAS[database];
      const { tables: served, version } = parseConstantSchema(schema);
      // A schema that is not older than the known one has no known successor.
      if (compareNatural(version, description.version) >= 0) continue;
      for (const table of parseConstantSchema(description).tables.values()) {
        const old = served.get(table.name);
        if (old === undefined) continue;
        const found = getTable(rows, table.name);
        for (const { key, text, fix } of [
          ...findRemovedEnumValues(found, old, table),
          ...findIndexViolations(database, found, old, table),
        ])
          yield {
            zone,
            text: `${description.name}: ${text}: conversion to a newer schema (ovsdb-client convert) will fail`,
            rows: [],
            key: [description.name, table.name, ...key],
            fix: fix.map((command) => ({ ...command, zone: command.zone ?? zone })),
          };
      }
    }
  },
});

/** Finds rows with enum values that the newer schema no longer allows. */
function* findRemovedEnumValues(
  found: ReplicaTable,
  old: TableSchema,
  table: TableSchema,
): Generator<ConversionBlocker> {
  for (const { name, key } of table.columns.values()) {
    const gone = (old.columns.get(name)?.key.enum ?? []).filter(
      (value) => key.enum?.includes(value) === false,
    );
    for (const value of gone) {
      const rows = [...found].filter((row) => row[name] === value);
      if (rows.length === 0) continue;
      yield {
        key: [`${name}=${value}`],
        text: `${formatCountedNoun(rows.length, "row")} of ${table.name} ${rows.length === 1 ? "has" : "have"} ${name} ${value}`,
        fix: table.name === "Encap" ? rows.map(useGeneveFix) : [],
      };
    }
  }
}

/** Switches a chassis to Geneve. The encapsulation type can only be changed on the chassis. */
function useGeneveFix({ gateway_name: gateway, chassis_name: chassis }: AnyRow): Fix {
  const name = String(gateway ?? chassis ?? "");
  return { ...chassisSettingFix("", { name, hostname: "" }, "ovn-encap-type=geneve"), zone: null };
}

/** Finds rows that violate an index added by the newer schema. */
function* findIndexViolations(
  database: DatabaseName,
  found: ReplicaTable,
  old: TableSchema,
  table: TableSchema,
): Generator<ConversionBlocker> {
  for (const index of table.indexes) {
    if (old.indexes.some((oldIndex) => [...oldIndex].sort().join() === [...index].sort().join())) continue;
    const seen = new Set<string>();
    const again = [...found].filter((row) => {
      const key = JSON.stringify(index.map((column) => String(row[column])));
      const isThere = seen.has(key);
      seen.add(key);
      return isThere;
    });
    if (again.length === 0) continue;
    yield {
      key: index,
      text: `${table.name} has ${formatCountedNoun(again.length, "duplicate row")}`,
      fix:
        database === "icSb"
          ? again.map(({ _uuid: uuid }) => icSbctlFix("--if-exists", "destroy", table.name, uuid))
          : [],
    };
  }
}
