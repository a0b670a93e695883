// The record of a copy's Transit_Switch row, and the ports that are left over from a deleted switch.
import { describe, expect, test } from "vitest";
import { planFullPass, planSilently } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import { switchIdentityReconciler } from "#core/sync/reconcilers/transit-switches/switch-identities";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { itEnqueues, mergeRows } from "../support/table-tests.ts";

const identify = (database: string, row: string) =>
  `${fixtureUuid("icNb", "IC_NB_Global", database)}/${fixtureUuid("icNb", "Transit_Switch", row)}`;

interface Copy {
  readonly record?: string | null;
  readonly port?: FixtureRow<"nb", "Logical_Switch_Port">;
  readonly binding?: FixtureRow<"icSb", "Port_Binding"> | null;
}

/** The copy of ts1 with the registered port p1. By default, the copy represents a deleted row. */
function copy({ record = identify("ic", "old"), port, binding = {} }: Copy = {}): FixtureRows {
  const external_ids: Record<string, string> = record === null ? {} : { "interconn-ts-identity": record };
  const registered = { logical_port: "p1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 7 };
  return {
    nb: {
      NB_Global: [{ name: "az1" }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, external_ids, ports: ["p1"] }],
      Logical_Switch_Port: [{ name: "p1", type: "router", options: { "requested-tnl-key": "7" }, ...port }],
    },
    icNb: { IC_NB_Global: [{ _uuid: "ic" }], Transit_Switch: [{ name: "ts1" }] },
    icSb: {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Port_Binding: binding === null ? [] : [{ ...registered, ...binding }],
    },
  };
}

/** Returns the values of the planned updates. */
function listUpdates({ view }: MemoryZone) {
  const { operations } = planSilently(view, { reconciler: switchIdentityReconciler, key: "ts1" });
  return operations.nb.map(
    (operation) => operation.kind === "update" && { ...operation.columns, ...operation.keys },
  );
}

const recordRow = (row: string) => ({ external_ids: { "interconn-ts-identity": identify("ic", row) } });
const withdraw = (row: string) => ({
  enabled: false,
  external_ids: { "interconn-withdrawn": fixtureUuid("icNb", "Transit_Switch", row) },
});

const WITHDRAWS = [withdraw("old"), recordRow("ts1")];
const KEEPS = [recordRow("ts1")];

test.each<[string, Copy]>([
  ["a registered port", {}],
  ["a restored port, whose binding was deleted with the old switch", { binding: null }],
  ["a restored port, whose name another zone has registered", { binding: { availability_zone: "az2" } }],
])("%s is withdrawn together with the new record", (_, given) => {
  expect(listUpdates(new MemoryZone(copy(given)))).toEqual(WITHDRAWS);
});

test.each<[string, Copy]>([
  ["the copy has no record", { record: null }],
  ["the record is from another IC-NB", { record: identify("former", "old") }],
  ["the record is invalid", { record: "junk" }],
  ["the port was never registered", { binding: null, port: { options: {} } }],
  ["a new port has the name of an old binding", { port: { options: {} } }],
  ["the port is remote", { binding: null, port: { type: "remote" } }],
  ["IC-NB declares the port", { port: { options: { "interconn-tsp": "p1", "requested-tnl-key": "7" } } }],
  ["the port is already withdrawn", { port: { external_ids: { "interconn-withdrawn": "earlier" } } }],
])("only the record is written if %s", (_, given) => {
  expect(listUpdates(new MemoryZone(copy(given)))).toEqual(KEEPS);
});

interface Peers {
  /** Changes to the binding of p3, or null if IC-SB lacks it. */
  readonly p3?: FixtureRow<"icSb", "Port_Binding"> | null;
  readonly cron?: readonly string[];
  readonly record?: string;
  /** Whether IC-NB declares p3. */
  readonly isDeclared?: boolean;
}

/** The copy with the remote ports p2 of az2, and p3 of az3. Only p2 has an address. */
function copyWithPeers({ p3 = {}, cron = [], record, isDeclared = false }: Peers = {}): FixtureRows {
  const rows = copy(record === undefined ? {} : { record });
  const address = "02:00:00:00:00:02 169.254.0.2/24";
  const bind = (n: number) => ({
    logical_port: `p${n}`,
    transit_switch: "ts1",
    availability_zone: `az${n}`,
    tunnel_key: n,
  });
  const zones = ["az1", "az2", "az3", "az4"];
  const Logical_Switch = rows.nb?.Logical_Switch?.map((row) => ({ ...row, ports: ["p1", "p2", "p3"] }));
  const declaration = {
    Transit_Switch: [{ name: "ts1", ports: ["p3"] }],
    Transit_Switch_Port: [{ name: "p3" }],
  };
  const icNb = { ...rows.icNb, ...(isDeclared ? declaration : {}) };
  return mergeRows({ ...rows, icNb, nb: { ...rows.nb, Logical_Switch } } as FixtureRows, {
    nb: {
      Logical_Switch_Port: [
        { name: "p2", type: "remote", addresses: [address] },
        { name: "p3", type: "remote" },
      ],
    },
    icSb: {
      Availability_Zone: [{ name: "az3" }, { name: "az4" }],
      Port_Binding: [{ ...bind(2), address }, ...(p3 === null ? [] : [{ ...bind(3), ...p3 }])],
      Encap: zones.map((zone, n) => ({ _uuid: zone, type: "geneve", ip: `192.0.2.${n}` })),
      Gateway: zones.map((zone) => ({
        name: `gw-${zone}`,
        availability_zone: zone,
        encaps: [zone],
        external_ids: Object.fromEntries(cron.includes(zone) ? [["interconn-grace-seconds", "130"]] : []),
      })),
    },
  });
}

