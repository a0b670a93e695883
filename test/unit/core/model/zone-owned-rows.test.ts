import { readFileSync } from "node:fs";
import { parseSchema } from "ovsdb-client-ts";
import { expect, it } from "vitest";
import { ZONE_OWNED_TABLES } from "#core/model/index";

/** The Availability_Zone table, and the root tables whose rows are kept when a zone is deleted. */
const SHARED_TABLES = ["IC_SB_Global", "Availability_Zone", "Datapath_Binding"];

const newest = readFileSync(new URL("../../../harness/schemas/26.09.0.json", import.meta.url), "utf8");
const tables = [...parseSchema(JSON.parse(newest).icSb).tables.values()];

it("every root table of the newest IC-SB schema is either zone-owned or known to be shared", () => {
  const roots = tables.filter(({ isRoot }) => isRoot).map(({ name }) => name);
  expect([...ZONE_OWNED_TABLES, ...SHARED_TABLES].sort()).toEqual(roots.sort());
});

it("every reference to Availability_Zone is the owner column of a zone-owned table", () => {
  const references = tables.flatMap(({ name, columns }) =>
    [...columns.values()]
      .filter(({ key, value }) => [key.refTable, value?.refTable].includes("Availability_Zone"))
      .map((column) => `${name}.${column.name}`),
  );
  expect(ZONE_OWNED_TABLES.map((table) => `${table}.availability_zone`)).toEqual(
    expect.arrayContaining(references),
  );
});
