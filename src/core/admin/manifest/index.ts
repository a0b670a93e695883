/** Applies and exports the declarative interconnection manifest. */

export { planIcApply, planIcPrune } from "./apply-ic.ts";
export {
  listDesiredAttachments,
  planChassisGroupPrune,
  planZoneApply,
} from "./apply-zone.ts";
export { exportManifest } from "./export.ts";
export type { Manifest, ZoneManifest } from "./manifest.ts";
