import { describe, expect, it } from "vitest";
import { joinKey } from "#core/model/tables/keys";
import type { ControllerView } from "#core/sync/plan/controller-view";
import { formatWorkItemName } from "#core/sync/plan/work-item";
import { RECONCILERS } from "#core/sync/reconcilers/registry";

const ROUTER = "11111111-2222-3333-4444-555555555555";
const emptyTable = { get: () => undefined };
const view = {
  identity: { name: "az1" },
  nb: { Logical_Router: { get: (uuid: string) => (uuid === ROUTER ? { name: "lr1" } : undefined) } },
  icNb: { Transit_Router: emptyTable },
} as unknown as ControllerView;

function formatName(reconcilerName: string, ...parts: [string, ...string[]]): string {
  const found = RECONCILERS.find(({ name }) => name === reconcilerName);
  if (found === undefined) throw new Error(`no reconciler ${reconcilerName}`);
  return formatWorkItemName({ reconciler: found, key: joinKey(...parts) }, view);
}

describe("formatWorkItemName", () => {
  it("returns readable names", () => {
    expect(formatName("advertised-routes", "ts1", "10.66.2.0/24")).toBe("10.66.2.0/24 on ts1");
    expect(formatName("learned-routes", ROUTER, "10.66.2.0/24")).toBe("10.66.2.0/24 of router lr1");
    expect(formatName("transit-routers", "router", "tr1")).toBe("tr1");
    expect(formatName("availability-zone", "")).toBe("az1");
    expect(formatName("transit-switches", "")).toBe("orphaned datapaths");
    expect(formatName("gateways", "gw1")).toBe("gw1");
  });

  it("never includes the key separator", () => {
    for (const { name } of RECONCILERS)
      expect(formatName(name, "a", "b", "c", "d", "e")).not.toContain("\u0000");
  });
});
