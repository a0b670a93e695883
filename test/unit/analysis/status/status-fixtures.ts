/** Builds variants of the status of a healthy deployment, for the functions that only summarize a status. */
import type { DeploymentStatus, Health, TenantStatus, ZoneStatus } from "#analysis/status/health";
import { computeStatus } from "#analysis/status/status";
import type { ReadFailureKind } from "#core/util/connection-failures";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { requireValue } from "../fixes/fix-fixtures.ts";

export const HEALTHY: DeploymentStatus = computeStatus(new DeploymentState(new DeploymentFixture().dumps));

/** Returns a status with the zones az1, az2 and so on. Each is healthy, except for the given properties. */
export function withZones(...zones: readonly Partial<ZoneStatus>[]): DeploymentStatus {
  const healthy = requireValue(HEALTHY.zones[0]);
  return { ...HEALTHY, zones: zones.map((zone, i) => ({ ...healthy, zone: `az${i + 1}`, ...zone })) };
}

/** Returns a status with the transit switches ts1, ts2 and so on. A fault is the tenant's own by default. */
export function withTenants(...tenants: readonly Partial<TenantStatus>[]): DeploymentStatus {
  const transits = tenants.map(
    (tenant, i): TenantStatus => ({
      kind: "transit-switch",
      name: `ts${i + 1}`,
      state: "healthy",
      text: `text ${i + 1}`,
      cause: tenant.state === undefined ? null : "tenant",
      ...tenant,
    }),
  );
  return { ...HEALTHY, transits };
}

export const withIc = (health: Partial<Health>): DeploymentStatus => ({
  ...HEALTHY,
  ic: { ...HEALTHY.ic, ...health },
});

/** Returns a status in which IC-NB, and optionally IC-SB, could not be read. The text is the same for every kind. */
export function withUnreadIc(...kinds: readonly ReadFailureKind[]): DeploymentStatus {
  const unavailable = kinds.map(
    (kind, i) =>
      ({ zone: null, database: i === 0 ? "icNb" : "icSb", remote: null, kind, reason: "no server" }) as const,
  );
  return { ...withIc({ state: "unknown" }), unavailable };
}
