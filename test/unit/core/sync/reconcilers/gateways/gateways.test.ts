import { describe } from "vitest";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows, STRICT, twoZones } from "../support/table-tests.ts";

function chassis(more: FixtureRow<"sb", "Chassis"> = {}, ip = "10.0.0.1"): FixtureRows {
  return {
    sb: {
      Encap: [{ _uuid: "e1", type: "geneve", ip, chassis_name: "gw1" }],
      Chassis: [
        { name: "gw1", hostname: "h1", encaps: ["e1"], other_config: { "is-interconn": "true" }, ...more },
      ],
    },
  };
}

function gateway(
  zone: string,
  more: FixtureRow<"icSb", "Gateway"> = {},
  ip = "10.0.0.2",
  type: "geneve" | "vxlan" = "geneve",
): FixtureRows {
  return {
    icSb: {
      Encap: [{ _uuid: `e of ${ip}`, type, ip, gateway_name: more.name ?? "gw2" }],
      Gateway: [{ name: "gw2", hostname: "h2", availability_zone: zone, encaps: [`e of ${ip}`], ...more }],
    },
  };
}

/** The remote chassis for gateway gw2. */
const remoteAt = (ip: string): FixtureRows => ({
  sb: {
    Encap: [{ _uuid: "f2", type: "geneve", ip, chassis_name: "gw2" }],
    Chassis: [{ name: "gw2", hostname: "h2", encaps: ["f2"], other_config: { "is-remote": "true" } }],
  },
});
const remoteChassis = remoteAt("10.0.0.2");

const expectedChassisInsert =
  "sb + Chassis name=gw2, hostname=h2, encaps=[(new)], other_config={is-remote=true}";
const expectedEncapInsert = "sb + Encap type=geneve, ip=10.0.0.2, options={}, chassis_name=gw2";
const extraGateways = mergeRows(
  gateway("az2", { name: "gw2" }, "10.0.0.2"),
  gateway("az2", { name: "gw3" }, "10.0.0.3"),
);

