// Tests the severity of a next hop that no port has, with both zones readable and with az2 as a peer.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addPolicy, LEARNED_ROUTE, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, secureVmPorts } from "../trace/fixtures.ts";

const MISSING = "169.254.100.9";
const AZ2_NETWORK = "10.0.2.0/24";
const VIA_AZ2 = { ip_prefix: AZ2_NETWORK, nexthop: "169.254.100.2" };
/** The address that is derived from the MAC of az2's transit port. */
const AZ2_LINK_LOCAL = "fe80::a8aa:aaff:feaa:aa02";

function buildViews(mutate: FixtureMutation): Record<"both" | "az1", DeploymentState> {
  const fixture = createDeploymentWithVms();
  mutate(fixture);
  const { dumps } = fixture;
  return {
    both: new DeploymentState(dumps),
    az1: new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) }),
  };
}

const diagnose = (deployment: DeploymentState) => runChecks(deployment, DOCTOR_CHECKS).findings;

/** Gives lr1 static routes instead of the learned route, which az2 no longer advertises. */
const routeStatically =
  (...routes: Record<string, string>[]) =>
  (fixture: DeploymentFixture) =>
    setRoutes(fixture, "drop", ...routes)
      .drop("ic.sb", "Route", "az2")
      .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-adv": "false" } });

/** Gives lr1 a static route in addition to the learned route. */
const addRoute = (route: Record<string, string>) => (fixture: DeploymentFixture) =>
  setRoutes(fixture, "keep", route);

const reroute = (match: string) => (fixture: DeploymentFixture) =>
  addPolicy(routeStatically({ ip_prefix: "0.0.0.0/0", nexthop: "10.0.1.10" })(fixture), {
    match,
    action: "reroute",
    nexthops: [MISSING],
  });

const routeViaLinkLocal = (nexthop: string) =>
  routeStatically({ ip_prefix: AZ2_NETWORK, nexthop, output_port: "lr1-ts1" });

const addVip = (fixture: DeploymentFixture) =>
  routeStatically({ ...VIA_AZ2, nexthop: MISSING })(fixture)
    .add("az2.nb", "Load_Balancer", { name: "web", vips: { [`${MISSING}:80`]: "10.0.2.10:80" } })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["web"] });

interface NexthopCase {
  readonly input: string;
  readonly mutate: FixtureMutation;
  readonly severity: "error" | "warning" | "absent";
  /** The severity with az2 as a peer, whose NAT addresses are not visible. Default: `warning` for any finding. */
  readonly withPeer?: "error" | "warning";
}

test.each<NexthopCase>([
  { input: "the only route", mutate: routeStatically({ ...VIA_AZ2, nexthop: MISSING }), severity: "error" },
  {
    input: "an ECMP route",
    mutate: routeStatically(VIA_AZ2, { ...VIA_AZ2, nexthop: MISSING }),
    severity: "error",
  },
  {
    input: "a more specific route",
    mutate: addRoute({ ip_prefix: "10.0.2.128/25", nexthop: MISSING }),
    severity: "error",
  },
  {
    input: "a route to an unknown network",
    mutate: addRoute({ ip_prefix: "10.9.0.0/24", nexthop: MISSING }),
    severity: "warning",
  },
  {
    input: "a src-ip route that takes precedence",
    mutate: addRoute({ ip_prefix: "10.0.1.0/25", policy: "src-ip", nexthop: MISSING }),
    severity: "error",
  },
  { input: "a policy for a destination", mutate: reroute(`ip4.dst == ${AZ2_NETWORK}`), severity: "error" },
  { input: "a policy for a source", mutate: reroute("ip4.src == 10.0.1.0/24"), severity: "error" },
  {
    input: "another port's link-local address",
    mutate: routeViaLinkLocal("fe80::a8aa:aaff:feaa:aa09"),
    severity: "error",
    withPeer: "error",
  },
  {
    input: "a route that a learned route overrides",
    mutate: addRoute({ ...VIA_AZ2, nexthop: MISSING }),
    severity: "warning",
  },
  {
    input: "a less specific route",
    mutate: addRoute({ ip_prefix: "10.0.0.0/8", nexthop: MISSING }),
    severity: "warning",
  },
  {
    input: "a route in an unused table",
    mutate: addRoute({ ip_prefix: "10.0.2.128/25", route_table: "blue", nexthop: MISSING }),
    severity: "warning",
  },
  {
    input: "a src-ip route that the learned route overrides",
    mutate: addRoute({ ip_prefix: "10.0.0.0/16", policy: "src-ip", nexthop: MISSING }),
    severity: "warning",
  },
  {
    input: "a link-local address derived from a MAC",
    mutate: routeViaLinkLocal(AZ2_LINK_LOCAL),
    severity: "absent",
  },
  {
    input: "a configured link-local address",
    mutate: (fixture) => {
      const address = "aa:aa:aa:aa:aa:02 169.254.100.2/24 fe80::2/64";
      routeViaLinkLocal("fe80::2")(fixture)
        .set("ic.sb", "Port_Binding", "ts1-az2", { address })
        .set("az1.nb", "Logical_Switch_Port", "ts1-az2", { addresses: [address] });
    },
    severity: "absent",
  },
  { input: "a VIP that is not advertised", mutate: addVip, severity: "absent", withPeer: "warning" },
  {
    input: "an advertised VIP",
    mutate: (fixture) =>
      addVip(fixture).add("ic.sb", "Route", {
        transit_switch: "ts1",
        availability_zone: "az2",
        ip_prefix: `${MISSING}/32`,
        nexthop: VIA_AZ2.nexthop,
        origin: "loadbalancer",
      }),
    severity: "absent",
  },
])(
  "IC0620 for $input is $severity",
  ({ mutate, severity, withPeer = severity === "absent" ? severity : "warning" }) => {
    const getSeverity = (deployment: DeploymentState) =>
      diagnose(deployment).find(({ code }) => code === "IC0620")?.severity ?? "absent";
    const { both, az1 } = buildViews(mutate);
    expect([getSeverity(both), getSeverity(az1)]).toEqual([severity, withPeer]);
  },
);

