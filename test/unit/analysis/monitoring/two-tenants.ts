import { listStateFaults } from "#analysis/monitoring/reports/state-faults";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import { Follower, TIMEOUT_MS } from "./follower.ts";

export const disablePort: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false });

export function buildTenants(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = buildTenantFixture(2);
  for (const mutate of mutations) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

export const dropTraffic =
  (tenant: number, match = "ip4"): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Policy", {
        _uuid: `drop${tenant}`,
        priority: 9,
        match,
        action: "drop",
      })
      .set("az1.nb", "Logical_Router", getTenantNames(tenant, 1).router, { policies: [`drop${tenant}`] });

export function listFaults({ report }: Follower): string[] {
  return listStateFaults(report).map(({ az, tenant, state, code }) => `${az}${tenant} ${state} ${code}`);
}

/** Follows two working tenants until a change has lasted for the timeout. */
export function followLoss(...mutations: FixtureMutation[]): Follower {
  const follower = new Follower().change(buildTenants()).advance(TIMEOUT_MS);
  return follower
    .change(buildTenants(...mutations))
    .advance(TIMEOUT_MS)
    .advance(TIMEOUT_MS);
}
