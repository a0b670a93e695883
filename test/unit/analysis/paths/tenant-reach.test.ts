// Tests the rows of `reachability --by-tenant` on a hub with the tenants r1-1 and r2-1, and the service r2-2.
import { expect, test } from "vitest";
import { summarizeTenantReach } from "#analysis/paths/tenant-reach";
import { analyzeReachability } from "#analysis/reachability/index";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { HubRouter } from "#test/unit/analysis/reachability/hub-fixture";
import { buildHubFixture, convergeFixture } from "#test/unit/analysis/reachability/hub-fixture";

const [RED, BLUE, SERVICE] = ["ts1/az1/r1-1", "ts1/az2/r2-1", "ts1/az2/r2-2"];

async function summarize(red: Partial<HubRouter> = {}, change = (fixture: DeploymentFixture) => fixture) {
  const transitOptions = { "ic-route-filter-learn": "10.99.0.0/24" };
  const fixture = buildHubFixture({
    1: [{ networks: ["10.11.0.1/24"], transitOptions, ...red }],
    2: [{ networks: ["10.22.0.1/24"], transitOptions }, { networks: ["10.99.0.1/24"] }],
  }).set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-shared": "true" } });
  const deployment = (await convergeFixture(change(fixture))).getState();
  return summarizeTenantReach(deployment, analyzeReachability(deployment).groups);
}

const link = (tenant: string, state = "reachable", isIntended = true) => ({ tenant, state, isIntended });

test("each tenant reaches only the service, also within its zone", async () => {
  const ofTenant = { reaches: [link(SERVICE)], reachedBy: [link(SERVICE)] };
  expect(await summarize()).toMatchObject([
    { name: RED, ...ofTenant },
    { name: BLUE, ...ofTenant },
    { name: SERVICE, reaches: [link(RED), link(BLUE)], reachedBy: [link(RED), link(BLUE)] },
  ]);
});

test("the requests of a tenant without a filter are listed at both ends as not intended", async () => {
  const [red, blue] = await summarize({ transitOptions: {} });
  expect(red).toMatchObject({
    reaches: [link(BLUE, "one-way", false), link(SERVICE)],
    reachedBy: [link(SERVICE)],
  });
  expect(blue).toMatchObject({
    reaches: [link(SERVICE)],
    reachedBy: [link(RED, "one-way", false), link(SERVICE)],
  });
});

test("a fault is not shown as isolation", async () => {
  const [red] = await summarize({}, (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "r1-1-ts1", { enabled: false }),
  );
  expect(red?.reaches).toEqual([link(SERVICE, "broken")]);
});

test.each(["10.11.0.0/24", "10.12.0.0/24"])("replies to only %s make a link reachable", async (admitted) => {
  const [red] = await summarize(
    { networks: ["10.11.0.1/24", "10.12.0.1/24"], transitOptions: {} },
    (fixture) =>
      fixture.set("az2.nb", "Logical_Router_Port", "r2-1-ts1", {
        options: { "ic-route-filter-learn": `10.99.0.0/24,${admitted}` },
      }),
  );
  expect(red?.reaches[0]).toMatchObject({ tenant: BLUE, state: "reachable" });
});
