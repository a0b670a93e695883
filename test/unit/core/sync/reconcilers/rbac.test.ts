/** The reconcilers on an IC-SB with RBAC. The local zone is az1. */
import { describe, expect, it } from "vitest";
import { listMisownedRows } from "#core/model/index";
import { TunnelKeyAllocator } from "#core/sync/plan/index";
import { describeNameMismatch } from "#core/sync/plan/name-mismatch";
import { listFormerZonePorts } from "#core/sync/reconcilers/availability-zone/former-zone";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { transitRouterPortReconciler } from "#core/sync/reconcilers/ports/transit-router-ports";
import { rowOwnerReconciler } from "#core/sync/reconcilers/rbac/row-owners";
import { sequenceNumberReconciler } from "#core/sync/reconcilers/sequence-numbers/sequence-numbers";
import { serviceMonitorReconciler } from "#core/sync/reconcilers/service-monitors/service-monitors";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "./support/plan-summary.ts";
import { itPlans, mergeRows, twoZones } from "./support/table-tests.ts";

const UNRESTRICTED = { rbac: true, access: { restricted: false, clientName: null } };
const RESTRICTED = { rbac: true, access: { restricted: true, clientName: "az1" } };

const THIRD_ZONE: FixtureRows = { icSb: { Availability_Zone: [{ name: "az3" }] } };

function gateway(zone: string, owner: string, encapOwner = owner): FixtureRows {
  return mergeRows(twoZones(), {
    icSb: {
      Gateway: [{ name: "gw", availability_zone: zone, encaps: ["e"], rbac_owner: owner }],
      Encap: [{ _uuid: "e", type: "geneve", ip: "10.0.0.2", gateway_name: "gw", rbac_owner: encapOwner }],
    },
  });
}

function port(zone: string, owner: string, more = {}): FixtureRows {
  const row = { logical_port: "p1", transit_switch: "t1", tunnel_key: 1, availability_zone: zone };
  return { icSb: { Port_Binding: [{ ...row, rbac_owner: owner, ...more }] } };
}

describe("misowned rows", () => {
  it.each([
    ["its zone's owner is imported", gateway("az2", "az2"), true],
    ["no owner is imported", gateway("az2", ""), true],
    ["its own Encap without an owner is imported", gateway("az2", "az2", ""), true],
    ["another owner is ignored", gateway("az2", "az3"), false],
    ["another owner in the local zone is ignored", gateway("az1", "az3"), false],
    ["another zone's Encap is ignored", gateway("az2", "az2", "az3"), false],
  ])("a gateway with %s", (_, given, isImported) => {
    const view = createZoneView(given, RESTRICTED);
    expect(summarizePlans(gatewayReconciler, view).operations).toHaveLength(isImported ? 2 : 0);
    expect([...view.icSb.Encap]).toHaveLength(isImported ? 1 : 0);
    expect(listMisownedRows(view)).toHaveLength(isImported ? 0 : 1);
  });

  it("a misowned port is in no zone's index, but its tunnel key is not allocated again", () => {
    const view = createZoneView(mergeRows(twoZones(), port("az2", "az3")), RESTRICTED);
    expect(view.icSbIndexes.portByZone.find(fixtureUuid("icSb", "Availability_Zone", "az2"))).toEqual([]);
    const options = new Map([["requested-tnl-key", "1"]]);
    expect(new TunnelKeyAllocator(view).allocatePortKey("t1", "new", options)).not.toBe(1);
  });

  it("another zone's port does not attach a router that lacks the router port", () => {
    const ids = { "router-id": fixtureUuid("nb", "Logical_Router", "lr2") };
    const view = createZoneView(
      mergeRows(twoZones(), port("az2", "az2", { external_ids: ids }), {
        nb: {
          Logical_Router: [{ name: "lr1", ports: ["lrp1"] }, { name: "lr2" }],
          Logical_Router_Port: [{ name: "lrp1" }],
          Logical_Switch: [{ name: "t1", other_config: { "interconn-ts": "t1" }, ports: ["p1"] }],
          Logical_Switch_Port: [{ name: "p1", type: "router", options: { "router-port": "lrp1" } }],
        },
      }),
      RESTRICTED,
    );
    expect([...view.nb.Logical_Router].flatMap((router) => listFormerZonePorts(view, router, "t1"))).toEqual(
      [],
    );
  });
});

