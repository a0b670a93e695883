import { PreconditionError } from "#core/model/database-edit";
import { AddressPool } from "#core/operations/ipam/address-pool";
import type { OpenDatabase } from "#core/operations/pipeline/index";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { formatCreationHint } from "#core/util/known-names";

export interface OpenIcDatabases {
  readonly icNb: OpenDatabase<"icNb">;
  readonly icSb: OpenDatabase<"icSb">;
}

/**
 * Returns a transit switch and its address pool.
 *
 * @throws PreconditionError if the switch does not exist
 */
export function requireAddressPool(
  { icNb, icSb }: OpenIcDatabases,
  name: string,
): { readonly ts: TransitSwitch; readonly pool: AddressPool } {
  const ts = icNb.table("Transit_Switch").index(["name"]).get(name);
  if (ts === undefined) {
    const known = [...icNb.table("Transit_Switch")].map((row) => row.name);
    const hint = formatCreationHint(name, known, ["ovn-ic-nbctl", "ts-add", name]);
    throw new PreconditionError(`unknown transit switch "${name}"`, { hints: [hint] });
  }
  return { ts, pool: new AddressPool(ts, icSb.table("Port_Binding").index(["transit_switch"]).find(name)) };
}
