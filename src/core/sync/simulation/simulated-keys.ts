/** Simulates how ovn-northd applies the option `requested-tnl-key` (ovn-nb(5)). */
import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { SequentialKeyAllocator } from "./binding-writer.ts";
import type { SimulatedZone } from "./simulated-zone.ts";

/** The requested tunnel keys, by the UUID of the SB datapath or port binding. */
type RequestedKeys = ReadonlyMap<string, number>;

/**
 * Gives the SB rows of transit switches the keys that NB requests. Only the requests that differ from `original`
 * are applied, so that an existing mismatch remains visible.
 */
export async function applyRequestedKeys(
  { view, databases }: SimulatedZone,
  original: ZoneView,
): Promise<void> {
  const [requested, old] = [listRequestedKeys(view), listRequestedKeys(original)];
  const transaction = databases.sb.transaction();
  for (const [uuid, key] of assignKeys([...view.sb.Datapath_Binding], requested, old))
    transaction.update("Datapath_Binding", uuid, { tunnel_key: key });
  for (const { _uuid } of view.sb.Datapath_Binding) {
    if (!requested.has(_uuid)) continue;
    for (const [uuid, key] of assignKeys(view.sbIndexes.portByDatapath.find(_uuid), requested, old))
      transaction.update("Port_Binding", uuid, { tunnel_key: key });
  }
  await transaction.commit();
}

function listRequestedKeys({ nb, sbIndexes }: ZoneView): RequestedKeys {
  const keys = new Map<string, number>();
  const add = (uuid: string, options: ReadonlyMap<string, string>) => {
    const key = Number(options.get("requested-tnl-key"));
    if (Number.isInteger(key) && key > 0) keys.set(uuid, key);
  };
  for (const { other_config: config, ports } of nb.Logical_Switch) {
    if (!config.has("interconn-ts")) continue;
    for (const { name, options } of nb.Logical_Switch_Port.follow(ports)) {
      const binding = sbIndexes.portByName.get(name);
      if (binding === undefined) continue;
      add(binding._uuid, options);
      add(binding.datapath, config);
    }
  }
  return keys;
}

/**
 * Returns the new keys of rows that share a key space. A row loses its key to a request, unless that row has
 * requested the key itself.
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
