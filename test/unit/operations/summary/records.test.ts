import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import { describeAssertions } from "#operations/summary/records";

test("a large plan may count the added assertions, but must show each removed one", () => {
  const uuid = randomUUID();
  const isolate = (to: string) => {
    const assertions = JSON.stringify([{ from: "az1/red", to, expect: "unreachable" }]);
    const external_ids = new Map([[`${ASSERTIONS_KEY_PREFIX}red`, assertions]]);
    return { _uuid: uuid, _version: uuid, name: "ts1", external_ids };
  };
  const row = { table: "Transit_Switch", uuid, old: isolate("az1/blue"), new: isolate("az1/green") };
  expect(describeAssertions(row)).toMatchObject([
    { action: "delete", isEssential: true },
    { action: "insert", isEssential: false },
  ]);
});
