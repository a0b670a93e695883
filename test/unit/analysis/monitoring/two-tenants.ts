import { listStateFaults } from "#analysis/monitoring/reports/state-faults";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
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

/** Removes both ports of a tenant's attachment in az1. */
export const detach =
  (tenant: number): FixtureMutation =>
  (fixture) => {
    const { transit, router, port, switchPort } = getTenantNames(tenant, 1);
    return fixture
      .drop("az1.nb", "Logical_Switch_Port", switchPort)
      .set("az1.nb", "Logical_Switch", transit, { ports: [getTenantNames(tenant, 2).switchPort] })
      .drop("az1.nb", "Logical_Router_Port", port)
      .drop("az1.nb", "Gateway_Chassis", port)
      .set("az1.nb", "Logical_Router", router, { ports: [`${router}-ls1`] });
  };

/** Adds `unreachable` assertions for both directions of tenant 2. */
export const forbid =
  (members: object = {}): FixtureMutation =>
  (fixture) => {
    const [from, to] = ([1, 2] as const).map((n) => `az${n}/${getTenantNames(2, n).router}`);
    const assertions = [
      { from, to, expect: "unreachable", ...members },
      { from: to, to: from, expect: "unreachable", ...members },
    ];
    return fixture.set("ic.nb", "Transit_Switch", "ts2", {
      external_ids: { "ovn-ic-assertions-red": JSON.stringify(assertions) },
    });
  };

export const drain = setZoneOptions(1, { "ovn-ic-drained": "true", "ic-route-adv": "false" });
export const renameNb: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "NB_Global", "az1", { name: "paris" });
export const renameRow: FixtureMutation = (fixture) =>
  fixture.set("ic.sb", "Availability_Zone", "az1", { _uuid: "az1", name: "paris" });

export function listFaults({ report }: Follower): string[] {
  return listStateFaults(report).map(({ az, tenant, state, code }) => `${az}${tenant} ${state} ${code}`);
}

/** Follows two working tenants until a change has lasted for the timeout. */
export function followLoss(...mutations: FixtureMutation[]): Follower {
  const follower = new Follower(buildTenants()).advance(TIMEOUT_MS);
  return follower
    .change(buildTenants(...mutations))
    .advance(TIMEOUT_MS)
    .advance(TIMEOUT_MS);
}
