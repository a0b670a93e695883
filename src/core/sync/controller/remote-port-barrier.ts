/**
 * Delays the NB row of another zone's port until the replica of IC-NB is at least as recent as the port's change.
 *
 * IC-SB names a port's switch, but only IC-NB shows that the name has passed to a new switch. With a stalled connection
 * to IC-NB, the zone would replace the remote ports of its old copy with those of the new tenant. They would then count
 * as proof that the tenant is unchanged (see `recreated-switches.ts`). `Port_Binding.nb_ic_uuid` cannot replace the
 * round trip, because OVN's controller leaves it outdated.
 */
import type { ChangeSet, OvsdbClient } from "ovsdb-client-ts";
import type { Schemas, ZoneView } from "#core/model/index";
import { isColumnChanged, oldAndNewRows } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";

/** The columns that identify a port's tenant. A change of the gateway must not wait. */
const IDENTIFYING_COLUMNS = ["logical_port", "transit_switch", "address"] as const;

/** Tracks the changed ports of other zones, with one round trip to IC-NB for each batch of changes. */
export class RemotePortBarrier {
  readonly #batches = new Set<readonly PortBinding[]>();
  readonly #icNb: Pick<OvsdbClient, "sync">;
  readonly #view: ZoneView;
  readonly #onReleased: () => void;

  /** @param onReleased called after ports have left `pendingPorts` */
  constructor(icNb: Pick<OvsdbClient, "sync">, view: ZoneView, onReleased: () => void) {
    this.#icNb = icNb;
    this.#view = view;
    this.#onReleased = onReleased;
  }

  /** The names of the ports that wait for IC-NB. */
  get pendingPorts(): string[] {
    // The first rows can arrive before the controller has identified its zone.
    return this.#omitOwnPorts([...this.#batches].flat()).map((port) => port.logical_port);
  }

  /** Holds the ports that a batch of IC-SB changes affects, and resolves when it has released them. Never rejects. */
  async handleChanges(changes: ChangeSet<Schemas["icSb"]>): Promise<void> {
    const ports = this.#omitOwnPorts(
      changes.flatMap((change) =>
        change.table === "Port_Binding" &&
        IDENTIFYING_COLUMNS.some((column) => isColumnChanged(change, column))
          ? oldAndNewRows(change)
          : [],
      ),
    );
    if (ports.length === 0) return;
    this.#batches.add(ports);
    try {
      await this.#icNb.sync();
    } catch {
      // The connection is down, so the scheduler stays disabled until IC-NB has been reloaded.
    }
    this.#batches.delete(ports);
    this.#onReleased();
  }

  #omitOwnPorts(ports: readonly PortBinding[]): PortBinding[] {
    return ports.filter((port) => !this.#view.isOwnRow(port));
  }
}
