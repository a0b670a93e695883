/** Tests how the results of the shards are merged. */
import { expect, test } from "vitest";
import type { HealthSummary } from "#analysis/monitoring/shards/health-summary";
import {
  isValidForMutes,
  mergeHealth,
  mergeWithOutdated,
  omitFaults,
} from "#analysis/monitoring/shards/health-summary";
import type { PathGroup } from "#analysis/paths/paths";
import { countByVerdict } from "#analysis/paths/summary";
import { createCrossing, createGroup, formatPathSet } from "../paths/fixtures.ts";
import { createFinding, createSummary } from "./summary-fixtures.ts";

type Part = Partial<HealthSummary>;
type Tenant = HealthSummary["tenants"][number];
type Port = HealthSummary["ports"][number];

const TENANT: Tenant = {
  kind: "transit-switch",
  name: "ts1",
  state: "healthy",
  text: "",
  cause: null,
  zones: ["az1"],
};
const PORT: Port = { zone: "az1", name: "p1", transit: "ts1", state: "redundant" };

const merge = (...parts: Part[]) => mergeHealth(parts.map(createSummary));
const withPaths = (...groups: PathGroup[]): Part => ({
  paths: [{ transit: "ts1", counts: countByVerdict(groups), groups }],
});

test.each<[string, Part, Part]>([
  ["a zone", { zones: [{ zone: "az1", state: "failed" }] }, { zones: [{ zone: "az1", state: "unknown" }] }],
  [
    "an affected zone",
    { zones: [{ zone: "az1", state: "healthy", isAffected: true }] },
    { zones: [{ zone: "az1", state: "healthy" }] },
  ],
  ["a tenant", { tenants: [{ ...TENANT, state: "degraded" }] }, { tenants: [TENANT] }],
  ["a port", { ports: [{ ...PORT, state: "down" }] }, { ports: [PORT] }],
  ["a path", withPaths(createGroup("a > b", "broken")), withPaths(createGroup("a > b", "reachable"))],
  ["a path to a peer", withPaths(createGroup("a > b", "broken")), withPaths(createGroup("a > b", "peer"))],
  ["a finding", { findings: [createFinding("a")] }, { findings: [createFinding("a", { severity: "note" })] }],
  ["the IC databases", { isIcDoubtful: true }, {}],
  ["uncounted paths", { hasUncountedPaths: true }, {}],
])("the worse result for %s is kept in either order", (_, worse, better) => {
  expect([merge(worse, better), merge(better, worse)]).toEqual(Array(2).fill(createSummary(worse)));
});

test("objects that differ only in their kind or zone are not merged", () => {
  const { tenants, ports } = merge(
    { tenants: [TENANT], ports: [PORT] },
    { tenants: [{ ...TENANT, kind: "transit-router" }], ports: [{ ...PORT, zone: "az2" }] },
  );
  expect([tenants.length, ports.length]).toEqual([2, 2]);
});

const FAILED_ZONE: Part = { zones: [{ zone: "az1", state: "failed" }] };
const CONFINED_FAILURE: Part = { zones: [{ zone: "az1", state: "failed", isConfined: true }] };

test("a zone's failure is no longer confined if another shard cannot check the zone", () => {
  const zones = merge(CONFINED_FAILURE, { zones: [{ zone: "az1", state: "unknown" }] }).zones;
  expect(merge({ tenants: [TENANT] }, { zones }).tenants).toMatchObject([{ state: "unknown" }]);
});

