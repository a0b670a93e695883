/** Applies sequences of manifests to in-memory databases. */
import { expect, test } from "vitest";
import { copyDatabase } from "#core/sync/simulation/index";
import type { KeyValues, Manifest, ZoneManifest } from "#operations/manifest/index";
import { listDesiredAttachments, planIcApply, planIcPrune, planZoneApply } from "#operations/manifest/index";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import { MemoryZone } from "#test/harness/memory/memory-zone";

const ALL_ZONES = { zones: [], isCentral: true, includesAny: () => true };

function createZone(options: Record<string, string> = {}) {
  const databases = new MemoryZone({
    icNb: { IC_NB_Global: [{}], Transit_Switch: [{ name: "ts1" }] },
    nb: {
      NB_Global: [{ name: "az1", options }],
      Gateway_Chassis: [{ name: "uplink-gw1", chassis_name: "gw1" }],
      Logical_Router_Port: [{ name: "uplink", networks: ["192.0.2.1/24"], gateway_chassis: ["uplink-gw1"] }],
      NAT: [{ _uuid: "snat", type: "snat", external_ip: "203.0.113.1", logical_ip: "10.0.0.0/8" }],
      Logical_Router: [{ name: "lr1", ports: ["uplink"], nat: ["snat"] }],
    },
  }).databases;
  const [nb, icNb] = [copyDatabase("nb", databases.nb), copyDatabase("icNb", databases.icNb)];
  const applyAll = (sections: Record<string, ZoneManifest>, prune = false) => {
    const specs = new Map(Object.entries(sections));
    const attachments = listDesiredAttachments(specs);
    return applyEdit(planZoneApply({ zone: "az1", specs, attachments, prune, defaultGateways: [] }), nb);
  };
  const apply = (spec: ZoneManifest, owner = "default", prune = false) => applyAll({ [owner]: spec }, prune);
  const listOptions = (table: "NB_Global" | "Logical_Router" | "Logical_Router_Port") =>
    Object.fromEntries([...nb.table(table)].flatMap((row) => [...row.options]));
  const drain = (undo: boolean) => applyEdit({ fill: (txn) => setZoneDrained(txn, undo) }, nb);
  return { nb, icNb, apply, applyAll, listOptions, drain };
}

test.each<[string, Record<string, string>, KeyValues, Record<string, string>]>([
  ["was not set", {}, { "a:b": ["x", 1] }, { "a:b": "x,1" }],
  ["had another value", { label: "a=b" }, { label: true }, { label: "true" }],
  ["was empty", { label: "" }, { label: "new" }, { label: "new" }],
  ["had the same value", { label: "same" }, { label: "same" }, { label: "same" }],
  ["was deleted with null", { label: "old" }, { label: null }, {}],
])("removing a key from the manifest restores a key that %s", async (_, before, options, after) => {
  const { nb, apply, listOptions } = createZone(before);
  await apply({ options });
  expect(listOptions("NB_Global")).toEqual(after);
  expect((await apply({ options })).changes).toEqual([]);
  await apply({});
  expect(listOptions("NB_Global")).toEqual(before);
  expect([...nb.table("NB_Global")].flatMap((row) => [...row.external_ids])).toEqual([]);
});

test("a manifest can repeat another manifest's key, but cannot change or remove it", async () => {
  const { apply, listOptions } = createZone();
  await apply({ options: { key: "a" } }, "first");
  expect((await apply({ options: { key: "a" } }, "second")).changes).toEqual([]);
  await expect(apply({ options: { key: "b" } }, "second")).rejects.toThrow(
    'cannot change options:key of NB_Global az1 in zone az1: the key belongs to manifest "first"',
  );
  await apply({}, "second", true);
  expect(listOptions("NB_Global")).toEqual({ key: "a" });
});

test("a key that moves between manifests that are applied together keeps its earlier value", async () => {
  const { apply, applyAll, listOptions } = createZone({ label: "original" });
  await apply({ options: { label: "a" } }, "first");
  await applyAll({ second: { options: { label: "b" } }, first: {} });
  expect((await apply({}, "first")).changes).toEqual([]);
  expect(listOptions("NB_Global")).toEqual({ label: "b" });
  await apply({}, "second");
  expect(listOptions("NB_Global")).toEqual({ label: "original" });
});

