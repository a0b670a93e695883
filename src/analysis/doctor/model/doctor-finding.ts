import type { BrokenPaths, Degradation, Finding, FindingSubject } from "#analysis/fixes/finding";
import { traceFix } from "#analysis/fixes/fixes";
import type { LossGrade } from "#analysis/paths/paths";
import type { FaultId } from "#core/model/diagnostics/faults";
import { createLagId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import type { Fix, Problem } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import type { NameAnnotator } from "#deployment/names/neutron-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { identifyFinding } from "../identity/identity.ts";
import type { CheckCode, CheckGroup, DoctorCheck } from "./check.ts";

/** A finding with the check that reported it, and with the rows involved. */
export interface DoctorFinding extends Problem {
  /**
   * The identity of the finding: its code and the natural keys of its rows. It is one shell word, and is the same in
   * a simulation and after the rows are recreated. Compare it as a whole; its parts are not an interface.
   *
   * @example "IC0627:az1/lr1/snat/198.51.100.7/10.0.1.0/24"
   */
  readonly id: string;
  readonly code: CheckCode;
  readonly name: string;
  readonly group: CheckGroup;
  /** Decides which evidence an error needs. See SEVERITY in ovn-icctl-doctor(8). */
  readonly subject: FindingSubject;
  readonly severity: Severity;
  /** The zones, sorted, if the fault is in one of them or between them. It counts against each, and `zone` is null. */
  readonly suspectZones?: readonly string[];
  /** Why a warning degrades its zone or tenant. Absent for all other findings. */
  readonly degrades?: Degradation;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  readonly fix: readonly Fix[];
  /** Absent if the finding breaks no path. */
  readonly paths?: BrokenPaths;
  /** The extent of the loss, if the finding reports paths that worked earlier (IC0655). */
  readonly grade?: LossGrade;
  /** The other changed rows that can explain a loss. `text` has only their number, and `doctor -v` lists them. */
  readonly otherCauses?: readonly string[];
  /** The faults that the finding reports. Absent if no other analysis refers to them. */
  readonly faults?: readonly FaultId[];
  /**
   * The chain of possible causes: first the fault that causes the finding, then the faults that would explain
   * that fault.
   */
  readonly causedBy?: readonly FaultId[];
  /** Present if the finding combines several findings with one cause. It then has the rows and paths of all. */
  readonly occurrences?: Occurrences;
  /** The next step if a peer must act. `fix` then omits the commands that run in a peer. */
  readonly contact?: PeerContact;
  /** When a monitor first saw the fault, in ISO 8601 format; null if it predates the monitor. Absent in a direct read. */
  readonly since?: string | null;
}

/** The findings that are combined in one. */
export interface Occurrences {
  /** The number of findings, including the one that reports the cause. */
  readonly count: number;
  /** The texts of up to three of them. A text starts with its code if that differs from that of the combined finding. */
  readonly examples: readonly string[];
}

/** A request to the operator of a peer, which is a zone whose databases are not configured. */
export interface PeerContact {
  /** The name of the peer. */
  readonly zone: string;
  /** The text to send. It is not escaped. */
  readonly message: string;
}

/** A finding, and the evidence that decides its severity and its paths. */
export interface Detection {
  readonly finding: DoctorFinding;
  readonly example?: Finding["example"];
  readonly family?: Finding["family"];
  /** Set if the check needs a path to confirm the finding, and the evaluated paths do not. */
  readonly isUnconfirmed?: true;
  /** See `Finding.faults`. */
  readonly faults: readonly FaultId[];
  /** The keys of the changes that would clear the finding. Changes that wait for a failed component are omitted. */
  readonly pending: readonly string[];
}

/** Adds the identity and the default severity of a check to one of its findings. */
export function toDoctorFinding(
  deployment: DeploymentState,
  { code, name, group, subject, severity, awaits }: DoctorCheck,
  found: Finding,
): DoctorFinding {
  const {
    key: _key,
    isShared: _isShared,
    verboseOnly: _verboseOnly,
    pending,
    faults: _faults,
    example: _example,
    family: _family,
    ...finding
  } = found;
  const id = identifyFinding(deployment, code, found);
  const { zone } = finding;
  const isWaiting = awaits !== undefined && awaits !== "gateways" && zone !== null && pending?.length !== 0;
  const lag = isWaiting && { causedBy: [createLagId(zone, awaits)] };
  return { id, code, name, group, subject, severity, ...lag, ...finding };
}

/** @internal Lists the zones that a finding counts against. The list is empty for a finding about the IC databases. */
export function listFindingZones({
  zone,
  suspectZones,
}: Pick<DoctorFinding, "zone" | "suspectZones">): readonly string[] {
  return suspectZones ?? (zone === null ? [] : [zone]);
}

/** Adds the names of Neutron routers to the text of a finding and to its example of a path. */
export function annotateFinding(
  { text, paths, ...rest }: DoctorFinding,
  annotate: NameAnnotator,
): DoctorFinding {
  const annotated = { ...rest, text: annotate(text) };
  return paths ? { ...annotated, paths: { ...paths, example: annotate(paths.example) } } : annotated;
}

/** Returns the fixes of a finding, after the `trace` command for one of the paths that it breaks. */
export function listFixesWithTrace({ fix, paths }: DoctorFinding): readonly Fix[] {
  const hasTrace = fix.some(({ argv }) => argv[1] === "trace");
  return paths === undefined || paths.trace.length === 0 || hasTrace ? fix : [traceFix(paths.trace), ...fix];
}
