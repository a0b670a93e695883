// Tests which fixes the filters on a hub get, and what an explanation shows of other tenants.
import { describe, expect, test } from "vitest";
import type { RouteExplanation, RouteQuery } from "#analysis/explain/index";
import { explainRoute, explainRouteInTenants, listFailedRules } from "#analysis/explain/index";
import { traceTraffic } from "#analysis/reachability/index";
import { formatRouteVerdict, suggestRouteCommands } from "#commands/icctl/format/route-explanation";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import { buildPlannedDeployment } from "#test/harness/analysis/random-tenants";

const RED: TenantPlan = { name: "red", id: 1, zone: 1, uses: "both", octet: 0 };
const BLUE: TenantPlan = { name: "blue", id: 2, zone: 2, uses: "both", octet: 0 };
const PLAN: DeploymentPlan = {
  hasTags: false,
  hasOwners: true,
  isShared: true,
  serviceZone: 2,
  tenants: [RED, BLUE],
};
const TO_RED = { from: null, to: { zone: "az1", router: "red1" } };

type Mutation = (fixture: DeploymentFixture) => unknown;

const addServiceRoute =
  (prefix: string): Mutation =>
  (fixture) =>
    fixture.append("az2.nb", ["Logical_Router", "svc", "static_routes"], "Logical_Router_Static_Route", {
      ip_prefix: prefix,
      nexthop: "10.99.0.10",
    });

/** Returns `conditional`, `unconditional` or the reason for no fix, for the first rule that rejects each route. */
function listAdvice({ paths }: RouteExplanation) {
  return paths
    .flatMap(({ learnResults }) => learnResults.filter(({ port }) => port !== null))
    .flatMap(({ checks }) => listFailedRules(checks)[0] ?? [])
    .map(({ fix, fixWithheld }) => fixWithheld ?? (fix && classifyCondition(fix.condition)));
}

function classifyCondition(condition: string | undefined): string {
  if (condition === undefined) return "unconditional";
  return condition.startsWith("manifest red ") ? "manifest" : "conditional";
}

const forbid: Mutation = (fixture) => {
  const assertion = { from: "az1/red1", to: "az2/svc", to_prefix: "10.98.0.0/24", expect: "unreachable" };
  fixture.set("ic.nb", "Transit_Switch", "ts-red", {
    external_ids: { "ovn-ic-assertions-red": JSON.stringify([assertion]) },
  });
};

/** Blue's network stays denied when the entry for the summary is removed. */
const denySummary: Mutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lrp-red1-hub", {
    options: { "ic-route-filter-learn": undefined, "ic-route-deny-learn": "10.2.0.0/24,10.2.0.0/16" },
  });

test.each<[string, string, Partial<DeploymentPlan>, Mutation[], string]>([
  ["another tenant's network", "10.2.0.0/24", {}, [], "intended"],
  ["another tenant's network, with tags", "10.2.0.0/24", { hasTags: true }, [], "intended"],
  ["all networks of a router on an unmarked hub", "10.2.0.0/24", { isShared: false }, [], "conditional"],
  ["a further network of the service", "10.98.0.0/24", {}, [addServiceRoute("10.98.0.0/24")], "conditional"],
  [
    "a further network on an unmarked hub",
    "10.98.0.0/24",
    { isShared: false },
    [addServiceRoute("10.98.0.0/24")],
    "manifest",
  ],
  [
    "a prefix that covers a third tenant",
    "10.2.0.0/16",
    {},
    [addServiceRoute("10.2.0.0/16")],
    "opens-tenant",
  ],
  [
    "a prefix that covers a third tag",
    "10.2.0.0/16",
    { hasTags: true },
    [addServiceRoute("10.2.0.0/16")],
    "conditional",
  ],
  [
    "a summary that leads on to a filtered router",
    "10.2.0.0/16",
    { isShared: false },
    [addServiceRoute("10.2.0.0/16"), denySummary],
    "conditional",
  ],
  [
    "a forbidden network",
    "10.98.0.0/24",
    {},
    [addServiceRoute("10.98.0.0/24"), forbid],
    "violates-assertion",
  ],
])("a filter that rejects %s (%s) has the right advice", async (_, text, changes, mutations, expected) => {
  const deployment = await buildPlannedDeployment({ ...PLAN, ...changes }, (fixture) => {
    for (const mutate of mutations) mutate(fixture);
  });
  const found = explainRoute(deployment, { text, ...TO_RED });
  expect([found.verdict, listAdvice(found)]).toEqual(["rejected", [expected]]);
  const printed = [formatRouteVerdict(found), ...suggestRouteCommands(found)].join("\n");
  expect([/ovn-nbctl/.test(printed), /Only if/.test(printed), /as intended/.test(printed)]).toEqual([
    /conditional|manifest/.test(expected),
    /^(conditional|manifest)/.test(expected),
    expected === "intended",
  ]);
});

