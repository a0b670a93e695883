/** Tests the views of a monitor's report. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import {
  buildMonitorDiagnosis,
  listComponentStates,
  listDatabaseStates,
  listStateFaults,
  listZoneStates,
} from "#analysis/monitoring/index";
import type { HealthSummary } from "#analysis/monitoring/shards/health-summary";
import { countByVerdict } from "#analysis/paths/summary";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, STOPPED } from "#test/harness/analysis/deployment-fixture";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { createGroup } from "../paths/fixtures.ts";
import { createFinding, createReport } from "./summary-fixtures.ts";

type Gap = HealthSummary["skipped"][number];

const GAP: Gap = { zone: "az1", reason: "NB cannot be read", failed: true, checks: ["IC0655"] };

test.each([
  ["healthy", true, "healthy"],
  ["healthy", false, "unknown"],
  ["degraded", false, "unknown"],
  ["failed", false, "failed"],
] as const)("a %s zone in a report with isComplete=%s is %s", (state, isComplete, expected) => {
  const report = createReport({ zones: [{ zone: "az1", state, isAffected: true }] }, { isComplete });
  expect(listZoneStates(report)).toEqual([
    { zone: "az1", state: expected, isAffected: true },
    { zone: "az2", state: "unknown" },
  ]);
});

function buildWithoutNb(): DeploymentState {
  const { dumps } = new DeploymentFixture().stopController("az2").setLiveness("az1", { northd: STOPPED });
  const zones = dumps.zones.map((zone, i) => (i === 0 ? { ...zone, nb: buildUnreachable("nb") } : zone));
  return new DeploymentState({ ...dumps, zones });
}

test("a working component is unknown while its zone cannot be read, and a failed one stays failed", () => {
  const listStates = (zone: string) =>
    listComponentStates(buildWithoutNb())
      .filter((component) => component.zone === zone && !component.chassis)
      .map(({ liveness }) => liveness.state);
  expect(listStates("az1")).toEqual(["unknown", "not-working"]);
  expect(listStates("az2")).toEqual(["not-working", "working"]);
});

test("only an unreadable database has an error, and no standalone database tolerates a failure", () => {
  const states = listDatabaseStates(buildWithoutNb());
  expect(states.filter(({ error }) => error !== null)).toMatchObject([
    { zone: "az1", name: "OVN_Northbound" },
  ]);
  expect(states.map(({ toleratedFailures }) => toleratedFailures)).toEqual(Array(6).fill(null));
});

test("an ignored zone has no state, component or database", () => {
  const { dumps } = new DeploymentFixture();
  const zones = dumps.zones.map((zone, i) =>
    i === 1 ? { ...zone, ignored: "decommissioned" as const } : zone,
  );
  const deployment = new DeploymentState({ ...dumps, zones });
  const listed = [
    ...listZoneStates(createReport({}, { deployment })),
    ...listComponentStates(deployment),
    ...listDatabaseStates(deployment),
  ];
  expect(new Set(listed.map(({ zone }) => zone))).toEqual(new Set(["az1", null]));
  const { diagnosis } = buildMonitorDiagnosis(
    createReport({ skipped: [{ ...GAP, zone: "az2" }] }, { deployment }),
  );
  expect(diagnosis.skipped).toMatchObject([{ zone: "az2", failed: false }]);
});

test("a fault has its finding as a label only if it is about a component, and frequent faults come last", () => {
  const about = (table: string) => ({ rows: [{ database: "sb", table, uuid: table, name: table } as const] });
  const findings = [
    createFinding("port", about("Port_Binding")),
    createFinding("chassis", { ...about("Chassis"), code: "IC0654" }),
    createFinding("note", { severity: "note" }),
  ];
  const owners = [
    { id: "port", kind: "tenant", name: "ts1" },
    { id: "port", kind: "tenant", name: "ts1" },
    { id: "port", kind: "tenant", name: "ts2" },
    { id: "chassis", kind: "zone", name: "az1" },
    { id: "note", kind: "zone", name: "az2" },
  ] as const;
  expect(listStateFaults(createReport({ findings, owners }))).toMatchObject([
    { az: "az1", tenant: "", state: "failed", finding: "chassis" },
    { az: "", tenant: "ts1", state: "failed", finding: "" },
    { az: "", tenant: "ts2", state: "failed", finding: "" },
  ]);
});

const GROUPS = [createGroup("az1 a > az2 b", "reachable")];
const PATHS = [{ transit: "ts1", counts: countByVerdict(GROUPS), groups: GROUPS }];

test.each<[string, number | undefined, Partial<HealthSummary>, boolean]>([
  ["no paths", 0, {}, true],
  ["only uncounted paths", undefined, { hasUncountedPaths: true }, true],
  ["no paths so far", undefined, {}, false],
  ["one path so far", 1, { paths: PATHS, hasUncountedPaths: true }, false],
])("a diagnosis with %s counts %s reachable paths", (_, expected, health, isComplete) => {
  const { diagnosis } = buildMonitorDiagnosis(createReport(health, { isComplete }));
  expect(diagnosis.paths?.reachable).toBe(expected);
  expect(Object.keys(diagnosis).filter((key) => ["losses", "assertions", "icImpact"].includes(key))).toEqual(
    [],
  );
});

test("a diagnosis omits the checks that a shard skips because they need all domains", () => {
  const shard = selectDomains(new DeploymentState(new DeploymentFixture().dumps), { switches: ["ts1"] });
  const checks = DOCTOR_CHECKS.filter(({ needsAllDomains }) => needsAllDomains);
  const { skipped } = runChecks(shard, checks);
  expect(skipped).toMatchObject([{ zone: null, failed: false }]);
  const { diagnosis } = buildMonitorDiagnosis(createReport({ skipped: [...skipped, GAP] }));
  expect(diagnosis.skipped).toEqual([GAP]);
});

test("a diagnosis unites the checks that the shards skip for one reason", () => {
  const other: Gap = { ...GAP, zone: "az2", failed: false };
  const { diagnosis } = buildMonitorDiagnosis(
    createReport({ skipped: [GAP, other, { ...GAP, checks: ["IC0654", "IC0655"] }] }),
  );
  expect(diagnosis.skipped).toEqual([{ ...GAP, checks: ["IC0654", "IC0655"] }, other]);
});