test("a next hop that only a peer can have degrades the zone, unless the route is not used", () => {
  const getHealth = (mutate: FixtureMutation) => computeStatus(buildViews(mutate).az1).zones[0];
  const mistyped = { ...VIA_AZ2, nexthop: MISSING };
  expect(getHealth(routeStatically(mistyped))).toMatchObject({ state: "degraded", code: "IC0620" });
  expect(getHealth(addRoute(mistyped))).toMatchObject({ state: "healthy" });
});

test("a less specific route is an error if no path reaches one of the peers", () => {
  // No NAT rule has a link-local address.
  const { az1 } = buildViews((fixture) =>
    addRoute({ ip_prefix: "10.0.0.0/8", nexthop: "fe80::9", output_port: "lr1-ts1" })(fixture)
      .add("ic.sb", "Availability_Zone", { name: "az3" })
      .add("ic.sb", "Port_Binding", {
        logical_port: "ts1-az3",
        transit_switch: "ts1",
        availability_zone: "az3",
        tunnel_key: 3,
        address: "aa:aa:aa:aa:aa:03 169.254.100.3/24",
      }),
  );
  expect(diagnose(az1).filter(({ code }) => code === "IC0620")).toMatchObject([{ severity: "error" }]);
});

test("the paths through a derived link-local next hop work", () => {
  const { both, az1 } = buildViews(routeViaLinkLocal(AZ2_LINK_LOCAL));
  const listVerdicts = (deployment: DeploymentState) =>
    analyzeReachability(deployment).groups.map(({ verdict }) => verdict);
  expect(listVerdicts(both)).toEqual(["reachable", "reachable"]);
  expect(listVerdicts(az1)).toEqual(["peer", "peer"]);
});

test.each<[string, string, FixtureMutation]>([
  [
    "a static route on a transit switch",
    "interconnection",
    addRoute({ ip_prefix: "10.0.2.128/25", nexthop: MISSING }),
  ],
  ["a policy on a transit switch", "interconnection", reroute(`ip4.dst == ${AZ2_NETWORK}`)],
  [
    "a learned route",
    "interconnection",
    (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router_Static_Route", LEARNED_ROUTE, { nexthop: MISSING })
        .set("ic.sb", "Route", "az2", { nexthop: MISSING }),
  ],
  [
    "a static route on a VM network",
    "tenant",
    (fixture) => addRoute({ ip_prefix: "10.0.2.128/25", nexthop: "10.0.1.99" })(secureVmPorts(fixture)),
  ],
])("the missing next hop of %s breaks paths as a fault of the %s", (_, subject, mutate) => {
  const findings = diagnose(buildViews(mutate).both);
  expect(findings.filter(({ paths }) => paths !== undefined)).toMatchObject([{ subject }]);
});