test("a leak names the port that learns the route, and the missing reply gets no fix", async () => {
  const deployment = await buildPlannedDeployment(PLAN, (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "lrp-red1-hub", {
      options: { "ic-route-filter-learn": undefined },
    }),
  );
  const { leak, return: back } = traceTraffic(deployment, { source: "red1-net-vm", target: "blue2-net-vm" });
  expect(leak).toMatchObject({ zone: "az1", row: { name: "lrp-red1-hub" } });
  const explanations = back.paths.flatMap(({ obstacles }) =>
    obstacles.flatMap((met) => met.explanation ?? []),
  );
  expect(explanations.flatMap(listAdvice)).toEqual(["intended"]);
  expect(traceTraffic(deployment, { source: "red1-net-vm", target: "svc-net-vm" })).not.toHaveProperty(
    "leak",
  );
});

describe("with overlapping networks in two tenants", async () => {
  const deployment = await buildPlannedDeployment(PLAN, (fixture) =>
    fixture.set("az2.nb", "Logical_Router_Port", "blue2-lan-gw", { networks: ["192.168.2.1/25"] }),
  );
  const red = selectDomains(deployment, { switches: ["ts-red"] });

  test.each<Partial<RouteQuery>>([
    { text: "192.168.1.0/24" },
    { text: "192.168.2.10" },
    { text: "10.99.0.0/24" },
    { text: "10.99.0.10", from: { zone: "az2", router: "svc" } },
    { text: "192.168.2.10", to: { zone: "az2", router: "svc" } },
    { text: "10.2.0.0/24", ...TO_RED },
  ])("the explanation of %j for one tenant shows nothing of the other", (query) => {
    const found = explainRouteInTenants(red, { text: "", from: null, to: null, ...query });
    expect(JSON.stringify(found)).not.toMatch(/blue|\/25/);
  });

  test("a private network is healthy, unless the query asks for it at the service", () => {
    const query = { text: "192.168.1.0/24", from: null };
    const found = explainRoute(red, { ...query, to: null });
    expect([found.verdict, JSON.stringify(found).includes("ovn-nbctl")]).toEqual(["learned", false]);
    expect(explainRoute(red, { ...query, to: { zone: "az2", router: "svc" } }).verdict).toBe("rejected");
  });

  test("an explanation for one tenant answers a question that names the other", () => {
    const to = { zone: "az2", router: "blue2" };
    const [found] = explainRouteInTenants(red, { text: "10.1.0.0/24", from: null, to });
    expect(listAdvice(found)).toEqual(["intended"]);
  });

  test("a trace from the service explains the destination's own network", () => {
    const { forward } = traceTraffic(deployment, { source: "svc-net-vm", target: "red2-lan-vm" });
    const { explanation } = forward.paths[0]?.obstacles[0] ?? {};
    expect(explanation?.prefix).toBe("192.168.2.0/24");
    expect(JSON.stringify(explanation)).not.toContain("blue");
  });
});
