import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { readManifests } from "#commands/icctl/subcommands/apply/read-manifest";
import { parseYamlDocuments } from "#commands/icctl/subcommands/apply/yaml-documents";
import { toYaml } from "#commands/icctl/subcommands/export/format";
import { writeManifestFiles } from "#commands/icctl/subcommands/export/manifest-files";
import { CommandError } from "#commands/shared/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const named = (...names: string[]) => names.map((name) => ({ version: 1, name }) as const);

test.each([
  ...["no", "On", "y", "52:54:00:12:34:56", "010", "0o10", "1_000", "0b1", "2027-02-01", "~", "<<", "="],
  ...["2027-02-01 10:00:00 +55", "a\tb", "a\nb", "a\u0085b", "a\u2028b", "\ufeffa"],
])("quotes %j as a key and as a value", (text) => {
  const value = { map: { [text]: text } };
  const yaml = toYaml(value);
  expect(yaml).toMatch(/^map:\n {2}"[ -~]+": "[ -~]+"\n$/);
  expect(parse(yaml, { version: "1.1" })).toEqual(value);
  expect(parseYamlDocuments(yaml, "f")[0]?.value).toEqual(value);
});

test("each manifest gets a visible file with a name that differs in more than letter case", async () => {
  const directory = join(createTempDirectory(), "new/tenants");
  const long = "x".repeat(300);
  const manifests = named("red", "Red", "..", ".a", "_a", "-rf", "NUL", `${long}1`, `${long}2`);
  const names = writeManifestFiles(directory, manifests).map((file) => basename(file).toLowerCase());
  expect(new Set(names).size).toBe(manifests.length);
  expect(names).toEqual(expect.arrayContaining(["red.yaml", "_..yaml", "_rf.yaml", "_nul.yaml"]));
  expect(new Set((await readManifests([directory])).manifests)).toEqual(new Set(manifests));
});

test.each([
  ["a file", (directory: string) => writeFileSync(join(directory, "red.yaml"), "")],
  ["a name in another letter case", (directory: string) => writeFileSync(join(directory, "RED.yaml"), "")],
  ["a dangling link", (directory: string) => symlinkSync("target", join(directory, "red.yaml"))],
])("writes nothing if the directory has %s", (_, create) => {
  const directory = createTempDirectory();
  create(directory);
  expect(() => writeManifestFiles(directory, named("blue", "red"))).toThrow(CommandError);
  expect(readdirSync(directory)).toHaveLength(1);
});

test.each(["link", "link/", "link/."])("refuses the directory %s", (name) => {
  const root = createTempDirectory();
  mkdirSync(join(root, "target"));
  symlinkSync("target", join(root, "link"));
  expect(() => writeManifestFiles(`${root}/${name}`, named("red"))).toThrow(CommandError);
  expect(readdirSync(join(root, "target"))).toEqual([]);
});
