/** Decides whether a transit switch gets the key that limits ovn-northd's datapath tunnel keys. */

import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { detectSchemaRelease, versionHasBehavior } from "#core/model/releases/releases";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY, VXLAN_MODE_KEY } from "#core/schema/keys/index";

/** The number of tunnel keys for a zone's own switches and routers in VXLAN mode. */
export const MAX_VXLAN_DATAPATH_KEYS = 1023;

/** The share of the tunnel keys at which a zone is near their limit. */
export const HIGH_KEY_USAGE = 0.75;

/** Checks whether a zone's switches and routers would use most of the tunnel keys of VXLAN mode. */
export function isNearVxlanKeyLimit(view: ZoneView): boolean {
  return countLocalDatapaths(view) >= MAX_VXLAN_DATAPATH_KEYS * HIGH_KEY_USAGE;
}

/** Counts the switches and routers that need a local tunnel key. Watches call it, so it must not scan the tables. */
export function countLocalDatapaths({ nb, sources }: ZoneView): number {
  const switches = nb.Logical_Switch.indexBy("switch needs local key", (ls) => !TRANSIT_SWITCH_KEY.has(ls));
  // ovn-northd creates no datapath for a disabled router.
  const routers = nb.Logical_Router.indexBy(
    "router needs local key",
    (router) => router.enabled !== false && !TRANSIT_ROUTER_OPTION.has(router),
  );
  return switches.count(true) + routers.count(true) + (sources.omittedDatapaths ?? 0);
}

/**
 * Returns the names of the transit switches from which `VXLAN_MODE_KEY` must be removed. Even the value
 * `false` limits ovn-northd to `MAX_VXLAN_DATAPATH_KEYS` datapaths. The result is empty unless a switch has
 * that value and the zone is near the limit.
 */
export const listLimitingSwitches = memoizePerPass((view: ZoneView): ReadonlySet<string> => {
  const index = view.nb.Logical_Switch.indexBy("VXLAN mode off", (ls) =>
    TRANSIT_SWITCH_KEY.has(ls) && VXLAN_MODE_KEY.has(ls) && !VXLAN_MODE_KEY.get(ls) ? "off" : undefined,
  );
  return index.has("off") && isNearVxlanKeyLimit(view) ? groupTransitSwitches(view).marked : new Set();
});

/**
 * Returns the value of `VXLAN_MODE_KEY` for a transit switch, or null if the key must be absent. Call it for
 * a switch that is new, changes its mode, or is in `listLimitingSwitches`.
 *
 * Since 25.03, OVN's controller always writes the key. However, even `false` limits the number of datapaths,
 * so this controller omits that value in these cases:
 * - The NB schema is older than 25.03.
 * - The zone is near the limit.
 * - An administrator has lifted the limit by removing the key from all other transit switches.
 */
export function selectVxlanModeValue(view: ZoneView, transitSwitch: string): "true" | "false" | null {
  if (view.vxlanMode) return "true";
  // An older ovn-northd ignores the key, so the zone could outgrow the limit unnoticed until its upgrade.
  const release = detectSchemaRelease(view, "nb");
  if (release === undefined || !versionHasBehavior(`${release}.0`, "vxlan-key-limits-datapaths")) return null;
  const { marked, unmarked } = groupTransitSwitches(view);
  const hasOther = (names: ReadonlySet<string>) => names.size > (names.has(transitSwitch) ? 1 : 0);
  return isNearVxlanKeyLimit(view) || (hasOther(unmarked) && !hasOther(marked)) ? null : "false";
}

/** Groups the names of the transit switches by whether they have `VXLAN_MODE_KEY`. */
const groupTransitSwitches = memoizePerPass((view: ZoneView) => {
  const [marked, unmarked] = [new Set<string>(), new Set<string>()];
  for (const ls of view.nb.Logical_Switch) {
    const name = TRANSIT_SWITCH_KEY.get(ls);
    if (name !== undefined) (VXLAN_MODE_KEY.has(ls) ? marked : unmarked).add(name);
  }
  return { marked, unmarked };
});
