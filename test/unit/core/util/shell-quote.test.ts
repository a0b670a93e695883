// Suggested commands are pasted into a shell, and contain untrusted names.
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { shellQuote } from "#core/util/printable";

const NAMES = [
  "plain-1",
  "",
  "it's $(exit 9) `exit 9` \\n",
  "two\nlines' \\x1b; exit 9",
  "\u001b[2J1\u0085\u202e ü 😀",
  "-n",
  "x ".repeat(2000),
];

test("quoted words survive a shell unchanged and contain no terminal control characters", () => {
  const line = shellQuote(["printf", "%s\\0", ...NAMES]);
  expect(line).not.toMatch(/[\p{Cc}\u202e]/u);
  const env = { ...process.env, LC_ALL: "C.UTF-8" };
  expect(execFileSync("bash", ["-c", line], { encoding: "utf8", env }).split("\0")).toEqual([...NAMES, ""]);
});
