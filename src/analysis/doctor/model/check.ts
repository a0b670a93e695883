import type { Degradation, Finding, FindingSubject } from "#analysis/fixes/finding";
import type {
  ChangeFinding,
  ChangeVerdict,
  ExcusableFinding,
  SimulatedChange,
} from "#analysis/fixes/simulated-change";
import type { PathGroup } from "#analysis/paths/paths";
import type { Assertion } from "#core/model/transit/assertions";
import type { Severity } from "#core/util/severity";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import type { BaselineComparison } from "../baseline/comparison.ts";
import type { ZoneDryRun } from "../dry-run/zone-dry-run.ts";

type TransitPaths = Pick<PathGroup, "sources" | "destinations" | "transits">;

/**
 * The groups of checks, in the order of their codes: `IC01xx` is `gateways`, `IC02xx` is `zones`, and so on.
 */
export const CHECK_GROUPS = [
  "gateways",
  "zones",
  "switches",
  "ports",
  "filters",
  "routes",
  "stale",
  "keys",
  "servers",
] as const;

/** The group of a doctor check, which is derived from its code. */
export type CheckGroup = (typeof CHECK_GROUPS)[number];

/** The code of a doctor check, such as `IC0408`. */
export type CheckCode = `IC0${number}`;

function getCheckGroup(code: CheckCode): CheckGroup {
  const group = CHECK_GROUPS[Number(code.slice(2, 4)) - 1];
  if (group === undefined) throw new RangeError(`check code ${code} does not belong to a group`);
  return group;
}

/** A part of a zone for which health is reported separately. */
export type StatusStage = "databases" | "controller" | "gateways" | "ports" | "routes";

const STAGE_BY_GROUP: Readonly<Record<CheckGroup, StatusStage>> = {
  servers: "databases",
  zones: "controller",
  stale: "controller",
  gateways: "gateways",
  switches: "ports",
  ports: "ports",
  keys: "ports",
  filters: "routes",
  routes: "routes",
};

/** The description of a check. A check's code and name are public, so never change or reuse them. */
export interface CheckMetadata {
  readonly code: CheckCode;
  readonly name: string;
  /** Decides which evidence an error needs. A finding can set another subject. */
  readonly subject: FindingSubject;
  /** The severity of a finding that breaks no path; the check can report a lower one. See `assessFinding`. */
  readonly severity: Severity;
  /**
   * The kind of the findings. By default, a check reports one kind of fault.
   * - `unrelated-faults`: faults of many kinds. A waiver must name one finding, and not only the code.
   * - `losses`: the paths that were lost since a baseline. Such a finding is an effect: if another check reports an
   *   error for one of its rows, `groupByCause` shows the loss as part of that error.
   * - `required-paths`, `forbidden-paths`: violated assertions. An assertion states the intent, so it is proof enough.
   */
  readonly reports?: "unrelated-faults" | "losses" | "required-paths" | "forbidden-paths";
  /** Why the check's warnings degrade the state. Without a reason, they leave it healthy. */
  readonly degrades?: Degradation;
  /**
   * Set if the check reports a missing route, address family or published gateway, which matters only if a
   * path needs it. The value is the verdict that such a path has.
   *
   * A finding is lowered to a note if all of its paths could be evaluated and none needs the missing part
   * (see `isUnconfirmed`).
   */
  readonly confirmedBy?: "broken" | "blocked" | "not-connected";
  /** One-line description of the finding. */
  readonly title: string;
  /** The stage under which `status` shows the findings. By default, it follows from the group. */
  readonly stage?: StatusStage;
  /**
   * Selects the local paths whose total loss makes a tenant's fault an error. By default, all of them do, like the
   * paths between zones.
   */
  readonly needsLocalPath?: (deployment: DeploymentState, paths: TransitPaths) => boolean;
  /** How write commands use the check. By default, they refuse a change that adds an error. */
  readonly inChange?: ChangeRules;
  /**
   * The code of a check that reports a possible symptom of this fault. If there are several such checks,
   * use the lowest code. The report uses this field to list a cause before its symptom.
   */
  readonly leadsTo?: CheckCode;
  /**
   * The component of a zone that clears the findings when it applies a pending change. `FindingConfirmer` waits for
   * it, and raises a finding to an error if it remains. A port that the gateways do not move still works, so such a
   * finding keeps its severity. Only a `ZoneCheck` may set this field.
   */
  readonly awaits?: "controller" | "northd" | "gateways";
  /**
   * The IC databases without which the check is skipped. Default: both. Any other one appears empty if it was not read.
   *
   * With `inferred-ic`, the check always runs, on the result of `inferIcDatabases`. It must then report only rows of the
   * zones, and must not conclude that no other zone has a port or route.
   */
  readonly requires?: readonly ("icNb" | "icSb")[] | "inferred-ic";
  /** Whether the check needs the rows of all routing domains. It is skipped if only some domains are selected. */
  readonly needsAllDomains?: true;
  /**
   * Whether the check reads only the status of the database servers, and its findings are neither the cause nor the
   * effect of a fault. The monitor then runs it once, and not for each routing domain.
   */
  readonly readsOnlyServers?: true;
}

