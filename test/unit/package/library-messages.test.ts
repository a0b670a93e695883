// Checks that the text of the library is independent of the command line. A hint refers to an option with an
// `OptionReference`, which the commands print as a flag.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSync } from "@swc/core";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../../../src");
const LIBRARY_LAYERS = ["core", "deployment", "analysis", "operations"];
/** The findings of doctor and their fixes are advice for an operator at a shell. */
const FINDINGS = /^analysis\/(doctor|fixes|compatibility)\//;
/** These modules name the config file only if the caller has used one. */
const CONFIG_READERS =
  /\/(config-file|resolve-endpoints|open-session|overridden-variables|check-databases)\.ts$/;

const PROGRAM = String.raw`\bov(?:n|s|sdb)-[a-z-]+`;
/** A program, at most two words, and options: a command that the reader can run. */
const SUGGESTED_COMMAND = new RegExp(String.raw`${PROGRAM}(?: [\w-]+){0,2}(?: --\S+)+`, "g");
const PROGRAM_NAME = new RegExp(`^${PROGRAM}$`);
const COMMAND_BUILDER = /"(suggest[A-Z]\w+|reverseArgv)"/;
const OVN_CTL_OPTION = /--db-ic-[ns]b-schema/g;
const OPTION = /(?<![\w-])--[a-zA-Z$]/;
const CONFIG_FILE = /config(uration)? file/;

function listLibraryFiles(): string[] {
  return LIBRARY_LAYERS.flatMap((layer) =>
    readdirSync(join(SOURCE, layer), { recursive: true, encoding: "utf8" }).map((file) => join(layer, file)),
  ).filter((file) => file.endsWith(".ts"));
}

/** Lists the string and template literals of a syntax tree. An `X` stands for each substitution. */
function listStrings(node: unknown): string[] {
  if (typeof node !== "object" || node === null) return [];
  if ("type" in node && node.type === "StringLiteral" && "value" in node) return [String(node.value)];
  const nested = Object.values(node).flatMap(listStrings);
  if (!("quasis" in node) || !Array.isArray(node.quasis)) return nested;
  return [node.quasis.map(({ raw }: { raw: string }) => raw).join("X"), ...nested];
}

/** Lists the strings that name an option or the config file, except in a suggested command. */
function findCommandLineTerms(source: string, readsConfig = false): string[] {
  // Most files need not be parsed.
  if (!OPTION.test(source) && !CONFIG_FILE.test(source)) return [];
  return parseSync(source, { syntax: "typescript" }).body.flatMap((declaration) => {
    const strings = listStrings(declaration);
    const buildsCommand =
      COMMAND_BUILDER.test(JSON.stringify(declaration)) || strings.some((text) => PROGRAM_NAME.test(text));
    return strings.filter((text) => {
      const isArgument = !text.includes(" ") && (buildsCommand || text.startsWith("--X="));
      const prose = text.replace(SUGGESTED_COMMAND, "").replace(OVN_CTL_OPTION, "");
      return (!isArgument && OPTION.test(prose)) || (!readsConfig && CONFIG_FILE.test(text));
    });
  });
}

test.each([
  'throw new Error("use --force");',
  `const hint = \`pass --\${name}-db\`;`,
  'const hint = "run ovn-icctl on the server, or pass --zone";',
  'const hint = { text: "add", argv: ["--allow", waiver] };',
  'const hint = "add it to the config file";',
])("rejects %s", (source) => {
  expect(findCommandLineTerms(source)).toHaveLength(1);
});

test.each([
  'const hint = { argv: ["ovn-icctl", "status", "--probe"] };',
  'const hint = "run ovn-icctl status --probe";',
  'const hint = { argv: suggestArgv("status", "--probe") };',
  "// like --force\n--count;",
])("accepts %s", (source) => {
  expect(findCommandLineTerms(source)).toEqual([]);
});

test("no text of the library names a command-line option or the config file", () => {
  const files = listLibraryFiles().filter((file) => !FINDINGS.test(file));
  const found = files.flatMap((file) =>
    findCommandLineTerms(readFileSync(join(SOURCE, file), "utf8"), CONFIG_READERS.test(file)).map(
      (text) => `${file}: ${text}`,
    ),
  );
  expect(found).toEqual([]);
});

test("every error class of the library sets its name", () => {
  const unnamed = listLibraryFiles().flatMap((file) => {
    const source = readFileSync(join(SOURCE, file), "utf8");
    const classes = [...source.matchAll(/class (\w+).* extends \w*Error \{/g)].map(([, name]) => name);
    return classes.filter((name) => !new RegExp(`name(: string)? = "${name}"`).test(source));
  });
  expect(unnamed).toEqual([]);
});
