// Tests deduplication, ordering, skipped checks and muted findings.
import { describe, expect, test } from "vitest";
import type { DoctorReport } from "#analysis/doctor/index";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";

const diagnose = (dumps: DeploymentDumps): DoctorReport =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
const codes = ({ findings }: DoctorReport) => findings.map(({ code }) => code);

describe("missing or inconsistent data", () => {
  test("lists an unconfigured zone as a peer, and skips the zone checks if no zone is configured", () => {
    const { zones, ...ic } = new DeploymentFixture().dumps;
    expect(diagnose({ ...ic, zones: zones.slice(0, 1) })).toMatchObject({
      findings: [],
      skipped: [],
      peers: ["az2"],
    });
    const { findings, skipped } = diagnose({ ...ic, zones: [] });
    expect(findings).toEqual([]);
    const inZones = DOCTOR_CHECKS.filter((check) => "findIn" in check).map(({ code }) => code);
    expect(skipped).toContainEqual({
      zone: "az2",
      reason: "its databases are not configured",
      failed: false,
      checks: inZones,
    });
  });

  test("suggests no deletions when two deployments share a name", () => {
    const fixture = new DeploymentFixture()
      .set("az2.nb", "NB_Global", "az2", { _uuid: "another", name: "az1" })
      .drop("ic.sb", "Route", "az2")
      .drop("ic.sb", "Port_Binding", "ts1-az2")
      .drop("ic.sb", "Gateway", "gw2")
      .drop("ic.sb", "Encap", "gw2")
      .drop("ic.sb", "Availability_Zone", "az2");
    const deployment = new DeploymentState(fixture.dumps);
    const { findings, skipped } = runChecks(deployment, DOCTOR_CHECKS);
    const inZones = DOCTOR_CHECKS.filter((check) => "findIn" in check).map(({ code }) => code);
    expect(findings.map(({ code }) => code)).toContain("IC0202");
    expect(findings.filter(({ code }) => inZones.includes(code))).toEqual([]);
    expect(skipped.map(({ zone, failed }) => [zone, failed])).toEqual([
      ["az1", true],
      ["az2", true],
    ]);
  });

  test("reports only the mismatch for a zone configured with another zone's SB", () => {
    const { zones, ...ic } = new DeploymentFixture().set("az2.sb", "Datapath_Binding", "ts1", {
      nb_uuid: [],
    }).dumps;
    const [az1, az2] = zones;
    if (az1 === undefined || az2 === undefined) throw new Error("two zones are expected");
    const { findings, skipped } = diagnose({ ...ic, zones: [{ ...az1, sb: az2.sb }, az2] });
    expect(findings.filter(({ zone }) => zone === "az1").map(({ code, text }) => [code, text])).toEqual([
      [
        "IC0210",
        "the SB configured for zone az1 (unix:sb.sock) does not match its NB: the SB belongs to zone az2",
      ],
    ]);
    expect(skipped.map(({ zone, failed }) => [zone, failed])).toEqual([["az1", true]]);
  });

  test("suggests no deletions when the IC databases do not match the zone", () => {
    const deployment = new DeploymentState(
      new DeploymentFixture()
        .runOvnController("az1", "26.03.1")
        .runOvnController("az2", "26.03.1")
        .drop("ic.nb", "Transit_Switch").dumps,
    );
    const { findings } = runChecks(deployment, DOCTOR_CHECKS);
    expect(findings.map(({ code, zone }) => [code, zone])).toEqual([
      ["IC0211", "az1"],
      ["IC0211", "az2"],
    ]);
  });

  test("skips only the checks that require an unreachable IC database", () => {
    const dumps = { ...new DeploymentFixture().dumps, icSb: buildUnreachable("icSb", "Connection refused") };
    const { findings, skipped } = diagnose(dumps);
    expect(findings).toEqual([]);
    const without = DOCTOR_CHECKS.filter(
      ({ requires }) => requires === "inferred-ic" || requires?.includes("icSb") === false,
    ).map(({ code }) => code);
    expect(skipped).toEqual([
      {
        zone: null,
        reason: "IC-SB: unix:icSb.sock: Connection refused",
        failed: true,
        checks: DOCTOR_CHECKS.map(({ code }) => code).filter((code) => !without.includes(code)),
      },
    ]);
  });
});

test("sorts by severity and reports a finding visible from both zones once", () => {
  const fixture = new DeploymentFixture()
    .set("ic.sb", "Encap", "gw2", { ip: "10.255.0.1", type: "vxlan" })
    .set("ic.sb", "Encap", "gw1", { ip: "10.255.0.2", type: "vxlan" })
    .add("ic.nb", "Transit_Switch", { name: "ts2" });
  const { findings } = diagnose(fixture.dumps);
  const order = ["error", "warning", "note"];
  const severities = findings.map(({ severity }) => order.indexOf(severity));
  expect(severities).toEqual([...severities].sort());
  expect(new Set(findings.map(({ id }) => id)).size).toBe(findings.length);
  expect(findings.filter(({ code }) => code === "IC0103")).toHaveLength(1);
});

