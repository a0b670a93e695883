/** Simulates how ovn-northd copies address sets from NB to SB, where ACLs and policies look them up. */
import type { ZoneView } from "#core/model/index";
import type { SimulatedZone } from "./simulated-zone.ts";

/** Copies only the sets that differ from `original`, so that an existing mismatch remains visible. */
export async function copyChangedAddressSets(
  { view, databases }: SimulatedZone,
  original: ZoneView,
): Promise<void> {
  const transaction = databases.sb.transaction();
  for (const { name } of original.nb.Address_Set) {
    const copy = view.sbIndexes.addressSetByName.get(name);
    if (copy !== undefined && !view.nbIndexes.addressSetByName.has(name))
      transaction.delete("Address_Set", copy._uuid);
  }
  for (const { name, addresses } of view.nb.Address_Set) {
    if (addresses === original.nbIndexes.addressSetByName.get(name)?.addresses) continue;
    const copy = view.sbIndexes.addressSetByName.get(name);
    if (copy === undefined) transaction.insert("Address_Set", { name, addresses });
    else transaction.update("Address_Set", copy._uuid, { addresses });
  }
  await transaction.commit();
}
