/** Compares the refusal of a change with the report of doctor on the result of that change. */
import { expect, test } from "vitest";
import { zoneCutOff } from "#analysis/doctor/checks/registry";
import { getCheck } from "#analysis/doctor/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { planChange } from "#operations/pipeline/index";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { CASES } from "#test/unit/analysis/doctor/cases/all";
import { listEditsBetween } from "../state-edits.ts";

const HEALTHY = buildDeployment();

/** The cases that change rows. The others consist of a stopped process or of the state of a server. */
const EDIT_CASES = CASES.map(({ code, mutate }) => ({
  code,
  edits: listEditsBetween(HEALTHY, buildDeployment(mutate)),
})).filter(({ edits }) => edits.length > 0);

test.each(EDIT_CASES)(
  "the edit of $code is refused with the errors of doctor (case %$)",
  async ({ edits }) => {
    const { errors, warnings } = await planChange(HEALTHY, { edits });
    const simulation = new SimulatedDeployment(HEALTHY);
    for (const edit of edits) await simulation.apply(edit);
    await simulation.converge();
    const { findings } = diagnoseDeployment(simulation.getState());

    const refused = errors.filter(({ code }) => code !== undefined).map(({ waiver }) => waiver);
    const missed = findings.filter(({ id, code, severity, paths }) => {
      const { group, inChange: { validation, excuse } = {} } = getCheck(code);
      // The paths of a zone that is cut off are not connected, as they are while a deployment is built.
      const breaksPaths = paths !== undefined && code !== zoneCutOff.code;
      const isSimulated = (validation !== "skip" && group !== "servers") || breaksPaths;
      const isExcused = excuse !== undefined && warnings.some((warning) => warning.code === code);
      return severity === "error" && isSimulated && !isExcused && !refused.includes(id);
    });
    expect(
      missed.map(({ id }) => id),
      JSON.stringify(errors),
    ).toEqual([]);

    // Only a rule that compares both states can refuse a change for a reason that doctor does not report.
    const additional = errors.filter(
      ({ code, waiver }) =>
        code !== undefined && !getCheck(code).inChange?.find && !findings.some(({ id }) => id === waiver),
    );
    expect(additional, JSON.stringify(findings.map(({ id }) => id))).toEqual([]);
  },
);
