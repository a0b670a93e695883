import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OvsSchema } from "ovsdb-client-ts";
import { onTestFinished } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";

/**
 * Writes the newest schemas to a directory for use by a sandbox. The IC-NB and IC-SB schemas come from this
 * project. The NB and SB schemas are created by adding any missing tables and columns to the installed
 * schemas, so that the installed northd still works.
 *
 * @param nbOverrides replaces the version of the NB schema, which is otherwise the installed one
 */
export function writeNewestSchemas(nbOverrides: { readonly version?: string } = {}): string {
  const directory = mkdtempSync(join(tmpdir(), "ovn-ic-schemas-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const write = (file: string, schema: object) =>
    writeFileSync(join(directory, file), JSON.stringify(schema));
  write("ovn-nb.ovsschema", { ...extendInstalledSchema("ovn-nb.ovsschema", nb), ...nbOverrides });
  write("ovn-sb.ovsschema", extendInstalledSchema("ovn-sb.ovsschema", sb));
  write("ovn-ic-nb.ovsschema", icNb);
  write("ovn-ic-sb.ovsschema", icSb);
  return directory;
}

function extendInstalledSchema(file: string, described: OvsSchema): object {
  const installed: OvsSchema = JSON.parse(readFileSync(`${OVN_DATA_DIR}/${file}`, "utf8"));
  const tables = Object.entries(described.tables).map(([name, table]) => {
    const installedTable = installed.tables[name];
    return [
      name,
      installedTable === undefined
        ? table
        : { ...installedTable, columns: { ...table.columns, ...installedTable.columns } },
    ];
  });
  return { ...installed, tables: { ...installed.tables, ...Object.fromEntries(tables) } };
}
