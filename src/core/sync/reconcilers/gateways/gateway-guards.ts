/** Validation of gateway tunnel addresses, and the gateway quota. */
import { isRemoteChassis } from "#core/model/gateways/chassis";
import type { Diagnostic, RowChange, RowRef, ZoneView } from "#core/model/index";
import {
  addressKey,
  chassisRef,
  getZoneFilter,
  icGatewayRef,
  isColumnChanged,
  isStrict,
  joinKey,
  oldAndNewRows,
  zoneOptionRef,
} from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { Address } from "#core/net/prefix";
import { isLoopback, isUnicast, parseAddress, unmapIpv4 } from "#core/net/prefix";
import { prefixListMatches } from "#core/net/prefix-list";
import type { Gateway, Encap as IcEncap } from "#core/schema/ic-sb";
import { ENCAP_FILTER_OPTION, MAX_GATEWAYS_OPTION } from "#core/schema/keys/index";
import type { Chassis } from "#core/schema/sb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Plan } from "#core/sync/plan/index";
import { Quota } from "../shared/quota.ts";
import type { Rejection } from "../shared/rejection.ts";
import { warnInvalidFilterEntries } from "../shared/rejection.ts";
import { describeReservation, listAddressReservations } from "./chassis-reservations.ts";
import { findLocalChassisByAddress, getGatewayIndexes } from "./tables.ts";

export const GATEWAY_QUOTA = new Quota<Gateway>({
  resource: "gateways",
  option: MAX_GATEWAYS_OPTION,
  countRows: (view, zone) => view.icSbIndexes.gatewayByZone.count(zone),
  listRows: (view, zone) => view.icSbIndexes.gatewayByZone.find(zone),
  identityColumns: ["name"],
  isImported: (view, { name }) => {
    const chassis = view.sbIndexes.chassisByName.get(name);
    return chassis !== undefined && isRemoteChassis(chassis);
  },
});

/**
 * Checks a remote gateway's encap and reports any problem with the encap's IP address. Returns null if the
 * encap is allowed. When strict mode is off, an invalid or duplicate address causes only a warning. However,
 * an encap is never allowed if SB would reject it.
 */
export function checkTunnelAddress(
  view: ZoneView,
  plan: Plan,
  encap: TunnelEndpoint,
  subject: RowRef,
): Rejection | null {
  const describe = ({ reason, text, decidedBy }: EncapProblem, outcome: string): Diagnostic => ({
    reason,
    text: `Gateway ${subject.name} of another zone: tunnel address ${encap.ip} (${encap.type}) ${text}${outcome}`,
    subject,
    ...(decidedBy === undefined ? {} : { decidedBy }),
  });
  const problem = findEncapProblem(view, encap);
  const isRejected = problem !== null && (isStrict(view) || collidesWithLocalEncap(view, encap));
  const rejection = isRejected ? problem : findFilterProblem(view, plan, encap);
  if (rejection === null) {
    if (problem !== null) plan.warn(describe(problem, ""));
    return null;
  }
  const diagnostic = describe(rejection, "; ignoring it");
  plan.reject(diagnostic);
  return diagnostic;
}

/** A problem with an encap IP. `text` completes the sentence "tunnel address IP (TYPE) ...". */
type EncapProblem = Pick<Diagnostic, "reason" | "text" | "decidedBy">;

function findEncapProblem(view: ZoneView, encap: TunnelEndpoint): EncapProblem | null {
  const address = parseAddress(encap.ip);
  // Loopback addresses are allowed unless strict mode is on, because test setups on a single host use them
  // for tunnels.
  if (address === null || !(isUnicast(address) || (isLoopback(address) && !isStrict(view))))
    return { reason: "encap-ip-invalid", text: "is not a valid unicast address" };
  const owner = findLocalChassisByAddress(view, encap.ip);
  if (owner !== undefined)
    return {
      reason: "encap-ip-taken",
      text: `is already used by local chassis ${owner.name}`,
      decidedBy: chassisRef(owner),
    };
  const [reservedFor] = listAddressReservations(view, encap.ip);
  if (reservedFor !== undefined) return describeReservation(view, reservedFor);
  const other = findCanonicalDuplicate(view, encap);
  if (other === undefined) return null;
  return {
    reason: "encap-ip-taken",
    text: `is already used by gateway ${other.gateway_name} (in a different notation)`,
    decidedBy: { database: "icSb", table: "Encap", uuid: other._uuid, name: other.ip },
  };
}

/**
 * Checks whether a local chassis has an encap with the same type and IP address. A second such encap would
 * violate the unique index of the SB Encap table.
 */
function collidesWithLocalEncap(view: ZoneView, { type, ip }: TunnelEndpoint): boolean {
  return getGatewayIndexes(view)
    .sbEncapByAddress.find(addressKey(ip))
    .filter((encap) => encap.type === type && encap.ip === ip)
    .some((encap) =>
      getGatewayIndexes(view)
        .sbChassisByEncap.find(encap._uuid)
        .some((chassis) => !isRemoteChassis(chassis)),
    );
}

