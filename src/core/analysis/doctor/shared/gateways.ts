import type { Fix } from "#core/analysis/fixes/fixes";
import { chassisSettingFix, listGatewayChassis } from "#core/analysis/fixes/fixes";
import type { FleetState, LoadedZone } from "#core/deployment/state/fleet-state";
import type { Diagnostic, RowRef, ZoneView } from "#core/model/index";
import { isLocalChassis, isTrue } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";

/** Replaces "another zone" in a diagnostic with the name of the zone that owns the gateway. */
export function insertZoneName(fact: string, { subject }: Diagnostic, { view }: LoadedZone): string {
  const owner = view.icSbIndexes.gatewayByName.get(subject.name)?.availability_zone;
  const zone = view.icSb.Availability_Zone.get(owner ?? "")?.name;
  return zone === undefined ? fact : fact.replace(" of another zone:", ` of zone ${zone}:`);
}

/**
 * Returns a zone's gateway chassis if IC-SB contains the zone but none of its gateways. Otherwise returns an
 * empty list.
 */
export function listUnregisteredGateways({ row, view }: LoadedZone): Chassis[] {
  const isKnown = row === undefined || view.icSbIndexes.gatewayByZone.has(row._uuid);
  return isKnown ? [] : listGatewayChassis({ view });
}

/** Changes the encap IP of a local or remote gateway. */
export function changeEncapIpFix(fleet: FleetState, zone: LoadedZone, { database, name }: RowRef): Fix {
  const { ic } = fleet;
  const options = { placeholders: ["ADDRESS"] };
  const setting = "ovn-encap-ip=ADDRESS";
  const gateway = ic.icSbIndexes.gatewayByName.get(name);
  if (database === "sb" || gateway === undefined)
    return chassisSettingFix(zone.name, getChassisHost(zone, name), setting, options);
  const owner = ic.icSb.Availability_Zone.get(gateway.availability_zone)?.name ?? zone.name;
  return chassisSettingFix(owner, gateway, setting, options);
}

/** Returns the name and hostname of a chassis. The hostname is empty if the zone's SB has no such chassis. */
export function getChassisHost({ view }: LoadedZone, name: string) {
  return view.sbIndexes.chassisByName.get(name) ?? { name, hostname: "" };
}

/**
 * Returns the name of the chassis that has claimed a router port in SB, or null if no chassis has. On a gateway
 * router (`options:chassis`), the chassis claims the port itself instead of a chassisredirect port.
 */
export function findActiveChassis({ sb, sbIndexes }: ZoneView, { name }: LogicalRouterPort): string | null {
  const binding = sbIndexes.portByName.get(`cr-${name}`) ?? sbIndexes.portByName.get(name);
  return sb.Chassis.get(binding?.chassis ?? "")?.name ?? null;
}

/** Returns why a chassis is not an interconnection gateway in the zone's SB, or null if it is one. */
export function describeUnusableChassis(view: ZoneView, name: string): string | null {
  const chassis = view.sbIndexes.chassisByName.get(name);
  if (chassis === undefined) return "does not exist in the zone's SB";
  if (!isLocalChassis(view, name)) return "belongs to another zone";
  return isTrue(chassis.other_config.get("is-interconn")) ? null : "is not an interconnection gateway";
}
