// The results of a monitor that sends neither `kind`, `isUndo` nor `isAlternative`.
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

test.each([
  ["instead router lr1 belongs only to a deleted switch with that name", true],
  ["the router should stay detached instead", true],
  ["gw1 is retired for good", true],
  ["router lr1 is meant to reach the other ports of ts1", undefined],
])("a command with the condition '%s' gets isAlternative: %s", (condition, isAlternative) => {
  const fix = { zone: "az1", argv: ["true"], condition };
  expect(migrate({ fix: [fix] })).toEqual({ fix: [{ ...fix, isAlternative }] });
});

test("invalid members are left to the validator", () => {
  const results = { unavailable: [null, { reason: 1 }], fix: [1], status: { fix: null } };
  expect(migrate(results)).toEqual(results);
});
