/** Builds the topology of a hub with a service and three tenants, which learn only the service's routes. */
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import type { Topology } from "#analysis/topology/index";
import { buildTopology } from "#analysis/topology/index";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { HubRouter } from "../analysis/reachability/hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "../analysis/reachability/hub-fixture.ts";

/** Changes to the routers, and to the rows before the controllers run. */
export interface HubChanges
  extends Partial<Record<"red" | "blue" | "green" | "services", Partial<HubRouter>>> {
  readonly change?: (fixture: DeploymentFixture) => void;
}

/** Red (r1-1) and blue (r1-2) are in az1. The service (r2-1) and green (r2-2) are in az2. */
export async function buildTenantHub({ change, ...routers }: HubChanges = {}): Promise<DeploymentState> {
  const transitOptions = { "ic-route-filter-learn": "10.99.0.0/24" };
  const fixture = buildHubFixture({
    1: [
      { networks: ["10.11.0.1/24", "10.11.1.1/24", "10.11.2.1/24"], transitOptions, ...routers.red },
      { networks: ["10.22.0.1/24"], transitOptions, ...routers.blue },
    ],
    2: [
      { networks: ["10.99.0.1/24"], ...routers.services },
      { networks: ["10.33.0.1/24"], transitOptions, ...routers.green },
    ],
  }).set("ic.nb", "Transit_Switch", "ts1", {
    external_ids: { "ovn-ic-shared": "true", "ovn-ic-apply": "hub" },
  });
  const owners = [
    ["az1.nb", "r1-1", "red"],
    ["az1.nb", "r1-2", "blue"],
    ["az2.nb", "r2-1", "hub"],
    ["az2.nb", "r2-2", "green"],
  ] as const;
  for (const [database, router, owner] of owners)
    fixture.set(database, "Logical_Switch_Port", `ts1-${router}`, {
      external_ids: { "ovn-ic-apply": owner },
    });
  change?.(fixture);
  return (await convergeFixture(fixture)).getState();
}

/** Red and green reach each other through static routes, although their filters reject each other. */
export const LEAK: HubChanges = {
  red: { static_routes: [{ ip_prefix: "10.33.0.0/24", nexthop: "169.254.2.2" }] },
  green: { static_routes: [{ ip_prefix: "10.11.0.0/16", nexthop: "169.254.1.1" }] },
};

/** Builds the topology of all tenants, or of the tenant of a router. */
export function describeHub(whole: DeploymentState, router?: string): Topology {
  const deployment = router === undefined ? whole : selectDomains(whole, { routers: [router] });
  return buildTopology(deployment, diagnoseDeployment(deployment));
}
