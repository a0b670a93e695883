import { expect, test } from "vitest";
import { assessOpening } from "#analysis/fixes/route-openings";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";

test("an option that advertises more routes is assessed only for the routes of its own router", async () => {
  // r1-1 has no filter, so it learns the routes of the tenant r2-1 as well as those of the service r2-2.
  const fixture = buildHubFixture({
    1: [{ networks: ["10.11.0.1/24"] }],
    2: [
      { networks: ["10.22.0.1/24"], transitOptions: { "ic-route-filter-learn": "10.99.0.0/24" } },
      { networks: ["10.99.0.1/24"] },
    ],
  }).set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-shared": "true" } });
  const deployment = (await convergeFixture(fixture)).getState();
  const assess = (router: string) => {
    const [table, key] = ["Logical_Router", "ic-route-adv-lb"];
    const uuid = labelToUuid("nb", table, router);
    return assessOpening(deployment, { zone: "az2", table, uuid, key, value: "true" });
  };
  expect(assess("r2-2")).toEqual({});
  expect(assess("r2-1")).toEqual({ condition: expect.any(String) });
});
