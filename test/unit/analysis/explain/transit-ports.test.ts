import { expect, it } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { routerWithTransitPorts } from "#test/unit/core/sync/reconcilers/support/transit-port-rows";

it("reports the network of a port whose registration is pending as a transit network", () => {
  const memoryZone = new MemoryZone(routerWithTransitPorts());
  const { paths } = explainRoute(toDeploymentState(memoryZone), {
    text: "192.168.2.0/24",
    from: null,
    to: null,
  });
  expect(paths.flatMap(({ checks }) => checks.flatMap(({ reason }) => reason ?? []))).toEqual([
    "transit-network",
  ]);
});
