// Compares the incremental results with those of `doctor` and `status`, for the failing case of each check.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listZoneStates } from "#analysis/monitoring/reports/infrastructure";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { countByVerdict } from "#analysis/paths/summary";
import { getShownState } from "#analysis/status/health";
import { buildDoctorResults } from "#commands/icctl/health/results";
import { memoizeByIdentity } from "#core/model/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { sampleCases } from "#test/harness/combinations";
import { expectJsonDefinition } from "#test/harness/json-output";
import { CASES } from "../doctor/cases/all.ts";
import {
  diagnoseDirectly,
  Follower,
  listCodes,
  OUTSIDE_ANY_DOMAIN,
  omitDatabases,
  summarizeResults,
  TIMEOUT_MS,
} from "./follower.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

/** Returns the results of a direct read of all databases, which three tables expect. */
const getDirectResults = memoizeByIdentity((mutate: FixtureMutation) =>
  summarizeResults(diagnoseDirectly(buildDeployment(mutate))),
);

test.each(sampleCases(CASES, 8))(
  "the fault of $code gives the findings of doctor, and its repair clears them (case %$)",
  ({ mutate }) => {
    const follower = new Follower();
    const healthy = follower.incremental.health;
    const faulty = buildDeployment(mutate);
    const { findings, paths } = runChecks(faulty, DOCTOR_CHECKS);
    expect(follower.change(faulty).advance(TIMEOUT_MS).codes).toEqual(
      listCodes(findings.filter(({ text }) => !OUTSIDE_ANY_DOMAIN.test(text))),
    );
    const broken = follower.incremental.health.paths.reduce((sum, { counts }) => sum + counts.broken, 0);
    expect(broken).toBe(paths?.broken ?? 0);
    expect(follower.change(buildDeployment()).incremental.health).toEqual(healthy);
  },
);

test.each(sampleCases(CASES, 8))(
  "a new monitor has the states and findings of a direct read for $code (case %$)",
  ({ mutate }) => {
    const { report } = new Follower(buildDeployment(mutate)).advance(TIMEOUT_MS);
    const served = buildMonitorDiagnosis(report);
    expect(summarizeResults(served)).toEqual(getDirectResults(mutate));
    const { status, doctor } = buildDoctorResults(served, [], true);
    expect(status.zones.map(getShownState)).toEqual(listZoneStates(report).map(getShownState));
    // The commands reject a response that violates a schema.
    expectJsonDefinition("status.json", { version: 1, command: "status", ...status });
    expectJsonDefinition("doctor.json", { version: 1, command: "doctor", ...doctor });
  },
);

describe.each(["icNb", "icSb"] as const)("without %s", (database) => {
  test.each(sampleCases(CASES, 8))(
    "a monitor agrees with a direct read for $code at its start, after the outage, and in the next (case %$)",
    ({ mutate }) => {
      const deployment = buildDeployment(mutate);
      const outage = omitDatabases(deployment, database);
      const follower = new Follower(outage);
      const serve = () => summarizeResults(buildMonitorDiagnosis(follower.advance(TIMEOUT_MS).report));
      const expected = summarizeResults(diagnoseDirectly(outage));
      expect(serve()).toEqual(expected);
      follower.change(deployment);
      expect(serve()).toEqual(getDirectResults(mutate));
      follower.change(outage);
      // The monitor also counts the paths that it has seen before the outage, as unknown.
      const omitUnknownPaths = ({ paths, ...results }: typeof expected) => ({
        ...results,
        paths: { ...(paths ?? countByVerdict([])), unknown: 0 },
      });
      expect(omitUnknownPaths(serve())).toEqual(omitUnknownPaths(expected));
    },
  );
});
