import type { ZoneView } from "#core/model/index";

/** How many switches and routers northd can give a key to; null if it has not said so. */
export function getMaxDatapathKeys({ options }: ZoneView): number | null {
  const keys = Number(options.get("max_tunid"));
  return Number.isInteger(keys) && keys > 0 ? keys : null;
}
