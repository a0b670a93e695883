import { describe, expect, it } from "vitest";
import { MAX_PORT_KEY } from "#core/schema/keys/index";
import { getInitialPortKey, TunnelKeyAllocator } from "#core/sync/plan/tunnel-keys";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "../reconcilers/support/table-tests.ts";

const MAX_VXLAN_PORT_KEY = 2047;

const createAllocator = (...rows: FixtureRows[]) =>
  new TunnelKeyAllocator(createZoneView(mergeRows(twoZones(), ...rows)));

const registerPort = (transit_switch: string, tunnel_key: number): FixtureRows => ({
  icSb: {
    Port_Binding: [
      { logical_port: `other${tunnel_key}`, transit_switch, tunnel_key, availability_zone: "az2" },
    ],
  },
});

describe("the tunnel key of a new port", () => {
  const initial = getInitialPortKey("ts1", "p1");

  it("depends on the names of both the switch and the port", () => {
    const allocate = (parent: string, port: string) =>
      createAllocator().allocatePortKey(parent, port, undefined);
    const keys = [allocate("ts1", "p1"), allocate("ts2", "p1"), allocate("ts1", "p2"), allocate("ts1p", "1")];
    expect(keys[0]).toBe(initial);
    expect(new Set(keys).size).toBe(4);
  });

  it("is the next free key if another zone has the initial key", () => {
    const keys = createAllocator(registerPort("ts1", initial), registerPort("ts2", initial + 1));
    expect(keys.allocatePortKey("ts1", "p1", undefined)).toBe(initial + 1);
  });

  it.each([7, 30_000])("is the key %i of its NB row if that key is free", (key) => {
    const options = new Map([["requested-tnl-key", String(key)]]);
    expect(createAllocator().allocatePortKey("ts1", "p1", options)).toBe(key);
    expect(createAllocator(registerPort("ts1", key)).allocatePortKey("ts1", "p1", options)).toBe(initial);
  });

  it("fits VXLAN while such a key is free, and is null once all keys are in use", () => {
    const allocator = createAllocator();
    const keys = Array.from({ length: MAX_PORT_KEY }, (_, i) =>
      allocator.allocatePortKey("ts1", `p${i}`, undefined),
    );
    const sortKeys = (list: readonly (number | null)[]) =>
      list.map(Number).sort((left, right) => left - right);
    const countTo = (length: number) => Array.from({ length }, (_, i) => i + 1);
    expect(sortKeys(keys.slice(0, MAX_VXLAN_PORT_KEY))).toEqual(countTo(MAX_VXLAN_PORT_KEY));
    expect(sortKeys(keys)).toEqual(countTo(MAX_PORT_KEY));
    expect(allocator.allocatePortKey("ts1", "late", undefined)).toBeNull();
    expect(allocator.allocatePortKey("ts2", "late", undefined)).not.toBeNull();
  });

  it("comes from the hash even for the first port of a deployment", () => {
    const icNb = { Transit_Switch: [{ name: "ts1", ports: ["p1"] }], Transit_Switch_Port: [{ name: "p1" }] };
    expect(createAllocator({ icNb }).allocatePortKey("ts1", "p1", undefined)).toBe(initial);
  });
});
