// Checks that all links between the repository's pages are valid, including their anchors.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");
const SEARCH_PATHS = [
  "bench",
  "contrib",
  "docs",
  "packages/ovsdb-client-ts/README.md",
  "scripts",
  "src",
  "test",
];
const PAGES = [
  ...readdirSync(ROOT),
  ...SEARCH_PATHS.flatMap((place) =>
    place.endsWith(".md")
      ? [place]
      : readdirSync(join(ROOT, place), { encoding: "utf8", recursive: true }).map((path) =>
          join(place, path),
        ),
  ),
].filter((path) => path.endsWith(".md") && !path.includes("/node_modules/"));

/** Reads a page without its code blocks, in which a shell comment would look like a heading. */
function readProse(page: string): string {
  return readFileSync(page, "utf8").replace(/^```.*?^```/gms, "");
}

/** Returns the heading anchors of a page, as GitHub generates them. */
function listAnchors(page: string): Set<string> {
  const headings = readProse(page).matchAll(/^#+ (.+)$/gm);
  return new Set(
    [...headings].map(([, text = ""]) =>
      text
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-"),
    ),
  );
}

test.each(PAGES)("%s", (page) => {
  const text = readProse(join(ROOT, page));
  const dead = [...text.matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, link = ""]) => {
    if (/^[a-z]+:/.test(link)) return [];
    const [path = "", anchor] = link.split("#");
    const file = path === "" ? join(ROOT, page) : join(ROOT, dirname(page), path);
    const isThere = existsSync(file) && (anchor === undefined || listAnchors(file).has(anchor));
    return isThere ? [] : [`${link} (${relative(ROOT, file)})`];
  });
  expect(dead).toEqual([]);
});

test("the index lists every guide", () => {
  const index = readProse(join(ROOT, "docs/README.md"));
  const guides = readdirSync(join(ROOT, "docs")).filter(
    (name) => name.endsWith(".md") && name !== "README.md",
  );
  expect(guides.filter((name) => !index.includes(`](${name})`))).toEqual([]);
});

test.each([
  "Replacing a failed server",
  "Recovering from the loss of two servers",
  "Restoring the IC databases",
])('docs/production.md links to "%s", which released programs name in that file', (heading) => {
  const anchor = heading.toLowerCase().replaceAll(" ", "-");
  const page = join(ROOT, "docs/production.md");
  expect(listAnchors(page)).toContain(anchor);
  expect(readProse(page)).toContain(`](recovery.md#${anchor})`);
});

test("every section of a guide that a message or a help page names exists", () => {
  const sources = readdirSync(join(ROOT, "src"), { encoding: "utf8", recursive: true })
    .filter((path) => /\.(ts|md|mdoc)$/.test(path))
    .map((path) => readFileSync(join(ROOT, "src", path), "utf8"));
  const references = [...sources.join("\n").matchAll(/"([^"\n]+)"\sin\s(docs\/[\w-]+\.md)/g)];
  expect(references.length).toBeGreaterThan(0);
  const missing = references.filter(
    ([, heading, page = ""]) =>
      !new RegExp(`^#+ (\\d\\. )?${heading}$`, "m").test(readProse(join(ROOT, page))),
  );
  expect(missing.map(([reference]) => reference)).toEqual([]);
});
