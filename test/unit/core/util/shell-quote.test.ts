import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatFixLines, formatTransaction } from "#commands/icctl/shared/format/shell-command";
import { PLAIN_PALETTE } from "#commands/shared/colours";
import { shellQuote } from "#core/util/printable";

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

const PRINT_WORDS = ["printf", "%s\\0"];

test("the output contains no control characters", () => {
  expect(shellQuote(NAMES)).not.toMatch(/[\p{Cc}\u202e]/u);
});

describe.each(["bash", "dash", "zsh", "fish"])("%s", (shell) => {
  const parse = (line: string) =>
    execFileSync(shell, ["-c", line], { encoding: "utf8", env: { ...process.env, LC_ALL: "C.UTF-8" } })
      .split("\0")
      .slice(0, -1);

  test("reads back hostile and random names", () => {
    const names = [...NAMES, "ends\n", "\n\n", ...RANDOM_NAMES];
    expect(parse(shellQuote([...PRINT_WORDS, ...names]))).toEqual(names);
  });

  test("reads back a transaction with -- inside a value", () => {
    const words = ["set", "note=left -- right", "--", "get", "x"];
    const text = formatTransaction({ zone: "az1", argv: [...PRINT_WORDS, ...words] });
    expect(text.split("\n")).toHaveLength(2);
    expect(parse(text)).toEqual(words);
  });

  test("does not evaluate a zone name even if comments are disabled", () => {
    const [line = ""] = formatFixLines({ zone: "$(exit 9); exit 9", argv: PRINT_WORDS }, PLAIN_PALETTE);
    expect(parse(line.replace("#", ""))).toEqual(["in", "$(exit 9); exit 9"]);
  });
});
