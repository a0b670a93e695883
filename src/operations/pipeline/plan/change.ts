/** The input and output types of the planner. All write commands use the same planner. */

import type { DoctorFinding, Refusal } from "#analysis/doctor/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { ForwardingDiff, ForwardingState } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import type { Hint, Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ControllerWrite } from "../simulate/controller-writes.ts";
import type { SimulatedEdit } from "../simulate/simulate-edit.ts";
import type { LocatedJoin } from "./domain-joins.ts";
import type { EditPlan } from "./run-types.ts";
import type { Waiver } from "./waivers.ts";

/** A process that passes on changes: a zone's controller, its ovn-northd, or ovn-controller on a gateway. */
export interface Component {
  readonly zone: string;
  readonly kind: "controller" | "northd" | "gateway";
  /** The name of the gateway. */
  readonly chassis?: string;
  /** Whether the gateway sends traffic to a moved port. Any other gateway receives a port. */
  readonly isSender?: boolean;
}

/** A component of a configured zone. */
export interface LocatedComponent extends Component {
  /** The position of the zone in `DeploymentEndpoints.zones`, which a rename does not change. */
  readonly configIndex: number;
}

/** A component that has work to do because of a change. */
export interface InvolvedComponent extends LocatedComponent {
  /** Whether the change is refused if the component is not working. */
  readonly isRequired: boolean;
  /** Whether the change alters how the component's zone forwards traffic. */
  readonly changesFlows: boolean;
}

/**
 * A part of the deployment that a request configures. If the plan is empty, this part is still verified. The
 * properties that are set determine what is verified:
 * - `zone`: the zone's own rows, and its ports and routes in all other zones
 * - `transit`: each zone's copy of the transit switch or transit router
 * - `zone` and `transit`: the removal of deleted ports, and the logical flows of the attached zones
 * - all three: the router's attachment, including any errors that the checks report for its ports
 */
export interface ChangeScope {
  readonly zone?: string;
  readonly transit?: string;
  readonly router?: string;
}

/** A connection between a router and a transit switch that a change removes. */
export interface Detachment {
  readonly zone: string;
  readonly transit: string;
  /** Default: each router of the zone that has no port on the switch. */
  readonly router?: string;
  /** The addresses of the deleted port in CIDR notation, if they are known. */
  readonly addresses?: readonly string[];
}

/** A bound transit port that a change moves to another gateway. */
export interface PortMove {
  readonly zone: string;
  /** The name of the port in IC-SB. */
  readonly port: string;
  /** The previous gateway. */
  readonly from: string;
  /** Whether IC-SB had the previous gateway. Otherwise the port received no traffic before the move. */
  readonly isPublished: boolean;
  /** The peers that must follow the move. */
  readonly peers: readonly string[];
  /** The UUIDs of the rows that selected the previous gateway. */
  readonly rows: readonly string[];
  /** The command that moves the port back; null if the port has no router. */
  readonly reverseArgv: readonly string[] | null;
}

/** The parts of a request that only `gateway drain` and `gateway undrain` have. */
export interface GatewayDrainRequest {
  /**
   * Whether the change moves ports back to their gateway, as `gateway undrain` does. A peer that does not
   * respond or a zone that runs from cron then causes only a warning. The move is never rolled back. Default:
   * false.
   */
  readonly isUndo?: boolean;
  /** Reverses the moves of ports. Default: the previous gateway settings of each port are restored. */
  readonly reversal?: {
    readonly argv: readonly string[];
    /** The edit that a rollback commits. */
    readonly edit?: DatabaseEdit;
    /** The state after a rollback, such as `gw1 is not drained`. */
    readonly state?: string;
  };
  /** The transit ports that an earlier run may have moved. The peers must confirm their gateways too. Default: none. */
  readonly awaitedPorts?: readonly string[];
}

/** The manifests that must all have the waiver of a refusal. */
export interface WaiverSigners {
  /** Empty if no manifest can waive the refusal. */
  readonly manifests: readonly string[];
  /** Why `manifests` is empty, and what to do instead. */
  readonly obstacle?: string;
}

/** The waivers that the manifests of a request list. */
export interface DeclaredWaivers {
  /** The entries that have not expired. */
  readonly entries: readonly Waiver[];
  /** Returns a function that finds the signers of a refusal. */
  createSignerFinder(
    deployment: DeploymentState,
    steps: readonly PlanStep[],
  ): (refusal: Refusal) => WaiverSigners;
  /** Returns the entry that some manifests lack, or without manifests the reason why no entry can help. */
  suggest(identity: string, missing: WaiverSigners): Hint;
}

