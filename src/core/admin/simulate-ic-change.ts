import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { planFullPass } from "../reconcile/index.ts";
import { RECONCILERS } from "../reconcilers/index.ts";
import { copyDatabase, SimulatedZone, simulateInPlace } from "../simulation/index.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import { FleetState } from "../state/fleet-state.ts";

/** Changes take several rounds to converge, because each zone reacts to the writes of the others. */
const MAX_ROUNDS = 20;

/**
 * Applies an IC-NB change to in-memory copies of all databases and simulates the controllers' response. Zones
 * that already have pending changes are assumed to have no working controller and are not simulated.
 *
 * @param change fills the IC-NB transaction
 * @throws TransactionError if the server would reject the transaction. Errors from `change` propagate.
 */
export async function simulateIcChange(
  fleet: FleetState,
  change: (transaction: Transaction<OvsSchema>, schema: DatabaseSchema) => void | Promise<void>,
): Promise<FleetState> {
  const { dumps, rows } = fleet;
  const [icNb, icSb] = [copyDatabase("icNb", rows.icNb), copyDatabase("icSb", rows.icSb)];
  const zones = rows.zones.map(({ nb, sb }) => ({ nb: copyDatabase("nb", nb), sb: copyDatabase("sb", sb) }));
  const areRead = isDatabaseDump(dumps.icNb) && isDatabaseDump(dumps.icSb);
  const copies = zones.flatMap((own, i) => {
    const zone = dumps.zones[i];
    const isRead = areRead && zone !== undefined && isDatabaseDump(zone.nb) && isDatabaseDump(zone.sb);
    return isRead ? [new SimulatedZone({ ...own, icNb, icSb })] : [];
  });
  const running = copies.filter(({ view }) => planFullPass(view, RECONCILERS, { leader: true }).length === 0);
  // The transaction validates its operations against the schema at run time.
  const transaction = icNb.transaction() as unknown as Transaction<OvsSchema>;
  await change(transaction, icNb.serverSchema);
  const result = await transaction.commit();
  if (result.status === "error") throw result.error;
  for (let round = 0, written = 1; written > 0 && round < MAX_ROUNDS; round++) {
    written = 0;
    for (const copy of running) written += (await simulateInPlace(copy, RECONCILERS)).transactions.length;
  }
  return new FleetState(dumps, { icNb, icSb, zones });
}
