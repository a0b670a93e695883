/** Compares the view of one zone, for which the other zones are peers, with the view of all zones. */
import { expect } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { isBroken } from "#analysis/paths/paths";
import { analyzeReachability } from "#analysis/reachability/index";
import { deriveStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";

/** Returns one state for each configured zone, without the NB and SB of the other zones. */
export function listZoneViews({ dumps, rows }: DeploymentState): DeploymentState[] {
  return dumps.zones.map(
    (zone, i) =>
      new DeploymentState({ ...dumps, zones: [zone] }, { ...rows, zones: rows.zones.slice(i, i + 1) }),
  );
}

/** Checks that each zone alone has working paths to and from its peers, and no alarm that `whole` lacks. */
export function checkZoneViews(whole: DeploymentState): void {
  const expected = new Set(listAlarms(whole).map(({ key }) => key));
  for (const view of listZoneViews(whole)) {
    const label = `view of ${view.dumps.zones[0]?.name}`;
    const added = listAlarms(view).filter(({ key }) => !expected.has(key));
    expect.soft(added, label).toEqual([]);
    expect.soft(listSourceZones(view, "reachable"), label).toEqual(new Set());
    expect.soft(listSourceZones(view, "peer"), label).toEqual(listSourceZones(whole, "reachable"));
  }
}

/** Lists, for each zone alone, the distinct alarms that `whole` lacks. */
export function listAddedAlarms(whole: DeploymentState): string[][] {
  const known = new Set(listAlarms(whole).map(({ key }) => key));
  return listZoneViews(whole).map((view) =>
    [...new Set(listAlarms(view).map(({ key }) => key))].filter((key) => !known.has(key)),
  );
}

function listSourceZones(deployment: DeploymentState, verdict: string): Set<string | undefined> {
  const groups = analyzeReachability(deployment).groups.filter((group) => group.verdict === verdict);
  return new Set(groups.map(({ sources }) => sources[0]?.zone));
}

function listAlarms(deployment: DeploymentState): { key: string; text: string }[] {
  const report = runChecks(deployment, DOCTOR_CHECKS);
  return [
    ...report.findings
      .filter(({ severity }) => severity !== "note")
      .map(({ zone, severity, code, text }) => ({ key: `${zone} ${severity} ${code}`, text })),
    ...deriveStatus(deployment, report)
      .zones.filter(({ state }) => state !== "healthy" && state !== "peer")
      .map(({ zone, state, text }) => ({ key: `${zone} ${state}`, text })),
    ...analyzeReachability(deployment)
      .groups.flatMap(({ causes }) => causes)
      .filter(({ verdict }) => isBroken(verdict) || verdict === "unknown")
      .map(({ zone, verdict, cause, text }) => ({ key: `${zone} ${verdict} ${cause}`, text })),
  ];
}