describe("row owners", () => {
  itPlans(rowOwnerReconciler, [
    {
      name: "an unrestricted controller claims its gateway and Encap",
      ...UNRESTRICTED,
      given: gateway("az1", ""),
      operations: ["icSb ~ Gateway gw: rbac_owner=az1", "icSb ~ Encap e: rbac_owner=az1"],
    },
    { name: "a restricted controller claims nothing", ...RESTRICTED, given: gateway("az1", "") },
    { name: "another zone's row is not claimed", ...UNRESTRICTED, given: gateway("az2", "") },
    {
      name: "a row that this zone owns in another zone is deleted",
      ...RESTRICTED,
      given: mergeRows(twoZones(), port("az2", "az1")),
      operations: ["icSb - Port_Binding p1"],
    },
    {
      name: "an unrestricted controller deletes a row that another zone has published in a third zone",
      ...UNRESTRICTED,
      given: mergeRows(twoZones(), THIRD_ZONE, port("az2", "az3")),
      operations: ["icSb - Port_Binding p1 if rbac_owner"],
      messages: [expect.stringMatching(/^warn: row-misowned/)],
    },
    {
      name: "a restricted controller leaves that row",
      ...RESTRICTED,
      given: mergeRows(twoZones(), THIRD_ZONE, port("az2", "az3")),
    },
    {
      name: "a gateway without an owner is kept although it uses another zone's Encap",
      ...UNRESTRICTED,
      given: mergeRows(THIRD_ZONE, gateway("az2", "", "az3")),
    },
    {
      name: "the rows of a zone that was renamed by hand are kept",
      ...UNRESTRICTED,
      given: mergeRows(gateway("az2", "former"), port("az2", "former")),
    },
  ]);
});

describe("a transit router port that moved between zones", () => {
  const planIcSb = (zone: string, isRemote: boolean, access: typeof RESTRICTED | typeof UNRESTRICTED) => {
    const binding = { type: "transit-router-port", nb_ic_uuid: fixtureUuid("icNb", "Transit_Router", "t1") };
    const given = mergeRows(twoZones(), port(zone, zone, binding), {
      icNb: {
        Transit_Router: [{ name: "t1", ports: ["p1"] }],
        Transit_Router_Port: [{ name: "p1", chassis: "gw" }],
      },
      sb: {
        Chassis: [{ name: "gw", encaps: ["e"], other_config: { "is-remote": String(isRemote) } }],
        Encap: [{ _uuid: "e", type: "geneve", ip: "10.0.0.2" }],
      },
    });
    const { operations, messages } = summarizePlans(
      transitRouterPortReconciler,
      createZoneView(given, access),
    );
    return [...operations.filter((line) => line.startsWith("icSb")), ...messages];
  };

  it("is taken over with its owner by an unrestricted zone", () => {
    expect(planIcSb("az2", false, UNRESTRICTED)).toEqual([
      "icSb ~ Port_Binding p1: availability_zone=az1, rbac_owner=az1",
    ]);
  });

  it("is released by its former zone, and awaited by a restricted zone", () => {
    expect(planIcSb("az1", true, RESTRICTED)).toEqual(["icSb - Port_Binding p1 if availability_zone"]);
    expect(planIcSb("az2", false, RESTRICTED)).toEqual([expect.stringMatching(/^warn: port-not-released/)]);
  });
});

describe("a restricted controller", () => {
  itPlans(sequenceNumberReconciler, [
    { name: "does not create the global rows", ...RESTRICTED, given: twoZones() },
  ]);

  it("replaces a service monitor whose options changed, and keeps the status", () => {
    const key = {
      type: "load-balancer",
      ip: "10.1.0.5",
      port: 80,
      logical_port: "vm1",
      status: "online",
    } as const;
    const zones = { source_availability_zone: "az1", target_availability_zone: "az2", rbac_owner: "az1" };
    const plan = (options: Record<string, string>) => {
      const given = mergeRows(twoZones(), {
        sb: {
          SB_Global: [{ options: { svc_monitor_mac: "mac" } }],
          Service_Monitor: [{ ...key, remote: true, options }],
        },
        icSb: { Service_Monitor: [{ ...key, ...zones, src_mac: "mac", options: { "az-name": "az2" } }] },
      });
      return summarizePlans(serviceMonitorReconciler, createZoneView(given, RESTRICTED)).operations;
    };
    expect(plan({ "az-name": "az2" })).toEqual([]);
    expect(plan({ "az-name": "az2", interval: "1" })).toEqual([
      "icSb - Service_Monitor vm1",
      expect.stringMatching(/^icSb \+ Service_Monitor .*interval=1.*status=online, rbac_owner=az1$/),
    ]);
  });

  it("is suspended while its zone is registered under another name", () => {
    const zone = new MemoryZone(twoZones(), RESTRICTED);
    expect(describeNameMismatch(zone.view)).toBeNull();
    zone.change("icSb", { update: "Availability_Zone", uuid: "az1", row: { name: "az9" } });
    expect(describeNameMismatch(zone.view)?.text).toContain("ovn-icctl az adopt az9 az1");
  });
});
