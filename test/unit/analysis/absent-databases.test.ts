// A set of database files can lack any database. That must limit the findings, and never add one.

import { expect, test } from "vitest";
import type { DoctorReport } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { CASES } from "./doctor/cases/all.ts";
import { DeploymentFixture } from "./doctor/deployment-fixture.ts";
import { addVms } from "./trace/fixtures.ts";

/** No case uses this tunnel key. */
const SWITCH_KEY = 4000;

function listPartialSets(dumps: DeploymentDumps): Record<string, DeploymentDumps> {
  const [icNb, icSb] = [createAbsentDatabase("icNb"), createAbsentDatabase("icSb")];
  return {
    "without IC-NB": { ...dumps, icNb },
    "without IC-SB": { ...dumps, icSb },
    "without both": { ...dumps, icNb, icSb },
    "with one zone": { ...dumps, icNb, icSb, zones: dumps.zones.slice(0, 1) },
  };
}

const hasError = ({ problems }: DoctorReport) => problems.some(({ severity }) => severity === "error");

test.each(CASES)("absent IC databases add no error and no loss to $code (case %$)", ({ mutate }) => {
  let fixture = new DeploymentFixture();
  mutate(fixture);
  // Only networks with a switch have paths. Some cases add the VMs themselves.
  if (!fixture.has("az1.nb", "Logical_Switch_Port", "vm1")) {
    fixture = addVms(new DeploymentFixture(), SWITCH_KEY);
    mutate(fixture);
  }
  const complete = new DeploymentState(fixture.dumps);
  const isFailed = hasError(runChecks(complete, DOCTOR_CHECKS));
  for (const [name, dumps] of Object.entries(listPartialSets(fixture.dumps))) {
    const partial = new DeploymentState(dumps);
    const reports = [
      runChecks(partial, DOCTOR_CHECKS, { baseline: complete }),
      runChecks(complete, DOCTOR_CHECKS, { baseline: partial }),
    ];
    const added = reports
      .flatMap(({ problems }) => problems)
      .filter(({ severity, grade }) => !isFailed && (severity === "error" || grade !== undefined));
    expect
      .soft(
        added.map(({ text }) => text),
        name,
      )
      .toEqual([]);
  }
});
