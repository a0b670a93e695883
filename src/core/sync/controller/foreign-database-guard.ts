import type { Diagnostic, IcDatabaseName } from "#core/model/index";
import { getRecordedIcNbUuid, IC_DATABASES, isIcDatabaseReplaced } from "#core/model/index";
import { describeForeignInterconnection, mayResume } from "#core/model/recovery/foreign-ic-database";
import { describeForeignSb, hasOnlyForeignDatapaths } from "#core/model/recovery/foreign-sb";
import type { ControllerView } from "../plan/controller-view.ts";
import type { DatabaseConnections } from "./connections.ts";
import type { ControllerConfig, ControllerState } from "./options.ts";

/**
 * Tracks whether SB belongs to another zone than NB, or the IC databases to another deployment.
 *
 * Invariant: the guard never rejects databases that belong together, because that would stop a working zone.
 */
export class ForeignDatabaseGuard {
  /** Why the databases do not belong together, as of the last `update`. Null if no mismatch was found. */
  problem: Diagnostic | null = null;
  readonly #connections: DatabaseConnections;
  readonly #view: ControllerView;
  #icProblem: Diagnostic | null = null;

  constructor(connections: DatabaseConnections, view: ControllerView) {
    this.#connections = connections;
    this.#view = view;
  }

  /** Checks the databases. The result for the IC databases changes only while all replicas are complete. */
  update(remotes: ControllerConfig["remotes"], areRowsComplete: boolean): void {
    if (areRowsComplete && (this.#icProblem === null || mayResume(this.#view)))
      this.#icProblem = describeForeignInterconnection(this.#view, remotes);
    this.problem = describeForeignSb(this.#view, remotes) ?? this.#icProblem;
  }

  /** Returns false while missing rows can still reveal a foreign database. */
  isConclusive(state: ControllerState): boolean {
    const { sb, icSb } = this.#connections;
    if (state === "connecting" && getRecordedIcNbUuid(this.#view) === null) return false;
    return sb.replica.complete && (icSb.replica.complete || !hasOnlyForeignDatapaths(this.#view));
  }

  /** Lists the IC databases whose replica is complete and does not have the identity that is recorded in NB. */
  listReplacedDatabases(): IcDatabaseName[] {
    return IC_DATABASES.filter(
      (name) => this.#connections[name].replica.complete && isIcDatabaseReplaced(this.#view, name),
    );
  }
}
