/** What would be if something were changed in the global northbound database: played on copies in memory. */
import type { DatabaseSchema, OvsSchema, Transaction } from "ovsdb-client-ts";
import { planFullPass } from "../reconcile/index.ts";
import { RECONCILERS } from "../reconcilers/index.ts";
import { copyDatabase, SimulatedZone, simulateInPlace } from "../simulation/index.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import { FleetState } from "../state/fleet-state.ts";

/** From one zone to the next, and back: what one writes another one reads. */
const MAX_ROUNDS = 20;

/**
 * The world after a change, and after what controllers then do. Those that have left something undone so far
 * do nothing: they don't run, or can't.
 *
 * @param change fills a transaction for the global northbound database, whose schema it gets
 * @throws TransactionError for what the server would refuse, and what `change` throws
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
  // What the transaction is filled with is checked by the schema as it is filled.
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
