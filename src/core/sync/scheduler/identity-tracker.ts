/**
 * Decides when the scheduler repeats the lookup of this zone's Availability_Zone row, and when it abandons that row.
 * Every work item depends on the zone's identity, so the caller starts a full pass whenever a method returns true.
 */
import type { ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { isSameIdentity } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { CommitOutcome, Reconciler } from "../plan/index.ts";
import type { DuplicateZoneDetector } from "./duplicate-zone-detector.ts";
import type { InFlightTransactions } from "./planning-round.ts";
import type { WriteConflictDamper } from "./write-conflict-damper.ts";

type TableNames = { readonly [D in DatabaseName]?: readonly string[] };

/**
 * The tables that determine which Availability_Zone row belongs to this zone. While no row has this zone's
 * name, the gateway and port tables are used as well.
 */
const IDENTITY_TABLES: TableNames = { nb: ["NB_Global"], icSb: ["Availability_Zone"] };
const AMBIGUOUS_IDENTITY_TABLES: TableNames = {
  nb: ["NB_Global"],
  sb: ["Chassis"],
  icSb: ["Availability_Zone", "Gateway", "Port_Binding"],
};

/** The parts of the scheduler that an {@link IdentityTracker} uses. */
export interface IdentityTrackerOptions {
  readonly view: ControllerView;
  readonly inFlight: InFlightTransactions;
  readonly damper: WriteConflictDamper;
  readonly duplicateZoneDetector: DuplicateZoneDetector;
  /** Called when NB has a new name for the zone, which ends the write conflicts under the old name. */
  readonly onRename: () => void;
}

/** Keeps `ControllerView.identity` up to date while the zone is registered, renamed or duplicated. */
export class IdentityTracker {
  readonly #options: IdentityTrackerOptions;
  /** Whether the zone was renamed while its Availability_Zone row was being inserted. */
  #isRefreshPending = false;

  constructor(options: IdentityTrackerOptions) {
    this.#options = options;
  }

  /** Repeats the lookup at the start of a full pass. */
  refresh(): void {
    this.#isRefreshPending = false;
    this.#options.view.refreshIdentity();
  }

  /** Repeats the lookup if the changes can affect it, and returns whether the identity has changed. */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>, now: number): boolean {
    const { view, inFlight, damper, duplicateZoneDetector, onRename } = this.#options;
    const tables = (view.isIdentityAmbiguous ? AMBIGUOUS_IDENTITY_TABLES : IDENTITY_TABLES)[database] ?? [];
    if (!changes.some(({ table }) => tables.includes(table))) return false;
    // While the zone has no Availability_Zone row, an IC-SB transaction in flight can only be the insertion
    // of that row.
    if (database === "nb") this.#isRefreshPending = view.zone === null && inFlight.has("icSb");
    if (this.#isRefreshPending) return false;
    // If this zone is renamed while another deployment uses the same Availability_Zone row, stop using that
    // row instead of renaming it, because the other deployment would restore the old name.
    if (view.nb.NB_Global.first()?.name !== view.identity.name) {
      if (damper.isDamping(now) && duplicateZoneDetector.describe(now) !== null) view.resetIdentity();
      onRename();
    }
    return !isSameIdentity(view.identity, view.refreshIdentity());
  }

  /**
   * Returns whether a completed transaction requires another lookup. It does if the zone was renamed while the
   * transaction was inserting the zone's row. If the outcome is unknown, the lookup is postponed until one of the
   * tables that identify the zone changes.
   */
  handleOutcome(database: DatabaseName, { status }: CommitOutcome): boolean {
    if (database !== "icSb" || !this.#isRefreshPending) return false;
    this.#isRefreshPending = false;
    if (status === "unknown") return false;
    if (status !== "committed" && status !== "unchanged") this.#options.view.resetIdentity();
    return true;
  }

  /**
   * Handles a write that another client has reverted. If another deployment keeps renaming the zone's row, abandons
   * that row and returns true, so that the zone registers a new one.
   */
  handleWriteConflict(reconciler: Reconciler, now: number): boolean {
    const { view, damper, duplicateZoneDetector } = this.#options;
    if (reconciler.ownsZoneRow !== true || duplicateZoneDetector.describe(now) === null) return false;
    view.resetIdentity();
    damper.reset();
    return true;
  }
}
