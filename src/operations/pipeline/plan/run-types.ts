/** The options, progress reports and results of a change. All operations share them. */

import type { DatabaseName } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Impact } from "#core/sync/impact/impact";
import type { RowDescription } from "#core/sync/plan/index";
import { is } from "#core/util/arguments";
import type { Hint, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { NameAnnotator } from "#deployment/names/neutron-names";
import type { StoredState } from "../session/stored-source.ts";
import type { SimulatedEdit } from "../simulate/simulate-edit.ts";
import type { DomainJoin } from "./domain-joins.ts";
import type { PathImpact, RouterConnection } from "./path-effects.ts";
import type { Waiver } from "./waivers.ts";

/** A validated list of steps. Steps that have already been applied are omitted. */
export interface PreparedPlan<Step = unknown> {
  /** The steps, in the order in which they are committed. */
  readonly steps: readonly Step[];
  /** Reasons to refuse the change unless it is forced. A waived error is a warning instead. */
  readonly errors: readonly Problem[];
  /** Reasons to refuse the change unless they are waived. */
  readonly domainJoins?: readonly DomainJoin[];
  /** The waivers that the plan uses. They are not part of the digest. */
  readonly waivers?: readonly Waiver[];
  /** @internal The entries with which manifests can waive the joins that refuse the change. */
  readonly joinHints?: readonly Hint[];
  /** Identifies everything that a reviewer approves. Equivalent plans have the same digest. */
  readonly digest: string;
}

/** One transaction of an `EditPlan`. */
export interface EditStep {
  readonly database: DatabaseName;
  /** Null for an IC database. */
  readonly zone: string | null;
  /** The server that receives the transaction, in OVSDB remote syntax. */
  readonly remote: string;
  /** The changed rows, sorted by table and name. Never empty. */
  readonly rows: readonly RowDescription[];
  /** @internal */
  readonly edit: DatabaseEdit;
  /** @internal */
  readonly simulated: SimulatedEdit;
}

/** A plan that changes rows, with the effects that a simulation of all zones predicts. */
export interface EditPlan extends PreparedPlan<EditStep> {
  /** The connections between tenants, each of which needs a waiver. */
  readonly domainJoins: readonly DomainJoin[];
  /** The waivers that the plan uses, from `ChangeOptions.allow` and from manifests. They are not part of the digest. */
  readonly waivers: readonly Waiver[];
  /** All newly connected routers, including those that need no waiver. */
  readonly connections: readonly RouterConnection[];
  /** The routes, gateways and NAT rules that change. */
  readonly impact: readonly Impact[];
  /** The difference in reachability, with losses first. */
  readonly paths: readonly PathImpact[];
  /** @internal Whether the compared paths include one between two routers of one zone. */
  readonly hasLocalPaths: boolean;
  /** Why the monitor will report the result as failed; null if no failure is predicted. */
  readonly predictedFailure: string | null;
  /** The zones that the change can affect but that are peers or could not be read. */
  readonly unknownZones: readonly string[];
  readonly warnings: readonly Problem[];
  /** Problems that remain after the change and that the operator must correct. */
  readonly manualSteps: readonly Problem[];
  /** The stored rows on which the plan was made, without any test of liveness; null for the live databases. */
  readonly storedState: StoredState | null;
  /** @internal */
  readonly annotate: NameAnnotator;
}

/** The parts of a plan that a reviewer approves. A saved plan has them too. */
export interface ApprovedPlan
  extends Pick<EditPlan, "digest" | "impact" | "paths" | "domainJoins" | "connections"> {
  readonly steps: readonly Pick<EditStep, "rows">[];
  readonly errors: readonly Pick<Problem, "zone" | "text">[];
}

/** The state of the live databases after a change. */
export interface Verification {
  /**
   * - `verified`: every predicted change is visible in the databases and the logical flows, and there is no new error
   * - `unverified`: part of the result cannot be observed, but no traffic is known to be affected
   * - `scheduled`: the change takes effect with the next runs of `sync` from cron
   * - `pending`: a predicted change is still missing
   * - `failed`: an error has appeared that was not predicted, or an empty plan configures a port that has an error
   * - `reverted`: another client has overwritten the change
   * - `rolled-back`: a zone did not follow the move of a port in time, and the port's gateway settings were restored
   * - `incomplete`: the change is in effect, but the plan lists manual steps, or a drain or undrain has left
   *   ports that arrived after planning
   */
  readonly result:
    | "verified"
    | "unverified"
    | "scheduled"
    | "pending"
    | "failed"
    | "reverted"
    | "rolled-back"
    | "incomplete";
  /** The observed effects of the change. */
  readonly impact: readonly Impact[];
  /** Why the result is not `verified`. */
  readonly findings: readonly Problem[];
  /** The affected zones that are not configured, which `result` does not cover. Omitted if empty. */
  readonly peers?: readonly string[];
  /** Sentences that qualify the result, such as the confirmation of a peer. */
  readonly notes?: readonly string[];
}

/**
 * The progress of a request for the writer lock, which a change holds from planning to its last commit.
 *
 * - `waiting`: another change holds the lock
 * - `done`: the lock has been acquired, or the change is about to fail
 * - `skipped`: the change continues without the lock, because it is forced
 */
export type LockEvent =
  { readonly state: "waiting" | "done" } | { readonly state: "skipped"; readonly reason: string };

/** Receives the progress of a change. A `ProblemError` that a method throws fails the change. */
export interface ChangeReporter<Plan extends PreparedPlan = EditPlan> {
  /** Called with the progress of each request for the writer lock. A dry run does not request the lock. */
  onLock?(event: LockEvent): void;
  /**
   * Called with each plan, before the plan is refused or confirmed. Unless `confirm` follows, the writer lock is
   * held during the call, so it must not wait for a user or for another change.
   */
  onPlan?(plan: Plan): void | Promise<void>;
  /**
   * Approves a plan that has steps by returning `true`; any other result declines it. If the key is omitted, every plan
   * is approved, so it must not be undefined. The writer lock is not held during the call. The plan is computed again
   * under the lock, and is committed only if it is still the same.
   */
  confirm?(plan: Plan): boolean | Promise<boolean>;
  /** Called when a concurrent write or the loss of the writer lock has invalidated the plan. `onPlan` follows. */
  onReplan?(): void;
  /** Called after each step has been written. */
  onCommitted?(step: Plan["steps"][number]): void;
  /**
   * Called with null when verification starts, and then whenever the databases change.
   *
   * @param awaited the first change that is not visible yet, or null
   */
  onVerifying?(awaited: string | null): void;
}

/** The options of every operation that writes. */
export interface ChangeOptions<Plan extends PreparedPlan = EditPlan> {
  /** Applies the plan even if it has errors, or if the writer lock cannot be acquired. Default: false. */
  readonly force?: boolean | undefined;
  /**
   * The causes of a refusal to waive; see `Problem.waiver`. An unknown reason causes a `ProblemError`, and an unused
   * one a warning. Default: none.
   *
   * - a finding's identity, or the code of its check unless that check reports unrelated faults
   * - a `DomainJoin.waiver`, or `join-domains` for all joins: the plan may connect tenants, which `force` does not allow
   * - `replace-manifest=NAME`: this manifest may list only objects that its name does not own yet
   * - `router-traffic=ZONE/ROUTER`: the plan may stop traffic of this router that needs no transit
   * - `closed-paths=ZONE/ROUTER` or `closed-paths=ZONE`: the edits of this router, or of this zone's options, may close paths
   * - `unreachable-zone=NAME`: the plan may affect this zone although it cannot be read
   * - `cron-zone=NAME`: the plan may interrupt working traffic until this zone's next run from cron
   */
  readonly allow?: readonly string[] | undefined;
  /**
   * The identities of the muted findings. A fault that the gateways have recorded does not refuse the move of a port
   * if its finding is listed. Default: none.
   */
  readonly mutedFindings?: readonly string[] | undefined;
  /** Returns the plan without writing. Default: false. The value `undefined` is an error. */
  readonly dryRun?: boolean;
  /**
   * The digest of a plan that was approved earlier. Any other plan is refused, and `reporter.confirm` is not
   * called. The value `undefined` is an error.
   */
  readonly expectedDigest?: string;
  /**
   * The text that the servers log with each transaction, such as a ticket number. It is shortened to 900 characters,
   * and its control characters are escaped. The used waivers, the user, the host and the plan's digest follow it. It
   * is not part of the digest. Default: `ovn-ic-tools`.
   */
  readonly comment?: string | undefined;
  /** @internal The plan that has `expectedDigest`. A drain or undrain is limited to its ports. */
  readonly approvedPlan?: ApprovedPlan | undefined;
  /** @internal Whether the change continues one that was approved, so that `reporter.confirm` is not called. */
  readonly isConfirmed?: boolean;
  /**
   * The time limit in milliseconds. It applies separately to the wait for each client that is ahead in the
   * queue for the writer lock, to each transaction, and to verification. Default: the session's timeout.
   */
  readonly timeout?: number | undefined;
  /**
   * Cancels the change. Before the first write, the operation throws `signal.reason`. Afterwards, it commits the
   * remaining steps and returns without waiting for their effects.
   */
  readonly signal?: AbortSignal | undefined;
  /** Receives the progress, and can reject the plan. Default: none. */
  readonly reporter?: ChangeReporter<Plan> | undefined;
}

export const CHANGE_OPTIONS = is.object<ChangeOptions>({
  force: is.boolean,
  allow: is.strings,
  mutedFindings: is.strings,
  dryRun: is.defined(is.boolean),
  expectedDigest: is.selector,
  comment: is.string,
  approvedPlan: is.internal,
  isConfirmed: is.internal,
  timeout: is.number,
  signal: is.signal,
  reporter: is.object<ChangeReporter>({
    onLock: is.function,
    onPlan: is.function,
    confirm: is.defined(is.function),
    onReplan: is.function,
    onCommitted: is.function,
    onVerifying: is.function,
  }),
});

/** The outcome of a change. */
export interface ChangeResult<Plan extends PreparedPlan = EditPlan> {
  /**
   * - `unchanged`: there was nothing to write
   * - `planned`: the plan was not applied, because of `dryRun` or because `reporter.confirm` did not return true
   * - `applied`: all steps were written; `verification` shows whether they are in effect
   * - `refused`, `failed`: only in a `ChangeError`
   */
  readonly status: "unchanged" | "planned" | "applied" | "refused" | "failed";
  /** The most recent plan. */
  readonly plan: Plan;
  /**
   * The steps that earlier plans have written, followed by the steps of `plan`. `written` is null if the
   * connection failed during the step.
   */
  readonly steps: readonly { readonly step: Plan["steps"][number]; readonly written: boolean | null }[];
  /** Null unless the whole plan was committed. */
  readonly verification: Verification | null;
}

/**
 * Thrown when a plan is refused or cannot be committed. Repeating the operation applies the remaining steps.
 * If all errors of a refused plan have the same `errorCode`, that is the `code`. Otherwise the code of a refusal is
 * `refused`, or `conflict` if the plan differs from `expectedDigest`.
 *
 * @example if (error instanceof ChangeError) console.log(error.result.status, error.result.plan.errors);
 */
export class ChangeError extends ProblemError {
  /** The name of the class. */
  override readonly name = "ChangeError";
  /**
   * The plan, and the steps that remain written. The plan has the type that the operation would have returned. The
   * class is not generic, because `instanceof` would then narrow this property to `any`.
   */
  readonly result: ChangeResult<PreparedPlan>;

  /** Takes the message, the code and the hints from `cause`. */
  constructor(cause: ProblemError, result: ChangeResult<PreparedPlan>) {
    super(cause.message, { code: cause.code, cause, hints: cause.hints });
    this.result = result;
  }
}
