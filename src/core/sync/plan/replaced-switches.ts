/**
 * Tracks the transit switches that a single update has replaced by another row with the same name. The name never
 * stopped existing, so OVN's controller keeps the ports of such a switch, and this controller does the same.
 */
import type { Change, ChangeSet, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";

export class ReplacedSwitchTracker {
  /** The UUIDs of the rows that have had each name without interruption, except for the current row. */
  readonly #predecessors = new Map<string, Set<Uuid>>();

  /**
   * Updates the replaced switches. This method must be called for every batch of database changes.
   *
   * @param isReload whether the batch sums up the changes of a time without a connection
   */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>, isReload: boolean): void {
    if (database !== "icNb") return;
    // The cast is safe, because these are changes to IC-NB.
    const switches = (changes as unknown as readonly Change<Schemas["icNb"]>[]).filter(
      (change) => change.table === "Transit_Switch",
    );
    const names = new Set(switches.map((change) => change.new?.name));
    for (const { old, new: now } of switches) {
      if (old === null || old.name === now?.name) continue;
      if (isReload || !names.has(old.name)) this.#predecessors.delete(old.name);
      else getOrCreate(this.#predecessors, old.name, () => new Set()).add(old._uuid);
    }
  }

  /** Checks whether the current switch with a name has directly replaced the row with a UUID. */
  has(name: string, uuid: Uuid): boolean {
    return this.#predecessors.get(name)?.has(uuid) === true;
  }
}
