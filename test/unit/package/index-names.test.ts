// A table caches its computed indexes by name. If two modules use one name for different keys, the second module
// silently gets the index of the first, and finds no rows.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { groupByKeys } from "#core/util/group-by";
import { ROOT } from "#test/harness/programs/built-programs";

test("no two source files define an index with the same table and name", () => {
  const directory = join(ROOT, "src");
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".ts"),
  );
  const filesByIndex = groupByKeys(files, (file) => {
    const calls = readFileSync(join(directory, file), "utf8").matchAll(
      /\b([A-Z]\w+)\s*\.indexBy\(\s*([^,]+),/g,
    );
    return [...new Set(Array.from(calls, ([, table, name]) => `${table} ${name}`))];
  });
  expect(filesByIndex.size).toBeGreaterThan(40);
  expect([...filesByIndex].filter(([, users]) => users.length > 1)).toEqual([]);
});
