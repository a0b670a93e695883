// The results of a monitor that sends neither `kind` nor `isUndo`.
import { expect, test } from "vitest";
import { migrateResultMember } from "#commands/icctl/health/migrate-results";

const migrate = (results: object): unknown => JSON.parse(JSON.stringify(results), migrateResultMember);

test("an unavailable database gets its kind, unless it has one", () => {
  const denied = { zone: null, database: "icNb", remote: "unix:/a", reason: "unix:/a: Permission denied" };
  const marked = { ...denied, kind: "unreachable" };
  expect(migrate({ status: { unavailable: [denied, marked] } })).toEqual({
    status: { unavailable: [{ ...denied, kind: "socket-denied" }, marked] },
  });
});

test("only an undo gets isUndo", () => {
  const undo = { zone: "az1", argv: ["true"], condition: "the change was a mistake" };
  const other = { ...undo, condition: "the change was a mistake and the port is unused" };
  expect(migrate({ zones: [{ fix: [undo, other] }] })).toEqual({
    zones: [{ fix: [{ ...undo, isUndo: true }, other] }],
  });
});

test("invalid members are left to the validator", () => {
  const results = { unavailable: [null, { reason: 1 }], fix: [1], status: { fix: null } };
  expect(migrate(results)).toEqual(results);
});
