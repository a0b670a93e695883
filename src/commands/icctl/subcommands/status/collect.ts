// One run of `status`, without its output.

import type { DoctorReport } from "#analysis/doctor/index";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import type { DeploymentStatus } from "#analysis/status/health";
import { summarizeStatus } from "#analysis/status/verdict";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { countRemainingRows } from "#commands/icctl/databases/unreadable-zones";
import { getMuteFilePath, readMutes } from "#commands/icctl/files/mute-file";
import type { ComparisonOptions } from "#commands/icctl/health/baseline";
import { readAndDiagnose } from "#commands/icctl/health/diagnose";
import { decideHealthExitStatus, explainExitStatus } from "#commands/icctl/health/exit-status";
import type { MonitorSourceOptions } from "#commands/icctl/health/monitor-options";
import { formatRemoteCheck } from "#commands/icctl/health/remote-check";
import type { StatusResults } from "#commands/icctl/health/results";
import { buildStatusResults } from "#commands/icctl/health/results";
import { selectPalette } from "#commands/shared/colors";
import type { FailOnSeverity } from "#commands/shared/output";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { formatStatus } from "./format.ts";

export interface StatusCommandOptions extends ComparisonOptions, MonitorSourceOptions {
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly probe?: boolean;
  readonly watch?: boolean;
  readonly history?: boolean;
  readonly failOn: FailOnSeverity;
}

interface StatusOutput {
  readonly shown: DeploymentStatus;
  readonly dumps: DeploymentDumps;
  readonly report: DoctorReport;
  readonly text: string;
  readonly exitStatus: number;
}

/**
 * Reads the databases and computes the status of the selected zones, by default all.
 *
 * @throws CommandError if an option or a file is invalid
 */
export async function collectStatus(options: StatusCommandOptions): Promise<StatusOutput> {
  const selection = { checks: DOCTOR_CHECKS, mutes: readMutes(getMuteFilePath(options.config, process.env)) };
  const liveness = options.probe === true ? "increment" : "passive";
  const diagnosed = await readAndDiagnose({ ...options, liveness }, selection);
  const { deployment, diagnosis: report } = diagnosed;
  const results = buildStatusResults(diagnosed, options.zone ?? []);
  const output = await presentStatus(results, options, diagnosed.ctlTargets, deployment);
  return { ...output, dumps: deployment.dumps, report };
}

/**
 * Formats the results, and decides the exit status.
 *
 * @param deployment absent for the results of a monitor
 */
export async function presentStatus(
  { status, findings, monitor }: StatusResults,
  options: StatusCommandOptions,
  ctlTargets: CtlTargets | undefined,
  deployment?: DeploymentState,
): Promise<Omit<StatusOutput, "dumps" | "report">> {
  const { isIncomplete, muted, otherWarnings, otherZonesAtFault } = findings;
  const severities = [...findings.severities];
  if (!isIncomplete && summarizeStatus(status).state === "unknown") severities.push("warning");
  const outcome = { severities, isIncomplete, hasFailingPaths: status.hasFailingPaths === true };
  const palette = await selectPalette(process.stdout, process.env);
  return {
    shown: { ...status, ...(monitor && { monitor }) },
    exitStatus: decideHealthExitStatus(outcome, options.failOn),
    text: formatStatus(
      status,
      {
        verbose: options.verbose === true || (options.zone ?? []).length > 0,
        isComplete: options.verbose,
        selection: options,
        live: options.from === undefined || monitor !== undefined,
        ...(deployment && {
          maxRows: countRemainingRows(deployment.dumps),
          remoteCheck: formatRemoteCheck(deployment, options, palette),
        }),
        monitor,
        ctlTargets,
        muted,
        otherWarnings,
        otherZonesAtFault,
        exitNotes: explainExitStatus(outcome, options.failOn),
      },
      palette,
    ),
  };
}