describe("a local gateway", () => {
  itPlans(gatewayReconciler, [
    {
      name: "is registered for a chassis with is-interconn",
      given: mergeRows(twoZones(), chassis()),
      operations: [
        "icSb + Encap type=geneve, ip=10.0.0.1, options={}, gateway_name=gw1",
        "icSb + Gateway name=gw1, hostname=h1, availability_zone=az1, encaps=[(new)]",
      ],
    },
    {
      name: "is not registered before the zone",
      given: mergeRows({ nb: { NB_Global: [{ name: "az1" }] } }, chassis()),
    },
    {
      name: "is not registered for a chassis without is-interconn",
      given: mergeRows(twoZones(), chassis({ other_config: {} })),
    },
    {
      name: "is unchanged if up to date",
      given: mergeRows(twoZones(), chassis(), gateway("az1", { name: "gw1", hostname: "h1" }, "10.0.0.1")),
    },
    {
      name: "follows the chassis's hostname and tunnel address",
      given: mergeRows(twoZones(), chassis({}, "10.0.0.9"), gateway("az1", { name: "gw1" }, "10.0.0.1")),
      operations: [
        "icSb + Encap type=geneve, ip=10.0.0.9, options={}, gateway_name=gw1",
        "icSb ~ Gateway gw1: hostname=h1, encaps=[(new)]",
      ],
    },
    {
      name: "is deleted with its chassis",
      given: mergeRows(twoZones(), gateway("az1", { name: "gw1" }, "10.0.0.1")),
      operations: ["icSb - Gateway gw1"],
    },
    {
      name: "is deleted when its chassis loses is-interconn",
      given: mergeRows(
        twoZones(),
        chassis({ other_config: { "is-interconn": "false" } }),
        gateway("az1", { name: "gw1" }, "10.0.0.1"),
      ),
      operations: ["icSb - Gateway gw1"],
    },
    {
      name: "is skipped if it has no encap",
      given: mergeRows(twoZones(), {
        sb: { Chassis: [{ name: "gw1", encaps: [], other_config: { "is-interconn": "true" } }] },
      }),
      messages: ["warn: no-encap of Chassis gw1"],
    },
    {
      name: "is skipped if the schema supports none of its encap types",
      given: mergeRows(twoZones(), chassis()),
      enums: { "icSb.Encap.type": ["vxlan"] },
      messages: ["warn: encap-type-unknown of Chassis gw1"],
    },
    {
      name: "is registered without an encap that a remote gateway uses",
      given: mergeRows(twoZones(), chassis({ encaps: ["e1", "e2"] }), gateway("az2"), {
        sb: { Encap: [{ _uuid: "e2", type: "geneve", ip: "10.0.0.2", chassis_name: "gw1" }] },
      }),
      operations: [
        "icSb + Encap type=geneve, ip=10.0.0.1, options={}, gateway_name=gw1",
        "icSb + Gateway name=gw1, hostname=h1, availability_zone=az1, encaps=[(new)]",
      ],
      messages: [
        "warn: encap-ip-taken of Gateway gw2, by Chassis gw1",
        "explain: encap-ip-taken of Gateway gw2, by Chassis gw1",
      ],
    },
    {
      name: "is still inserted if a remote gateway uses its only encap",
      given: mergeRows(twoZones(), chassis({}, "10.0.0.2"), gateway("az2")),
      operations: [
        "icSb + Encap type=geneve, ip=10.0.0.2, options={}, gateway_name=gw1",
        "icSb + Gateway name=gw1, hostname=h1, availability_zone=az1, encaps=[(new)]",
      ],
      messages: [
        "warn: encap-ip-taken of Gateway gw2, by Chassis gw1",
        "explain: encap-ip-taken of Gateway gw2, by Chassis gw1",
      ],
    },
    {
      name: "is not registered if another zone uses its name",
      given: mergeRows(twoZones(), chassis(), gateway("az2", { name: "gw1" })),
      messages: ["warn: gateway-name-taken of Chassis gw1, by Gateway gw1"],
    },
    {
      name: "causes no warning if it is registered under a former zone name",
      given: mergeRows(twoZones(), chassis(), gateway("az2", { name: "gw1" }, "10.0.0.1")),
    },
    {
      name: "is reclaimed after it is reassigned to another zone",
      given: mergeRows(twoZones(), chassis(), gateway("az1", { name: "gw1", hostname: "h1" }, "10.0.0.1")),
      after: (memoryZone) =>
        memoryZone.change("icSb", { update: "Gateway", uuid: "gw1", row: { availability_zone: "az2" } }),
      operations: ["icSb ~ Gateway gw1: availability_zone=az1"],
      messages: ["warn: row-reassigned of Gateway gw1", "explain: row-reassigned of Gateway gw1"],
    },
  ]);
});

