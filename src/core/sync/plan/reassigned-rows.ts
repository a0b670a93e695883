/**
 * Tracks IC-SB gateways and ports that another OVSDB client has reassigned from this zone to a different zone
 * by changing their `availability_zone` column.
 *
 * Controllers never reassign rows, because each controller creates its own. The reconciler that is
 * responsible for a reassigned row decides whether to reclaim it. A reassignment that happens while no
 * controller is running cannot be distinguished from a zone rename.
 *
 * The tracker is cleared when this zone switches to a different Availability_Zone row, for example after two
 * zones had the same name.
 */
import type { ChangeSet, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/tables/databases";

export class ReassignedRowTracker {
  readonly #uuids = new Set<Uuid>();
  #zone: Uuid<"Availability_Zone"> | null = null;

  /** Updates the set of reassigned rows. This method must be called for every batch of database changes. */
  handleChanges<S extends OvsSchema>(
    database: DatabaseName,
    changes: ChangeSet<S>,
    zone: Uuid<"Availability_Zone"> | null,
  ): void {
    if (database !== "icSb") return;
    if (zone !== this.#zone) this.#uuids.clear();
    this.#zone = zone;
    if (zone === null) return;
    for (const { table, uuid, old, new: now } of changes) {
      if (table !== "Gateway" && table !== "Port_Binding") continue;
      const [before, after] = [getOwnerZone(old), getOwnerZone(now)];
      if (after === null || after === zone) this.#uuids.delete(uuid);
      else if (before === zone) this.#uuids.add(uuid);
    }
  }

  has(uuid: Uuid, zone: Uuid<"Availability_Zone"> | null): boolean {
    return this.#uuids.size > 0 && zone === this.#zone && this.#uuids.has(uuid);
  }

  /** Returns the UUIDs of the reassigned rows. */
  list(zone: Uuid<"Availability_Zone"> | null): Iterable<Uuid> {
    return zone === this.#zone ? this.#uuids : [];
  }
}

function getOwnerZone(row: object | null): unknown {
  return row !== null && "availability_zone" in row ? row.availability_zone : null;
}
