/** A load balancer with backends in both zones. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { createDeploymentWithVms } from "../../trace/fixtures.ts";

/** Adds the load balancer `shop` with the VIP 10.9.9.9:80 to a switch or a router of az1. */
export function addShop(
  fixture: DeploymentFixture,
  backends = "10.0.1.10:80,10.0.2.10:80",
  owner: "ls1" | "lr1" = "ls1",
): DeploymentFixture {
  if (!fixture.has("az1.nb", "Logical_Switch", "ls1")) createDeploymentWithVms(fixture);
  return fixture
    .add("az1.nb", "Load_Balancer", { name: "shop", vips: { "10.9.9.9:80": backends } })
    .set("az1.nb", owner === "ls1" ? "Logical_Switch" : "Logical_Router", owner, { load_balancer: ["shop"] });
}

/** Leaves the rows as they are after a completed drain of zone az1 or az2. */
export function drainFixtureZone(fixture: DeploymentFixture, n: 1 | 2): DeploymentFixture {
  const other = n === 1 ? 2 : 1;
  return fixture
    .set(`az${n}.nb`, "NB_Global", `az${n}`, {
      options: { "ic-route-adv": "false", "ovn-ic-drained": "true" },
    })
    .drop("ic.sb", "Route", `az${n}`)
    .drop(`az${other}.nb`, "Logical_Router_Static_Route")
    .set(`az${other}.nb`, "Logical_Router", `lr${other}`, { static_routes: [] });
}

/** Adds a health check to `shop`. Its mapping of the backend in az2 lacks the zone. */
export function addShopHealthCheck(fixture: DeploymentFixture): DeploymentFixture {
  return fixture
    .add("az1.nb", "Load_Balancer_Health_Check", { _uuid: "check", vip: "10.9.9.9:80" })
    .set("az1.nb", "Load_Balancer", "shop", {
      health_check: ["check"],
      ip_port_mappings: { "10.0.2.10": "vm2:10.0.2.9" },
    });
}
