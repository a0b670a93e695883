// The kind of a database's failure in a snapshot.
import { expect, test } from "vitest";
import { READ_FAILURE_KINDS } from "#core/util/connection-failures";
import { decodeDumpResult, encodeDumpResult } from "#deployment/state/dump-codec";

const FAILURE = { database: "nb", remote: "unix:/a" } as const;
const DENIED = "unix:/a: Permission denied";
const OTHER_DATABASE = "tcp:a:1: server has no database OVN_Northbound (available: OVN_Southbound)";

test.each([
  ["not in these files", "absent"],
  [DENIED, "socket-denied"],
  [`tcp:b:1: Connection refused; ${DENIED}`, "socket-denied"],
  ["tcp:b:1: Permission denied", "unreachable"],
  [OTHER_DATABASE, "wrong-database"],
  [`${OTHER_DATABASE}; ${OTHER_DATABASE}`, "wrong-database"],
  [`${OTHER_DATABASE}; tcp:b:1: Connection refused`, "unreachable"],
  ["tcp:a:1: server has no database OVN_Northbound (available: none)", "unreachable"],
])("a failure that has only the reason %j gets the kind %s", (reason, kind) => {
  expect(decodeDumpResult({ ...FAILURE, reason })).toEqual({ ...FAILURE, reason, kind });
});

test.each(READ_FAILURE_KINDS)("the stored kind %s is kept, whatever the reason is", (kind) => {
  const failure = { ...FAILURE, kind, reason: DENIED };
  expect(decodeDumpResult(encodeDumpResult(failure))).toEqual(failure);
});

test("a kind of a later release counts as unreachable", () => {
  expect(decodeDumpResult({ ...FAILURE, kind: "new", reason: DENIED })).toMatchObject({
    kind: "unreachable",
  });
});
