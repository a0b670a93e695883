// The connection errors after which a controller stops waiting for a remote.
import { UnsuitableServerError } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { isUnusableServerError } from "#core/sync/controller/connections";

test.each([
  ["relay", "any wording", true],
  ["wrong-database", "any wording", true],
  ["socket-denied", "any wording", true],
  ["other", "relay database server cannot be a leader", false],
] as const)("an error of the kind %s with the reason %j is permanent: %s", (kind, reason, isPermanent) => {
  expect(isUnusableServerError(new UnsuitableServerError(reason, { kind }))).toBe(isPermanent);
});
