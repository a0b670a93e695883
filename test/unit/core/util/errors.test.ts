// The classification of errors.

import { ConnectionError } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { isTimeoutReason } from "#core/util/abort-reason";
import { splitCommandError } from "#core/util/command-errors";
import { getConnectionErrorCode, getReadFailureKind } from "#core/util/connection-failures";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { describeErrno, getErrno } from "#core/util/system-error";

test.each([
  [new DOMException("late", "TimeoutError"), true],
  [new DOMException("stop", "AbortError"), false],
  [{ name: "TimeoutError" }, false],
])("the reason %s is a timeout: %s", (reason, expected) => {
  expect(isTimeoutReason(reason)).toBe(expected);
});

test.each([
  [
    Object.assign(new Error("ENOENT: no such file or directory, open 'a'"), { code: "ENOENT" }),
    "no such file or directory",
    "ENOENT",
  ],
  [new Error("failed"), "failed", ""],
  ["text", "text", ""],
])("%s has the description %j and the code %j", (error, ...expected) => {
  expect([describeErrno(error), getErrno(error)]).toEqual(expected);
});

test.each([
  ["NB: command:zones.az1.nb: ", "no response"],
  ["", "NB: unix:a: no response"],
])("a message splits into the command's remote %j and the error %j", (prefix, error) => {
  expect(splitCommandError(prefix + error)).toEqual({ prefix, error });
});

test("only a ProblemError has hints", () => {
  expect(getErrorHints(new ProblemError("failed", { code: "failed", hints: ["retry"] }))).toEqual(["retry"]);
  expect(getErrorHints({ hints: ["retry"] })).toEqual([]);
});

test.each([
  ["wrong-database", "wrong-database", "invalid-config"],
  ["socket-denied", "socket-denied", "unreachable"],
  ["relay", "unreachable", "unreachable"],
  ["other", "unreachable", "unreachable"],
] as const)("a connection error of the kind %s is a failure of the kind %s", (kind, expected, code) => {
  const cause = new ConnectionError("unix:/db: Permission denied", { kind });
  const found = getReadFailureKind(new ProblemError("failed", { code: "failed", cause }));
  expect([found, getConnectionErrorCode(found)]).toEqual([expected, code]);
});
