import { expect, test } from "vitest";
import { formatDifference } from "#commands/icctl/format/differences";

test.each([
  ["changed", { old: "10.0.0.0/24", new: "" }, "transit switch ts1: subnet 10.0.0.0/24 -> none"],
  ["added", { new: "10.0.0.0/24" }, "transit switch ts1 (subnet 10.0.0.0/24) added"],
  ["removed", { old: "" }, "transit switch ts1 removed"],
] as const)("names the subnet of a transit switch that is %s, if it has one", (change, values, text) => {
  const resources = [{ name: "ts1", ...values }];
  expect(formatDifference({ kind: "transit switch", zone: null, change, resources })).toBe(text);
});
