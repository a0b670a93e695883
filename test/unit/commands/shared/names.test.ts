import { InvalidArgumentError } from "commander";
import { expect, test } from "vitest";
import { collectNames } from "#commands/shared/names";

test.each(["az1, az2", "az1 ,az2", "az1,"])("rejects the list %j", (text) => {
  expect(() => collectNames(text)).toThrow(InvalidArgumentError);
});

test("accepts a space inside a name, and around a name that has its own option", () => {
  expect(collectNames(" c", collectNames("a,site b"))).toEqual(["a", "site b", " c"]);
});
