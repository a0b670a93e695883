// Tests IC0810 in a direct read, in selected routing domains and in a sharded monitor.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { deriveStatus } from "#analysis/status/status";
import { restrictToDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { diagnoseDirectly, Follower, omitDatabases, TIMEOUT_MS } from "../monitoring/follower.ts";
import { crossKeys, separatePortKeys, setSwitchKey, TS1_KEY, UNUSED_KEY } from "./cases/crossed-keys.ts";
import { buildTenantFixture } from "./tenant-fixture.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

/** With this number of tenants, the monitor evaluates ts1 and ts5 in different shards. */
const TENANTS = 5;

function build(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = buildTenantFixture(TENANTS);
  return new DeploymentState(combine(...mutations)(fixture).dumps);
}

function summarize(findings: readonly DoctorFinding[]): string[] {
  return findings
    .filter(({ code }) => code === "IC0810")
    .map(({ id, severity, zone, fix }) => `${id} ${severity} in ${zone}${fix.length > 0 ? " with fix" : ""}`)
    .sort();
}

const listCrossings = (deployment: DeploymentState) =>
  summarize(runChecks(deployment, DOCTOR_CHECKS).findings);

const inBothDirections = (other: string, result: string, reverse = result) => [
  `IC0810:az1/ts1/az2/${other} error in ${result}`,
  `IC0810:az2/${other}/az1/ts1 error in ${reverse}`,
];

/** Gives ts1 in az1 and ts5 in az2 a key that neither IC-SB nor any NB has. */
const crossInSb: FixtureMutation = (fixture) =>
  fixture
    .set("az1.sb", "Datapath_Binding", "ts1", { tunnel_key: UNUSED_KEY })
    .set("az2.sb", "Datapath_Binding", "ts5", { tunnel_key: UNUSED_KEY });

const crossWithTs5: FixtureMutation = (fixture) =>
  setSwitchKey(setSwitchKey(fixture, "az2", "ts1", UNUSED_KEY), "az2", "ts5", TS1_KEY);

const suspendAz2: FixtureMutation = (fixture) =>
  fixture
    .drop("ic.nb", "Transit_Switch", "ts5")
    .drop("ic.sb", "Datapath_Binding", "ts5")
    .set("az2.nb", "NB_Global", "az2", {
      external_ids: { "interconn-nb": labelToUuid("icNb", "IC_NB_Global", "earlier") },
    });

const emptyIcSb: FixtureMutation = (fixture) => {
  for (const table of ["Datapath_Binding", "Port_Binding", "Route"]) fixture.drop("ic.sb", table);
};

/** Adds tr1 to az2, with the key of ts1, a local port with key 2 and a remote port with key 1. */
function addTransitRouter(fixture: DeploymentFixture): void {
  setSwitchKey(fixture, "az2", "ts1", UNUSED_KEY)
    .add("az2.nb", "Logical_Router", { name: "tr1", options: { "interconn-tr": "tr1" } })
    .add("az2.sb", "Datapath_Binding", {
      _uuid: "tr1",
      tunnel_key: TS1_KEY,
      nb_uuid: labelToUuid("nb", "Logical_Router", "tr1"),
    })
    .add(
      "az2.sb",
      "Port_Binding",
      { logical_port: "tr1-az2", type: "patch", datapath: "tr1", tunnel_key: 2 },
      { logical_port: "tr1-az1", type: "remote", datapath: "tr1", tunnel_key: 1, chassis: "gw1" },
    );
}

describe.each<[string, FixtureMutation[], string[]]>([
  [
    "a zone that waits for cron",
    [crossWithTs5, (fixture) => fixture.runFromCron("az2", "on-time")],
    inBothDirections("ts5", "az2 with fix"),
  ],
  ["a suspended zone", [crossWithTs5, suspendAz2], inBothDirections("ts5", "az2")],
  ["an IC-SB without the rows", [crossWithTs5, emptyIcSb], inBothDirections("ts5", "az1", "az2")],
  ["keys that only the SBs have", [crossInSb], inBothDirections("ts5", "az1", "az2")],
  ["a transit router", [addTransitRouter], inBothDirections("tr1", "az2 with fix")],
])("with %s", (_, mutations, expected) => {
  test("doctor reports the crossing, and status is not healthy", () => {
    const deployment = build(...mutations);
    const { diagnosis } = diagnoseDirectly(deployment);
    expect(summarize(diagnosis.findings)).toEqual(expected);
    const { zones, transits } = deriveStatus(
      deployment,
      runChecks(
        deployment,
        DOCTOR_CHECKS.filter(({ code }) => code === "IC0810"),
      ),
    );
    expect([...zones, ...transits].map(({ state }) => state)).toContain("failed");
  });

  test("a selection of one switch includes the crossing", () => {
    expect(listCrossings(restrictToDomains(build(...mutations), { switches: ["ts1"] }))).toEqual(expected);
  });

  test("a running monitor reports the crossing until it is repaired", () => {
    const follower = new Follower(build());
    const serve = () =>
      summarize(buildMonitorDiagnosis(follower.advance(TIMEOUT_MS).report).diagnosis.findings);
    follower.change(build(...mutations));
    expect(serve()).toEqual(expected);
    follower.change(build());
    expect(serve()).toEqual([]);
  });
});

test("the text names both ports and the zone that differs from IC-SB", () => {
  const { findings } = runChecks(build(crossKeys), DOCTOR_CHECKS);
  expect(findings.find(({ id }) => id === "IC0810:az2/ts2/az1/ts1")?.text).toMatch(
    /ts2-az1 .* ts1-az1 .*; the keys in az2 differ/,
  );
});

test("without the IC databases, the crossing is reported in the sending zone", () => {
  expect(listCrossings(omitDatabases(build(crossKeys), "icNb", "icSb"))).toEqual(
    inBothDirections("ts2", "az1", "az2"),
  );
});

test("no crossing is reported if the SB of one zone cannot be read", () => {
  const { dumps } = crossKeys(buildTenantFixture(2));
  const zones = dumps.zones.map((zone) =>
    zone.name === "az2" ? { ...zone, sb: buildUnreachable("sb") } : zone,
  );
  expect(listCrossings(new DeploymentState({ ...dumps, zones }))).toEqual([]);
});

test.each<[string, FixtureMutation]>([
  ["the port keys differ", separatePortKeys],
  [
    "the keys belong to a remote port",
    (fixture) =>
      fixture
        .set("az2.sb", "Port_Binding", "ts2-az1", { tunnel_key: 2 })
        .set("az2.sb", "Port_Binding", "ts2-az2", { tunnel_key: 1 }),
  ],
  ["the sending zone has no local port", (fixture) => fixture.drop("az2.sb", "Port_Binding", "ts2-az2")],
  [
    "the remote port is not bound",
    (fixture) => fixture.set("az2.sb", "Port_Binding", "ts2-az1", { chassis: null }),
  ],
  [
    "the tunnel leads to another address",
    (fixture) => fixture.set("az2.sb", "Encap", "gw1", { ip: "10.255.9.1" }),
  ],
  [
    "the gateway is remote in both zones",
    (fixture) =>
      fixture.set("az1.sb", "Chassis", "gw1", {
        other_config: { "is-interconn": undefined, "is-remote": "true" },
      }),
  ],
])("equal datapath keys are not reported for packets from az2 if %s", (_, mutate) => {
  expect(listCrossings(build(crossKeys, mutate)).filter((text) => text.startsWith("IC0810:az2/"))).toEqual(
    [],
  );
});

test("an existing crossing does not refuse a change to one of its tenants", async () => {
  vi.useRealTimers();
  const before = build(crossInSb);
  const after = build(crossInSb, (fixture) =>
    fixture.set("az1.nb", "Logical_Router", "lr1", { external_ids: { owner: "red" } }),
  );
  const { steps, errors } = await planChange(before, { edits: listEditsBetween(before, after) });
  expect([steps.length, errors]).toEqual([1, []]);
});
