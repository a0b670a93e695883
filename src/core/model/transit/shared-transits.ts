import { SHARED_TRANSIT_KEY } from "../../schema/keys/index.ts";

export function isSharedTransit(row: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return SHARED_TRANSIT_KEY.get(row) === "true";
}
