import type { ZoneView } from "#core/model/index";

/**
 * Returns the number of datapath tunnel keys available to ovn-northd, or null if ovn-northd has not set
 * `max_tunid`.
 */
export function getMaxDatapathKeys({ options }: ZoneView): number | null {
  const keys = Number(options.get("max_tunid"));
  return Number.isInteger(keys) && keys > 0 ? keys : null;
}

/** Returns the tunnel keys that ovn-northd has assigned in a zone, by the UUID of the NB switch or router. */
export function getSbDatapathKeys({ sb }: ZoneView): ReadonlyMap<string, number> {
  const keys = new Map<string, number>();
  for (const { nb_uuid, external_ids: ids, tunnel_key: key } of sb.Datapath_Binding)
    keys.set(nb_uuid ?? ids.get("logical-switch") ?? ids.get("logical-router") ?? "", Number(key));
  return keys;
}
