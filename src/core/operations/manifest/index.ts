/** Applies and exports the declarative interconnection manifest. */

export { listObsoleteIcObjects, planIcApply, planIcPrune } from "./apply-ic.ts";
export { applyManifest } from "./apply-manifest.ts";
export type { ZoneRequest } from "./apply-zone.ts";
export {
  listDesiredAttachments,
  listObsoleteZoneObjects,
  planChassisGroupPrune,
  planZoneApply,
} from "./apply-zone.ts";
export { exportManifest } from "./export.ts";
export type { KeyValues, Manifest, ZoneManifest } from "./manifest.ts";
export { getManifestName } from "./manifest.ts";
export { ADVERTISE_OPTION, isOwnedOption, isOwnershipKey } from "./ownership.ts";
