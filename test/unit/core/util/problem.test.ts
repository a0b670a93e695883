import { expect, test } from "vitest";
import type { Hint, Problem } from "#core/util/problem";
import {
  formatError,
  formatHint,
  formatHintLines,
  getErrorHints,
  ProblemError,
  toProblemJson,
} from "#core/util/problem";

test.each<[string, Hint, string]>([
  ["a sentence", "choose another port", "choose another port"],
  ["a command", { argv: ["ovn-icctl", "status"] }, "ovn-icctl status"],
  [
    "a command with a space in an argument",
    { argv: ["ovn-nbctl", "lr-add", "a b"] },
    "ovn-nbctl lr-add 'a b'",
  ],
  [
    "an introduced command",
    { text: "check it", argv: ["ovn-icctl", "doctor"] },
    "check it: ovn-icctl doctor",
  ],
])("formats %s as a hint", (_, hint, expected) => {
  expect(formatHint(hint)).toBe(expected);
});

test("formats each hint as an indented line", () => {
  expect(formatHintLines(["wait", "retry"], "  ")).toEqual(["  hint: wait", "  hint: retry"]);
});

test("a ProblemError keeps its hints out of the message, and formatError appends them in order", () => {
  const cause = new Error("connection refused");
  const error = new ProblemError("failed\nNothing was written.", {
    hints: ["wait", { argv: ["ovn-icctl", "status"] }],
    cause,
  });
  expect(error.message).toBe("failed\nNothing was written.");
  expect(error.cause).toBe(cause);
  expect(formatError(error)).toBe("failed\nNothing was written.\nhint: wait\nhint: ovn-icctl status");
});

test.each([
  ["a ProblemError without hints", new ProblemError("failed")],
  ["another error", new TypeError("failed")],
  ["a thrown string", "failed"],
])("formats %s as its message alone", (_, error) => {
  expect(getErrorHints(error)).toEqual([]);
  expect(formatError(error)).toBe("failed");
});

test.each<[string, Partial<Problem>, object]>([
  ["no hints", { hints: [] }, {}],
  ["a command as its hint", { hints: [{ argv: ["ovn-icctl", "doctor"] }] }, { hint: "ovn-icctl doctor" }],
  ["two hints", { hints: ["wait", "retry"] }, { hint: "wait; retry" }],
  ["a code, a severity and a fix", { code: "IC0408", severity: "error", fix: [] }, { code: "IC0408" }],
])("the JSON of a problem with %s has only the fields of the schema", (_, fields, expected) => {
  const base = { zone: "az1", text: "failed" };
  expect(toProblemJson({ ...base, ...fields })).toStrictEqual({ ...base, ...expected });
});