function findFilterProblem(view: ZoneView, plan: Plan, { ip }: TunnelEndpoint): EncapProblem | null {
  if (passesEncapFilter(view, plan, parseAddress(ip))) return null;
  return {
    reason: "encap-filter",
    text: `is not in NB_Global.options:${ENCAP_FILTER_OPTION.name}`,
    decidedBy: zoneOptionRef(view, ENCAP_FILTER_OPTION),
  };
}

/**
 * If `ip` is not in canonical form, finds the encap that has the same address in canonical form. The server's
 * unique index compares strings, so it does not detect this duplicate.
 */
function findCanonicalDuplicate(view: ZoneView, { type, ip }: TunnelEndpoint): IcEncap | undefined {
  const key = addressKey(ip);
  return key === ip ? undefined : findExactEncaps(view, { type, ip: key })[0];
}

type TunnelEndpoint = Pick<IcEncap, "type" | "ip">;

/** Returns the IC-SB encaps with exactly this type and IP string. */
export function findExactEncaps(view: ZoneView, { type, ip }: TunnelEndpoint): IcEncap[] {
  return [...getGatewayIndexes(view).icSbEncapByAddress.find(addressKey(ip))].filter(
    (encap) => encap.type === type && encap.ip === ip,
  );
}

function passesEncapFilter(view: ZoneView, plan: Plan, address: Address | null): boolean {
  const filter = getZoneFilter(view, ENCAP_FILTER_OPTION);
  warnInvalidFilterEntries(plan, filter);
  if (!filter.list.exists) return true;
  if (address === null) return false;
  const plain = unmapIpv4(address);
  return prefixListMatches(filter.list, { ...plain, length: plain.family === 4 ? 32 : 128 });
}

/** Returns the names of the IC-SB gateways that have one of the tunnel addresses. */
export function findGatewaysByTunnelAddress(
  view: ZoneView,
  encaps: readonly Pick<IcEncap, "ip">[],
): string[] {
  return encaps.flatMap(({ ip }) =>
    getGatewayIndexes(view)
      .icSbEncapByAddress.find(addressKey(ip))
      .flatMap((encap) => view.icSbIndexes.gatewayByEncap.find(encap._uuid).map(({ name }) => name)),
  );
}

/** Returns the names of the gateways that share a tunnel address with a changed chassis. */
export function findGatewaysAffectedByChassis(view: ZoneView, change: RowChange<Chassis>): string[] {
  if (!isColumnChanged(change, "encaps") && !isColumnChanged(change, "other_config")) return [];
  const uuids = oldAndNewRows(change).flatMap((row) => [...row.encaps]);
  return findGatewaysByTunnelAddress(view, view.sb.Encap.follow(uuids));
}

/**
 * Checks whether a chassis can register a tunnel endpoint, and reports any conflict. Endpoints must be unique
 * in IC-SB, so a single duplicate would make the server reject the whole gateway.
 */
export function isTunnelEndpointFree(
  view: ZoneView,
  plan: Plan,
  { type, ip }: TunnelEndpoint,
  chassis: Chassis,
): boolean {
  const holder = findExactEncaps(view, { type, ip })
    .flatMap((encap) => view.icSbIndexes.gatewayByEncap.find(encap._uuid))
    .find((gateway) => !view.isOwnRow(gateway));
  if (holder === undefined) return true;
  plan.reject({
    reason: "encap-ip-taken",
    text: `Chassis ${chassis.name}: cannot register tunnel address ${ip} (${type}): already used by remote gateway ${holder.name}`,
    subject: icGatewayRef(holder),
    decidedBy: chassisRef(chassis),
  });
  return false;
}

/**
 * Finds this zone's Encap row for a tunnel endpoint if the row has outlived its gateway. The row must be reused,
 * because endpoints are unique.
 */
export function findSurvivingEncap(view: ControllerView, { type, ip }: TunnelEndpoint): IcEncap | undefined {
  if (!view.hasRbac) return undefined;
  const encap = getGatewayIndexes(view).unfilteredEncapByEndpoint.get(joinKey(type, ip));
  if (encap === undefined || encap[OWNER_COLUMN] !== view.rowOwner) return undefined;
  return view.icSb.Encap.get(encap._uuid) === undefined ? encap : undefined;
}

/** Returns the names of the chassis that have one of the tunnel addresses. */
export function findChassisByTunnelAddress(view: ZoneView, encaps: readonly Pick<IcEncap, "ip">[]): string[] {
  return encaps.flatMap(({ ip }) =>
    getGatewayIndexes(view)
      .sbEncapByAddress.find(addressKey(ip))
      .flatMap((encap) =>
        getGatewayIndexes(view)
          .sbChassisByEncap.find(encap._uuid)
          .map(({ name }) => name),
      ),
  );
}

/** Returns the names of the chassis that share a tunnel address with a changed gateway. */
export function findChassisAffectedByGateway(view: ZoneView, change: RowChange<Gateway>): string[] {
  if (!isColumnChanged(change, "encaps") && !isColumnChanged(change, "availability_zone")) return [];
  const uuids = oldAndNewRows(change).flatMap((row) => [...row.encaps]);
  return findChassisByTunnelAddress(view, view.unfilteredIcSb.Encap.follow(uuids));
}
