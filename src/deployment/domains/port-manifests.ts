/** Finds the manifest that owns a transit port, also if the port has lost one of its two rows. */
import type { ZoneView } from "#core/model/index";
import { isOwnershipKey, parseOwnershipRecord } from "#core/model/tables/ownership-keys";
import { CREATOR_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";

/** Lists the manifests that own a setting of a router port. A manifest occurs once for each setting. */
export function listSettingOwners(port: Pick<LogicalRouterPort, "external_ids">): string[] {
  return [...port.external_ids].flatMap(([key, record]) =>
    isOwnershipKey(key) ? parseOwnershipRecord(record).owner : [],
  );
}

/** Returns the manifest that has created or adopted the switch port, or else the only one that owns a setting. */
export function selectPortManifest(
  switchPorts: readonly Pick<LogicalSwitchPort, "external_ids">[],
  routerPort: Pick<LogicalRouterPort, "external_ids">,
): string | undefined {
  const creators = switchPorts.flatMap((row) => CREATOR_KEY.get(row) ?? []);
  const [only, other] = new Set(creators.length > 0 ? creators : listSettingOwners(routerPort));
  return other === undefined ? only : undefined;
}

/** Like `selectPortManifest`, for the switch ports that name a router port. */
export function findPortManifest({ nbIndexes }: ZoneView, port: LogicalRouterPort): string | undefined {
  return selectPortManifest(nbIndexes.switchPortByRouterPort.find(port.name), port);
}