/** The change that a command requests. */
export interface ChangeRequest {
  /** The transactions, in the order in which they are committed. */
  readonly edits: readonly DatabaseEdit[];
  /**
   * The first of `edits`, which only rename owners. The names of tenants and findings can depend on an owner, so the
   * change is compared with the renamed state. Joins are still judged by the previous owners. Default: none.
   */
  readonly renames?: readonly DatabaseEdit[];
  /**
   * Set for the drain or undrain of a gateway. Its edits only change gateway priorities, so a domain is unaffected
   * unless one of its ports moves.
   */
  readonly gatewayDrain?: GatewayDrainRequest;
  /** Command-specific reasons to refuse the change. `--force` or their `waiver` overrides them. */
  readonly errors?: readonly Refusal[];
  /** Finds further `errors` in the state on which the change is planned, so that both share the traces of its paths. */
  readonly findErrors?: (deployment: DeploymentState) => readonly Refusal[];
  /** Whether closing a working path is an error, unless the path is a leak. Default: false. */
  readonly refusesClosedPaths?: boolean;
  readonly waivers?: DeclaredWaivers;
  readonly warnings?: readonly Problem[];
  /** Problems that remain after the change and that the operator must correct. They cause exit status 2. */
  readonly manualSteps?: readonly Problem[];
  /**
   * The zones whose controllers remain stopped. These controllers are not simulated, and the zones' databases
   * do not have to be readable.
   */
  readonly retiredZones?: readonly string[];
  /**
   * Whether an affected peer causes the same error as an unreachable zone. Set this if the edits can destroy
   * rows of other zones. Default: false.
   */
  readonly requiresPeers?: boolean;
  /**
   * Selects the components whose failure is only a warning, because the change is a repair or causes no loss
   * without them. Default: none.
   */
  readonly isOptional?: (component: Component) => boolean;
  /** The zones whose controllers must work after the change, even if they have no rows to write. */
  readonly awaitedControllers?: readonly string[];
  /**
   * The zones that are known to belong to the deployment, even if they have recorded another IC-NB. The change may
   * leave them suspended.
   */
  readonly confirmedZones?: readonly string[];
  /** Whether verification waits until the timeout for a zone that runs from cron. Default: false. */
  readonly waitsForCron?: boolean;
  /** The parts that are verified if the plan is empty. Default: the zones of the edits. */
  readonly scopes?: readonly ChangeScope[];
  /**
   * The connections that an interrupted run may have removed. Their leftover routes are deleted, like those of the
   * ports that `edits` delete. Default: none.
   */
  readonly detachments?: readonly Detachment[];
  /**
   * Returns the reason why the command's goal has not been reached yet, or null if the goal has been reached.
   * This function is called even if nothing is written, because an earlier run may have been interrupted
   * while waiting.
   */
  readonly findPendingReason?: (deployment: DeploymentState) => string | null;
  /**
   * Returns a problem if another client has overwritten the change. If this function is set, verification
   * runs for longer, so that it can detect a client that rewrites the settings once per second.
   */
  readonly findRevert?: (deployment: DeploymentState) => Problem | null;
}

/** One transaction of a plan. */
export interface PlanStep {
  readonly edit: DatabaseEdit;
  /** The changed rows, sorted by table and name. Never empty. */
  readonly rows: readonly RowDescription[];
  readonly simulated: SimulatedEdit;
}

/** A validated change and its predicted effects. */
export interface ChangePlan
  extends Omit<EditPlan, "steps" | "manualSteps" | "storedState" | "annotate" | "digest" | "waivers"> {
  readonly errors: readonly Refusal[];
  readonly domainJoins: readonly LocatedJoin[];
  /** Edits that change nothing are omitted. */
  readonly steps: readonly PlanStep[];
  /** The processes that must pass on the change. They have not been probed. */
  readonly components: readonly InvolvedComponent[];
  /** Null if there are no steps. */
  readonly outcome: PredictedOutcome | null;
}

/** The predicted result of a plan. */
export interface PredictedOutcome {
  readonly steps: readonly PlanStep[];
  /** The state before the change. */
  readonly before: ForwardingState;
  /** The state when the controllers have propagated the change. */
  readonly after: ForwardingState;
  readonly diff: ForwardingDiff;
  /** The rows of `after`, for which `analyzeReachability` has the affected paths. Absent if no path was traced. */
  readonly traced?: DeploymentState;
  readonly retiredZones: readonly string[];
  /** The rows that the controllers must write. */
  readonly writes: readonly ControllerWrite[];
  /** The transit ports whose current gateway must be visible in every zone. */
  readonly gatewayPorts: readonly string[];
  /**
   * Returns the problems that existed before the change or that the plan reported. Null if nothing is written, so that
   * no problem can result from the change.
   */
  readonly listKnownProblems: (() => readonly DoctorFinding[]) | null;
  /**
   * If the plan is empty, the UUIDs of the ports that the request configures. Verification reports every
   * error of these ports, because an earlier run of the same request may have caused it.
   */
  readonly configuredRows: ReadonlySet<string>;
}
