import { expect, it } from "vitest";
import { summarizeRoutes } from "#analysis/explain/index";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "#test/unit/core/sync/reconcilers/support/table-tests";
import { OPTIONS, ROUTE, tenant } from "#test/unit/core/sync/reconcilers/support/tenant-rows";

it("the cost is linear in the number of routes enqueued when a router is attached", () => {
  const read = (length: number) => {
    const routes = Array.from({ length }, (_, n) => ({
      ...ROUTE,
      _uuid: `s${n}`,
      ip_prefix: `10.2.${n}.0/24`,
    }));
    const router = tenant(0, { static_routes: routes.map(({ _uuid }) => _uuid) });
    const memoryZone = toDeploymentState(
      new MemoryZone(mergeRows(twoZones(OPTIONS), router, { nb: { Logical_Router_Static_Route: routes } })),
    );
    expect(summarizeRoutes(memoryZone, { zone: "az1", router: "lr0" }, "ts0")).toHaveLength(length);
    return memoryZone.zones.get("az1")?.view?.reads.rows ?? 0;
  };
  expect(read(60)).toBeLessThan(2.1 * read(30));
});
