// Checks that the paths mentioned in the contributor documentation exist.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");

const PAGES = [
  "CONTRIBUTING.md",
  "docs/architecture.md",
  "scripts/package/README.md",
  "test/README.md",
  "test/harness/README.md",
  "test/oracle/analysis/mutation/README.md",
];

/** Generated paths that are not committed. */
const GENERATED_PATHS = new Set(["docs/api"]);

const ROOT_PATH_PATTERN =
  /(?<![\w/.-])(?:\.ci|bench|bin|completion|contrib|docs|json-schema|man|packages|scripts|src|test)\/[\w./*-]*[\w*]/g;
const FILE_PATTERN = /(?<![\w/.*-])[\w./*-]+\.(?:ts|mjs|cjs|mdoc|md|jsonc?|sh)(?![\w-])/g;
const LINK_PATTERN = /\]\(([^):#]+)[)#]/g;

/** Lists a directory recursively. */
function listPaths(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" }).map(
    (path) => `${directory}/${path}`,
  );
}

const sources = ["src", "scripts", "test", "packages/ovsdb-client-ts/src"]
  .flatMap(listPaths)
  .filter((path) => !path.includes("/node_modules/"));

/** Returns a matcher in which `*` stands for part of a name. */
function createGlobMatcher(pattern: string): (path: string) => boolean {
  const text = pattern.replace(/[.]/g, "\\.").replaceAll("*", "[^/]*");
  const expression = new RegExp(`(^|/)${text}$`);
  return (path) => expression.test(path);
}

/**
 * Returns whether `path` exists. The path may be relative to the repository root or to the page. It may also
 * be a suffix of an existing file's path.
 */
function pathExists(page: string, path: string): boolean {
  if (GENERATED_PATHS.has(path)) return true;
  if ([".", dirname(page)].some((base) => existsSync(join(ROOT, base, path)))) return true;
  return (
    sources.some(createGlobMatcher(path)) ||
    (path.includes("*") && listPaths("packages").some(createGlobMatcher(path)))
  );
}

/**
 * Returns the paths that are mentioned in the documentation but do not exist. Uppercase names are
 * placeholders.
 */
function findMissingPaths(page: string, text: string): string[] {
  const spans = [...text.matchAll(/`([^`\n]+)`|^ {4}(.+)$/gm)].map(([, span, line]) => span ?? line ?? "");
  const links = [...text.matchAll(LINK_PATTERN)].map(([, path = ""]) => path);
  const named = spans.flatMap((span) => [
    ...(span.match(ROOT_PATH_PATTERN) ?? []),
    ...(span.match(FILE_PATTERN) ?? []),
  ]);
  return [...new Set([...named, ...links])].filter(
    (path) => !/\b(?:NAME|FILE)\b/.test(path) && !path.startsWith("dist/") && !pathExists(page, path),
  );
}

describe.each(PAGES)("%s", (page) => {
  test("mentions only existing paths", () => {
    expect(findMissingPaths(page, readFileSync(join(ROOT, page), "utf8"))).toEqual([]);
  });
});

test("detects missing paths", () => {
  const text =
    "`src/core/nowhere.ts`, `nobody.ts`, `bin/no`, `plan/watches.ts`, `src/core/schema/*.ts`, [no](gone.md)";
  expect(findMissingPaths("docs/architecture.md", text)).toEqual([
    "src/core/nowhere.ts",
    "nobody.ts",
    "bin/no",
    "gone.md",
  ]);
});

test.each(["src", "src/core", "packages"])("docs/architecture.md lists every directory of %s", (parent) => {
  const text = readFileSync(join(ROOT, "docs/architecture.md"), "utf8");
  for (const entry of readdirSync(join(ROOT, parent), { withFileTypes: true }))
    if (entry.isDirectory()) expect(text).toContain(`${parent}/${entry.name}`);
});

test("docs/ovn-behavior.md names exactly the scripts in test/ovn-behavior", () => {
  const named = readFileSync(join(ROOT, "docs/ovn-behavior.md"), "utf8").match(/[\w-]+\.sh(?=`)/g);
  const scripts = readdirSync(join(ROOT, "test/ovn-behavior")).filter((name) => name.endsWith(".sh"));
  expect(new Set(named)).toEqual(new Set(scripts));
});

test.each(["README.md", ...PAGES])("%s mentions only existing npm scripts", (page) => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const names = readFileSync(join(ROOT, page), "utf8").match(/(?<=npm run )[\w:]+/g) ?? [];
  expect(names.filter((name) => !(name in scripts))).toEqual([]);
});
