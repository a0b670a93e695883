import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { shellQuote } from "#core/util/printable";
import { PRINT_WORDS, readPrintedWords, SHELLS } from "#test/harness/programs/shell-words";

const NAMES = [
  "plain-1",
  "",
  "it's $(exit 9) `exit 9` \\n",
  "two\nlines' \\x1b; exit 9",
  "\u001b[2J1\u0085\u202e ü 😀",
  "tab\there",
  "-\t%s!1",
  "ends\\",
  "\\\\'\\'",
  "=ls",
  "%self",
  "~",
  "{a,b}*",
  "-n",
  "x ".repeat(2000),
];

const RANDOM_NAMES = fc.sample(
  fc.string({ unit: fc.constantFrom(..."a1 \t\n\r\\'\"`$()!%=-#*~;\u001b\u0085\u202eü😀"), maxLength: 8 }),
  { numRuns: 300, seed: 1 },
);

test("the output contains no control characters", () => {
  expect(shellQuote(NAMES)).not.toMatch(/[\p{Cc}\u202e]/u);
});

describe.each(SHELLS)("%s", (shell) => {
  test("reads back hostile and random names", () => {
    const names = [...NAMES, "ends\n", "\n\n", ...RANDOM_NAMES];
    expect(readPrintedWords(shell, shellQuote([...PRINT_WORDS, ...names]))).toEqual(names);
  });
});
