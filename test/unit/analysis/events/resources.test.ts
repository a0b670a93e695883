import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { RESOURCE_KIND_NAMES, RESOURCE_KINDS } from "#analysis/events/resources";
import { ZONE_OWNED_TABLES } from "#core/model/index";

it("every zone-owned table is reported as a resource kind", () => {
  const reported = RESOURCE_KINDS.filter(({ database }) => database === "icSb").map(({ table }) => table);
  expect(reported).toEqual(["Availability_Zone", ...ZONE_OWNED_TABLES]);
});

it.each([
  ["watch", RESOURCE_KIND_NAMES],
  ["snapshot-diff", RESOURCE_KINDS.map(({ name }) => name)],
])("json-schema/%s.json lists every resource kind", (file, kinds) => {
  const text = readFileSync(new URL(`../../../../json-schema/${file}.json`, import.meta.url), "utf8");
  expect(kinds.filter((kind) => !text.includes(`"${kind}"`))).toEqual([]);
});
