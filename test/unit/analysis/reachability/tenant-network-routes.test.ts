// Tests which static routes count as networks of a tenant.
import { expect, test } from "vitest";
import { listTenantNetworks } from "#analysis/reachability/index";
import { route } from "#test/harness/analysis/fixture-mutations";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";

test("a static route is a network, unless it diverts the connected network of another router", async () => {
  const routes = [route("10.2.0.0/24", "10.1.0.10"), route("10.3.0.0/24", "10.1.0.10")];
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.0.1/24"], static_routes: routes }],
    2: [{ networks: ["10.2.0.1/24"] }],
  });
  expect(listTenantNetworks((await convergeFixture(fixture)).getState())).toMatchObject([
    { zone: "az1", prefix: "10.1.0.0/24", kind: "connected" },
    { zone: "az1", prefix: "10.3.0.0/24", kind: "routed" },
    { zone: "az2", prefix: "10.2.0.0/24", kind: "connected" },
  ]);
});
