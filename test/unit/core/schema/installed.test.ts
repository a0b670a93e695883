import { readFileSync } from "node:fs";
import type { BaseType, ColumnSchema, DatabaseSchema, OvsSchema } from "ovsdb-client-ts";
import { parseSchema } from "ovsdb-client-ts";
import { describe, expect, it } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";

/** The enum values that were removed in OVN releases between 22.03 and 26.09. */
const DROPPED = new Set(["stt"]);

/** The former maximum of the map values that OVN has widened since 22.03. `QoS.action` had only DSCP values. */
const FORMER_MAX_VALUES: Readonly<Record<string, number>> = { "QoS.action": 63 };

function installed(file: string): DatabaseSchema {
  return parseSchema(JSON.parse(readFileSync(`${OVN_DATA_DIR}/${file}`, "utf8")));
}

function shape(column: ColumnSchema): unknown {
  const base = (type: BaseType | null) =>
    type && { type: type.type, min: type.min, max: type.max, refTable: type.refTable, refType: type.refType };
  return {
    kind: column.kind,
    key: base(column.key),
    value: base(column.value),
    max: column.max,
    ephemeral: column.ephemeral,
  };
}

function columns(schema: DatabaseSchema): Map<string, ColumnSchema> {
  const all = new Map<string, ColumnSchema>();
  for (const table of schema.tables.values()) {
    for (const column of table.columns.values()) all.set(`${table.name}.${column.name}`, column);
  }
  return all;
}

const descriptions: [OvsSchema, string, boolean][] = [
  [icNb, "ovn-ic-nb.ovsschema", true],
  [icSb, "ovn-ic-sb.ovsschema", true],
  [nb, "ovn-nb.ovsschema", false],
  [sb, "ovn-sb.ovsschema", false],
];

describe.each(descriptions)(
  "the description of $name against the installed %s",
  (description, file, complete) => {
    const describedColumns = columns(parseSchema(description));
    const installedColumns = columns(installed(file));
    const common = [...describedColumns.keys()].filter((name) => installedColumns.has(name));

    it("is the same database", () => {
      expect(installed(file).name).toBe(description.name);
      expect(common.length).toBeGreaterThan(20);
    });

    const missing = [...installedColumns.keys()].filter((name) => !describedColumns.has(name));

    it(complete ? "describes every column" : "leaves out what interconnection does not use", () => {
      if (complete) expect(missing).toEqual([]);
      else
        expect(missing).toContain(
          `${description.name === "OVN_Northbound" ? "ACL.log" : "Logical_Flow.priority"}`,
        );
    });

    it.each(common)("has the right type for %s", (name) => {
      const described = describedColumns.get(name);
      const actual = installedColumns.get(name);
      if (described === undefined || actual === undefined) throw new Error("unreachable");
      const isFormer = name in FORMER_MAX_VALUES && Number(actual.value?.max) === FORMER_MAX_VALUES[name];
      const value =
        isFormer && described.value && actual.value
          ? { ...described.value, max: actual.value.max }
          : described.value;
      expect(shape({ ...described, value })).toEqual(shape(actual));
      expect(described.min).toBeLessThanOrEqual(actual.min); // Newer releases allow Logical_Router_Port.networks to be empty.
      const values = actual.key.enum?.filter((value) => !DROPPED.has(String(value))) ?? [];
      for (const allowed of values) expect(described.key.enum).toContain(allowed);
      expect(described.key.enum === null).toBe(actual.key.enum === null);
    });
  },
);
