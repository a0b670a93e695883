// A user's audit reads package.json, but the programs run the bundled copy of each library.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "#test/harness/programs/built-programs";

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(ROOT, ...path), "utf8"));

test("the dependencies are the libraries that the programs import, at the bundled versions", () => {
  const libraries: string[] = readJson("dist/built-of.json").libraries;
  const bundled = libraries.map((path) => readJson(path, "package.json"));
  expect(readJson("package.json").dependencies).toEqual(
    Object.fromEntries(bundled.map(({ name, version }) => [name, version])),
  );
});

test("the license file includes the dependencies that are nested in another package", () => {
  const licenses = readFileSync(join(ROOT, "dist/THIRD-PARTY-LICENSES.txt"), "utf8");
  const { name, version } = readJson("node_modules/cli-table3/node_modules/string-width/package.json");
  expect(licenses).toContain(`\n${name} ${version} (`);
});
