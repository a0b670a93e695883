import { expect, expectTypeOf, it } from "vitest";
import {
  ADVERTISE_OPTION,
  MAX_ROUTES_OPTION,
  ROUTER_PORT_OPTION,
  USABLE_ONLY_OPTION,
} from "#core/schema/keys/index";
import type {
  LogicalRouter,
  LogicalRouterPort,
  LogicalSwitch,
  LogicalSwitchPort,
  NBGlobal,
} from "#core/schema/nb";

function withOption(name: string, value: string) {
  return { options: new Map([[name, value]]) };
}

it("returns the value of a string key, even if it is empty", () => {
  expect(ROUTER_PORT_OPTION.get(withOption("router-port", "lrp1"))).toBe("lrp1");
  expect(ROUTER_PORT_OPTION.get(withOption("router-port", ""))).toBe("");
  expect(ROUTER_PORT_OPTION.has(withOption("router-port", ""))).toBe(true);
});

it.each([
  ["true", true],
  ["TRUE", true],
  ["yes", false],
  ["", false],
])("parses the Boolean value %j as %s", (text, value) => {
  const row = withOption("ic-route-adv", text);
  expect([ADVERTISE_OPTION.get(row), ADVERTISE_OPTION.getText(row)]).toEqual([value, text]);
});

it.each([
  ["0", 0],
  ["100", 100],
  ["-1", null],
  ["1e3", null],
  ["", null],
])("parses the number %j as %s", (text, value) => {
  expect(MAX_ROUTES_OPTION.get(withOption("ic-max-routes", text))).toBe(value);
});

it.each([undefined, null, withOption("other", "true")])("finds no key in %o", (row) => {
  expect(ROUTER_PORT_OPTION.has(row)).toBe(false);
  expect(ROUTER_PORT_OPTION.get(row)).toBeUndefined();
  expect(ADVERTISE_OPTION.get(row)).toBe(false);
  expect(MAX_ROUTES_OPTION.get(row)).toBeNull();
});

it("accepts only the rows of the declared tables", () => {
  type PortRow = Parameters<typeof ROUTER_PORT_OPTION.get>[0];
  expectTypeOf<LogicalSwitchPort>().toExtend<PortRow>();
  expectTypeOf<LogicalRouterPort>().not.toExtend<PortRow>();
  expectTypeOf<LogicalSwitch>().not.toExtend<PortRow>();

  type InheritingRow = Parameters<typeof USABLE_ONLY_OPTION.get>[0];
  expectTypeOf<NBGlobal | LogicalRouter | LogicalRouterPort>().toExtend<InheritingRow>();
  expectTypeOf<LogicalSwitchPort>().not.toExtend<InheritingRow>();
});

it("types a value as it was declared", () => {
  expectTypeOf(ROUTER_PORT_OPTION.get).returns.toEqualTypeOf<string | undefined>();
  expectTypeOf(USABLE_ONLY_OPTION.get).returns.toEqualTypeOf<boolean>();
  expectTypeOf(MAX_ROUTES_OPTION.get).returns.toEqualTypeOf<number | null>();
});
