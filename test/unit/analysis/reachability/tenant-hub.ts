/** Builds a hub of five tenants, and describes the paths of one of them. */
import type { PathGroup } from "#analysis/paths/paths";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import type { Separation } from "./random-hubs.ts";
import { createTenantRouter } from "./random-hubs.ts";

export const DEFAULT_ROUTE = {
  hasUplink: true,
  static_routes: [{ ip_prefix: "0.0.0.0/0", nexthop: "192.0.2.254" }],
};

export async function buildHub(separation: Separation, change: (n: number, i: number) => Partial<HubRouter>) {
  const build = (n: number) =>
    [1, 2, 3, 4, 5].map((i) => ({ ...createTenantRouter(separation, n, i), ...change(n, i) }));
  const fixture = buildHubFixture({ 1: build(1), 2: build(2) });
  for (const zone of ["az1", "az2"] as const)
    fixture.set(`${zone}.nb`, "NB_Global", zone, { options: { "ic-route-denylist": "192.0.2.0/24" } });
  return (await convergeFixture(fixture)).getState();
}

/** Lists the paths from tenant 2 in az1 to the networks of VMs, with one line for each group. */
export function describeTenantPaths(groups: readonly PathGroup[]): string[] {
  return groups
    .filter(
      ({ sources: [from], destinations: [to] }) => from?.router === "r1-2" && to?.prefix.startsWith("10."),
    )
    .map(({ verdict, destinations }) => `${verdict} ${destinations.map(({ router }) => router)}`);
}
