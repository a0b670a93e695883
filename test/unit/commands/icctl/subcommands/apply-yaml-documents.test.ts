// YAML as the users of Kubernetes and Ansible write it.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readManifests } from "#commands/icctl/subcommands/apply/read-manifest";
import { parseYamlDocuments } from "#commands/icctl/subcommands/apply/yaml-documents";
import { CommandError } from "#commands/shared/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const parse = (text: string) => parseYamlDocuments(text, "f").map(({ value }) => value);

test.each([
  ["several documents", "---\na: 1\n---\n# none\n---\nb: 2\n...\n---\n", [{ a: 1 }, { b: 2 }]],
  [
    "a merge key, which own keys override",
    "a: &c {x: 1, y: 1}\nb: {y: 2, <<: *c}",
    [{ a: { x: 1, y: 1 }, b: { x: 1, y: 2 } }],
  ],
  [
    "a list of merges, of which the first wins",
    "- &a {x: 1}\n- &b {x: 2, y: 2}\n- <<: [*a, *b]",
    [[{ x: 1 }, { x: 2, y: 2 }, { x: 1, y: 2 }]],
  ],
  [
    "the alias of a list of merges",
    "- &l [{x: 1}, {y: 2}]\n- <<: *l",
    [[[{ x: 1 }, { y: 2 }], { x: 1, y: 2 }]],
  ],
  ["a quoted merge key as a name", "'<<': 1", [{ "<<": 1 }]],
  ["the latest anchor of a name", "- &l [&a 1]\n- &a 2\n- *l\n- *a", [[[1], 2, [1], 2]]],
  ["the text of a number through an alias", "- &a 010\n- *a", [["010", "010"]]],
  [
    "concatenated files with byte order marks",
    "a: 1\n---\n\ufeffb: 2\r\n\ufeff---\r\nc: 3",
    [{ a: 1 }, { b: 2 }, { c: 3 }],
  ],
  ...["", "%YAML 1.1\n---\n"].map((header): [string, string, unknown[]] => [
    `the values of YAML 1.2 with the header ${JSON.stringify(header)}`,
    `${header}a: &c {no: on}\nb: {<<: *c, x: [no, 52:54:00:12:34:56, 010, 1_000, 2027-02-01, true]}`,
    [
      {
        a: { no: "on" },
        b: { no: "on", x: ["no", "52:54:00:12:34:56", "010", "1_000", "2027-02-01", true] },
      },
    ],
  ]),
  ["a core tag", "a: !!str 5", [{ a: "5" }]],
  ["an explicit null", "options: {a: null}", [{ options: { a: null } }]],
])("reads %s", (_, text, expected) => {
  expect(parse(text)).toEqual(expected);
});

test("an anchor can have 10,000 users", () => {
  const lines = Array.from({ length: 10_000 }, (_, i) => `t${i}: {<<: *common, n: x}`);
  expect(parse(["common: &common {team: net}", ...lines].join("\n"))).toMatchObject([
    { t9999: { team: "net", n: "x" } },
  ]);
});

const BOMB = Array.from({ length: 12 }, (_, i) => `a${i}: &a${i} [${Array(9).fill(i ? `*a${i - 1}` : "x")}]`);

test.each([
  ["an unknown tag", "a: 1\nb: !include x", "f:2:4"],
  ["a tag of YAML 1.1", "a: !!binary aGk=", "f:1:4"],
  ["an error in a later document", "a: 1\n---\nb: [", "f:3:"],
  ["a template variable", "a: {{ name }}", "template"],
  ["a duplicate key", "a: 1\na: 2", "f:2:1"],
  ["an unknown alias", "a: *b", "f:1:4"],
  ["the alias of another document", "a: &b 1\n---\na: *b", "f:3:4"],
  ["the merge of a scalar", "a: &s 1\nb: {<<: *s}", "f:2:5"],
  ["a missing value in a merge", "options: {<<: {filter: }}", "f:1:16"],
  ["an alias bomb", BOMB.join("\n"), "16 MiB"],
  ["a long text that aliases repeat", `- &a ${"x".repeat(2 ** 20)}\n${"- *a\n".repeat(17)}`, "16 MiB"],
  ["a cycle", "a: &a {b: *a}", "100 levels"],
  ["101 levels", `${"[".repeat(101)}1${"]".repeat(101)}`, "100 levels"],
  ["more levels than the stack holds", "[".repeat(20_000) + "]".repeat(20_000), "100 levels"],
])("refuses %s", async (_, text, part) => {
  // The promise keeps the error for both assertions, because the large texts are slow to parse.
  const result = (async () => parse(text))();
  await expect(result).rejects.toThrow(CommandError);
  await expect(result).rejects.toThrow(part);
});

test("a directory's files are read in any letter case, and each document is located in its file", async () => {
  const directory = join(createTempDirectory(), "tenants");
  mkdirSync(directory);
  writeFileSync(join(directory, "B.YAML"), "version: 1\nname: b\n---\nversion: 1\nname: c\n");
  const { manifests, locate } = await readManifests([directory]);
  expect(manifests.map(({ name }) => name)).toEqual(["b", "c"]);
  expect(locate("c")).toBe(`${directory}/B.YAML:4:1`);
  writeFileSync(join(directory, "empty.yml"), "---\n# the template has failed\n");
  await expect(readManifests([directory])).rejects.toThrow("empty.yml");
});
