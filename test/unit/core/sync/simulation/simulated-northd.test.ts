/** Tests the SB rows that a dry run predicts for a change in NB. */
import { expect, test } from "vitest";
import type { ZoneView } from "#core/model/index";
import {
  bindChangedTransitPorts,
  bindRemainingPorts,
  copyChangedAddressSets,
  SimulatedZone,
} from "#core/sync/simulation/index";
import { bindRemotePorts } from "#core/sync/simulation/simulated-northd";
import { copyDatabases } from "#core/sync/simulation/simulated-zone";
import type { FixtureRow, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";

/** The variable parts of a zone in which the port lrp of lr1 is attached to the port lsp of ts1. */
interface Variant {
  readonly router?: FixtureRow<"nb", "Logical_Router">;
  /** Null if the router is not attached. */
  readonly port?: FixtureRow<"nb", "Logical_Router_Port"> | null;
  /** The gateways of lrp, from the highest priority to the lowest. */
  readonly gateways?: readonly string[];
  readonly otherPorts?: readonly (FixtureRow<"nb", "Logical_Switch_Port"> & { readonly name: string })[];
  readonly bindings?: readonly FixtureRow<"sb", "Port_Binding">[];
}

const MAC = "00:00:00:00:00:01";
const CHASSIS = ["gw1", "gw2", "far"];
/** The bindings after ovn-northd has processed the port, and its second gateway has claimed it. */
const BOUND = [
  { logical_port: "lsp", type: "patch" },
  { logical_port: "lrp", type: "patch", mac: [`${MAC} 10.0.0.1/24`] },
  { logical_port: "cr-lrp", type: "chassisredirect", chassis: "gw2" },
  { logical_port: "cr-lsp", type: "chassisredirect", chassis: "gw2" },
];

function buildZone(variant: Variant, options?: MemoryZoneOptions): MemoryZone {
  const { port, otherPorts = [], bindings = BOUND } = variant;
  const gateways = port === null ? [] : (variant.gateways ?? ["gw1", "gw2"]);
  const link = port === null ? [] : [{ name: "lsp", type: "router", options: { "router-port": "lrp" } }];
  const switchPorts = [...link, ...otherPorts];
  const routerPort = { name: "lrp", mac: MAC, networks: ["10.0.0.1/24"], gateway_chassis: gateways, ...port };
  return new MemoryZone(
    {
      nb: {
        Logical_Switch: [
          {
            name: "ts1",
            other_config: { "interconn-ts": "ts1" },
            ports: switchPorts.map(({ name }) => name),
          },
        ],
        Logical_Switch_Port: switchPorts,
        Logical_Router: [{ name: "lr1", ports: port === null ? [] : ["lrp"], ...variant.router }],
        Logical_Router_Port: port === null ? [] : [routerPort],
        Gateway_Chassis: gateways.map((name, i) => ({ name, chassis_name: name, priority: 9 - i })),
      },
      sb: {
        Encap: CHASSIS.map((name) => ({ _uuid: name, type: "geneve", ip: name })),
        Chassis: CHASSIS.map((name) => ({
          name,
          encaps: [name],
          other_config: { "is-remote": String(name === "far") },
        })),
        Datapath_Binding: [
          {
            _uuid: "ts1",
            tunnel_key: 1,
            external_ids: { "logical-switch": fixtureUuid("nb", "Logical_Switch", "ts1") },
          },
        ],
        Port_Binding: bindings.map((row, i) => ({ ...row, datapath: "ts1", tunnel_key: i + 1 })),
      },
    },
    options,
  );
}

const simulateZone = ({ databases }: MemoryZone) => new SimulatedZone(copyDatabases(databases));

/** Describes the bindings as `NAME:TYPE@CHASSIS`, in the order of their names. */
function describeBindings({ sb }: ZoneView): string {
  const describe = Array.from(sb.Port_Binding, ({ logical_port: name, type, chassis }) =>
    [`${name}:${type}`, sb.Chassis.follow(chassis)?.name ?? []].flat().join("@"),
  );
  return describe.sort().join(" ");
}

const LINK = "lrp:patch lsp:patch";
const on = (chassis: string) => `cr-lrp:chassisredirect@${chassis} cr-lsp:chassisredirect@${chassis} ${LINK}`;
const PINNED_LINK = "lrp:l3gateway@gw1 lsp:l3gateway@gw1";
const PINNED_ROUTER = { router: { options: { chassis: "gw1" } } };
const UNBOUND = { bindings: [] };

test.each<[string, string, Variant, Variant]>([
  ["no change", on("gw2"), {}, {}],
  ["a missing redirect binding without a change", LINK, {}, { bindings: BOUND.slice(0, 2) }],
  ["a new link", on("gw1"), { port: null }, UNBOUND],
  ["a link that ovn-northd has not processed", on("gw1"), {}, UNBOUND],
  ["a new link of a disabled router", "", { port: null }, { ...UNBOUND, router: { enabled: false } }],
  ["a deleted link", "", {}, { port: null }],
  ["a new network", on("gw2"), {}, { port: { networks: ["10.0.9.1/24"] } }],
  ["a new order of the gateways", on("gw1"), { gateways: ["gw2", "gw1"] }, {}],
  ["the removal of the active gateway", on("gw1"), {}, { gateways: ["gw1"] }],
  ["a remote chassis as the first gateway", on("gw1"), {}, { gateways: ["far", "gw1"] }],
  ["the removal of all gateways", LINK, {}, { gateways: [] }],
  ["a router that becomes a gateway router", PINNED_LINK, {}, PINNED_ROUTER],
  ["a new link of a gateway router", PINNED_LINK, { port: null }, { ...UNBOUND, ...PINNED_ROUTER }],
])("the transit ports after %s are %j", async (_, expected, before, after) => {
  const zone = simulateZone(buildZone(after));
  await bindChangedTransitPorts(zone, buildZone(before).view);
  expect(describeBindings(zone.view)).toBe(expected);
});

const pin = (chassis: string) => ({ options: { "requested-chassis": chassis } });
const pinned = (chassis: string, type = "") => ({ otherPorts: [{ name: "x", type, ...pin(chassis) }] });
const REMOTE = { otherPorts: [{ name: "x", type: "remote" }] };
const WITH_X = { bindings: [...BOUND, { logical_port: "x", type: "remote" }] };

test.each<[string, string, Variant, Variant]>([
  ["no change", on("gw2"), {}, {}],
  ["a missing redirect binding without a change", LINK, {}, { bindings: BOUND.slice(0, 2) }],
  ["a deleted remote port", on("gw2"), REMOTE, WITH_X],
  ["an unchanged remote port", `${on("gw2")} x:remote`, REMOTE, { ...REMOTE, ...WITH_X }],
  ["a new requested chassis", `${on("gw2")} x:@gw2`, pinned("gw1"), pinned("gw2")],
  ["an unchanged requested chassis", on("gw2"), pinned("gw1"), pinned("gw1")],
  ["a removed requested chassis", on("gw2"), pinned("gw1"), { otherPorts: [{ name: "x" }] }],
  ["a requested chassis of a port of the type router", on("gw2"), {}, pinned("gw1", "router")],
  ["the removal of the active gateway", on("gw1"), {}, { gateways: ["gw1"] }],
  [
    "the same removal on a disabled router",
    `cr-lrp:chassisredirect@gw2 ${LINK}`,
    {},
    { gateways: ["gw1"], router: { enabled: false } },
  ],
  ["a router port on a local chassis", LINK, {}, { gateways: [], port: pin("gw1") }],
  ["a router port on a remote chassis", "lrp:remote@far lsp:patch", {}, { gateways: [], port: pin("far") }],
])("the remaining ports after %s are %j", async (_, expected, before, after) => {
  const zone = simulateZone(buildZone(after));
  await bindRemainingPorts(zone, buildZone(before).view);
  expect(describeBindings(zone.view)).toBe(expected);
});

test("a remote port is bound once, with a free key on the datapath of its switch", async () => {
  const zone = simulateZone(buildZone(REMOTE));
  expect([await bindRemotePorts(zone), await bindRemotePorts(zone)]).toEqual([true, false]);
  const binding = zone.view.sbIndexes.portByName.get("x");
  expect(binding).toMatchObject({ tunnel_key: 5, datapath: fixtureUuid("sb", "Datapath_Binding", "ts1") });
  expect([...zone.preconditions]).toEqual([[binding?._uuid, "northd has bound the port"]]);
});

const ROUTER_UUID = fixtureUuid("nb", "Logical_Router", "lr1");

test.each<[MemoryZoneOptions, object]>([
  [{}, { nb_uuid: ROUTER_UUID }],
  [
    { without: ["sb.Datapath_Binding.nb_uuid"] },
    { external_ids: new Map([["logical-router", ROUTER_UUID]]) },
  ],
])("with the schema %j, the ports of a router share one new datapath", async (options, columns) => {
  const zone = simulateZone(buildZone(UNBOUND, options));
  await bindChangedTransitPorts(zone, zone.view);
  const { sb, sbIndexes } = zone.view;
  const [port, redirect] = ["lrp", "cr-lrp"].map((name) => sbIndexes.portByName.get(name));
  expect(port).toMatchObject({ tunnel_key: 1, mac: [`${MAC} 10.0.0.1/24`] });
  expect(redirect).toMatchObject({ tunnel_key: 2, datapath: port?.datapath });
  expect(sb.Datapath_Binding.follow(port?.datapath)).toMatchObject({ tunnel_key: 2, ...columns });
});

test("added, changed and deleted address sets are copied to SB, and an existing mismatch stays", async () => {
  const createSets = (names: string[], address: string) =>
    names.map((name) => ({ name, addresses: [address] }));
  const original = new MemoryZone({
    nb: { Address_Set: createSets(["changed", "deleted", "stale", "uncopied"], "old") },
    sb: { Address_Set: createSets(["changed", "deleted", "stale"], "sb") },
  });
  const zone = simulateZone(original);
  const transaction = zone.databases.nb.transaction();
  const getUuid = (name: string) => fixtureUuid("nb", "Address_Set", name);
  transaction.insert("Address_Set", { name: "added", addresses: ["new"] });
  transaction.update("Address_Set", getUuid("changed"), { addresses: ["new"] });
  for (const name of ["deleted", "uncopied"]) transaction.delete("Address_Set", getUuid(name));
  await transaction.commit();
  await copyChangedAddressSets(zone, original.view);
  const copies = Array.from(zone.view.sb.Address_Set, ({ name, addresses }) => `${name} ${addresses}`);
  expect(copies.sort()).toEqual(["added new", "changed new", "stale sb"]);
});
