// The rows of a zone under RBAC and after a rename.
import { describe, expect, test } from "vitest";
import { availabilityZoneReconciler } from "#core/sync/reconcilers/availability-zone/availability-zone";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { findFormerZone, suggestFormerZoneFix } from "#core/sync/reconcilers/index";
import { icSbUuidReconciler } from "#core/sync/reconcilers/interconnection/ic-database-uuids";
import { transitSwitchPortReconciler } from "#core/sync/reconcilers/ports/transit-switch-ports";
import type { FixtureRows, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { required } from "../../model/rows.ts";
import { summarizePlans } from "./support/plan-summary.ts";
import { itPlans, mergeRows, STRICT, twoZones } from "./support/table-tests.ts";

const RESTRICTED = { rbac: true, access: { restricted: true, clientName: "az1" } };

function chassis(
  name: string,
  ip: string,
  other_config: Record<string, string> = { "is-interconn": "true" },
): FixtureRows {
  return {
    sb: { Chassis: [{ name, other_config, encaps: [name] }], Encap: [{ _uuid: name, type: "geneve", ip }] },
  };
}

function gateway(name: string, zone: string, ip: string): FixtureRows {
  return {
    icSb: {
      Gateway: [{ name, availability_zone: zone, encaps: [name] }],
      Encap: [{ _uuid: name, type: "geneve", ip, gateway_name: name }],
    },
  };
}

test("a restricted controller is not the leader, even with the lock", () => {
  expect(createZoneView(twoZones(), { ...RESTRICTED, leader: true }).leader).toBe(false);
});

describe("a rename under RBAC", () => {
  const given = mergeRows(twoZones(), {
    icSb: {
      Route: ["az1", "az2"].map((zone) => ({
        _uuid: zone,
        availability_zone: zone,
        origin: "static",
        rbac_owner: zone,
      })),
    },
  });
  const after = (zone: MemoryZone) =>
    void zone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name: "az3" } });
  itPlans(availabilityZoneReconciler, [
    {
      name: "changes the owner of the zone's rows",
      given,
      after,
      rbac: true,
      operations: ["icSb ~ Availability_Zone az1: name=az3", "icSb ~ Route az1: rbac_owner=az3"],
    },
    { name: "is not attempted by a restricted controller", given, after, ...RESTRICTED },
  ]);
});

describe("a former zone", () => {
  const owners = ["az2", "az3", "az3"];
  const rows = mergeRows(
    { icSb: { Availability_Zone: [{ name: "az2" }, { name: "az3" }] } },
    ...owners.flatMap((zone, i) => [
      chassis(`gw${i}`, `192.0.2.${i}`),
      gateway(`gw${i}`, zone, `192.0.2.${i}`),
    ]),
  );
  const createView = (name: string, options: MemoryZoneOptions = {}) =>
    createZoneView(mergeRows({ nb: { NB_Global: [{ name }] } }, rows), options);

  test("is the row that owns the most gateways, unless the zone has no name", () => {
    expect(findFormerZone(createView("az1"))).toMatchObject({
      row: { name: "az3" },
      gateways: ["gw1", "gw2"],
    });
    expect(findFormerZone(createView(""))).toBeNull();
  });

  test.each([
    [true, "ovn-icctl az adopt az3 az1"],
    [false, "ovn-ic-sbctl set Availability_Zone az3 name=az1"],
  ])("with RBAC %s, is fixed by %s", (rbac, command) => {
    const view = createView("az1", { rbac });
    expect(
      suggestFormerZoneFix(view, required(view.icSbIndexes.zoneByName.get("az3"))).command.join(" "),
    ).toBe(command);
  });
});

