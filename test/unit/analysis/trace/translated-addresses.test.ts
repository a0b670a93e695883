/** Stages that must compare the address that a packet has at that point of its path. */
import { expect, test } from "vitest";
import { findDiversions } from "#analysis/routing/diversions";
import { listTransitRoutes } from "#analysis/routing/transit-routes";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms, runTrace } from "./fixtures.ts";

test.each([
  ["10.9.0.1", 0],
  ["10.9.0.2", 1],
])(
  "a drop policy for a route to 10.9.0.1 on a gateway router with VIP %s gives %i diversions",
  (vip, count) => {
    const { dumps } = createDeploymentWithVms()
      .add("az1.nb", "Logical_Router_Static_Route", {
        _uuid: "host",
        ip_prefix: "10.9.0.1/32",
        nexthop: "169.254.100.2",
      })
      .add("az1.nb", "Logical_Router_Policy", {
        _uuid: "drop",
        priority: 10,
        match: "ip4.dst == 10.9.0.1",
        action: "drop",
      })
      .add("az1.nb", "Load_Balancer", { name: "web", vips: { [vip]: "10.0.1.10" } })
      .set("az1.nb", "Logical_Router", "lr1", {
        options: { chassis: "gw1" },
        static_routes: ["10.0.2.1/24", "host"],
        policies: ["drop"],
        load_balancer: ["web"],
      });
    const view = new DeploymentState(dumps).loadedZones.get("az1")?.view;
    const router = view?.nb.Logical_Router.index("name").get("lr1");
    expect(view && router && findDiversions(view, router, listTransitRoutes(view, router))).toHaveLength(
      count,
    );
  },
);

test("a policy that reroutes the packet of a src-ip route before SNAT does not override the learned route", () => {
  const { dumps } = createDeploymentWithVms()
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "source",
      ip_prefix: "10.0.1.10/32",
      policy: "src-ip",
      nexthop: "10.0.1.8",
    })
    .add("az1.nb", "Logical_Router_Policy", {
      _uuid: "reroute",
      match: "ip4",
      action: "reroute",
      nexthops: ["10.0.1.9"],
    })
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "198.51.100.1",
      logical_ip: "10.0.1.0/24",
    })
    .set("az1.nb", "Logical_Router", "lr1", {
      options: { chassis: "gw1" },
      static_routes: ["10.0.2.1/24", "source"],
      policies: ["reroute"],
      nat: ["snat"],
    });
  const [path] = runTrace(dumps).forward.paths;
  expect(path?.steps.map(({ kind }) => kind)).toContain("nat");
  expect(path?.obstacles.map(({ cause }) => cause)).not.toContain("policy-diverts");
});
