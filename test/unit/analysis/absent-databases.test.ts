// A set of database files can lack any database. That must limit the findings, and never add one.

import { expect, test } from "vitest";
import type { DoctorFinding, DoctorReport } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getCheck, runChecks } from "#analysis/doctor/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import { createAbsentDatabase, isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "./doctor/cases/all.ts";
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

const countBroken = ({ paths }: DoctorReport) => (paths ? paths.broken + paths["partly-broken"] : 0);
const hasError = ({ findings }: DoctorReport) => findings.some(({ severity }) => severity === "error");

/** Requires that a partial report has no new finding, and that the check `code` either has its findings or is skipped. */
function compareFindings(name: string, code: string, partial: DoctorReport, complete: DoctorReport): void {
  // An outdated IC-SB has other routes than those that follow from the zones' NB.
  const isOutdated = complete.findings.some((finding) => ["IC0206", "IC0703"].includes(finding.code));
  const listMissing = ({ findings }: DoctorReport, other: DoctorReport) =>
    findings
      .filter(({ id }) => !other.findings.some((finding) => finding.id === id))
      .filter((finding) => !other.skipped.some(({ checks }) => checks.includes(finding.code)))
      .filter((finding) => !isOutdated || getCheck(finding.code).requires !== "inferred-ic");
  const describe = ({ id, text }: DoctorFinding) => `${id}: ${text}`;
  // If the check for its cause is skipped, a broken path is reported at its obstacle.
  const added = listMissing(partial, complete).filter(
    ({ paths }) => !paths || countBroken(partial) > countBroken(complete),
  );
  expect.soft(added.map(describe), `added ${name}`).toEqual([]);
  const lowered = complete.findings.filter(
    ({ id, severity }) =>
      severity !== "note" && partial.findings.some((other) => other.id === id && other.severity === "note"),
  );
  if (complete.paths?.blocked) expect.soft(lowered.map(describe), `only a note ${name}`).toEqual([]);
  // Without IC-SB, a port without gateway chassis works for as long as the other zones have a chassis for it.
  if (code === "IC0403" && isOutdated) return;
  const hidden = listMissing(complete, partial).filter((finding) => finding.code === code);
  expect.soft(hidden.map(describe), `hidden ${name}`).toEqual([]);
}

test.each(sampleCases(CASES, 8))(
  "absent IC databases add no finding and no loss to $code (case %$)",
  ({ code, mutate }) => {
    let fixture = new DeploymentFixture();
    mutate(fixture);
    // Only networks with a switch have paths. Some cases add the VMs themselves.
    if (!fixture.has("az1.nb", "Logical_Switch_Port", "vm1")) {
      fixture = addVms(new DeploymentFixture(), SWITCH_KEY);
      mutate(fixture);
    }
    const complete = new DeploymentState(fixture.dumps);
    const expected = runChecks(complete, DOCTOR_CHECKS);
    const isFailed = hasError(expected);
    const sets = listPartialSets(fixture.dumps);
    // Only IC-NB marks a switch as shared. Without it, the rows are those of a private switch.
    const marked = [...complete.ic.icNb.Transit_Switch].filter(isSharedTransit);
    for (const { name } of marked)
      fixture.set("ic.nb", "Transit_Switch", name, { external_ids: { [SHARED_TRANSIT_KEY.name]: "false" } });
    const unmarked =
      marked.length === 0 ? expected : runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS);
    for (const [name, dumps] of Object.entries(sets)) {
      const partial = new DeploymentState(dumps);
      const reports = [
        runChecks(partial, DOCTOR_CHECKS, { baseline: complete }),
        runChecks(complete, DOCTOR_CHECKS, { baseline: partial }),
      ] as const;
      if (dumps.zones.length === complete.dumps.zones.length)
        compareFindings(name, code, reports[0], isDatabaseDump(dumps.icNb) ? expected : unmarked);
      const added = reports
        .flatMap(({ findings }) => findings)
        .filter(({ severity, grade }) => !isFailed && (severity === "error" || grade !== undefined));
      expect
        .soft(
          added.map(({ text }) => text),
          name,
        )
        .toEqual([]);
    }
  },
);