describe("a remote gateway", () => {
  itPlans(gatewayReconciler, [
    {
      name: "becomes a remote chassis",
      given: mergeRows(twoZones(), gateway("az2")),
      operations: [expectedEncapInsert, expectedChassisInsert],
    },
    { name: "is unchanged if up to date", given: mergeRows(twoZones(), gateway("az2"), remoteChassis) },
    {
      name: "has its hostname, tunnel address and is-remote updated",
      given: mergeRows(twoZones(), gateway("az2", { hostname: "h9" }, "10.0.0.9"), remoteChassis),
      operations: [
        "sb + Encap type=geneve, ip=10.0.0.9, options={}, chassis_name=gw2",
        "sb ~ Chassis gw2: hostname=h9, encaps=[(new)]",
      ],
    },
    {
      name: "has its encap options updated",
      given: mergeRows(twoZones(), gateway("az2"), remoteChassis),
      after: (memoryZone) =>
        memoryZone.change("icSb", {
          update: "Encap",
          uuid: "e of 10.0.0.2",
          row: { options: { csum: "true" } },
        }),
      operations: ["sb ~ Encap f2: options={csum=true}"],
    },
    {
      name: "loses its chassis when it is deleted from IC-SB",
      given: mergeRows(twoZones(), remoteChassis),
      operations: ["sb - Chassis gw2"],
    },
    {
      name: "is skipped if it has no encap",
      given: mergeRows(twoZones(), {
        icSb: { Gateway: [{ name: "gw2", availability_zone: "az2", encaps: [] }] },
      }),
      messages: ["warn: no-encap of Gateway gw2"],
    },
    {
      name: "is skipped if the schema supports none of its encap types",
      given: mergeRows(twoZones(), gateway("az2", {}, "10.0.0.2", "vxlan")),
      enums: { "sb.Encap.type": ["geneve"] },
      messages: ["warn: encap-type-unknown of Gateway gw2"],
    },
    {
      name: "loses its chassis in strict mode if its encap IP is a loopback address",
      given: mergeRows(twoZones(STRICT), gateway("az2", {}, "127.0.0.1"), remoteChassis),
      operations: ["sb - Chassis gw2"],
      messages: ["warn: encap-ip-invalid of Gateway gw2", "explain: encap-ip-invalid of Gateway gw2"],
    },
    {
      name: "keeps its chassis without a warning if its encap IP is a loopback address",
      given: mergeRows(twoZones(), gateway("az2", {}, "127.0.0.2"), remoteAt("127.0.0.2")),
    },
    {
      name: "keeps its chassis with a warning if its encap IP is invalid",
      given: mergeRows(twoZones(), gateway("az2", {}, "nonsense"), remoteAt("nonsense")),
      messages: ["warn: encap-ip-invalid of Gateway gw2"],
    },
    {
      name: "is rejected in strict mode if its encap IP is invalid",
      given: mergeRows(twoZones(STRICT), gateway("az2", {}, "nonsense")),
      messages: ["warn: encap-ip-invalid of Gateway gw2", "explain: encap-ip-invalid of Gateway gw2"],
    },
    {
      name: "is rejected if a local chassis has its tunnel address",
      given: mergeRows(twoZones(), chassis({ other_config: {} }, "10.0.0.2"), gateway("az2")),
      messages: [
        "warn: encap-ip-taken of Gateway gw2, by Chassis gw1",
        "explain: encap-ip-taken of Gateway gw2, by Chassis gw1",
      ],
    },
    {
      name: "is rejected if its tunnel address does not match the filter",
      given: mergeRows(twoZones({ "ic-encap-filter": "10.9.0.0/16" }), gateway("az2")),
      messages: [
        "warn: encap-filter of Gateway gw2, by NB_Global NB_Global ic-encap-filter=10.9.0.0/16",
        "explain: encap-filter of Gateway gw2, by NB_Global NB_Global ic-encap-filter=10.9.0.0/16",
      ],
    },
    {
      name: "is accepted if it matches a filter that also has invalid entries",
      given: mergeRows(twoZones({ "ic-encap-filter": "bad,10.0.0.0/16" }), gateway("az2")),
      operations: [expectedEncapInsert, expectedChassisInsert],
      messages: ["warn: invalid-filter-entry of NB_Global NB_Global, by ic-encap-filter=bad"],
    },
    {
      name: "over the quota is rejected in favor of an existing chassis",
      given: mergeRows(
        twoZones({ "ic-max-gateways": "1" }),
        gateway("az2", { name: "gw3" }, "10.0.0.3"),
        gateway("az2"),
        remoteChassis,
      ),
      messages: [
        "warn: too-many-gateways of Availability_Zone az2, by NB_Global NB_Global ic-max-gateways=1",
        "explain: too-many-gateways of Gateway gw3, by NB_Global NB_Global ic-max-gateways=1",
      ],
    },
    {
      name: "over the quota is rejected in favor of an earlier gateway",
      given: mergeRows(twoZones({ "ic-max-gateways": "1" }), extraGateways),
      operations: [expectedEncapInsert, expectedChassisInsert],
      messages: [
        "warn: too-many-gateways of Availability_Zone az2, by NB_Global NB_Global ic-max-gateways=1",
        "explain: too-many-gateways of Gateway gw3, by NB_Global NB_Global ic-max-gateways=1",
      ],
    },
    {
      name: "is accepted if the limit is invalid",
      given: mergeRows(twoZones({ "ic-max-gateways": "few" }), gateway("az2")),
      operations: [expectedEncapInsert, expectedChassisInsert],
      messages: ["warn: invalid-option of NB_Global NB_Global, by ic-max-gateways=few"],
    },
  ]);
});
