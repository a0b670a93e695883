/** Applies and exports the declarative interconnection manifest. */

export { planIcApply, planIcPrune } from "./apply-ic.ts";
export { applyManifest } from "./apply-manifest.ts";
export { listDesiredAttachments, planZoneApply } from "./apply-zone.ts";
export { exportManifest } from "./export.ts";
export type { KeyValues, Manifest, ZoneManifest } from "./manifest.ts";
