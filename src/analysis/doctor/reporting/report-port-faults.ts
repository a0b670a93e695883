/** Reports the faults that `src/deployment` detects, each under the check that the fault catalog names. */

import { getFaultCode, suggestFaultFixes } from "#analysis/faults/catalog";
import { getFaultSubject } from "#analysis/faults/fault-subject";
import type { Finding } from "#analysis/fixes/finding";
import type { Fault } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort, memoizePerPass, toRowRef } from "#core/model/index";
import type { PortFault } from "#core/model/routing/router-link-faults";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { listOutdatedCopies, listUnpublishedChanges } from "#deployment/gateways/port-copies";
import { findGatewayCause } from "#deployment/gateways/port-outages";
import { listPortFaults } from "#deployment/ports/port-faults";
import { findZoneByUuid } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { ZoneCheck } from "../model/check.ts";

/**
 * Builds the `findIn` of a check for the faults of transit ports, which are reported even if no path uses the port.
 * `assessPaths` adds the faults of the same kinds that only a path reveals.
 *
 * @param refine returns the members of a finding that differ from those of its fault
 */
export function reportPortFaults(
  refine?: (fault: PortFault, zone: LoadedZone) => Partial<Finding>,
): ZoneCheck["findIn"] {
  return (zone, _planned, deployment, { code }) =>
    listZoneFaults(zone.view, zone, deployment)
      .filter(({ cause }) => getFaultCode(cause) === code)
      .map((fault) => ({ ...toFinding(deployment, fault), ...refine?.(fault, zone) }));
}

export function toFinding(deployment: DeploymentState, fault: Fault): Finding {
  const { zone, text, row } = fault;
  const id = getFaultId(fault);
  const rows = row === undefined ? [] : [toRowRef(row)];
  const subject = getFaultSubject(deployment, fault);
  const cause = findGatewayCause(deployment, fault);
  const fix = suggestFaultFixes(deployment, fault);
  const key = [row ?? text, fault.cause];
  return { zone, subject, text, rows, key, faults: [id], ...(cause && { causedBy: [cause] }), fix };
}

/** Omits the effects of other faults, because their own checks report those. */
const listZoneFaults = memoizePerPass((view: ZoneView, zone: LoadedZone, deployment: DeploymentState) => {
  if (view.zone === null && deployment.isAvailable("icSb")) return [];
  const { switchPortByType } = view.nbIndexes;
  const { portByZone, portBySwitch } = view.icSbIndexes;
  const isOnTransitSwitch = (port: LogicalSwitchPort) =>
    deployment.isAvailable("icNb")
      ? findTransitSwitchOfPort(view, port) !== undefined
      : TRANSIT_SWITCH_KEY.has(view.nbIndexes.switchByPort.get(port._uuid));
  const local = [...switchPortByType.find("router"), ...switchPortByType.find("switch")]
    .filter(isOnTransitSwitch)
    .flatMap((port) => listPortFaults(deployment, zone, port));
  const outdated = [...new Set(portByZone.find(view.zone).map((port) => port.transit_switch))]
    .map((transit) => portBySwitch.find(transit))
    .flatMap((ports) => (ports.every((port) => port.availability_zone === view.zone) ? [] : ports))
    .flatMap(({ logical_port: name, availability_zone: owner }) =>
      owner === view.zone
        ? listUnpublishedChanges(zone, name)
        : listOutdatedCopies(zone, findZoneByUuid(deployment, owner), name),
    );
  return [...local, ...outdated].filter((fault) => fault.zone === zone.name && fault.causedBy === undefined);
});
