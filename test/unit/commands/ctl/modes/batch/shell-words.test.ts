// Batch lines are split into words according to POSIX shell rules, but no expansions are performed.

import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { splitShellWords } from "#commands/ctl/modes/batch/shell-words";
import { CommandError } from "#commands/shared/index";

test.each<[string, string[]]>([
  ["", []],
  [" \t ", []],
  ["# a comment", []],
  ["  ts-add a # comment 'x", ["ts-add", "a"]],
  ["a#b c\\#d '#' #e", ["a#b", "c#d", "#"]],
  ["a'b c'd\"e f\"g", ["ab cde fg"]],
  ["'' \"\" a''", ["", "", "a"]],
  [`"a\\"b" 'a\\b' "a\\b" a\\ b`, ['a"b', "a\\b", "a\\b", "a b"]],
  [`external_ids:a="b c" {=} $HOME * ; |`, ["external_ids:a=b c", "{=}", "$HOME", "*", ";", "|"]],
  ["größe '日本 語' 😀", ["größe", "日本 語", "😀"]],
])("splits %j", (text, words) => {
  expect(splitShellWords(text)).toEqual(words);
});

test.each([
  ["'a", "unterminated ' quote at character 1"],
  ['ab "c', 'unterminated " quote at character 4'],
  ['"a\\"', 'unterminated " quote'],
  ["a\\", "trailing backslash at character 2"],
])("rejects %j", (text, message) => {
  expect(() => splitShellWords(text)).toThrow(message);
});

test("splits random lines as sh does", () => {
  // Exclude characters that sh expands or treats as operators.
  const alphabet = fc.constantFrom("a", "b", " ", "\t", "'", '"', "\\", "#", "=", "-", ".", "ü");
  const line = fc.array(alphabet, { maxLength: 12 }).map((parts) => parts.join(""));
  fc.assert(
    fc.property(fc.array(line, { minLength: 40, maxLength: 40 }), (lines) => {
      const good = lines.filter((text) => {
        try {
          splitShellWords(text);
          return true;
        } catch {
          return false;
        }
      });
      const script = good.map((text) => `p ${text}\n`).join("");
      const define = "p() { printf '%s\\0' \"$@\"; printf '\\001\\0'; }\n";
      const output = execFileSync("sh", ["-c", define + script], { encoding: "utf8" });
      const groups = output.split("\u0001\0").slice(0, -1);
      const expected = groups.map((group) => (group === "" ? [] : group.split("\0").slice(0, -1)));
      // Without arguments, printf prints its format once with an empty string.
      const words = good
        .map((text) => splitShellWords(text))
        .map((found) => (found.length === 0 ? [""] : found));
      expect(words).toEqual(expected);
    }),
    { numRuns: 30 },
  );
});

test("splits very long lines", () => {
  const quoted = `"${'x\\"'.repeat(1_000_000)}"`;
  expect(splitShellWords(quoted)[0]).toHaveLength(2_000_000);
  expect(splitShellWords("a ".repeat(500_000))).toHaveLength(500_000);
  expect(() => splitShellWords(`"${"a\\\\".repeat(1_000_000)}`)).toThrow("unterminated");
});

test("arbitrary text gives a CommandError, or words that survive quoting", () => {
  const unit = fc.oneof(
    fc.constantFrom(..." \t\r\n\v\0'\"\\#$"),
    fc.string({ unit: "binary", maxLength: 2 }),
  );
  fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      let words: string[];
      try {
        words = splitShellWords(text);
      } catch (error) {
        expect(error).toBeInstanceOf(CommandError);
        return;
      }
      const quoted = words.map((word) => `'${word.replaceAll("'", "'\\''")}'`);
      expect(splitShellWords(quoted.join(" "))).toEqual(words);
    }),
    { numRuns: 1000 },
  );
});
