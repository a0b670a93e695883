// Tests which routes must be read to explain one prefix, and which prefixes are reported as nearby.
import { expect, test } from "vitest";
import { needsAllRoutes, selectRelatedPrefixes } from "#analysis/explain/index";
import { findNearbyPrefixes, resolveQueryNetwork } from "#analysis/explain/prefix-lookup";
import { findSubnets } from "#analysis/explain/route-overrides";
import { parsePrefix } from "#core/net/prefix";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { loadAz1 } from "../fixes/fix-fixtures.ts";

const listSubnets = (length: number) => Array.from({ length }, (_, i) => `10.1.${i}.0/24`);

test.each([
  ["10.1.0.0/16", false, ["10.0.0.0/8", "10.1.0.1/16", "10.1.2.0/24", "192.0.2.0/24"]],
  ["10.1.0.0/16", true, ["10.0.0.0/8", "10.1.0.1/16", "10.1.2.0/24", "192.0.2.0/24"]],
  ["10.1.9.9", true, ["10.0.0.0/8", "10.1.0.1/16", "192.0.2.0/24"]],
  ["bad", false, ["bad", "192.0.2.0/24"]],
])("a query for %s (naming a router: %s) reads the routes to %j", (text, namesRouter, expected) => {
  const destinations = new Set(["10.0.0.0/8", "10.1.0.1/16", "10.1.2.0/24", "10.2.0.0/16", "bad"]);
  expect(
    selectRelatedPrefixes({ destinations, sources: new Set(["192.0.2.0/24"]) }, text, namesRouter),
  ).toEqual(expected);
});

test.each([
  [20, false, 20],
  [21, false, 0],
  [250, true, 250],
  [251, true, undefined],
])(
  "a query for a network with %i subnets (naming a router: %s) reads %s prefixes",
  (count, namesRouter, expected) => {
    const stored = { destinations: new Set(listSubnets(count)), sources: new Set<string>() };
    expect(selectRelatedPrefixes(stored, "10.1.0.0/16", namesRouter)?.length).toBe(expected);
  },
);

test("neither a network itself nor the routes within a default route are subnets", () => {
  const texts = ["10.1.0.0/16", "10.1.2.3/24"];
  expect([...findSubnets(texts, "10.1.0.0/16")]).toEqual(["10.1.2.0/24"]);
  expect([...findSubnets(texts, "0.0.0.0/0")]).toEqual([]);
});

test.each([
  [{}, false],
  [{ "ic-route-adv": "false" }, true],
  [{ "ic-route-learn": "false" }, true],
  [{ "ic-max-routes": "10" }, true],
])("a zone with %j needs all routes: %s", (options, expected) => {
  expect(needsAllRoutes(loadAz1(setZoneOptions(1, options)).deployment)).toBe(expected);
});

const networks = () =>
  [24, 8, 16, 20, 12, 28, 14, 18, 10]
    .map((length) => `10.0.0.0/${length}`)
    .concat("10.9.0.0/17")
    .flatMap((text) => parsePrefix(text) ?? []);

test("the nearby prefixes are the three closest supernets and subnets", () => {
  expect(findNearbyPrefixes(networks, "10.0.0.0/16")).toEqual([
    ...[14, 12, 10].map((length) => ({ prefix: `10.0.0.0/${length}`, relation: "less-specific" })),
    ...[18, 20, 24].map((length) => ({ prefix: `10.0.0.0/${length}`, relation: "more-specific" })),
  ]);
  expect(findNearbyPrefixes(networks, "bad")).toEqual([]);
});

test.each([
  ["10.0.0.99", "10.0.0.0/24"],
  ["10.7.0.1/16", "10.7.0.0/16"],
  ["192.0.2.1", null],
])("the query %s resolves to the network %s", (text, expected) => {
  expect(resolveQueryNetwork(networks, text)).toBe(expected);
});
