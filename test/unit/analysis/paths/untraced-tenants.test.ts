import { expect, test } from "vitest";
import { summarizeTenantReach } from "#analysis/paths/tenant-reach";
import { buildHubFixture, convergeFixture } from "#test/unit/analysis/reachability/hub-fixture";

test("the tenants of zones that were read have no links except those of their paths", async () => {
  const transitOptions = { "ic-route-filter-learn": "10.99.0.0/24" };
  const fixture = buildHubFixture({
    1: [{ networks: ["10.11.0.1/24"], transitOptions }],
    2: [{ networks: ["10.22.0.1/24"], transitOptions }, { networks: ["10.99.0.1/24"] }],
  }).set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-shared": "true" } });
  const tenants = summarizeTenantReach((await convergeFixture(fixture)).getState(), []);
  expect(tenants.map(({ reaches }) => reaches)).toEqual([[], [], []]);
});
