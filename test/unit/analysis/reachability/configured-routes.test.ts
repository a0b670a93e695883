/** Tests that a fault breaks only the paths that would work without it. */
import { expect, test } from "vitest";
import type { PathNetwork, PathVerdict } from "#analysis/paths/paths";
import { analyzeReachability } from "#analysis/reachability/index";
import { probePairs } from "#analysis/reachability/probed-paths";
import { mayRouteTo } from "#analysis/reachability/probes/configured-routes";
import { runSteps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { generateHubStates } from "./random-hubs.ts";

function listPaths(deployment: DeploymentState, expected: PathVerdict): string[] {
  const format = ({ router, prefix }: PathNetwork) => `${router} ${prefix}`;
  return analyzeReachability(deployment)
    .groups.filter(({ verdict }) => verdict === expected)
    .flatMap(({ sources, destinations }) =>
      sources.flatMap((from) => destinations.map((to) => `${format(from)} > ${format(to)}`)),
    )
    .sort();
}

const learnOnly = (prefix: string) => ({ transitOptions: { "ic-route-filter-learn": prefix } });
const routeVia = (ip_prefix: string, nexthop: string) => ({ static_routes: [{ ip_prefix, nexthop }] });

test.each<[string, number, Partial<HubRouter>, Partial<HubRouter>]>([
  ["learns all routes", 12, {}, {}],
  ["learns one network of a router", 4, learnOnly("10.2.1.0/24"), {}],
  ["advertises one of its networks", 6, { transitOptions: { "ic-route-filter-adv": "10.1.1.0/24" } }, {}],
  ["is filtered by one router", 4, {}, learnOnly("10.9.0.0/16")],
  [
    "has a static route instead of a filtered route",
    4,
    { ...learnOnly("10.9.0.0/16"), ...routeVia("10.2.1.0/24", "169.254.2.1") },
    {},
  ],
  [
    "learns only an aggregate",
    8,
    { transitOptions: { "ic-route-deny-learn": "10.2.1.0/24,10.2.2.0/24,10.3.1.0/24" } },
    { options: { "ic-route-aggregate": "10.2.0.0/16" } },
  ],
])(
  "the deleted switch port of a router that %s breaks the %i paths that worked",
  async (_, count, own, other) => {
    const build = () =>
      buildHubFixture({
        1: [{ networks: ["10.1.1.1/24", "10.1.2.1/24"], ...own }],
        2: [{ networks: ["10.2.1.1/24", "10.2.2.1/24"], ...other }, { networks: ["10.3.1.1/24"] }],
      });
    const working = listPaths((await convergeFixture(build())).getState(), "reachable").filter((path) =>
      path.includes("r1-1"),
    );
    expect(working).toHaveLength(count);
    const fixture = build()
      .drop("az1.nb", "Logical_Switch_Port", "ts1-r1-1")
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-r2-1", "ts1-r2-2"] });
    const faulty = (await convergeFixture(fixture)).getState();
    expect(listPaths(faulty, "broken")).toEqual(working);
    expectPathsOfEveryPair(faulty);
  },
);

test("a withheld route breaks no path of a private network with an equal prefix", async () => {
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.1.1/24"] }],
    2: [
      { networks: ["10.2.1.1/24"], isDisabled: true, options: { "ic-route-usable-only": "true" } },
      { networks: ["10.2.1.1/24"], transitOptions: { "ic-route-filter-adv": "10.9.0.0/16" } },
    ],
  });
  expect(listPaths((await convergeFixture(fixture)).getState(), "broken")).toEqual([
    "r1-1 10.1.1.0/24 > r2-1 10.2.1.0/24",
    "r2-1 10.2.1.0/24 > r1-1 10.1.1.0/24",
  ]);
});

test.each(["tags", "allow lists"] as const)(
  "each delivered request on a random hub with %s may be routed",
  async (separation) => {
    const [deployment] = await generateHubStates(separation, 1);
    const results = runSteps(probePairs([deployment]))
      .flatMap(({ classes }) => classes)
      .flatMap(({ result, probes }) => (result[0]?.delivery === "delivered" ? probes : []))
      .map(({ from, to, destination }) => {
        const [source, target] = [from.states[0], to.states[0]];
        return source && target && mayRouteTo(source, target, destination);
      });
    expect(results).not.toContain(false);
  },
);
