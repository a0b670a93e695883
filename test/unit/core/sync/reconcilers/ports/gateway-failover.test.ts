// The reconcilers that move ports between gateways with only SB and IC-SB.
import { describe, expect, test } from "vitest";
import { joinKey } from "#core/model/index";
import { gatewayMoveReconciler, newGatewayReconciler } from "#core/sync/reconcilers/ports/gateway-failover";
import { remoteChassisReconciler } from "#core/sync/reconcilers/ports/remote-chassis";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid } from "#test/harness/memory/memory-zone";
import { itEnqueues, itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const ROUTER = fixtureUuid("nb", "Logical_Router", "lr1");
const WITHOUT_NB: FixtureRows = { icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] } };
const UNNAMED = mergeRows(WITHOUT_NB, { nb: { NB_Global: [{ name: "" }] } });

function chassis(name: string, flag: string): FixtureRows {
  return {
    sb: {
      Chassis: [{ name, encaps: [name], other_config: { [flag]: "true" } }],
      Encap: [{ _uuid: name, type: "geneve", ip: `192.0.2.${name.at(-1)}` }],
    },
  };
}

function gateway(name: string, zone: string): FixtureRows {
  return {
    icSb: {
      Gateway: [{ name, availability_zone: zone, encaps: [name] }],
      Encap: [{ _uuid: name, type: "geneve", ip: `192.0.2.${name.at(-1)}` }],
    },
  };
}

type IcPort = FixtureRow<"icSb", "Port_Binding">;
type SbPort = FixtureRow<"sb", "Port_Binding">;

/** Local port p1, which gw1 has claimed in SB. IC-SB still names gw0. */
function localPort(binding: IcPort = {}, redirect: SbPort = {}, zone = twoZones()): FixtureRows {
  return mergeRows(zone, chassis("gw1", "is-interconn"), gateway("gw1", "az1"), {
    sb: {
      Datapath_Binding: [{ _uuid: "dp", tunnel_key: 1, external_ids: { "logical-router": ROUTER } }],
      Port_Binding: [
        { logical_port: "p1", datapath: "dp", tunnel_key: 1, options: { peer: "lrp1" } },
        { logical_port: "lrp1", datapath: "dp", tunnel_key: 2 },
        { logical_port: "cr-lrp1", datapath: "dp", tunnel_key: 3, chassis: "gw1", ...redirect },
      ],
    },
    icSb: {
      Port_Binding: [
        {
          logical_port: "p1",
          availability_zone: "az1",
          tunnel_key: 1,
          gateway: "gw0",
          external_ids: { "router-id": ROUTER },
          ...binding,
        },
      ],
    },
  });
}

/** Remote port p2, which IC-SB binds to gw2. SB still names gw3. */
function remotePort(binding: IcPort = {}, southbound: SbPort = {}, zone = twoZones()): FixtureRows {
  return mergeRows(zone, chassis("gw2", "is-remote"), chassis("gw3", "is-remote"), gateway("gw2", "az2"), {
    sb: {
      Datapath_Binding: [{ _uuid: "dp", tunnel_key: 1 }],
      Port_Binding: [
        { logical_port: "p2", type: "remote", datapath: "dp", tunnel_key: 1, chassis: "gw3", ...southbound },
      ],
    },
    icSb: {
      Port_Binding: [
        { logical_port: "p2", availability_zone: "az2", tunnel_key: 2, gateway: "gw2", ...binding },
      ],
    },
  });
}

/** Remote port p2 of transit switch ts1, with a switch port of that name in NB. `mark` is the switch's transit switch. */
function withSwitchPort(
  mark: string | null,
  port: FixtureRow<"nb", "Logical_Switch_Port"> = {},
  southbound: SbPort = {},
): FixtureRows {
  return mergeRows(remotePort({ transit_switch: "ts1" }, southbound), {
    nb: {
      Logical_Switch: [
        { name: "ls1", other_config: mark === null ? {} : { "interconn-ts": mark }, ports: ["p2"] },
      ],
      Logical_Switch_Port: [{ name: "p2", type: "remote", ...port }],
    },
  });
}

