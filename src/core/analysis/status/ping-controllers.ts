import { TimeoutError } from "ovsdb-client-ts";
import type { IcClients } from "#core/deployment/state/fleet-monitor";

/** Response time of each registered zone, in milliseconds; null on timeout. */
type PingResults = ReadonlyMap<string, number | null>;

/**
 * Increments IC_NB_Global.nb_ic_cfg, like `ovn-ic-nbctl --wait=sb`, and waits for each zone's controller to
 * acknowledge it.
 *
 * @param timeout how long to wait for each zone, in milliseconds
 * @throws SchemaError if the schemas have no nb_ic_cfg.
 * @throws ConnectionError or TimeoutError if the IC databases do not respond.
 */
export async function pingControllers({ icNb, icSb }: IcClients, timeout: number): Promise<PingResults> {
  const [north, south] = await Promise.all([
    icNb.replica({ IC_NB_Global: {} }).synced({ timeout }),
    icSb.replica({ Availability_Zone: { columns: ["name", "nb_ic_cfg"] } }).synced({ timeout }),
  ]);
  const names = [...south.table("Availability_Zone")].map(({ name }) => name).sort();
  const [icNbGlobal] = north.table("IC_NB_Global");
  if (icNbGlobal === undefined || names.length === 0) return new Map();
  const transaction = north.transaction();
  transaction.increment("IC_NB_Global", icNbGlobal._uuid, "nb_ic_cfg");
  const began = performance.now();
  const result = await transaction.commit({ timeout });
  if (result.status === "error") throw result.error;
  const requested = result.status === "committed" ? result.newValue : undefined;
  if (requested === undefined) throw new TimeoutError("cannot increment nb_ic_cfg");
  const hasAcknowledged = (zone: string) =>
    [...south.table("Availability_Zone")].some(
      ({ name, nb_ic_cfg }) => name === zone && nb_ic_cfg >= requested,
    );
  const pings = names.map(async (name): Promise<[string, number | null]> => {
    try {
      await south.when(() => hasAcknowledged(name), { timeout });
      return [name, performance.now() - began];
    } catch (error) {
      if (error instanceof TimeoutError) return [name, null];
      throw error;
    }
  });
  return new Map(await Promise.all(pings));
}
