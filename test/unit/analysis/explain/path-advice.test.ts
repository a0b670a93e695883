// Tests the commands that `route explain` and `trace` suggest for a rejected route.
import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { suggestRouteCommands } from "#commands/icctl/format/route-explanation";
import type { RowRef } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { nbUuid, setPortOptions } from "../doctor/cases/mutations.ts";

/** Returns the advice for the traffic from az1 to az2's network, to which az1 has no route. */
function advise(fixture: DeploymentFixture, owner: RowRef | null = null): string[] {
  const query = { text: "10.0.2.0/24", from: null, to: { zone: "az1", router: "lr1" }, owner };
  return suggestRouteCommands(explainRoute(new DeploymentState(fixture.dumps), query));
}

const buildUnlearned = () =>
  new DeploymentFixture()
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });

const addStaticRoute = (fixture: DeploymentFixture, n: 1 | 2) =>
  fixture
    .drop(`az${n}.nb`, "Logical_Router_Static_Route")
    .add(`az${n}.nb`, "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "10.9.0.0/16",
      nexthop: `169.254.100.${3 - n}`,
    })
    .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: ["own"] });

const stopAdvertising = (fixture: DeploymentFixture) =>
  fixture
    .drop("ic.sb", "Route", "az2")
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-adv": "false" } });

const stopLearning = setZoneOptions(1, { "ic-route-learn": "false" });

test.each([
  [
    setZoneOptions(1, { "ic-route-denylist": "172.16.0.0/12,10.0.0.0/8" }),
    "all advertised and learned routes within 10.0.0.0/8, on every router of the zone",
  ],
  [
    setPortOptions({ "ic-route-filter-learn": "10.9.0.0/16" }),
    "all routes within 10.0.2.0/24, on port lr1-ts1",
  ],
  [stopLearning, "all routes that no filter rejects, on every router of the zone"],
])("a suggested change states what it admits (case %$)", (mutate, admits) => {
  expect(advise(mutate(buildUnlearned()))).toEqual([expect.stringContaining(`\n  This admits ${admits}.`)]);
});

test.each<[string, (fixture: DeploymentFixture) => DeploymentFixture]>([
  ["learn", (fixture) => stopLearning(addStaticRoute(fixture, 1))],
  ["advertise", (fixture) => stopAdvertising(addStaticRoute(fixture, 2))],
  ["be offered", (fixture) => stopAdvertising(stopLearning(addStaticRoute(fixture, 1)))],
])("a zone with static routes is not advised to %s routes", (_, mutate) => {
  expect(advise(mutate(buildUnlearned()))).toEqual([]);
});

test("the advice for a destination does not admit another tenant's route to the same prefix", () => {
  const fixture = setPortOptions({ "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:redd" })(
    buildUnlearned(),
  )
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-tag": "red" } })
    .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": "red" } })
    .add("ic.sb", "Availability_Zone", { name: "az3" })
    .add("ic.sb", "Route", {
      _uuid: "other",
      transit_switch: "ts1",
      availability_zone: "az3",
      ip_prefix: "10.0.2.0/24",
      nexthop: "169.254.100.3",
      external_ids: { "ic-route-tag": "blue" },
    });
  const [table, name] = ["Logical_Router_Port", "lr2-ls1"];
  for (const owner of [null, { database: "nb", table, uuid: nbUuid(table, name), name } as const])
    expect(advise(fixture, owner)).toEqual([
      expect.stringContaining("This admits all routes with tag red, on port lr1-ts1."),
    ]);
});

test.each([
  ["its own tag", "red", 1],
  ["another tenant's tag", "blue", 0],
])("a tagged port whose allow rule rejects %s gets advice only for its own", (_, tag, count) => {
  const options = { "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:services" };
  const external_ids = { "ic-route-tag": tag };
  const fixture = setPortOptions(options)(buildUnlearned())
    .set("ic.sb", "Route", "az2", { external_ids })
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: external_ids });
  expect(advise(fixture)).toHaveLength(count);
});