const PINNED = { options: { "requested-chassis": "gw3" } };
const MOVED = ["sb ~ Port_Binding p2: chassis=gw2"];
const PUBLISHED = ["icSb ~ Port_Binding p1: gateway=gw1"];
const UNBOUND = ["sb ~ Port_Binding p2: chassis=-"];

describe("gateway moves", () => {
  itPlans(gatewayMoveReconciler, [
    { name: "a local move is published", given: localPort(), operations: PUBLISHED },
    {
      name: "a local move is published while NB is unread",
      given: localPort({}, {}, WITHOUT_NB),
      operations: PUBLISHED,
    },
    {
      name: "a move publishes the selected encap",
      given: localPort({}, { encap: "gw1" }),
      operations: ["icSb ~ Port_Binding p1: gateway=gw1, encap=gw1"],
    },
    {
      name: "an unclaimed port loses its gateway",
      given: localPort({}, { chassis: null }),
      operations: ['icSb ~ Port_Binding p1: gateway=""'],
    },
    {
      name: "another encap on the same gateway is not a move",
      given: localPort({ gateway: "gw1" }, { encap: "gw1" }),
    },
    { name: "a port of another zone is not published", given: localPort({ availability_zone: "az2" }) },
    {
      name: "a move is published although a restore of NB has outdated the port's router-id",
      given: localPort({ external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", "old") } }),
      operations: PUBLISHED,
    },
    {
      name: "a port of another router is not published while NB is unread",
      given: localPort({ external_ids: {} }, {}, WITHOUT_NB),
    },
    {
      name: "a port without a chassisredirect binding is not published",
      given: localPort({}, { logical_port: "other" }),
    },
    { name: "a transit router port is not published", given: localPort({ type: "transit-router-port" }) },
    {
      name: "a remote port follows its gateway",
      given: remotePort(),
      operations: MOVED,
    },
    {
      name: "a remote port without a gateway is unbound",
      given: remotePort({ gateway: "" }),
      operations: UNBOUND,
    },
    {
      name: "a remote port on a gateway of another zone is unbound",
      given: mergeRows(remotePort({ gateway: "gw4" }), gateway("gw4", "az1")),
      operations: UNBOUND,
    },
    {
      name: "a remote port is not bound to a local chassis",
      given: mergeRows(remotePort({ gateway: "gw4" }), gateway("gw4", "az2"), chassis("gw4", "is-interconn")),
      operations: UNBOUND,
    },
    {
      name: "a remote port stays while its gateway has no chassis",
      given: mergeRows(remotePort({ gateway: "gw4" }), gateway("gw4", "az2")),
    },
    { name: "a remote port stays while its gateway is unknown", given: remotePort({ gateway: "gw4" }) },
    {
      name: "a remote port with requested-chassis stays",
      given: remotePort({}, PINNED),
    },
    {
      name: "a remote port that was declared in IC-NB stays",
      given: remotePort({}, { options: { "interconn-tsp": "p2" } }),
    },
    {
      name: "a remote port that this zone has registered stays",
      given: remotePort({ availability_zone: "az1" }),
    },
    {
      name: "a remote port without an SB binding is skipped",
      given: remotePort({}, { logical_port: "other" }),
    },
    { name: "a zone without a name moves no port", given: remotePort({}, {}, UNNAMED) },
    {
      name: "a remote port follows its gateway while NB is unread",
      given: remotePort({}, {}, WITHOUT_NB),
      operations: MOVED,
    },
  ]);

  test("the target of a port is its row and its new chassis, in the database that decides the chassis", () => {
    const getTarget = (name: string, rows: FixtureRows) =>
      gatewayMoveReconciler.target(name, createZoneView(rows));
    expect(getTarget("p1", localPort())).toEqual({
      source: "sb",
      value: joinKey(fixtureUuid("icSb", "Port_Binding", "p1"), fixtureUuid("sb", "Chassis", "gw1")),
    });
    expect(getTarget("p2", remotePort())).toEqual({
      source: "icSb",
      value: joinKey(fixtureUuid("sb", "Port_Binding", "p2"), fixtureUuid("sb", "Chassis", "gw2")),
    });
    expect(getTarget("p9", remotePort())).toBeNull();
  });
});

describe.each([gatewayMoveReconciler, remoteChassisReconciler])(
  "$name and the switch port in NB",
  (reconciler) => {
    const isFailover = reconciler === gatewayMoveReconciler;
    itPlans(reconciler, [
      { name: "an imported port moves", given: withSwitchPort("ts1"), operations: MOVED },
      { name: "a port of another transit switch stays", given: withSwitchPort("ts2") },
      { name: "a remote port of an ordinary switch stays", given: withSwitchPort(null) },
      { name: "a port that is no longer remote stays", given: withSwitchPort("ts1", { type: "" }) },
      { name: "a port that is pinned only in NB stays", given: withSwitchPort("ts1", PINNED) },
      {
        name: "a port that is pinned only in SB is moved only by the scheduler",
        given: withSwitchPort("ts1", {}, PINNED),
        operations: isFailover ? [] : MOVED,
      },
      {
        name: "a port that the NB replica lacks is moved only by a failover",
        given: remotePort(),
        operations: isFailover ? MOVED : [],
      },
    ]);
  },
);

describe("new gateways", () => {
  const zone = (...rows: FixtureRows[]) => mergeRows(twoZones(), ...rows);
  const local = zone(chassis("gw1", "is-interconn"));

  itPlans(newGatewayReconciler, [
    {
      name: "a local gateway is registered",
      given: local,
      operations: [
        "icSb + Encap type=geneve, ip=192.0.2.1, options={}, gateway_name=gw1",
        'icSb + Gateway name=gw1, hostname="", availability_zone=az1, encaps=[(new)]',
      ],
    },
    {
      name: "a remote gateway gets a chassis",
      given: zone(gateway("gw2", "az2")),
      operations: [
        "sb + Encap type=geneve, ip=192.0.2.2, options={}, chassis_name=gw2",
        'sb + Chassis name=gw2, hostname="", encaps=[(new)], other_config={is-remote=true}',
      ],
    },
    { name: "a gateway without its chassis is not deleted", given: zone(gateway("gw1", "az1")) },
    { name: "a remote chassis without its gateway is not deleted", given: zone(chassis("gw2", "is-remote")) },
    {
      name: "an outdated encap is not updated",
      given: zone(chassis("gw2", "is-remote"), gateway("gw2", "az2")),
    },
  ]);

  itEnqueues(newGatewayReconciler, [
    {
      name: "a renamed chassis enqueues both names",
      given: local,
      change: (memory) => memory.change("sb", { update: "Chassis", uuid: "gw1", row: { name: "gw2" } }),
      enqueues: ["gw1", "gw2"],
    },
    {
      name: "a changed other_config enqueues the chassis",
      given: local,
      change: (memory) => memory.change("sb", { update: "Chassis", uuid: "gw1", row: { other_config: {} } }),
      enqueues: ["gw1"],
    },
    {
      name: "a changed hostname enqueues nothing",
      given: local,
      change: (memory) => memory.change("sb", { update: "Chassis", uuid: "gw1", row: { hostname: "h1" } }),
      enqueues: [],
    },
  ]);

  test.each([
    ["gw1", "sb"],
    ["gw2", "icSb"],
    ["gw3", undefined],
  ])("the target of %s comes from %s", (name, source) => {
    const rows = mergeRows(
      local,
      ...["gw2", "gw3"].map((remote) => chassis(remote, "is-remote")),
      gateway("gw2", "az2"),
    );
    expect(newGatewayReconciler.target(name, createZoneView(rows))?.source).toBe(source);
  });
});
