// The database rows that cloud platforms write. These rows are used in tests and example sandboxes.

import { INCUS_LAYOUT } from "./incus.ts";
import { KUBE_OVN_LAYOUT } from "./kube-ovn.ts";
import { NEUTRON_LAYOUT } from "./neutron.ts";

export type { PlatformLayout, ZoneLayout, ZoneVariation } from "./layout.ts";
export { MAX_LAYOUT_ZONES } from "./layout.ts";

/** The layouts, keyed by platform name. */
export const PLATFORM_LAYOUTS = { "kube-ovn": KUBE_OVN_LAYOUT, incus: INCUS_LAYOUT, neutron: NEUTRON_LAYOUT };

export type PlatformName = keyof typeof PLATFORM_LAYOUTS;
