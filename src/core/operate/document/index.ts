/** An interconnection as a file. What others may use of it. */
export type { Manifest, ZoneManifest } from "./document.ts";
export { exportManifest } from "./export.ts";
export { planIcApply, planIcPrune } from "./global.ts";
export { findRemainingRouter, listDesiredAttachments, planChassisGroupPrune, planZoneApply } from "./zone.ts";
