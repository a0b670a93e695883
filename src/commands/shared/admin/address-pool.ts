// The addresses of a transit switch, as the global databases have them now.

import { AddressPool, PreconditionError } from "#core/admin/index";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { OpenDatabase } from "./open-database.ts";

export interface OpenIcDatabases {
  readonly icNb: OpenDatabase<"icNb">;
  readonly icSb: OpenDatabase<"icSb">;
}

/** @throws PreconditionError if there is no such switch */
export function requireAddressPool(
  { icNb, icSb }: OpenIcDatabases,
  name: string,
): { readonly ts: TransitSwitch; readonly pool: AddressPool } {
  const ts = icNb.table("Transit_Switch").index(["name"]).get(name);
  if (ts === undefined)
    throw new PreconditionError(`there is no transit switch ${name}: ovn-ic-nbctl ts-add ${name} makes one`);
  return { ts, pool: new AddressPool(ts, icSb.table("Port_Binding").index(["transit_switch"]).find(name)) };
}
