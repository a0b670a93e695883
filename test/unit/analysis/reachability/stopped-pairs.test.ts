/** Tests which of the tenants that a source cannot reach share one result. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { buildDestinations } from "#analysis/topology/destinations";
import { DeploymentState } from "#deployment/state/deployment-state";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture } from "./hub-fixture.ts";
import { buildHub, DEFAULT_ROUTE, describeTenantPaths } from "./tenant-hub.ts";

test.each<[string, number, Partial<HubRouter>]>([
  [
    "a policy of the source",
    1,
    { ...DEFAULT_ROUTE, policies: [{ priority: 1, match: "ip4.dst == 10.4.2.0/25", action: "drop" }] },
  ],
  [
    "a static route of the source",
    1,
    { static_routes: [{ ip_prefix: "10.4.0.0/16", nexthop: "169.254.2.4" }] },
  ],
  [
    "a load balancer of the source",
    1,
    { load_balancer: [{ name: "lb", vips: { "10.4.2.7:80": "10.2.1.10:80" } }] },
  ],
  ["its own filter", 2, { options: { "ic-route-deny-adv": "10.4.2.0/24" } }],
])("a tenant that differs by %s is not part of the group", async (_, zone, change) => {
  const deployment = await buildHub("tags", (n, i) => (n === zone && i === 2 * zone ? change : {}));
  const { groups } = expectPathsOfEveryPair(deployment);
  expect(describeTenantPaths(groups)).toContain("blocked r2-3,r2-5");
});

test("a tenant whose route another rule of the source rejects is not part of the group", async () => {
  const transitOptions = {
    "ic-route-filter-learn": "10.1.0.0/16,10.2.0.0/16,10.4.0.0/16",
    "ic-route-deny-learn": "10.4.0.0/16",
  };
  const deployment = await buildHub("allow lists", (n, i) => (n === 1 && i === 2 ? { transitOptions } : {}));
  const { groups } = analyzeReachability(deployment);
  expect(describeTenantPaths(groups).filter((line) => line.startsWith("blocked"))).toEqual([
    "blocked r1-3,r1-5",
    "blocked r1-4",
    "blocked r2-3,r2-5",
    "blocked r2-4",
  ]);
});

test("a peer's path over a static route is traced, although its other paths to the zone are not connected", () => {
  const routes = ["10.9.2.0/24", "10.0.0.0/8"].map((ip_prefix) => ({ ip_prefix, nexthop: "169.254.2.1" }));
  const { dumps } = buildHubFixture({
    1: [{ networks: ["10.1.1.1/24"] }, { networks: ["10.2.1.1/24"], static_routes: routes }],
    2: [{ networks: ["10.9.2.1/24"] }],
  }).set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "false", "ic-route-learn": "false" } });
  const deployment = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  const verdicts = analyzeReachability(deployment)
    .groups.filter(({ sources }) => sources.some(({ prefix }) => prefix === "10.9.2.0/24"))
    .map(({ verdict, destinations }) => `${verdict} ${destinations.map(({ router }) => router)}`);
  expect(verdicts).toEqual(["not-connected r1-1", "peer r1-2"]);
  expectPathsOfEveryPair(deployment);
});

test("the topology lists each router of a group, and marks a cause that names another router", async () => {
  const deployment = await buildHub("tags", () => ({}));
  const { groups } = analyzeReachability(deployment);
  const findCause = (router: string) =>
    buildDestinations(deployment, groups)
      .destinations.find((destination) => destination.router === router)
      ?.sources.find((source) => source.router === "r1-2")?.cause;
  expect(findCause("r2-3")).toMatch(/^in az1, router r1-2 has no route to 10\.3\.2\.2;/);
  expect(findCause("r2-5")).toBe(`same cause as for the paths to az2/r2-3: ${findCause("r2-3")}`);
});
