import * as api from "ovsdb-client-ts";
import { describe, expect, test } from "vitest";

const serverError = { error: "unknown database", details: null };
const lostReply = { cause: new api.TimeoutError("timed out"), resolve: async () => "undetermined" as const };

const ERRORS = [
  ["ConnectionError", "connection", new api.ConnectionError("")],
  ["DatabaseFileError", "database-file", new api.DatabaseFileError("zoo.db", 0, "")],
  ["LockNotHeldError", "not-locked", new api.LockNotHeldError("Zoo")],
  ["OvsdbError", "lock", new api.OvsdbError("lock", "")],
  ["ProtocolError", "protocol", new api.ProtocolError("")],
  ["RequestError", "request", new api.RequestError("transact", serverError)],
  ["SchemaError", "schema", new api.SchemaError("")],
  ["TimeoutError", "timeout", new api.TimeoutError("")],
  ["TransactionConflictError", "conflict", new api.TransactionConflictError("Zoo", 1, "")],
  ["TransactionError", "transaction", new api.TransactionError(serverError, null)],
  ["UnknownOutcomeError", "unknown-outcome", new api.UnknownOutcomeError("Zoo", lostReply)],
  ["UnsuitableServerError", "connection", new api.UnsuitableServerError("")],
  ["UsageError", "usage", new api.UsageError("")],
] as const;

test("the main entry point exports only the documented classes and functions", () => {
  const others = [
    "MemoryDatabase",
    "OvsdbClient",
    "datumEquals",
    "decodeDatum",
    "encodeDatum",
    "isDatabaseFile",
    "isUuid",
    "parseJson",
    "parseSchema",
    "readDatabaseFile",
    "stringifyJson",
  ];
  expect(Object.keys(api).sort()).toEqual([...ERRORS.map(([name]) => name), ...others].sort());
});

describe("errors", () => {
  test.each(ERRORS)("%s has its name and the code %s", (name, code, error) => {
    expect(error).toBeInstanceOf(api.OvsdbError);
    expect(error).toMatchObject({ name, code });
  });

  test("keep their name when a minifier renames the class", () => {
    class e extends api.TimeoutError {}
    expect(new e("").name).toBe("TimeoutError");
  });
});
