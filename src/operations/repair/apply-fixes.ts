// Applies the automatic fixes of the doctor checks through the change pipeline.

import type { DoctorCheck, DoctorFinding, Mute } from "#analysis/doctor/index";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import { omitOtherTenants } from "#analysis/status/selected-findings";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Hint, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { ChangeOptions, ChangeRequest, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import { applyChange, isWaived, planChange } from "../pipeline/index.ts";
import { describeJoin } from "../pipeline/plan/domain-joins.ts";

/** Selects the findings to fix. */
export interface RepairSpec {
  /** The checks to run. Default: all. */
  readonly checks?: readonly DoctorCheck[] | undefined;
  /** The findings that match these rules are not fixed. Default: none. */
  readonly mutes?: readonly Mute[] | undefined;
  /** Runs the checks without truncating long lists. Default: false. */
  readonly verbose?: boolean | undefined;
  /** Fixes only the findings of these routing domains, and those that concern all domains. Default: all. */
  readonly domains?: DomainSelector | null | undefined;
}

/** The options of `applyFixes`. */
export interface RepairOptions extends ChangeOptions {
  /** Called before each plan is made, with the findings that the plan fixes. */
  readonly onFindings?: ((findings: readonly DoctorFinding[]) => void) | undefined;
}

/** The outcome of `applyFixes`. */
export interface RepairResult extends ChangeResult {
  /** The findings whose fixes failed validation. The warnings of the plan have the reasons. */
  readonly skipped: readonly DoctorFinding[];
}

/**
 * Runs the doctor checks and applies their automatic fixes, like `ovn-icctl doctor --fix`. A fix that fails
 * validation is skipped, and the others are applied.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @example const { plan, skipped } = await applyFixes(session, {}, { dryRun: true });
 */
export async function applyFixes(
  session: ChangeSession,
  { checks = DOCTOR_CHECKS, mutes = [], verbose = false, domains = null }: RepairSpec = {},
  options: RepairOptions = {},
): Promise<RepairResult> {
  // The server checks need database schemas and probe results, which a session does not read. None of them has
  // an automatic fix, and neither has a broken path.
  const rowChecks = checks.filter((check) => check.group !== "servers");
  let skipped: readonly DoctorFinding[] = [];
  const buildRequest = async (): Promise<ChangeRequest> => {
    await session.refresh({ routers: domains?.routers });
    const deployment = domains === null ? session.deployment() : selectDomains(session.deployment(), domains);
    const report = runChecks(deployment, rowChecks, { verbose, withoutPaths: true });
    const { diagnosis } = applyMutes(
      domains === null ? report : omitOtherTenants(deployment, report),
      mutes,
      new Date(),
    );
    const fixable = diagnosis.findings.filter(({ fix }) => listFixEdits(fix).length > 0);
    const refusals = await findRefusals(session, fixable, options);
    const accepted = fixable.filter((finding) => !refusals.has(finding));
    skipped = [...refusals.keys()];
    options.onFindings?.(accepted);
    return {
      edits: listEdits(accepted),
      warnings: [...refusals].flatMap(describeRefusal),
      isOptional: () => true,
    };
  };
  const result = await applyChange(session, buildRequest, options);
  return { ...result, skipped };
}

function listEdits(findings: readonly DoctorFinding[]): DatabaseEdit[] {
  return findings.flatMap(({ fix }) => listFixEdits(fix));
}

/**
 * Returns the findings whose fixes would be refused by the change pipeline. Each entry includes the reason
 * for the refusal.
 */
async function findRefusals(
  session: ChangeSession,
  findings: readonly DoctorFinding[],
  { force, allow = [] }: RepairOptions,
) {
  const validate = async (edits: DatabaseEdit[]): Promise<readonly Problem[]> => {
    try {
      for (const edit of edits) session.openTarget(edit);
      const requiresPeers = edits.some(({ zone }) => zone === null);
      const { errors, domainJoins } = await planChange(session.deployment(), { edits, requiresPeers });
      const joins = domainJoins.map(describeJoin);
      return [...joins, ...(force ? [] : errors)].filter((error) => !isWaived(error, allow));
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      return [{ zone: null, text: error.message, hints: error.hints }];
    }
  };
  const refusals = new Map<DoctorFinding, readonly Problem[]>();
  // Each validation simulates all zones. Therefore, validate the fixes one by one only if the combined fixes
  // fail validation.
  if ((await validate(listEdits(findings))).length === 0) return refusals;
  for (const finding of findings) {
    const reasons = await validate(listEdits([finding]));
    if (reasons.length > 0) refusals.set(finding, reasons);
  }
  return refusals;
}

function describeRefusal([finding, reasons]: [DoctorFinding, readonly Problem[]]): Problem[] {
  return reasons.map((reason) => {
    const location = reason.zone === null || reason.zone === finding.zone ? "" : `in ${reason.zone}, `;
    const text = `not fixing ${finding.code} (${finding.text}): ${location}${reason.text}`;
    const override: Hint[] =
      reason.waiver === undefined
        ? []
        : [{ parts: ["to fix it anyway, add ", { option: "allow", values: [reason.waiver] }] }];
    return { ...reason, zone: finding.zone, text, hints: [...(reason.hints ?? []), ...override] };
  });
}
