// One run of `status`, without its output.

import type { DoctorReport } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getProblemState, groupByCause } from "#analysis/doctor/index";
import type { DeploymentStatus } from "#analysis/status/status";
import { deriveStatus, selectShownStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { selectPalette } from "#commands/shared/colors";
import type { FailOnSeverity } from "#commands/shared/output";
import { decideExitStatus } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import type { ComparisonOptions } from "../shared/databases/baseline.ts";
import { formatRemoteCheck } from "../shared/databases/remote-check.ts";
import { countRemainingRows } from "../shared/databases/unreadable-zones.ts";
import { readAndDiagnose } from "../shared/diagnose.ts";
import { getMuteFilePath, readMutes } from "../shared/mute-file.ts";
import { formatStatus } from "./format.ts";

export interface StatusCommandOptions extends ComparisonOptions {
  readonly zone?: readonly string[];
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly probe?: boolean;
  readonly watch?: boolean;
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
  const { zone: names = [] } = options;
  const isDetailed = options.verbose === true || names.length > 0;
  const selection = { checks: DOCTOR_CHECKS, mutes: readMutes(getMuteFilePath(options.config, process.env)) };
  const liveness = options.probe === true ? "increment" : "passive";
  const { deployment, diagnosis: report, mutes } = await readAndDiagnose({ ...options, liveness }, selection);
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", names, deployment.zones.keys());
  const muted = mutes.reduce((sum, { problems }) => sum + problems, 0);
  const isShown = (zone: string | null) => names.length === 0 || zone === null || names.includes(zone);
  const all = deriveStatus(deployment, report);
  // A zone loses its traffic regardless of which end of a path is at fault.
  const problems = report.problems.filter(({ zone, paths }) => isShown(zone) || paths?.zones.some(isShown));
  const { transits, detachedRouters } =
    names.length === 0 ? all : deriveStatus(deployment, { ...report, problems });
  const isIgnored = (zone: string) => deployment.zones.get(zone)?.kind === "ignored";
  const shown = selectShownStatus(deployment, { ...all, transits, detachedRouters }, names);
  const severities = problems.map(({ severity }) => severity);
  const isIncomplete =
    names.some(isIgnored) || report.skipped.some(({ zone, failed }) => failed && isShown(zone));
  if (!isIncomplete && summarizeStatus(shown).state === "unknown") severities.push("warning");
  // `doctor` does not list a warning separately if another finding is its cause.
  const advice = groupByCause(deployment, problems).filter(
    (problem) => problem.severity === "warning" && getProblemState(problem) === "healthy",
  );
  const zonesAtFault = new Set(problems.flatMap(({ zone }) => zone ?? []));
  const palette = await selectPalette(process.stdout, process.env);
  return {
    shown,
    dumps: deployment.dumps,
    report,
    exitStatus: decideExitStatus(severities, isIncomplete, options.failOn),
    text: formatStatus(
      shown,
      {
        verbose: isDetailed,
        isComplete: options.verbose,
        maxRows: countRemainingRows(deployment.dumps),
        selection: options,
        live: options.from === undefined,
        remoteCheck: formatRemoteCheck(deployment, options, palette),
        muted,
        advice: advice.length,
        otherZonesAtFault: [...zonesAtFault].filter((zone) => !isShown(zone)),
      },
      palette,
    ),
  };
}
