/**
 * Tracks the ports whose flows have been refreshed (see `flow-refresh.ts`). ovn-northd can remove the option that
 * causes a refresh before the port is planned again, so the current rows do not show that it was written. After a
 * restart, a refresh that NB does not record yet is repeated, which is harmless.
 */
import type { Change, ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { PEER_OPTION, REFRESH_OPTION } from "#core/schema/keys/index";

export class RefreshedPortTracker {
  /** The tunnel key of each refresh, by the name of the switch port. */
  readonly #keys = new Map<string, string>();

  /** Updates the refreshed ports. This method must be called for every batch of database changes. */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>): void {
    if (database !== "sb") return;
    // The cast is safe, because these are changes to SB.
    for (const change of changes as unknown as readonly Change<Schemas["sb"]>[]) {
      if (change.table !== "Port_Binding") continue;
      const { old, new: now } = change;
      if (old !== null && old.tunnel_key !== now?.tunnel_key) this.#keys.delete(old.logical_port);
      const key = REFRESH_OPTION.get(now);
      if (key !== undefined) this.#keys.set(PEER_OPTION.get(now) ?? "", key);
    }
  }

  /** Checks whether the flows of a switch port's router port have been refreshed for a tunnel key. */
  has(switchPort: string, key: string): boolean {
    return this.#keys.get(switchPort) === key;
  }
}
