import {
  ConnectionError,
  OvsdbError,
  TimeoutError,
  TransactionConflictError,
  TransactionError,
  UnknownOutcomeError,
} from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { getErrorCode, wrapClientError } from "#core/connection/client-errors";
import { ProblemError } from "#core/util/problem";

const LOST = new ConnectionError("tcp:db: connection lost");
const createServerError = (error: string) => new TransactionError({ error, details: null }, null);

test.each<[string, string, ProblemError | OvsdbError]>([
  ["a ProblemError", "closed", new ProblemError("", { code: "closed" })],
  ["an invalid argument", "invalid-argument", new OvsdbError("invalid-argument", "")],
  ["a timeout", "timeout", new TimeoutError("")],
  [
    "a lost reply",
    "outcome-unknown",
    new UnknownOutcomeError("db", { cause: LOST, resolve: async () => "applied" }),
  ],
  ["a conflict", "conflict", new TransactionConflictError("db", 3, "")],
  ["a permission error", "permission-denied", createServerError("permission error")],
  ["a constraint violation", "failed", createServerError("constraint violation")],
  ["a lost connection", "unreachable", LOST],
])("%s has the code %s", (_, code, error) => {
  expect(getErrorCode(error)).toBe(code);
});

test("an error of the client is wrapped with the failure as its prefix, and any other error is not", () => {
  expect(wrapClientError(LOST)).toMatchObject({ code: "unreachable", message: LOST.message, cause: LOST });
  expect(wrapClientError(LOST, "cannot read")).toMatchObject({ message: `cannot read: ${LOST.message}` });
  const bug = new TypeError("bug");
  expect(wrapClientError(bug, "cannot read")).toBe(bug);
});
