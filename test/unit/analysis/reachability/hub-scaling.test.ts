/** Tests the work for a hub whose tenants are one routing domain, so that each pair of routers is traced. */
import { expect, test } from "vitest";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { runSteps } from "#core/util/steps";
import { countCallsForBoth, sumCallsOf } from "#test/harness/analysis/call-counts";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";

async function buildState(az1: readonly HubRouter[], az2: readonly HubRouter[]) {
  return (await convergeFixture(buildHubFixture({ 1: az1, 2: az2 }))).getState();
}

test.for([
  ["is delivered", "169.254.2.1", 3],
  ["is not delivered", "169.254.9.9", 1],
] as const)(
  "SNAT of the reply divides the protocols only if it can differ: a request that %s",
  async ([, nexthop, traces]) => {
    const state = await buildState(
      [
        {
          networks: ["10.0.1.1/24"],
          transitOptions: { "ic-route-filter-learn": "10.9.0.0/24" },
          static_routes: [{ ip_prefix: "10.0.2.0/24", nexthop }],
        },
      ],
      [
        {
          networks: ["10.0.2.1/24"],
          nat: [{ type: "snat", logical_ip: "10.0.2.0/24", external_ip: "169.254.2.1" }],
        },
      ],
    );
    const probes = runSteps(getProbedPairs(state))
      .filter(({ from, to }) => from.zone === "az1" && to.networks[0]?.prefix === "10.0.2.0/24")
      .flatMap(({ classes }) => classes.flatMap(({ probes }) => probes));
    expect(probes).toHaveLength(traces);
  },
);

test("the routers that have an equal prefix are examined once for each network, and not for each trace", async () => {
  const build = (tenants: number) => {
    const routers = Array.from({ length: tenants }, (_, i) => ({
      networks: ["10.0.1.1/24", `10.100.${i}.1/24`],
      transitOptions: { "ic-route-filter-adv": `10.100.${i}.0/24` },
    }));
    return buildState(routers, [{ networks: ["10.99.0.1/24"] }]);
  };
  const states = [await build(6), await build(12)] as const;
  const counts = await countCallsForBoth(states, (state) => runSteps(getProbedPairs(state)));
  const [few = 0, many = 0] = counts.map((calls) => sumCallsOf("leadsToRouter", calls));
  expect(few).toBeGreaterThan(0);
  // The paths grow by a factor of 4.4. A visit of each router for each path would double that.
  expect(many / few).toBeLessThan(5);
});
