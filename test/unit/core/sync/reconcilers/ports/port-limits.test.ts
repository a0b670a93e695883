// Ports with unusual addresses, and ports for which no tunnel key is free.
import { expect, test } from "vitest";
import { MAX_PORT_KEY } from "#core/schema/keys/index";
import { TunnelKeyAllocator } from "#core/sync/plan/index";
import { portBindingReconciler } from "#core/sync/reconcilers/ports/port-bindings";
import { transitSwitchPortReconciler } from "#core/sync/reconcilers/ports/transit-switch-ports";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { formatPlan, planItem } from "../support/plan-summary.ts";
import { mergeRows, STRICT, twoZones } from "../support/table-tests.ts";

const TS1: FixtureRows = {
  nb: {
    Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["local"] }],
    Logical_Switch_Port: [{ name: "local", type: "switch" }],
  },
  sb: {
    Datapath_Binding: [{ _uuid: "dp", tunnel_key: 1 }],
    Port_Binding: [{ logical_port: "local", datapath: "dp", tunnel_key: 1 }],
  },
  icNb: {
    Transit_Switch: [{ name: "ts1", ports: ["declared"] }],
    Transit_Switch_Port: [{ name: "declared" }],
  },
};

function planRemotePort(address: string, options: Record<string, string>) {
  const binding = {
    logical_port: "p2",
    transit_switch: "ts1",
    availability_zone: "az2",
    tunnel_key: 2,
    address,
  };
  const view = createZoneView(mergeRows(twoZones(options), TS1, { icSb: { Port_Binding: [binding] } }));
  const { plan, diagnostics } = planItem(portBindingReconciler, "p2", view, false);
  return { operations: formatPlan(plan), texts: diagnostics.map(({ diagnostic }) => diagnostic.text) };
}

test.each([
  ["", 1],
  ["unknown", 1],
  ["dynamic", 0],
])("with the address check, a port with the address %j has %i insertions", (address, count) => {
  expect(planRemotePort(address, { "ic-port-address-check": "true" }).operations).toHaveLength(count);
});

test("in strict mode, a valid address of more than 4096 characters is replaced, and shortened in the warning", () => {
  const address = `02:00:00:00:00:02${" 10.0.0.2".repeat(460)}`;
  expect(planRemotePort(address, STRICT)).toEqual({
    operations: [expect.stringContaining("addresses=[unknown]")],
    texts: [`remote port p2 on ts1: invalid address "${address.slice(0, 80)}…"; using "unknown"`],
  });
});

test.each([
  ["local", portBindingReconciler],
  ["declared", transitSwitchPortReconciler],
])("a %s port without a free tunnel key is reported, and not registered", (name, reconciler) => {
  const view = createZoneView(mergeRows(twoZones(), TS1));
  const keys = new TunnelKeyAllocator(view);
  for (let i = 0; i < MAX_PORT_KEY; i++) keys.allocatePortKey("ts1", `p${i}`, undefined);
  const { plan, diagnostics } = planItem(reconciler, name, view, false, keys);
  expect(formatPlan(plan)).toEqual([]);
  expect(diagnostics.map(({ diagnostic }) => diagnostic.reason)).toEqual(["no-free-tunnel-key"]);
});

test("a declared port waits while its rows are pending", () => {
  const view = createZoneView(mergeRows(twoZones(), TS1));
  const { plan } = view.withContext({ pendingPorts: new Set(["declared"]) }, () =>
    planItem(transitSwitchPortReconciler, "declared", view, false),
  );
  expect([plan.waitsForRows, plan.isEmpty]).toEqual([true, true]);
});
