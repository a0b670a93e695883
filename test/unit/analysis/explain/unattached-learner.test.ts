// Explains a route for a zone or router that is not on the route's transit switch.
import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { formatRouteVerdict, suggestRouteCommands } from "#commands/icctl/format/route-explanation";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";

/** Builds three tenants with equal prefixes, and removes the transit ports of the given routers. */
function detach(...routers: readonly (readonly [tenant: number, zone: 1 | 2])[]): DeploymentFixture {
  const fixture = buildTenantFixture(3);
  for (const [tenant, n] of routers) {
    const { router, port, switchPort, transit } = getTenantNames(tenant, n);
    fixture
      .set(`az${n}.nb`, "Logical_Switch", transit, { ports: [] })
      .drop("ic.sb", "Route", tenant === 1 ? `az${n}` : router)
      .drop("ic.sb", "Port_Binding", switchPort)
      .drop(`az${n}.nb`, "Logical_Switch_Port", `${transit}-az1`, `${transit}-az2`)
      .drop(`az${n}.nb`, "Gateway_Chassis", port)
      .drop(`az${n}.nb`, "Logical_Router_Port", port)
      .set(`az${n}.nb`, "Logical_Router", router, { ports: [`${router}-ls1`] });
  }
  return fixture;
}

function explain(
  { dumps }: DeploymentFixture,
  source: string | null,
  router: string | null,
  text = "10.0.2.0/24",
): string[] {
  const from = source === null ? null : { zone: "az2", router: source };
  const found = explainRoute(new DeploymentState(dumps), { text, from, to: { zone: "az1", router } });
  return [found.verdict, formatRouteVerdict(found), ...suggestRouteCommands(found)];
}

const SECOND = getTenantNames(2, 1).router;
const BOTH_SWITCHES = [
  "rejected",
  `az1/${SECOND} cannot learn 10.0.2.0/24: the router (on ts2) shares no transit switch with az2/lr2 (on ts1).`,
];

test("for routers on separate switches, names both switches and suggests no command", () => {
  expect(explain(detach(), "lr2", SECOND)).toEqual(BOTH_SWITCHES);
});

test("for a zone, names the only router that is alone on its switch", () => {
  expect(explain(detach([1, 1], [2, 2]), "lr2", null)).toEqual(BOTH_SWITCHES);
});

test.each([
  ["no router", detach([1, 1])],
  ["two routers", detach([1, 1], [2, 2], [3, 2])],
])("for a zone with %s alone on a switch, names no other tenant", (_, fixture) => {
  expect(explain(fixture, "lr2", null)).toEqual([
    "rejected",
    "az1 cannot learn 10.0.2.0/24: the zone shares no transit switch with az2/lr2 (on ts1).",
    "Next: ovn-icctl attach az1/<ROUTER> <SWITCH>",
  ]);
});

test("a zone that learns the prefix for another tenant is not rejected", () => {
  expect(explain(detach([2, 1]), null, null)[0]).toBe("learned");
});

test("a router that is alone on its switch cannot learn a prefix outside its domain", () => {
  expect(explain(detach([2, 2]), null, SECOND, "10.9.0.0/24")).toEqual([
    "rejected",
    `az1/${SECOND} cannot learn 10.9.0.0/24: the router is alone on ts2.`,
  ]);
});

test("an advertiser without a transit port gets the hint to attach, not to run status", () => {
  expect(explain(detach([1, 2]), "lr2", null).slice(2)).toEqual(["Next: ovn-icctl attach az2/lr2 <SWITCH>"]);
});
