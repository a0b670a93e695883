import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IS_NATIVE, ROOT } from "#test/harness/programs/built-programs";
import { testIf } from "#test/harness/test-if";

const readText = (...path: string[]) => readFileSync(join(ROOT, ...path), "utf8");

/** Returns the first line of the license entry of an installed package. */
function formatHeading(path: string): string {
  const { name, version, license } = JSON.parse(readText("node_modules", path, "package.json"));
  return `${name} ${version} (${license})`;
}

const listHeadings = (file: string) =>
  readText(file)
    .split("\n----\n\n")
    .map((entry) => entry.split("\n")[0]);

test("the Node.js build contains no third-party code except the graph library of the web UI", () => {
  expect(listHeadings("dist/THIRD-PARTY-LICENSES.txt")).toEqual([formatHeading("cytoscape")]);
});

testIf(IS_NATIVE)(
  "the executable's license file covers the web UI, the dependencies and nested packages",
  () => {
    const { dependencies, bundleDependencies } = JSON.parse(readText("package.json"));
    const thirdParty = Object.keys(dependencies).filter((name) => !bundleDependencies.includes(name));
    const paths = ["cytoscape", ...thirdParty, "cli-table3/node_modules/string-width"];
    expect(listHeadings("dist/native/THIRD-PARTY-LICENSES.txt")).toEqual(
      expect.arrayContaining(paths.map(formatHeading)),
    );
  },
);