test("manifests that are applied together cannot give a key different values", async () => {
  await expect(
    createZone().applyAll({ a: { options: { key: 1 } }, b: { options: { key: 2 } } }),
  ).rejects.toThrow('manifests "a" and "b" have different values');
});

test("an omitted attachment keeps its filters until its own manifest prunes it", async () => {
  const { apply, listOptions } = createZone();
  const ts1 = { networks: ["169.254.0.1/24"], options: { port: 1 } };
  await apply({
    options: { zone: 1 },
    routers: { lr1: { options: { router: 1 }, transit_switches: { ts1 } } },
  });
  expect((await apply({})).changes).toEqual([]);
  expect((await apply({}, "other", true)).changes).toEqual([]);
  await apply({}, "default", true);
  for (const table of ["NB_Global", "Logical_Router", "Logical_Router_Port"] as const)
    expect(listOptions(table)).toEqual({});
});

test("ic-route-adv from a manifest takes effect only when the zone is undrained", async () => {
  const { apply, listOptions, drain } = createZone();
  await drain(false);
  await apply({ options: { "ic-route-adv": true } });
  expect(listOptions("NB_Global")["ic-route-adv"]).toBe("false");
  await drain(true);
  expect(listOptions("NB_Global")).toEqual({ "ic-route-adv": "true" });
  await drain(false);
  await apply({});
  await drain(true);
  expect(listOptions("NB_Global")).toEqual({});
});

test("a port with an HA chassis group pins the router's NAT rules to the uplink", async () => {
  const { nb, apply } = createZone();
  const ts1 = { networks: ["169.254.0.1/24"], ha_chassis_group: "edge" };
  await apply({ ha_chassis_groups: { edge: { gw1: 1 } }, routers: { lr1: { transit_switches: { ts1 } } } });
  const [rule] = nb.table("NAT");
  expect(nb.table("Logical_Router_Port").get(rule?.gateway_port ?? "")?.name).toBe("uplink");
});

test("IC-NB keys and rows are removed only by the manifest that wrote them", async () => {
  const { icNb } = createZone();
  const apply = async (manifest: Omit<Manifest, "version">) => {
    for (const plan of [planIcApply, planIcPrune])
      await applyEdit(plan([{ version: 1, ...manifest }], ALL_ZONES), icNb);
    return [
      ...[...icNb.table("IC_NB_Global")].flatMap(({ options }) => [...options.keys()]),
      ...[...icNb.table("Transit_Switch")].flatMap(({ name, other_config }) => [
        name,
        ...other_config.keys(),
      ]),
    ].sort();
  };
  const transit_switches = { ts1: { other_config: { subnet: "169.254.0.0/24" } }, ts2: null };
  await apply({ options: { vxlan_mode: true }, transit_switches });
  expect(await apply({ name: "other" })).toEqual(["subnet", "ts1", "ts2", "vxlan_mode"]);
  expect(await apply({})).toEqual(["ts1"]);
});

test.each(["router_port", "switch_port"])("a changed %s is refused", async (key) => {
  const { apply } = createZone();
  const withName = (name: string) => ({
    routers: { lr1: { transit_switches: { ts1: { networks: ["169.254.0.1/24"], [key]: name } } } },
  });
  await apply(withName("old"));
  expect((await apply(withName("old"))).changes).toEqual([]);
  await expect(apply(withName("new"))).rejects.toThrow(/port old, but the manifest expects .*port new/);
});

test.each(["ovn-ic-apply", "ovn-ic-apply:options:key", "ovn-ic-drained"])(
  "the key %s is reserved",
  async (key) => {
    await expect(createZone().apply({ options: { [key]: "x" } })).rejects.toThrow("the key is reserved");
  },
);

test("a key that two manifests list stays with its owner", async () => {
  const { apply, applyAll } = createZone();
  await apply({ options: { key: "a" } }, "first");
  expect(
    (await applyAll({ second: { options: { key: "a" } }, first: { options: { key: "a" } } })).changes,
  ).toEqual([]);
});

