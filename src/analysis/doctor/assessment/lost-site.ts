/** The next step for a zone that has stopped responding as a whole. */
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DumpFailure } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorCheck } from "../model/check.ts";
import type { DoctorFinding } from "../model/doctor-finding.ts";

/** The section of the guides for a zone that has stopped responding as a whole. */
export const LOST_SITE_GUIDE = '"A site is lost" in docs/recovery.md';

/** Returns the condition under which a zone whose NB and SB do not respond is lost. */
export function describeLostSite(zone: string): string {
  return `the VMs of ${zone} have stopped responding too`;
}

/**
 * Replaces the fix for a failed controller or tunnel if neither database of its zone responds. Restarting one
 * process cannot help then. Only a test of the VMs shows whether the site still forwards traffic.
 */
export function referToLostSite(
  deployment: DeploymentState,
  { stage }: Pick<DoctorCheck, "stage">,
  finding: DoctorFinding,
): DoctorFinding {
  if (finding.severity !== "error" || (stage !== "controller" && stage !== "gateways")) return finding;
  const { zone } = finding;
  if (zone === null || !isSilent(deployment, zone)) return finding;
  const drain: Fix = {
    zone: null,
    argv: suggestArgv("az", "drain", zone, "--allow", `unreachable-zone=${zone}`),
    condition: `${describeLostSite(zone)} (see ${LOST_SITE_GUIDE})`,
  };
  return { ...finding, fix: [drain, ...finding.fix.filter(({ isInspection }) => isInspection)] };
}

/** Checks whether the servers of an unread database may be down, as after the loss of a site. */
export function isSilence({ kind }: Pick<DumpFailure, "kind">): boolean {
  return kind === "unreachable";
}

function isSilent(deployment: DeploymentState, zone: string): boolean {
  const dumps = deployment.findConfiguredZone(zone)?.dumps;
  return (
    dumps !== undefined &&
    [dumps.nb, dumps.sb].every((dump) => !isDatabaseDump(dump) && dump.remote !== null && isSilence(dump))
  );
}
