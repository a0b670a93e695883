import type { ZoneView } from "#core/model/index";
import { getDatapathNbUuid } from "#core/model/index";
import type { DatapathBinding } from "#core/schema/ic-sb";
import { MAX_TUNNEL_KEY_OPTION } from "#core/schema/keys/index";

/**
 * Returns the number of datapath tunnel keys available to ovn-northd, or null if ovn-northd has not set
 * `max_tunid`.
 */
export function getMaxDatapathKeys(view: ZoneView): number | null {
  const keys = Number(MAX_TUNNEL_KEY_OPTION.get(view));
  return Number.isInteger(keys) && keys > 0 ? keys : null;
}

/**
 * Counts the datapath tunnel keys in use. Each switch or router that was not read is assumed to use a key, up
 * to the number of available `keys`.
 */
export function countUsedKeys({ sb, sources }: ZoneView, keys: number): number {
  const { size } = sb.Datapath_Binding;
  return Math.max(size, Math.min(keys, size + (sources.omittedDatapaths ?? 0)));
}

/** Returns the tunnel keys that ovn-northd has assigned in a zone, by the UUID of the NB switch or router. */
export function getSbDatapathKeys({ sb }: ZoneView): ReadonlyMap<string, number> {
  const keys = new Map<string, number>();
  for (const datapath of sb.Datapath_Binding)
    keys.set(getDatapathNbUuid(datapath) ?? "", Number(datapath.tunnel_key));
  return keys;
}

/** Returns the name of the transit switch or router that a datapath in IC-SB belongs to. */
export function getOwnerName(
  { icNb }: ZoneView,
  { transit_switch: name, nb_ic_uuid: uuid }: DatapathBinding,
): string {
  return icNb.Transit_Router.get(uuid)?.name ?? name;
}