test("lists a cause before its effects", () => {
  const fixture = new DeploymentFixture()
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] })
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "10.0.2.128/25",
      nexthop: "169.254.100.9",
    })
    .add("ic.sb", "Route", {
      _uuid: "more",
      transit_switch: "ts1",
      availability_zone: "az1",
      ip_prefix: "10.0.2.128/25",
      nexthop: "169.254.100.1",
      origin: "static",
    })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "got"] })
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "got",
      ip_prefix: "10.0.2.128/25",
      nexthop: "169.254.100.1",
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "more") },
      options: { origin: "static" },
    })
    .add("az1.nb", "Logical_Router", { name: "lr9" })
    .set("az1.nb", "NB_Global", "az1", { options: { max_tunid: "2" } });
  const expected = ["IC0802", "IC0209", "IC0620", "IC0610"];
  const codes = diagnose(fixture.dumps).findings.map(({ code }) => code);
  expect(codes.filter((code) => expected.includes(code))).toEqual(expected);
});

describe("suppression of known findings", () => {
  const fixture = new DeploymentFixture().add("ic.nb", "Transit_Switch", { name: "ts2" }, { name: "ts3" });
  const report = diagnose(fixture.dumps);
  const now = new Date("2026-12-18T00:00:00Z");
  const ids = report.findings.filter(({ code }) => code === "IC0303").map(({ id }) => id);
  const mute = { code: "IC0303", row: null, until: null, ids };
  const state = (change: object) => {
    const { diagnosis: told, mutes } = applyMutes(report, [{ ...mute, ...change }], now);
    return [mutes[0]?.findings, codes(told).filter((code) => code === mute.code).length];
  };

  test.each([
    ["the findings are unchanged", {}, [2, 0]],
    ["another finding has appeared", { ids: ids.slice(1) }, [1, 1]],
    ["other findings have replaced the muted ones", { ids: ["IC0303 a", "IC0303 b"] }, [0, 2]],
    ["has expired", { until: "2026-12-17T23:59:59Z" }, [undefined, 2]],
    ["has not expired", { until: "2026-12-18T00:00:01Z" }, [2, 0]],
  ])("mute: %s", (_, change, expected) => {
    expect(state(change)).toEqual(expected);
  });

  test("a finding that two mutes hide counts once", () => {
    const { mutes, mutedCount } = applyMutes(report, [mute, { ...mute, ids: ids.slice(1) }], now);
    expect([mutes.map(({ findings }) => findings), mutedCount]).toEqual([[2, 1], 2]);
  });
});

describe("ovn-northd stopped before processing a port's gateway chassis", () => {
  const fixture = new DeploymentFixture()
    .add("az1.nb", "Gateway_Chassis", { name: "lr1-ts1-gw1", chassis_name: "gw1" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1-gw1"] })
    .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
    .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });

  test("the port is not reported as missing a gateway chassis", () => {
    const errors = diagnose(fixture.dumps).findings.filter(({ severity }) => severity === "error");
    const found = errors.map(({ code, text }) => [code, text]);
    expect(found).toEqual([
      [
        "IC0209",
        "ovn-northd has not processed the gateway chassis of port lr1-ts1: the daemon is stopped, hung or lagging",
      ],
    ]);
  });
});

test("sets a host on chassis fixes in a zone without chassis", () => {
  const fixture = new DeploymentFixture()
    .drop("ic.sb", "Gateway", "gw1")
    .drop("ic.sb", "Encap", "gw1")
    .drop("az1.sb", "Chassis", "gw1")
    .drop("az1.sb", "Encap", "gw1");
  const remedies = diagnose(fixture.dumps).findings.flatMap(({ fix }) => fix);
  const onChassis = remedies.filter(({ argv }) => argv[0] === "ovs-vsctl");
  expect(onChassis.map(({ zone, host }) => [zone, host])).toContainEqual(["az1", "the gateway"]);
});

test("a wrong tunnel key is an error only if the transit switch has ports in the zone", () => {
  const fixture = new DeploymentFixture().set("az1.sb", "Datapath_Binding", "ts1", { tunnel_key: 9 });
  expect(codes(diagnose(fixture.dumps))).toContain("IC0804");
  fixture
    .set("az1.nb", "Logical_Switch", "ts1", { ports: [] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az2");
  expect(codes(diagnose(fixture.dumps))).not.toContain("IC0804");
});
