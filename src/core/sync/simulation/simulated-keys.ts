/** Simulates how ovn-northd applies the option `requested-tnl-key` (ovn-nb(5)). */
import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import {
  MAX_DATAPATH_KEY,
  MAX_PORT_KEY,
  SWITCH_TUNNEL_KEY,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import { SequentialKeyAllocator } from "./binding-writer.ts";
import type { SimulatedZone } from "./simulated-zone.ts";

/** The requested tunnel keys, by the UUID of the SB datapath or port binding. */
type RequestedKeys = ReadonlyMap<string, number>;

/**
 * Gives the SB rows of transit switches the keys that NB requests. Returns whether any key changed.
 *
 * @param original applies only the requests that differ from these rows, so that an existing mismatch remains visible
 */
export async function applyRequestedKeys(
  { view, databases }: SimulatedZone,
  original?: ZoneView,
): Promise<boolean> {
  const [requested, old] = [listRequestedKeys(view), original ? listRequestedKeys(original) : new Map()];
  const transaction = databases.sb.transaction();
  for (const [uuid, key] of assignKeys([...view.sb.Datapath_Binding], requested, old))
    transaction.update("Datapath_Binding", uuid, { tunnel_key: key });
  for (const { _uuid } of view.sb.Datapath_Binding) {
    if (!requested.has(_uuid)) continue;
    for (const [uuid, key] of assignKeys(view.sbIndexes.portByDatapath.find(_uuid), requested, old))
      transaction.update("Port_Binding", uuid, { tunnel_key: key });
  }
  return (await transaction.commit()).status === "committed";
}

function listRequestedKeys({ nb, sbIndexes }: ZoneView): RequestedKeys {
  const keys = new Map<string, number>();
  const add = (uuid: string, requested: string | undefined, max: number) => {
    const key = Number(requested);
    if (Number.isInteger(key) && key > 0 && key <= max) keys.set(uuid, key);
  };
  for (const ls of nb.Logical_Switch) {
    if (!TRANSIT_SWITCH_KEY.has(ls)) continue;
    for (const port of nb.Logical_Switch_Port.follow(ls.ports)) {
      const binding = sbIndexes.portByName.get(port.name);
      if (binding === undefined) continue;
      add(binding._uuid, TUNNEL_KEY_OPTION.get(port), MAX_PORT_KEY);
      add(binding.datapath, SWITCH_TUNNEL_KEY.get(ls), MAX_DATAPATH_KEY);
    }
  }
  return keys;
}

/**
 * Returns the new tunnel keys of rows whose keys must be distinct.
 *
 * For example, if row A newly requests the key 5, and row B has that key, then A gets 5 and B gets a free
 * key. If B also requests 5, B keeps it, and the request of A is ignored.
 */
function assignKeys<U extends Uuid>(
  rows: readonly { readonly _uuid: U; readonly tunnel_key: number | bigint }[],
  requested: RequestedKeys,
  old: RequestedKeys,
): Map<U, number> {
  const assigned = new Map<U, number>();
  const taken = new Set(
    rows.flatMap(({ _uuid, tunnel_key: key }) => (requested.get(_uuid) === Number(key) ? Number(key) : [])),
  );
  for (const { _uuid } of rows) {
    const key = requested.get(_uuid);
    if (key === undefined || key === old.get(_uuid) || taken.has(key)) continue;
    assigned.set(_uuid, key);
    taken.add(key);
  }
  const claimed = new Set(assigned.values());
  const allocator = new SequentialKeyAllocator([
    ...rows,
    ...[...claimed].map((key) => ({ tunnel_key: key })),
  ]);
  for (const { _uuid, tunnel_key: key } of rows)
    if (!assigned.has(_uuid) && claimed.has(Number(key))) assigned.set(_uuid, allocator.take());
  return assigned;
}
