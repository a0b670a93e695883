// Compares the analysis with a full trace of every pair. OVSDB_TEST_RULE_SETS sets the number of random hubs of each kind.
import { describe, expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { buildDestinations } from "#analysis/topology/destinations";
import { DeploymentState } from "#deployment/state/deployment-state";
import {
  expectAssertionsOfEveryPair,
  expectPathsOfEveryPair,
  expectPredictionOfEveryPair,
} from "#test/harness/analysis/every-pair";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import type { Separation } from "./random-hubs.ts";
import { createTenantRouter, generateHubStates, SEPARATIONS } from "./random-hubs.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);
// The cast is safe because the object has no other keys.
const KINDS = Object.keys(SEPARATIONS) as Separation[];

const SEPARATED = KINDS.filter((kind) => kind !== "mesh");

const DEFAULT_ROUTE = {
  hasUplink: true,
  static_routes: [{ ip_prefix: "0.0.0.0/0", nexthop: "192.0.2.254" }],
};

const RULES: Record<string, (n: number, i: number) => Partial<HubRouter>> = {
  "no other rules": () => ({}),
  "default routes to an uplink": () => DEFAULT_ROUTE,
  "default routes, policies, ACLs, SNAT and load balancers": (n, i) => ({
    ...DEFAULT_ROUTE,
    policies: [{ priority: 1, match: `udp && ip4.src == 10.${i}.${n}.0/25`, action: "drop" }],
    acls: [{ direction: "from-lport", priority: 1, match: "tcp.dst == 25", action: "drop" }],
    nat: [{ type: "snat", logical_ip: `10.${i}.${n}.0/24`, external_ip: `192.0.2.${i}` }],
    load_balancer: [{ name: `lb${i}`, vips: { [`10.${i}.8.${n}:80`]: `10.${i}.${n}.10:80` } }],
  }),
};

async function buildHub(separation: Separation, change: (n: number, i: number) => Partial<HubRouter>) {
  const build = (n: number) =>
    [1, 2, 3, 4, 5].map((i) => ({ ...createTenantRouter(separation, n, i), ...change(n, i) }));
  const fixture = buildHubFixture({ 1: build(1), 2: build(2) });
  for (const zone of ["az1", "az2"] as const)
    fixture.set(`${zone}.nb`, "NB_Global", zone, { options: { "ic-route-denylist": "192.0.2.0/24" } });
  return (await convergeFixture(fixture)).getState();
}

/** Lists the paths from tenant 2 in az1 to the networks of VMs, with one line for each group. */
function describeTenantPaths(deployment: DeploymentState): string[] {
  return analyzeReachability(deployment)
    .groups.filter(
      ({ sources: [from], destinations: [to] }) => from?.router === "r1-2" && to?.prefix.startsWith("10."),
    )
    .map(({ verdict, destinations }) => `${verdict} ${destinations.map(({ router }) => router)}`);
}

test.each(Object.keys(RULES).map((rules, i) => [SEPARATED[(2 * i) % 3] ?? "tags", rules] as const))(
  "the tenants that are separated by %s form one group, with %s",
  async (separation, rules) => {
    const deployment = await buildHub(separation, (n, i) => RULES[rules]?.(n, i) ?? {});
    expect(describeTenantPaths(deployment)).toContainEqual(
      expect.stringMatching(/^blocked .*r2-3,r2-4,r2-5$/),
    );
    expectPathsOfEveryPair(deployment);
  },
);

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
  expect(describeTenantPaths(deployment)).toContain("blocked r2-3,r2-5");
  expectPathsOfEveryPair(deployment);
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
  const { groups } = analyzeReachability(await buildHub("tags", () => ({})));
  const findCause = (router: string) =>
    buildDestinations(groups)
      .find((destination) => destination.router === router)
      ?.sources.find((source) => source.router === "r1-2")?.cause;
  expect(findCause("r2-3")).toMatch(/^in az1, router r1-2 has no route to 10\.3\.2\.2;/);
  expect(findCause("r2-5")).toBe(`same cause as for the paths to az2/r2-3: ${findCause("r2-3")}`);
});

describe.each(KINDS)("a hub with %s", (separation) => {
  const seeds = Array.from({ length: COUNT }, (_, i) => KINDS.length * i + KINDS.indexOf(separation));

  test.each(seeds)("and random rules %i has the results of tracing every pair", async (seed) => {
    const [before, after] = await generateHubStates(separation, seed);
    expect(analyzeReachability(before).groups).not.toEqual([]);
    expectPathsOfEveryPair(before);
    expectPathsOfEveryPair(after);
    expectPredictionOfEveryPair(before, after);
    expectAssertionsOfEveryPair(before);
  });
});
