/** An interconnection as a file. What others may use of it. */

export { planIcApply, planIcPrune } from "./apply-ic.ts";
export {
  findRemainingRouter,
  listDesiredAttachments,
  planChassisGroupPrune,
  planZoneApply,
} from "./apply-zone.ts";
export { exportManifest } from "./export.ts";
export type { Manifest, ZoneManifest } from "./manifest.ts";
