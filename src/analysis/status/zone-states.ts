/** Derives the status of a zone from its findings and skipped checks. */

import { compareNatural } from "#core/util/natural-order";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { DoctorFinding, DoctorReport } from "../doctor/index.ts";
import { buildPeerContact, getCheck } from "../doctor/index.ts";
import type { AttributedFinding } from "./attribution.ts";
import { assessCauses, findWorst, toUnknownHealth } from "./finding-health.ts";
import type { Health, StageResult, ZoneStatus } from "./health.ts";
import type { ZoneMode } from "./stages.ts";
import { describeStage, getZoneMode, STATUS_STAGES } from "./stages.ts";
import { detectVersions } from "./versions.ts";

const MODE_TEXTS: Readonly<Record<ZoneMode, string | null>> = {
  active: null,
  peer: null,
  drained: "drained: advertises no routes until it is undrained",
  unattached: "not attached to a transit switch",
};

/** Derives the health of each stage of a zone from the findings that count against the zone. */
export function deriveZoneStatus(
  deployment: DeploymentState,
  zone: ZoneState,
  findings: readonly DoctorFinding[],
  skipped: DoctorReport["skipped"],
): ZoneStatus {
  const gaps = skipped.filter((gap) => gap.zone === zone.name || (gap.zone === null && gap.failed));
  const mode = getZoneMode(deployment, zone);
  const normal = mode === "peer" ? "peer" : "healthy";
  const isProbed = deployment.dumps.liveness?.incremented === true;
  const isSilent = mode === "peer" && isProbed && zone.liveness.controller.state === "unknown";
  const doubts: Health[] = [];
  const steps = STATUS_STAGES.map((stage): StageResult => {
    const isInStage = (code: string | undefined) => code !== undefined && getCheck(code).stage === stage;
    const results: Health[] = [
      ...assessCauses(
        deployment,
        findings.filter(({ code }) => isInStage(code)),
      ),
      ...gaps.filter(({ checks }) => checks.some(isInStage)).map(({ reason }) => toUnknownHealth(reason)),
      ...(isSilent && stage === "controller" ? assessSilentPeer(zone) : []),
    ];
    if (zone.row === undefined && stage !== "databases")
      results.push(toUnknownHealth("the zone is not registered"));
    for (const result of results) if (result.code === undefined) doubts.push(result);
    return {
      stage,
      ...(findWorst(results) ?? { state: normal, text: describeStage(deployment, zone, stage) }),
    };
  });
  // The zone can be attached to transit switches outside of the selected routing domains.
  const modeText =
    mode === "unattached" && deployment.scope != null
      ? "no transit ports in the selected routing domains"
      : MODE_TEXTS[mode];
  const summary = steps.filter(({ stage }) => stage !== "databases" && stage !== "controller");
  // The findings come first, because `doctor` lists a cause before its effects.
  const health = findWorst([...assessCauses(deployment, findings), ...doubts]) ?? {
    state: normal,
    text: modeText ?? summary.map(({ text }) => text).join(", "),
  };
  const drainedGateways = isLoaded(zone) ? listGatewayDrains(deployment, zone) : null;
  const { activeController, controller, cronJob, northd, gateways } = zone.liveness;
  const liveness = { activeController, controller, ...(cronJob && { cronJob }), northd, gateways };
  return {
    zone: zone.name,
    ...health,
    ...(isSilent && { isSilent }),
    mode,
    drainedGateways,
    steps,
    versions: detectVersions(zone),
    liveness,
  };
}

/**
 * Returns the state `unknown` for a peer whose controller is able to respond, but has not responded. For
 * other controllers, a missing response is normal.
 */
function assessSilentPeer({ name, liveness: { controller } }: ZoneState): Health[] {
  if (controller.state !== "unknown" || controller.cause === undefined) return [];
  const text = `the controller ${controller.text}`;
  return [{ ...toUnknownHealth(`${text}; ${controller.hint}`), contact: buildPeerContact(name, { text }) }];
}

/** Marks a healthy zone whose paths are broken by `faults`, which count against other zones or the IC databases. */
export function markIfAffected(status: ZoneStatus, faults: readonly AttributedFinding[]): ZoneStatus {
  if (status.state !== "healthy" || faults.length === 0) return status;
  const owners = new Set(
    faults.flatMap(({ zone, suspectZones }) => suspectZones ?? zone ?? "the IC databases"),
  );
  const names = [...owners].sort(compareNatural).join(", ");
  const isWaiting = faults.every(({ finding }) => finding.paths?.isWaiting);
  const text = `paths are ${isWaiting ? "waiting for the next sync" : "broken by a fault"} in ${names}`;
  return { ...status, isAffected: true, text };
}
