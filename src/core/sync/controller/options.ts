/** Types for the controller's options and state. */
import type { Log, RemoteCommands, SessionOptions } from "ovsdb-client-ts";
import type { TlsByDatabase } from "#core/connection/remotes";
import type { DatabaseOptions } from "#core/connection/resolve-endpoints";
import { DATABASE_OPTIONS } from "#core/connection/resolve-endpoints";
import type { DatabaseName, Diagnostic } from "#core/model/index";
import { is } from "#core/util/arguments";
import type {
  CommitOutcome,
  ControllerRules,
  PlannedTransaction,
  PlanObserver,
  WorkItemProblem,
} from "../plan/index.ts";

/**
 * The state of a controller. Gateway failover is handled in every state except `paused`, unless the databases do
 * not belong together.
 *
 * - `connecting`: a database is disconnected, or its replica lacks required rows.
 * - `standby`: the replicas are complete, and this controller does not hold the zone lock.
 * - `active`: this controller holds the zone lock and reconciles the databases.
 * - `paused`: both locks are released. The replicas stay current and nothing is written.
 */
export type ControllerState = "connecting" | "standby" | "active" | "paused";

/** How to find a zone's NB and SB and the IC databases, and how to read them. */
export interface ZoneOptions extends DatabaseOptions {
  /** The relays from which each database is read. Lock requests and transactions are still sent to its remotes. */
  readonly readFrom?: { readonly [D in DatabaseName]?: string };
  /** Receives the log messages of the four OVSDB clients. */
  readonly log?: Log;
}

export const ZONE_OPTIONS = is.object<ZoneOptions>({
  ...DATABASE_OPTIONS.shape,
  readFrom: is.object<NonNullable<ZoneOptions["readFrom"]>>({
    nb: is.string,
    sb: is.string,
    icNb: is.string,
    icSb: is.string,
  }),
  log: is.function,
});

/** The connections of a controller, after its databases have been found. */
export interface ControllerConnectOptions
  extends Pick<ControllerOptions, "readFrom" | "log" | "maxMessageSize" | "retry" | "readOnly"> {
  /** Comma-separated remotes of each database. */
  readonly remotes: { readonly [D in DatabaseName]: string };
  /** Default: none. */
  readonly tls?: TlsByDatabase;
  /** The commands of `command:NAME` remotes. */
  readonly commands?: RemoteCommands;
  /** Further options of the four sessions. */
  readonly session?: Pick<SessionOptions, "attemptDelay" | "checkServer">;
}

/** Options of a controller. The callbacks run synchronously and must not throw. */
export interface ControllerOptions extends ZoneOptions {
  /** Whether to reconnect. If false, each remote is tried once. Default true. */
  readonly retry?: boolean;
  /** If true, the controller requests no lock and writes nothing. Default false. */
  readonly readOnly?: boolean;
  /**
   * Called for invalid data, each time the affected object is reconciled. The callback must do its own rate
   * limiting.
   */
  readonly warn?: (diagnostic: Diagnostic) => void;
  /**
   * Called for each route, port or other object that a rule rejects. Setting this callback slows
   * reconciliation. While route learning is disabled, most advertised routes are not evaluated or reported.
   * Neither are the routes that a router skips because its `allow:` rules do not list their tag.
   */
  readonly explain?: (diagnostic: Diagnostic) => void;
  /** Called for configuration that is valid but probably a mistake. */
  readonly finding?: (diagnostic: Diagnostic) => void;
  /** @internal */
  readonly observers?: readonly PlanObserver[];
  /** Called when a work item starts to fail. */
  readonly onProblem?: (problem: WorkItemProblem) => void;
  /** Called for each committed transaction. */
  readonly onCommitted?: (transaction: PlannedTransaction) => void;
  /** Called for each transaction whose status is neither `committed` nor `unchanged`. */
  readonly onRejected?: (transaction: PlannedTransaction, outcome: CommitOutcome) => void;
  /** Called for each transaction. The callback receives the duration of the commit. */
  readonly onOutcome?: (
    transaction: PlannedTransaction,
    outcome: CommitOutcome,
    milliseconds: number,
  ) => void;
  /**
   * Called after each turn of the event loop in which work items were planned. The callback receives the time
   * spent on planning.
   */
  readonly onPlanned?: (milliseconds: number) => void;
  /** Called with the new state after each state change. */
  readonly onStateChange?: (state: ControllerState) => void;
  /** Called when the zone lock (`ovn_ic`) or the IC-SB lock (`ovn_ic_sb`) is acquired or lost. */
  readonly onLockChange?: (lock: "ovn_ic" | "ovn_ic_sb", held: boolean) => void;
  /**
   * Called before the controller releases the zone lock because it has lost a database that a standby can
   * use. The callback receives one line of text with the reason.
   */
  readonly onHandover?: (message: string) => void;
  /**
   * Called whenever the list of disabled features changes. The callback receives one line of text for each
   * feature that the servers' schemas do not support.
   */
  readonly onFeaturesDisabled?: (features: readonly string[]) => void;
  /**
   * Called once when an RBAC problem appears: an IC database no longer enforces RBAC, or RBAC does not allow
   * writes under the zone's name.
   */
  readonly onRbacError?: (text: string) => void;
  /** Called once when NB starts to reject the controller's status. The write is retried. */
  readonly onStatusError?: (text: string) => void;
}

export const CONTROLLER_OPTIONS = is.object<ControllerOptions>({
  ...ZONE_OPTIONS.shape,
  retry: is.boolean,
  readOnly: is.boolean,
  observers: is.internal,
  warn: is.function,
  explain: is.function,
  finding: is.function,
  onProblem: is.function,
  onCommitted: is.function,
  onRejected: is.function,
  onOutcome: is.function,
  onPlanned: is.function,
  onStateChange: is.function,
  onLockChange: is.function,
  onHandover: is.function,
  onFeaturesDisabled: is.function,
  onRbacError: is.function,
  onStatusError: is.function,
});

/** The controller's options, together with the rules to apply. */
export interface ControllerConfig
  extends ControllerConnectOptions,
    Omit<ControllerOptions, keyof DatabaseOptions> {
  /**
   * How the controller is run, which determines the status that it publishes in `NB_Global.external_ids`.
   *
   * - `daemon` (default): publishes why it cannot work, and the expiry date of its certificate.
   * - `cron`: also records that the zone is reconciled periodically. A daemon removes that record.
   * - `once`: publishes nothing, because an operator's run does not describe the zone's usual controller.
   */
  readonly mode?: "daemon" | "cron" | "once";
  /** The seconds between two runs, which the mode `cron` records. Default: unknown. */
  readonly cronInterval?: number | undefined;
  readonly rules: ControllerRules;
}

/** The state and the pending work of a controller. */
export interface ControllerStatus {
  /** The current state. */
  readonly state: ControllerState;
  /** The zone's name (NB_Global.name), or "" if it has none. */
  readonly zone: string;
  /** Whether this instance holds the zone lock. It can hold the lock while it is still `connecting`. */
  readonly locked: boolean;
  /** The number of work items that are not yet reconciled. */
  readonly queueLength: number;
  /** The work items that keep failing. Each access to this property scans the work queue. */
  readonly problems: readonly WorkItemProblem[];
}