test.each<[Partial<Tenant>, Part, string]>([
  [{}, FAILED_ZONE, "unknown"],
  [{}, CONFINED_FAILURE, "healthy"],
  [{}, { isIcDoubtful: true }, "unknown"],
  [{}, { zones: [{ zone: "az1", state: "degraded" }] }, "healthy"],
  [{ zones: ["az2"] }, FAILED_ZONE, "healthy"],
  [{ state: "failed", cause: "zone" }, FAILED_ZONE, "failed"],
  [{ state: "degraded", cause: "tenant" }, FAILED_ZONE, "degraded"],
  [{ state: "degraded", cause: "zone" }, FAILED_ZONE, "unknown"],
])("a tenant with %j, next to a shard with %j, is %s", (fields, other, state) => {
  expect(merge({ tenants: [{ ...TENANT, ...fields }] }, other).tenants).toMatchObject([{ state }]);
});

test("an outdated summary keeps its tenants and ports as unknown, but not its findings or routers", () => {
  const tagged: Tenant = { ...TENANT, kind: "route-tag", name: "red", transit: "ts1", tag: "red" };
  const outdated = createSummary({
    tenants: [TENANT, tagged, { ...TENANT, kind: "router" }],
    ports: [PORT],
    findings: [createFinding("a")],
  });
  const { tenants, ports, findings } = mergeWithOutdated([], [outdated]);
  const unknown = {
    state: "unknown",
    cause: "zone",
    text: "a zone or database has failed or was not checked",
  };
  expect(tenants).toEqual([TENANT, tagged].map((tenant) => ({ ...tenant, ...unknown })));
  expect([ports, findings]).toEqual([[{ ...PORT, state: "unknown" }], []]);
});

test("an outdated port is omitted if its zone has a current port on the same switch", () => {
  const ports = [{ name: "old" }, { name: "p2", transit: "ts2" }, { name: "p3", zone: "az2" }];
  const outdated = createSummary({ ports: ports.map((fields) => ({ ...PORT, ...fields })) });
  const merged = mergeWithOutdated([createSummary({ ports: [PORT] })], [outdated]);
  expect(merged.ports.map(({ name, state }) => `${name} ${state}`)).toEqual([
    "p1 redundant",
    "p2 unknown",
    "p3 unknown",
  ]);
});

test("only the outdated paths that no current result has are added, as unknown", () => {
  const earlier = { ...createGroup("az1 a > az2 b, az2 c", "reachable"), crossings: [createCrossing("ts1")] };
  const current = createSummary(withPaths(createGroup("az1 a > az2 b", "reachable")));
  const [paths] = mergeWithOutdated([current], [createSummary(withPaths(earlier))]).paths;
  expect(paths?.counts).toMatchObject({ reachable: 1, unknown: 1 });
  expect(paths?.groups.map(formatPathSet)).toEqual(["az1 a > az2 b", "az1 a > az2 c"]);
  expect(paths?.groups[1]).toMatchObject({ verdict: "unknown", crossings: [] });
});

test("an ended fault removes its findings, and makes only the zone unknown whose state it decided", () => {
  const fault = "behind az1";
  const health = createSummary({
    zones: [
      { zone: "az1", state: "failed", code: "IC0655" },
      { zone: "az2", state: "failed", code: "IC0654" },
      { zone: "az3", state: "failed", code: "IC0655" },
    ],
    findings: [
      createFinding("cause", { faults: [fault] }),
      createFinding("effect", { zone: "az2", causedBy: [fault] }),
      createFinding("other", { zone: "az3", faults: ["behind az3"] }),
    ],
  });
  expect(omitFaults(health, [fault])).toMatchObject({
    zones: [{ state: "unknown" }, { state: "failed" }, { state: "failed" }],
    findings: [{ id: "other" }],
    skipped: [{ zone: "az1", failed: false, checks: ["IC0655"] }],
  });
});

test.each([
  [["muted"], true],
  [[], false],
  [["shown"], false],
  [["shown", "muted"], false],
])("a summary with one muted finding is valid for a mute of %j: %s", (ids, expected) => {
  const health = createSummary({
    findings: [createFinding("shown")],
    mutedFindings: [createFinding("muted")],
  });
  expect(isValidForMutes(health, [{ code: "IC0655", row: null, until: null, ids }])).toBe(expected);
});
