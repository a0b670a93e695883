import type { FaultId } from "#core/model/diagnostics/faults";
import type { Diagnostic, RowRef } from "#core/model/index";
import type { Fix, Problem } from "#core/util/problem";

/**
 * The kind of thing that a finding is about.
 * - `interconnection`: databases, controllers, gateways, tunnels, keys and transit ports, whose correct state is known.
 * - `tenant`: routes, filters, policies, NAT rules, load balancers and VMs, whose intent is not known.
 */
export type FindingSubject = "interconnection" | "tenant";

/** The reason why a warning makes a zone or a tenant `degraded`. */
export type Degradation =
  | "redundancy-lost"
  | "failure-foreseeable"
  | "no-routes"
  | "backends-unreachable"
  | "vms-unreachable"
  | "hypervisor-not-responding"
  | "chassis-outdated"
  | "large-packets-lost"
  | "paths-broken"
  | "paths-lost"
  | "paths-waiting"
  | "sync-overdue"
  | "write-conflict";

/** The values of `LossGrade` that have a finding. The others are only counted. */
export type ReportedGrade = "closed" | "removed" | "narrowed";

/** The paths that one finding breaks. */
export interface BrokenPaths {
  readonly count: number;
  /** Whether some of the paths are between two routers that have no working path in that direction. */
  readonly isTotalLoss: boolean;
  /** Set if the paths lack only routes, which the next run of `sync` from cron adds. */
  readonly isWaiting?: true;
  /** The zones at the ends of the paths, sorted. */
  readonly zones: readonly string[];
  /** The transit switches and routers of the paths, sorted. See `PathGroup.transits`. */
  readonly transits: readonly string[];
  /** @example "az1/lr1 10.0.1.0/24 to az2/lr2 10.0.2.0/24" */
  readonly example: string;
  /** The arguments of the `ovn-icctl trace` command that shows the example; empty if the path has disappeared. */
  readonly trace: readonly string[];
}

/** A name or value, a row, or rows in any order. A row stands for its natural key. */
export type KeyPart = string | RowRef | readonly RowRef[];

/** A finding as a check reports it, without its code. The hints are for write commands; `doctor` has help pages. */
export interface Finding extends Omit<Problem, "code"> {
  /** See `DoctorFinding.suspectZones`. */
  readonly suspectZones?: readonly string[];
  /** Overrides the subject of the check. */
  readonly subject?: FindingSubject;
  /** Why this warning degrades the state, if the check's other warnings do not. */
  readonly degrades?: Degradation;
  /** The address family of the paths that can confirm the finding, if its check sets `confirmedBy`. Default: both. */
  readonly family?: 4 | 6 | undefined;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  readonly fix: readonly Fix[];
  /** Set only by a check that finds its own paths. The other findings get theirs through `faults`. */
  readonly paths?: BrokenPaths;
  /** Set for the loss of paths that worked earlier. The finding then keeps its own severity. */
  readonly grade?: ReportedGrade;
  /** See `DoctorFinding.otherCauses`. */
  readonly otherCauses?: readonly string[];
  /** A route that the finding is about. A suggested `route explain` command gets its prefix and its transit switch. */
  readonly example?: Diagnostic | undefined;
  /** The faults that the finding reports. It is listed with the paths that stop at one of them, or at its effect. */
  readonly faults?: readonly FaultId[];
  /**
   * The fault of which the finding is an effect, followed by the faults that would explain that one. Findings with one
   * cause are shown as one. Default: the lag of the component that the check `awaits`, unless `pending` is empty.
   */
  readonly causedBy?: readonly FaultId[];
  /**
   * The parts of the identity that follow the code and the zone. Findings with the same identity are merged, so the
   * key must distinguish all faults of a check. It includes an invalid value, but no UUID and no count.
   * Default: `[rows]`.
   */
  readonly key?: readonly KeyPart[];
  /** Omits the zone from the identity, so that a fault that several zones observe is reported once. */
  readonly isShared?: boolean;
  /**
   * The keys of the pending changes that cause the finding, if its check sets `awaits`. By default, the finding
   * counts as one change. An empty list means that waiting does not help.
   */
  readonly pending?: readonly string[];
  /**
   * Whether the finding is reported only in verbose mode. This is true for findings that have no effect yet.
   */
  readonly verboseOnly?: boolean;
}
