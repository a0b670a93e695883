/** Finds the transit switch that a router has left. The router's current links lead only to its other switches. */

import { isFaultOfKind } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { listAttachedTransitSwitches } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import {
  findFormerSwitch,
  isDisconnectedGatewayPort,
  listBindingsInSubnet,
  listDisconnectedGatewayPorts,
} from "#deployment/domains/former-switches";
import { listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember } from "#deployment/domains/routing-domains";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { DoctorFinding } from "../doctor/index.ts";

/** A router port that is disconnected or withdrawn from a transit switch. */
export interface LostPort {
  readonly router: RouterMember;
  /** The switch that the port has left. It is undefined if that switch is deleted or unknown. */
  readonly transit: string | undefined;
  /** The existing switches that the port may have left, if `transit` is unknown. */
  readonly candidates: readonly string[];
  /** Whether the router is still attached to a transit switch or transit router. */
  readonly hasOtherTransits: boolean;
}

/** Checks whether a finding reports a port that the controller has withdrawn. */
export function isWithdrawal({ faults = [] }: DoctorFinding): boolean {
  return faults.some((id) => isFaultOfKind(id, "port-withdrawn"));
}

/** Returns the lost port that a finding reports, or that has lost the finding's paths. Otherwise, returns undefined. */
export function findLostPort(deployment: DeploymentState, finding: DoctorFinding): LostPort | undefined {
  const { faults = [], grade, rows } = finding;
  const isOfPort = faults.some((id) => isFaultOfKind(id, "no-switch-port")) || isWithdrawal(finding);
  if (!isOfPort && grade === undefined) return undefined;
  // The paths of a deleted switch are reported without a zone.
  const zones = [...deployment.loadedZones.values()].filter(({ name }) => name === (finding.zone ?? name));
  const uuid = rows[0]?.uuid;
  for (const zone of zones) {
    const { view } = zone;
    const switchPort = view.nb.Logical_Switch_Port.get(uuid);
    const withdrawn = switchPort && WITHDRAWN_KEY.has(switchPort) && findPeerRouterPort(view, switchPort);
    // The switch that now has the name may belong to another tenant.
    if (withdrawn) return describeLostPort(deployment, zone, withdrawn, []);
    const port = view.nb.Logical_Router_Port.get(uuid);
    if (port !== undefined && isDisconnectedGatewayPort(view, port))
      return describeLostPort(deployment, zone, port, listCandidates(view, port));
  }
  return undefined;
}

/** Checks whether the rows show that a lost port concerns no existing switch except its `transit`. */
export function isLocated(port: LostPort | undefined): boolean {
  return (
    port !== undefined &&
    (port.hasOtherTransits || port.transit !== undefined || port.candidates.length === 0)
  );
}

/** Lists the disconnected gateway ports of all zones that were read. */
export function listDisconnectedPorts(deployment: DeploymentState): LostPort[] {
  return [...deployment.loadedZones.values()].flatMap((zone) =>
    listDisconnectedGatewayPorts(zone.view).flatMap(
      (port) => describeLostPort(deployment, zone, port, listCandidates(zone.view, port)) ?? [],
    ),
  );
}

function describeLostPort(
  deployment: DeploymentState,
  { name: zone, view }: LoadedZone,
  port: LogicalRouterPort,
  candidates: readonly string[],
): LostPort | undefined {
  const uuid = view.nbIndexes.routerByPort.get(port._uuid)?._uuid;
  if (uuid === undefined) return undefined;
  const router = { kind: "router", zone, uuid } as const;
  const hasOtherTransits = listNearestTransits(deployment, router).length > 0;
  // Tenants can share subnets. Only the router's other switches make it necessary to choose by subnet.
  const bySubnet = hasOtherTransits && candidates.length === 1 ? candidates[0] : undefined;
  const transit = candidates.length === 0 ? undefined : (findFormerSwitch(view, port) ?? bySubnet);
  return { router, transit, candidates, hasOtherTransits };
}

/** Lists the former switch of a port, or else the switches that use its subnet, preferably not the router's own. */
function listCandidates(view: ZoneView, port: LogicalRouterPort): string[] {
  const former = findFormerSwitch(view, port);
  if (former !== undefined) return [former];
  const attached = listAttachedTransitSwitches(
    view,
    view.nbIndexes.routerByPort.get(port._uuid)?._uuid ?? "",
  );
  const all = [...new Set(listBindingsInSubnet(view, port).map((binding) => binding.transit_switch))];
  const others = all.filter((name) => !attached.includes(name));
  return others.length > 0 ? others : all;
}
