/** Attributes a missing tunnel to one of its ends, so that both directions and all peers have the same fault. */

import type { Fault, FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, createLagId, createMissingGatewayId } from "#core/model/diagnostics/faults";
import { isIcGateway } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { isLocalChassis, memoizePerPass } from "#core/model/index";
import { parseAddress } from "#core/net/prefix";
import type { PortBinding } from "#core/schema/ic-sb";
import type { Chassis } from "#core/schema/sb";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState, ZoneState } from "../state/deployment-state.ts";
import { findView, isLoaded } from "../state/deployment-state.ts";
import type { TunnelProblem } from "./tunnels.ts";
import { describeTunnelProblem, getTunnelPort, resolveTunnelBetween } from "./tunnels.ts";

/** One end of a tunnel, with its row in the sender's SB. */
interface ChassisEnd {
  readonly zone: ZoneState;
  readonly chassis: Chassis;
}

/** Returns the fault that keeps `from` from sending to `to`. `view` is the zone of `from`. */
export function toTunnelFault(
  view: ZoneView,
  from: ChassisEnd,
  to: ChassisEnd,
  problem: TunnelProblem,
): Fault {
  const { zone, chassis } = selectFaultyEnd(view, from, to, problem);
  const { _uuid: uuid, name } = findView(zone)?.sbIndexes.chassisByName.get(chassis.name) ?? chassis;
  const causedBy =
    from.zone.name === to.zone.name ? [] : listCauses(problem, [from.zone.name, to.zone.name].sort());
  return {
    cause: problem.reason === "key-too-large" ? "vxlan-key-range" : "no-tunnel",
    zone: zone.name,
    row: { database: "sb", table: "Chassis", uuid, name },
    text: describeTunnelProblem(problem),
    ...(causedBy.length > 0 && { causedBy }),
  };
}

/** Finds a fault of a registered port's gateway that separates it from another zone's gateway on the transit switch. */
export function findPortTunnelFault(
  deployment: DeploymentState,
  zone: ZoneState,
  binding: PortBinding,
): Fault | null {
  if (!isLoaded(zone)) return null;
  const { view } = zone;
  const chassis = view.sbIndexes.chassisByName.get(binding.gateway);
  if (chassis === undefined) return null;
  const ports = view.icSbIndexes.portBySwitch.find(binding.transit_switch);
  for (const [to, owner] of new Map(ports.map((port) => [port.gateway, port.availability_zone]))) {
    const [receiver, peer] = [findZoneByUuid(deployment, owner), view.sbIndexes.chassisByName.get(to)];
    if (receiver === undefined || receiver === zone || peer === undefined) continue;
    const result = resolveTunnelBetween(view, receiver, { zone: zone.name, from: chassis.name, to });
    if (result.state === "usable" || result.problem.reason === "ipsec-mismatch") continue;
    const fault = toTunnelFault(view, { zone, chassis }, { zone: receiver, chassis: peer }, result.problem);
    if (fault.zone === zone.name) return fault;
  }
  return null;
}

function listCauses(problem: TunnelProblem, zones: readonly string[]): FaultId[] {
  const lags = zones.map((zone) => createLagId(zone));
  switch (problem.reason) {
    case "chassis-missing":
      return [createMissingGatewayId(problem.missing), ...lags];
    case "address-unusable":
      return [createMissingGatewayId(problem.chassis), ...lags];
    case "ends-differ":
      return lags;
    case "no-common-type":
      return [createFaultId("no-tunnel", null, zones.join(" "))];
    case "key-too-large":
      return [createFaultId("vxlan-key-range", null, String(problem.datapathKey))];
    default:
      return [];
  }
}

/**
 * Selects the end of a tunnel to which a fault is attributed. Some problems identify the chassis themselves.
 * If the two ends merely have different settings, the first rule that distinguishes them applies:
 * 1. The end whose settings fewer gateways share.
 * 2. The end whose settings are not the defaults.
 * 3. The end whose chassis name sorts first.
 */
function selectFaultyEnd(
  view: ZoneView,
  from: ChassisEnd,
  to: ChassisEnd,
  problem: TunnelProblem,
): ChassisEnd {
  const { reason } = problem;
  // Without a registration in IC-SB, no controller publishes a chassis, so the zone that lacks it has the fault.
  if (reason === "chassis-missing" && view.zone === null) return problem.zone === from.zone.name ? from : to;
  const named = reason === "chassis-missing" ? problem.missing : problem.chassis;
  // Controllers do not copy `transport_zones` to other availability zones. Across zones, a mismatch is
  // therefore visible only at the chassis that sets the column, and the fault belongs to that chassis.
  const isOneSided = reason === "no-common-transport-zone" && from.zone.name !== to.zone.name;
  const isNamed = ["not-gateway", "chassis-missing", "ipsec-mismatch", "address-unusable"].includes(reason);
  if (isOneSided || isNamed) return named === from.chassis.name ? from : to;
  const fromSettings = getTunnelSettings(view, from.chassis);
  const toSettings = getTunnelSettings(view, to.chassis);
  const gateways = groupGatewaysBySettings(view);
  const fromCount = gateways.get(fromSettings)?.length ?? 0;
  const toCount = gateways.get(toSettings)?.length ?? 0;
  if (fromCount !== toCount) return fromCount < toCount ? from : to;
  const isFromDefault = fromSettings === DEFAULT_SETTINGS;
  const isToDefault = toSettings === DEFAULT_SETTINGS;
  if (isFromDefault !== isToDefault) return isToDefault ? from : to;
  return compareNatural(from.chassis.name, to.chassis.name) < 0 ? from : to;
}

const DEFAULT_SETTINGS = "geneve 4 6081";

function getTunnelSettings({ sb }: ZoneView, { encaps, transport_zones: transportZones }: Chassis): string {
  const settings = sb.Encap.follow(encaps).map(
    ({ type, ip, options }) => `${type} ${parseAddress(ip)?.family} ${getTunnelPort(type, options)}`,
  );
  return [...new Set(settings), ...transportZones].sort().join();
}

const groupGatewaysBySettings = memoizePerPass((view: ZoneView) =>
  groupByKeys([...view.sb.Chassis], (chassis) =>
    isIcGateway(chassis) || !isLocalChassis(view, chassis.name) ? [getTunnelSettings(view, chassis)] : [],
  ),
);
