import type { ZoneView } from "#core/model/index";

/**
 * Returns the number of datapath tunnel keys available to ovn-northd, or null if ovn-northd has not set
 * `max_tunid`.
 */
export function getMaxDatapathKeys({ options }: ZoneView): number | null {
  const keys = Number(options.get("max_tunid"));
  return Number.isInteger(keys) && keys > 0 ? keys : null;
}