test.each<[string, Peers, object[]]>([
  ["IC-SB still has all remote ports", {}, KEEPS],
  ["one remote port is gone", { p3: null }, WITHDRAWS],
  ["a declared port is moving", { p3: null, isDeclared: true }, KEEPS],
  ["a declared port is on another switch", { p3: { transit_switch: "ts2" }, isDeclared: true }, WITHDRAWS],
  ["a remote port is on another switch", { p3: { transit_switch: "ts2" } }, WITHDRAWS],
  ["a remote port has another address", { p3: { address: "02:00:00:00:00:09" } }, WITHDRAWS],
  ["only this zone runs a daemon", { cron: ["az2", "az3"] }, KEEPS],
  ["only one other zone runs a daemon", { cron: ["az1", "az2"] }, KEEPS],
  ["only a zone without a port runs a daemon", { cron: ["az1", "az2", "az3"] }, WITHDRAWS],
])("the other zones decide about the port if %s", (_, peers, expected) => {
  expect(listUpdates(new MemoryZone(copyWithPeers(peers)))).toEqual(expected);
});

test("no other reconciler changes the ports before the decision is committed", () => {
  const { view } = new MemoryZone(copyWithPeers({ p3: null }));
  const parts = planFullPass(view, CONTROLLER_RULES.reconcilers).flatMap((transaction) => transaction.parts);
  expect(parts.map(({ item }) => item.reconciler)).toEqual([switchIdentityReconciler]);
});

test("nothing is written for a current record, or while IC-NB has no identity", () => {
  expect(listUpdates(new MemoryZone(copy({ record: identify("ic", "ts1") })))).toEqual([]);
  expect(
    listUpdates(new MemoryZone(mergeRows({ ...copy(), icNb: { Transit_Switch: [{ name: "ts1" }] } }))),
  ).toEqual([]);
});

describe("the watch", () => {
  const deleteBinding = (zone: MemoryZone) => zone.change("icSb", { delete: "Port_Binding", uuid: "p3" });
  const clearKey = (zone: MemoryZone) =>
    zone.change("nb", { update: "Logical_Switch_Port", uuid: "p1", row: { options: {} } });
  const updateGateway = (row: FixtureRow<"icSb", "Gateway">) => (zone: MemoryZone) =>
    zone.change("icSb", { update: "Gateway", uuid: "gw-az2", row });
  const current = copyWithPeers({ record: identify("ic", "ts1") });
  const cron = copyWithPeers({ cron: ["az2"] });

  itEnqueues(switchIdentityReconciler, [
    {
      name: "plans an outdated copy for a binding",
      given: copyWithPeers(),
      change: deleteBinding,
      enqueues: ["ts1"],
    },
    {
      name: "plans an outdated copy for a port",
      given: copyWithPeers(),
      change: clearKey,
      enqueues: ["ts1"],
    },
    {
      name: "plans an outdated copy when its moving port is registered on another switch",
      given: copyWithPeers({ p3: null, isDeclared: true }),
      change: (zone) =>
        zone.change("icSb", {
          insert: "Port_Binding",
          row: { logical_port: "p3", transit_switch: "ts2", availability_zone: "az3", tunnel_key: 3 },
        }),
      enqueues: ["ts1"],
    },
    {
      name: "plans an outdated copy when its moving port is no longer declared",
      given: copyWithPeers({ p3: null, isDeclared: true }),
      change: (zone) =>
        zone.change("icNb", { update: "Transit_Switch_Port", uuid: "p3", row: { name: "p9" } }),
      enqueues: ["ts1"],
    },
    { name: "ignores the bindings of a current copy", given: current, change: deleteBinding, enqueues: [] },
    { name: "ignores the ports of a current copy", given: current, change: clearKey, enqueues: [] },
    {
      name: "plans every switch when a zone leaves cron",
      given: cron,
      change: updateGateway({ external_ids: {} }),
      enqueues: ["(all)"],
    },
    {
      name: "plans every switch when a cron zone loses its gateway",
      given: cron,
      change: updateGateway({ availability_zone: "az4" }),
      enqueues: ["(all)"],
    },
    { name: "ignores a hostname", given: cron, change: updateGateway({ hostname: "h" }), enqueues: [] },
    {
      name: "ignores the gateways of daemons",
      given: copyWithPeers(),
      change: updateGateway({ availability_zone: "az4" }),
      enqueues: [],
    },
    {
      name: "plans every switch when IC-NB gets another identity",
      given: copy(),
      change: (zone) =>
        zone.change(
          "icNb",
          { delete: "IC_NB_Global", uuid: "ic" },
          { insert: "IC_NB_Global", row: { _uuid: "new" } },
        ),
      enqueues: ["(all)"],
    },
    {
      name: "plans no switch when nb_ic_cfg changes",
      given: copy(),
      change: (zone) => zone.change("icNb", { update: "IC_NB_Global", uuid: "ic", row: { nb_ic_cfg: 1 } }),
      enqueues: [],
    },
  ]);
});
