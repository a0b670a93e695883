/** IC09, conversions: databases get the schema of a newer OVN (`ovsdb-client convert`). */
import type { AnyRow, OvsSchema, ReplicaTable, TableSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts";
import type { DoctorCheck, Finding, Fix } from "../diagnostics/check.ts";
import { chassisSettingFix, icSbctlFix } from "../diagnostics/fixes.ts";
import type { DatabaseName } from "../model/index.ts";
import { SCHEMAS } from "../model/index.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { getTable } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { createServerFinding, listDatabases, listServerStates } from "./databases.ts";

export const CONVERSION_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0910",
    name: "stale-reported-schema",
    severity: "warning",
    title: "a server was converted, and tells C programs its old schema",
    requires: [],
    find: findStaleReportedSchemas,
  },
  {
    code: "IC0911",
    name: "conversion-blocked",
    severity: "warning",
    title: "rows are in the way of a newer schema",
    requires: [],
    find: findConversionBlockers,
  },
];

const RESTART_COMMANDS: Readonly<Record<DatabaseName, string>> = {
  nb: "restart_nb_ovsdb",
  sb: "restart_sb_ovsdb",
  icNb: "restart_ic_nb_ovsdb",
  icSb: "restart_ic_sb_ovsdb",
};

/** A standalone server tells what it had when it started, in the place where the C library looks. */
function* findStaleReportedSchemas(fleet: FleetState): Generator<Finding> {
  for (const database of listDatabases(fleet)) {
    const { reading, zone } = database;
    if (!isDatabaseDump(reading)) continue;
    const { schema, remote } = reading;
    const reported =
      listServerStates(reading).find((one) => one.remote === remote)?.state.schemaVersion ?? null;
    if (reported === null || reported === schema["version"]) continue;
    const argv = ["/usr/share/ovn/scripts/ovn-ctl", RESTART_COMMANDS[reading.database]];
    yield createServerFinding(
      database,
      [remote],
      `has schema ${String(schema["version"])}, and tells C programs that it is ${reported}: they leave out what is new until it is restarted`,
      [{ zone, argv, host: "the host of the server" }],
    );
  }
}

function* findConversionBlockers(fleet: FleetState): Generator<Finding> {
  for (const { zone, reading, rows } of listDatabases(fleet)) {
    if (!isDatabaseDump(reading)) continue;
    const { database, schema } = reading;
    const description: OvsSchema = SCHEMAS[database];
    const served = parseConstantSchema(schema).tables;
    for (const table of parseConstantSchema(description).tables.values()) {
      const old = served.get(table.name);
      if (old === undefined) continue;
      const found = getTable(rows, table.name);
      for (const { text, fix } of [
        ...findRemovedEnumValues(found, old, table),
        ...findIndexViolations(database, found, old, table),
      ])
        yield {
          zone,
          text: `${description.name}: ${text}: ovsdb-client convert to a newer schema will be refused`,
          rows: [],
          key: `${zone ?? ""} ${text}`,
          fix: fix.map((one) => ({ ...one, zone: one.zone ?? zone })),
        };
    }
  }
}

interface ConversionBlocker {
  readonly text: string;
  readonly fix: readonly Fix[];
}

/** Values that were allowed once. */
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
        text: `${formatCountedNoun(rows.length, "row")} of ${table.name} ${rows.length === 1 ? "has" : "have"} ${name} ${value}`,
        fix: table.name === "Encap" ? rows.map(useGeneveFix) : [],
      };
    }
  }
}

/** Only the chassis can say that its tunnel is another one. */
function useGeneveFix({ gateway_name: gateway, chassis_name: chassis }: AnyRow): Fix {
  const name = String(gateway ?? chassis ?? "");
  return { ...chassisSettingFix("", { name, hostname: "" }, "ovn-encap-type=geneve"), zone: null };
}

/** Rows that a newer index allows once only. */
function* findIndexViolations(
  database: DatabaseName,
  found: ReplicaTable,
  old: TableSchema,
  table: TableSchema,
): Generator<ConversionBlocker> {
  for (const index of table.indexes) {
    if (old.indexes.some((one) => [...one].sort().join() === [...index].sort().join())) continue;
    const seen = new Set<string>();
    const again = [...found].filter((row) => {
      const key = JSON.stringify(index.map((column) => String(row[column])));
      const isThere = seen.has(key);
      seen.add(key);
      return isThere;
    });
    if (again.length === 0) continue;
    yield {
      text: `${formatCountedNoun(again.length, "row")} of ${table.name} ${again.length === 1 ? "is" : "are"} there twice`,
      fix:
        database === "icSb"
          ? again.map(({ _uuid: uuid }) => icSbctlFix("--if-exists", "destroy", table.name, uuid))
          : [],
    };
  }
}
