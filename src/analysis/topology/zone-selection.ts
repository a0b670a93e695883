/** Restricts the results of an analysis to the transit datapaths on which some zones have a port. */

import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorReport } from "../doctor/index.ts";
import { listFindingZones } from "../doctor/model/doctor-finding.ts";
import type { PathGroup } from "../paths/paths.ts";
import { listEndZones } from "../paths/paths.ts";
import { countByVerdict } from "../paths/summary.ts";
import { attributeFindings } from "../status/attribution.ts";

/** The results from which a topology is built. */
export interface SelectedResults {
  readonly report: DoctorReport;
  readonly paths: readonly PathGroup[];
  hasZone(name: string): boolean;
  /** @param name a transit switch or a transit router */
  hasTransit(name: string): boolean;
}

/** Keeps `zones`, their transit datapaths and the other zones on those. Keeps everything if `zones` is empty. */
export function selectZoneResults(
  deployment: DeploymentState,
  report: DoctorReport,
  allPaths: readonly PathGroup[],
  zones: readonly string[],
): SelectedResults {
  if (zones.length === 0) return { report, paths: allPaths, hasZone: () => true, hasTransit: () => true };
  const isSelected = (zone: string) => zones.includes(zone);
  const attributed = attributeFindings(deployment, report.findings);
  const ports = [...deployment.ic.icSb.Port_Binding]
    .map((binding) => resolveRegisteredPort(deployment, binding))
    .map(({ transit, zone }) => ({ transit, zone: zone?.name ?? "" }));
  const transits = new Set([
    ...ports.flatMap(({ transit, zone }) => (isSelected(zone) ? transit : [])),
    // IC-SB no longer has a port that a zone has lost.
    ...attributed.flatMap((own) => (listFindingZones(own.finding).some(isSelected) ? own.transits : [])),
  ]);
  const hasTransit = (name: string) => transits.has(name);
  const paths = allPaths.filter((group) => group.transits.some(hasTransit));
  const shownZones = new Set([
    ...zones,
    ...ports.flatMap(({ transit, zone }) => (hasTransit(transit) ? zone : [])),
    ...attributed.flatMap((own) => (own.transits.some(hasTransit) ? listFindingZones(own.finding) : [])),
    ...paths.flatMap(listEndZones),
  ]);
  const hasZone = (name: string | null) => name === null || shownZones.has(name);
  const findings = attributed
    .filter(({ finding, transits, isTenantFault }) => {
      if (transits.length > 0) return transits.some(hasTransit);
      return isTenantFault && finding.zone !== null ? isSelected(finding.zone) : hasZone(finding.zone);
    })
    .map(({ finding }) => finding);
  const skipped = report.skipped.filter(
    ({ zone, transit }) => hasZone(zone) && (transit === undefined || hasTransit(transit)),
  );
  const counts = report.paths && countByVerdict(paths);
  return { report: { ...report, findings, skipped, paths: counts }, paths, hasZone, hasTransit };
}
