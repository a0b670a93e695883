/** Tests the lint rule that keeps an optional enumerated column opaque. */

import { expect, it } from "vitest";
import { listReportedLines } from "#test/harness/lint-plugin";

const REJECTED = [
  'f((route.policy ?? "dst-ip") === "dst-ip");',
  'f((status ?? "online") !== "online");',
  'const protocol = row?.protocol ?? "tcp";',
];
const ACCEPTED = [
  'f(status ?? "unknown");',
  'decide(policy ?? "dst-ip", cases);',
  'f(route.policy ?? "");',
  'f(row.name ?? "none");',
];

it("rejects a default for an enumerated column outside of decide", () => {
  expect(listReportedLines("no-enumeration-defaults", [...REJECTED, ...ACCEPTED])).toEqual(REJECTED);
});