describe("gateways", () => {
  const listChanges = (zone: MemoryZone) =>
    summarizePlans(gatewayReconciler, zone.view).operations.map((line) =>
      line.split(" ").slice(0, 3).join(" "),
    );
  const reserving = (name: string): FixtureRows => ({
    nb: {
      NB_Global: [
        { name: "az1", options: STRICT, external_ids: { [`interconn-chassis-${name}`]: "192.0.2.1" } },
      ],
    },
    icSb: { Availability_Zone: [{ name: "az1" }] },
  });

  test.each([
    ["gw1", true, "192.0.2.2", false],
    ["gw1", false, "192.0.2.2", true],
    ["gw9", true, "192.0.2.2", true],
    ["gw1", true, "192.0.2.1", true],
  ])(
    "with %s reserved, RBAC %s and a hypervisor at %s, the stopped gw1 is deleted: %s",
    (reserved, rbac, ip, isDeleted) => {
      const zone = new MemoryZone(
        mergeRows(reserving(reserved), gateway("gw1", "az1", "192.0.2.1"), chassis("hv1", ip, {})),
        { rbac },
      );
      expect(listChanges(zone)).toEqual(isDeleted ? ["icSb - Gateway"] : []);
    },
  );

  test.each<[Record<string, string>, boolean]>([
    [{ "is-interconn": "true" }, true],
    [{}, false],
    [{ "is-remote": "true" }, false],
  ])("a reassigned gateway whose chassis has %j is reclaimed: %s", (config, expected) => {
    const zone = new MemoryZone(
      mergeRows(twoZones(), chassis("gw1", "192.0.2.1", config), gateway("gw1", "az1", "192.0.2.1")),
    );
    zone.change("icSb", { update: "Gateway", uuid: "gw1", row: { availability_zone: "az2" } });
    expect(listChanges(zone).filter((line) => line.startsWith("icSb"))).toEqual(
      expected ? ["icSb ~ Gateway"] : [],
    );
  });

  test("the zone's Encap is reused if only a misowned gateway refers to it", () => {
    const rows: FixtureRows = {
      icSb: {
        Gateway: [{ name: "gw2", availability_zone: "az2", rbac_owner: "az2", encaps: ["encap"] }],
        Encap: [{ _uuid: "encap", type: "geneve", ip: "192.0.2.1", gateway_name: "gw1", rbac_owner: "az1" }],
      },
    };
    expect(
      listChanges(new MemoryZone(mergeRows(twoZones(), chassis("gw1", "192.0.2.1"), rows), RESTRICTED)),
    ).toEqual(["icSb + Gateway"]);
  });

  test.each<[Record<string, string>, string[], string[]]>([
    [STRICT, ["fd00::1", "fd00:0::1"], ["fd00::1"]],
    [STRICT, ["fd00::1", "fd00:0::2"], ["fd00::1", "fd00:0::2"]],
    [{ "ic-encap-filter": "fd00::/64" }, ["fd00::1", "fd01::1", "host"], ["fd00::1"]],
  ])("with the options %j, of the tunnel addresses %j, SB gets %j", (options, addresses, expected) => {
    const view = createZoneView(
      mergeRows(twoZones(options), ...addresses.map((ip, i) => gateway(`gw${i}`, "az2", ip))),
    );
    const { operations } = summarizePlans(gatewayReconciler, view);
    expect(operations.flatMap((line) => /ip=([^,]+)/.exec(line)?.[1] ?? [])).toEqual(expected);
  });
});

test.each<[string, string | null, string[]]>([
  ["local", null, ["+"]],
  ["local", "az1", []],
  ["local", "az2", []],
  ["remote", "az1", ["-"]],
  ["missing", "az1", []],
])(
  "a restricted zone with a declared port on a %s chassis, registered by %s, makes the IC-SB changes %j",
  (name, owner, expected) => {
    const binding = {
      logical_port: "tsp1",
      transit_switch: "ts1",
      tunnel_key: 1,
      gateway: name,
      type: "transit-switch-port",
      nb_ic_uuid: fixtureUuid("icNb", "Transit_Switch", "ts1"),
    } as const;
    const rows = mergeRows(
      twoZones(),
      chassis("local", "192.0.2.1"),
      chassis("remote", "192.0.2.2", { "is-remote": "true" }),
      {
        icNb: {
          Transit_Switch: [{ name: "ts1", ports: ["tsp1"] }],
          Transit_Switch_Port: [{ name: "tsp1", chassis: name }],
        },
        icSb: { Port_Binding: owner === null ? [] : [{ ...binding, availability_zone: owner }] },
      },
    );
    const { operations, messages } = summarizePlans(
      transitSwitchPortReconciler,
      createZoneView(rows, RESTRICTED),
    );
    expect(operations.map((line) => line.split(" ")[1])).toEqual(expected);
    expect(messages).toEqual(owner === "az2" ? [expect.stringContaining("port-not-released")] : []);
  },
);

test.each<["cron" | "daemon", string, MemoryZoneOptions, boolean]>([
  ["cron", "az1", {}, true],
  ["daemon", "az1", {}, false],
  ["cron", "", {}, false],
  ["cron", "az1", RESTRICTED, false],
])(
  "a %s controller of zone %j with %j inserts the global row of an old IC-SB: %s",
  (mode, name, options, expected) => {
    const rows = { nb: { NB_Global: [{ name }] }, icSb: { Availability_Zone: [{ name: "az1" }] } };
    const view = createZoneView(rows, { ...options, without: ["icSb.IC_SB_Global.nb_ic_cfg"] });
    const { operations } = view.withContext({ mode }, () => summarizePlans(icSbUuidReconciler, view));
    expect(operations).toEqual(expected ? ["icSb + IC_SB_Global "] : []);
  },
);