/** The exceptions of a check to the rules by which `diagnoseChange` judges a change. */
interface ChangeRules {
  /**
   * Selects the findings that refuse a change. Default: the new errors.
   * - `skip`: a finding counts only if the change breaks paths through it, usually because the check reports a
   *   daemon's progress, which is not simulated.
   * - `invalid-input`: a new warning is refused too. An invalid value that is already in the database may be
   *   harmless, but a command must not write a new one.
   * - `local-harm`: a new warning is refused too, because it affects traffic that no path includes.
   * - `address-conflict`: a new note is refused too. An existing conflict may be intended, and its note is harmless.
   * - `lost-paths`: a new warning is refused if a working path is lost or becomes unknown. Such a loss can end at a
   *   filter or a discard route, and would otherwise count as intended.
   */
  readonly validation?: "skip" | "invalid-input" | "local-harm" | "address-conflict" | "lost-paths";
  /**
   * Returns the findings that only a comparison of the states before and after a change reveals. An error
   * refuses the change.
   *
   * The check may also report the rows of such an error in the state after the change. These ordinary
   * findings are then shown instead, and refuse the change whatever their severity is.
   */
  readonly find?: (change: SimulatedChange) => Iterable<ChangeFinding>;
  /**
   * Lets a write command accept a finding that a later step will clear, such as a next hop in a zone that has
   * not attached yet. Returns `warn` or `ignore` to accept the finding, and null to apply the usual rules. A
   * finding that breaks a working path cannot be excused, unless the change only reconnects its zone.
   */
  readonly excuse?: (
    finding: ExcusableFinding,
    change: SimulatedChange,
  ) => Exclude<ChangeVerdict, "refuse"> | null;
  /** Whether the drain or undrain of a gateway only warns about a finding, even if it breaks a working path. */
  readonly isToleratedInDrain?: true;
  /** Whether the check evaluates paths itself. The verification of a change omits it, because it runs repeatedly. */
  readonly needsPaths?: true;
}

/** A check that runs once, on the IC databases and all loaded zones. */
export interface DeploymentCheck extends CheckMetadata {
  /**
   * Returns a reason to skip the check, or null if the check should run. Use this function for conditions
   * that cannot be expressed in `requires`.
   */
  readonly skipReason?: (deployment: DeploymentState) => string | null;
  /**
   * Returns the check's findings. `deployment` omits the databases of inconsistent zones (see
   * `findInconsistentZones`). It also omits the options that a zone's controller ignores. `rawDeployment` includes
   * those databases and options. `comparison` is set if the caller has a baseline.
   */
  readonly find: (
    deployment: DeploymentState,
    rawDeployment: DeploymentState,
    comparison?: BaselineComparison,
  ) => Iterable<Finding>;
}

/** A check that runs once for each loaded zone. */
export interface ZoneCheck extends CheckMetadata {
  /** Returns a reason to skip the check in a zone, or null if the check should run. */
  readonly skipReasonIn?: (zone: LoadedZone) => string | null;
  /** Returns the findings that the IC databases show for a zone whose own databases were not read. */
  readonly findInUnread?: (zone: ZoneState, deployment: DeploymentState) => Iterable<Finding>;
  readonly findIn: (
    zone: LoadedZone,
    planned: ZoneDryRun,
    deployment: DeploymentState,
    check: CheckMetadata,
  ) => Iterable<Finding>;
}

/** The properties that `defineCheck` derives. */
interface DerivedProperties {
  readonly group: CheckGroup;
  readonly stage: StatusStage;
}

export type DoctorCheck = (DeploymentCheck | ZoneCheck) & DerivedProperties;

/** Declares a check with all of its properties. Export the result from `registry.ts` to run it. */
export function defineCheck(check: DeploymentCheck | ZoneCheck): DoctorCheck {
  const group = getCheckGroup(check.code);
  return { group, stage: STAGE_BY_GROUP[group], ...check };
}

/** Returns the kind of assertion whose violations a check reports, if there is one. */
export function getAssertionKind({ reports }: CheckMetadata): Assertion["expect"] | undefined {
  if (reports === "required-paths") return "reachable";
  return reports === "forbidden-paths" ? "unreachable" : undefined;
}

export function isDeploymentCheck(check: DoctorCheck): check is DeploymentCheck & DerivedProperties {
  return "find" in check;
}