test("a key that is changed twice gets its original value back", async () => {
  const { apply, listOptions } = createZone({ label: "original" });
  for (const label of ["a", "b"]) await apply({ options: { label } });
  await apply({});
  expect(listOptions("NB_Global")).toEqual({ label: "original" });
});

test("a drain delays no option except the zone's ic-route-adv", async () => {
  const { apply, listOptions, drain } = createZone();
  await drain(false);
  await apply({ options: { key: "a" }, routers: { lr1: { options: { "ic-route-adv": true } } } });
  expect(listOptions("NB_Global")).toEqual({ key: "a", "ic-route-adv": "false", "ovn-ic-drained": "" });
  expect(listOptions("Logical_Router")).toEqual({ "ic-route-adv": "true" });
});

test("ic-route-adv takes effect at once if another client has reverted the drain", async () => {
  const { apply, listOptions } = createZone({ "ic-route-adv": "true", "ovn-ic-drained": "true" });
  await apply({ options: { "ic-route-adv": false } });
  expect(listOptions("NB_Global")).toEqual({ "ic-route-adv": "false", "ovn-ic-drained": "false" });
});

test("a router that is still listed loses its removed options, although its omitted port keeps them", async () => {
  const { apply, listOptions } = createZone();
  const ts1 = { networks: ["169.254.0.1/24"], options: { port: 1 } };
  await apply({ routers: { lr1: { options: { router: 1 }, transit_switches: { ts1 } } } });
  await apply({ routers: { lr1: null } });
  expect([listOptions("Logical_Router"), listOptions("Logical_Router_Port")]).toEqual([{}, { port: "1" }]);
});

test("a prune removes only the omitted one of a router's two ports on a switch", async () => {
  const { nb, apply } = createZone();
  const withPorts = (...names: string[]) => {
    const ts1 = names.map((name, i) => ({
      router_port: name,
      switch_port: `to-${name}`,
      networks: [`169.254.${i}.1/24`],
    }));
    return { routers: { lr1: { transit_switches: { ts1 } } } };
  };
  await apply(withPorts("a", "b"));
  expect((await apply(withPorts("a"))).changes).toEqual([]);
  await apply(withPorts("a"), "default", true);
  expect([...nb.table("Logical_Switch_Port")].map(({ name }) => name)).toEqual(["to-a"]);
});

test("an omitted transit switch keeps its keys until it is pruned, and a listed one loses its omitted ports", async () => {
  const { icNb } = createZone();
  const ts2 = { other_config: { subnet: "169.254.0.0/24" }, ports: { a: null, b: null } };
  await applyEdit(planIcApply([{ version: 1, transit_switches: { ts2 } }], ALL_ZONES), icNb);
  expect((await applyEdit(planIcApply([{ version: 1 }], ALL_ZONES), icNb)).changes).toEqual([]);
  await applyEdit(planIcPrune([{ version: 1, transit_switches: { ts2: { ports: { a: null } } } }]), icNb);
  expect([...icNb.table("Transit_Switch_Port")].map(({ name }) => name)).toEqual(["a"]);
});

test("shared: false removes the mark of a shared switch", async () => {
  const { icNb } = createZone();
  const apply = async (shared: boolean) => {
    await applyEdit(planIcApply([{ version: 1, transit_switches: { ts1: { shared } } }], ALL_ZONES), icNb);
    return [...icNb.table("Transit_Switch")].map((row) => row.external_ids.get("ovn-ic-shared"));
  };
  expect([await apply(true), await apply(false)]).toEqual([["true"], [undefined]]);
});

test("a redacted value is neither written nor restored", async () => {
  const { nb, apply, listOptions } = createZone({ hook: "none" });
  const redacted = "https://user:<redacted>@host";
  await expect(apply({ options: { hook: redacted } })).rejects.toThrow("the value is redacted");
  const txn = nb.transaction();
  for (const { _uuid } of nb.table("NB_Global"))
    txn.setKey("NB_Global", _uuid, "external_ids", "ovn-ic-apply:options:hook", `default=${redacted}`);
  await txn.commit();
  await apply({});
  expect(listOptions("NB_Global")).toEqual({});
});
