// Checks the imports that would break `npm run test:core`, without making its copy of the repository.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { isUpperLayerTest, UPPER_LAYERS } from "#test/layers";

const ROOT = join(import.meta.dirname, "../../..");

/** The paths outside `test` that `scripts/test/core.sh` removes. */
const REMOVED_PATHS = [...UPPER_LAYERS, "bench", "scripts/completion", "scripts/docs", "scripts/man"];

const ALIASES: Record<string, string> = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).imports;

const isRemoved = (path: string) =>
  isUpperLayerTest(path) || REMOVED_PATHS.some((removed) => `${path}/`.startsWith(`${removed}/`));

/** Lists the repository's files that a file imports. All paths are relative to the repository's root. */
function listImports(file: string): string[] {
  const matches = readFileSync(join(ROOT, file), "utf8").matchAll(
    /(?:from |import |import\(|mock\()"([.#].*?)"/g,
  );
  return [...matches].map(([, specifier = ""]) => {
    for (const [alias, target] of Object.entries(ALIASES)) {
      const prefix = alias.replace("*", "");
      if (specifier.startsWith(prefix)) return join(target.replace("*", specifier.slice(prefix.length)));
    }
    return join(dirname(file), specifier);
  });
}

test("the core's tests, harnesses and scripts do not import the upper layers", () => {
  const files = ["test", "scripts"]
    .flatMap((top) =>
      readdirSync(join(ROOT, top), { recursive: true, encoding: "utf8" }).map((path) => join(top, path)),
    )
    .filter((file) => /\.(ts|mjs)$/.test(file) && !isRemoved(file));
  expect(files).toContain("test/harness/lab/lab.ts");
  const ties = files.flatMap((file) =>
    listImports(file)
      .filter(isRemoved)
      .map((path) => `${file} imports ${path}`),
  );
  expect(ties).toEqual([]);
});

test("detects imports of the upper layers", () => {
  expect(listImports("test/harness/deployment/lab-state.ts").filter(isRemoved)).not.toEqual([]);
});

// Without the upper layers, the core's tests would omit their cross-checks.
test.each(REMOVED_PATHS)("%s exists", (path) => {
  expect(existsSync(join(ROOT, path))).toBe(true);
});
