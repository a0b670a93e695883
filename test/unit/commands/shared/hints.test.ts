import { expect, test } from "vitest";
import { formatCommandHint, formatError, formatHintLines, toProblemJson } from "#commands/shared/hints";
import type { OptionReference, Problem } from "#core/util/problem";
import { getErrorHints, ProblemError } from "#core/util/problem";

test.each<[OptionReference, string]>([
  [{ option: "dryRun" }, "--dry-run"],
  [
    { option: "allow", values: ["IC0408", "unreachable-zone=a b"] },
    "--allow IC0408 --allow 'unreachable-zone=a b'",
  ],
  [{ option: "zones", values: ["az1", "az2"] }, "--zone az1,az2"],
  [{ option: "configuredZones", values: ["az9"] }, "the config file or pass --az az9,nb=REMOTES,sb=REMOTES"],
])("prints the option %j as %s", (reference, expected) => {
  expect(formatCommandHint({ parts: ["use ", reference] })).toBe(`use ${expected}`);
});

test("formats each hint as an indented line", () => {
  expect(formatHintLines(["wait", "retry"], "  ")).toEqual(["  hint: wait", "  hint: retry"]);
});

test("a ProblemError keeps its hints out of the message, and formatError appends them in order", () => {
  const cause = new Error("connection refused");
  const error = new ProblemError("failed\nNothing was written.", {
    code: "failed",
    hints: ["wait", { argv: ["ovn-icctl", "status"] }],
    cause,
  });
  expect(error.message).toBe("failed\nNothing was written.");
  expect(error.cause).toBe(cause);
  expect(formatError(error)).toBe("failed\nNothing was written.\nhint: wait\nhint: ovn-icctl status");
});

test.each([
  ["a ProblemError without hints", new ProblemError("failed", { code: "failed" })],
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
