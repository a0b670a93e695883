import { expect, test } from "vitest";
import type { ListedRoute } from "#analysis/explain/index";
import { formatRouteList, sortRoutes } from "#commands/icctl/subcommands/route/list-format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { networkKey } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";

const advertised = (prefix: string): ListedRoute => ({
  zone: "az1",
  router: "lr1",
  state: "advertised",
  prefix,
  network: networkKey(prefix),
  nexthop: "169.254.100.1",
  origin: "connected",
  transitSwitch: "ts1",
  from: "az1",
});

const SORTED = ["9.0.0.0/8", "10.0.0.9/8", "10.0.0.1/24", "10.2.0.0/16", "10.10.0.0/16", "::/0", "invalid"];
const ROUTES = [...SORTED].reverse().map(advertised);

test("sorts numerically by network and length, with invalid prefixes last", () => {
  expect(sortRoutes(ROUTES).map(({ prefix }) => prefix)).toEqual(SORTED);
});

test("a prefix filter selects equal and more specific routes", () => {
  const { prefixes } = parsePrefixList("10.0.0.0/12,9.0.0.0/8");
  expect(sortRoutes(ROUTES, prefixes).map(({ prefix }) => prefix)).toEqual([
    "9.0.0.0/8",
    "10.0.0.1/24",
    "10.2.0.0/16",
    "10.10.0.0/16",
  ]);
});

test("an advertised and learned route counts once and is shown without host bits", () => {
  const route = advertised("10.0.1.1/24");
  expect(formatRouteList([route, { ...route, zone: "az2", state: "learned" }], PLAIN_PALETTE)).toBe(`\
1 route, 2 instances: 1 advertised, 1 learned.

PREFIX       NEXT HOP       ZONE  ROUTER  STATE       ORIGIN     SWITCH  FROM
10.0.1.0/24  169.254.100.1  az1   lr1     advertised  connected  ts1     az1
10.0.1.0/24  169.254.100.1  az2   lr1     learned     connected  ts1     az1
`);
});
