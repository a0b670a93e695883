/** The key in `external_ids` with which the owner of a transit switch or router lets other tenants attach to it. */
export const SHARED_TRANSIT_KEY = "ovn-ic-shared";

export function isSharedTransit(row: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return row.external_ids.get(SHARED_TRANSIT_KEY) === "true";
}
