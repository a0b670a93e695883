import { findUnneededVxlanKeys } from "#analysis/compatibility/compatibility-table";
import { recomputeNorthdFix } from "#analysis/fixes/fixes";
import type { ZoneView } from "#core/model/index";
import { usesVxlan } from "#core/model/tables/southbound-enumerations";
import type { Fix } from "#core/util/problem";
import { countUsedKeys, getMaxDatapathKeys } from "./tunnel-keys.ts";

const VXLAN_DATAPATH_KEY_LIMIT = 4096;

/** Returns the commands that lift a zone's limit on datapath tunnel keys, or none unless `ic-vxlan_mode` needlessly causes it. */
export function suggestKeyLimitFixes(zone: string, view: ZoneView): Fix[] {
  const { fix } = findUnneededVxlanKeys(zone, view);
  const keys = getMaxDatapathKeys(view);
  if (fix.length === 0 || keys === null || keys >= VXLAN_DATAPATH_KEY_LIMIT) return [];
  // A lower limit on tunnel keys is expected if the zone uses VXLAN between its own chassis.
  if ([...view.sb.Encap].some(usesVxlan)) return [];
  return countUsedKeys(view, keys) < keys ? fix : [...fix, recomputeNorthdFix(zone)];
}
