import { chassisSettingFix, getChassisHost } from "#analysis/fixes/fixes";
import { listGatewayChassis } from "#core/model/gateways/chassis";
import type { Diagnostic, RowRef } from "#core/model/index";
import type { Chassis } from "#core/schema/sb";
import type { Fix } from "#core/util/problem";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/** Replaces "another zone" in a diagnostic with the name of the zone that owns the gateway. */
export function insertZoneName(fact: string, { subject }: Diagnostic, { view }: LoadedZone): string {
  const owner = view.icSbIndexes.gatewayByName.get(subject.name)?.availability_zone;
  const zone = view.icSb.Availability_Zone.get(owner)?.name;
  return zone === undefined ? fact : fact.replace(" of another zone:", ` of zone ${zone}:`);
}

/**
 * Returns a zone's gateway chassis if IC-SB contains the zone but none of its gateways. Otherwise returns an
 * empty list.
 */
export function listUnregisteredGateways({ row, view }: LoadedZone): Chassis[] {
  const isKnown = row === undefined || view.icSbIndexes.gatewayByZone.has(row._uuid);
  return isKnown ? [] : listGatewayChassis(view);
}

/** Changes the encap IP of a local or remote gateway. */
export function changeEncapIpFix(
  deployment: DeploymentState,
  zone: LoadedZone,
  { database, name }: RowRef,
): Fix {
  const { ic } = deployment;
  const options = { placeholders: ["ADDRESS"] };
  const setting = "ovn-encap-ip=ADDRESS";
  const gateway = ic.icSbIndexes.gatewayByName.get(name);
  if (database === "sb" || gateway === undefined)
    return chassisSettingFix(zone.name, getChassisHost(zone, name), setting, options);
  const owner = ic.icSb.Availability_Zone.follow(gateway.availability_zone)?.name ?? zone.name;
  return chassisSettingFix(owner, gateway, setting, options);
}
