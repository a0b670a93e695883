/** Detects that some hosts may have no working connection, although some branches of their path work. */

import type { PathCause } from "#analysis/paths/paths";
import type { PacketPath, TraceEndpoint } from "#analysis/trace/index";
import { groupByKeys } from "#core/util/group-by";

/** The branches of a request or of a reply. */
interface AssessedBranches {
  readonly paths: readonly PacketPath[];
  /** The causes of each path; `[null]` for a path that works. */
  readonly causes: readonly (readonly (PathCause | null)[])[];
}

/** Checks whether every branch that starts or ends at a network's VMs on one class of chassis fails. */
export function hasCutOffChassis(network: TraceEndpoint, { paths, causes }: AssessedBranches): boolean {
  const byChassis = groupByKeys(paths.entries(), ([, { steps }]) =>
    steps
      .filter((step) => step.kind === "port" || step.kind === "delivery")
      .filter(({ row }) => row.uuid === network.at?.row.uuid)
      .map(({ chassis }) => chassis),
  );
  return [...byChassis.values()].some((own) => own.every(([i]) => causes[i]?.some(isFailure)));
}

/**
 * Checks whether branches fail in both directions. The choices of two routers among their ECMP routes are not
 * independent, so every connection can use a failing branch in one direction (observed in 23.03.1).
 */
export function failsInBothDirections(directions: readonly AssessedBranches[]): boolean {
  return directions.every(({ causes }) => causes.flat().some(isFailure));
}

function isFailure(cause: PathCause | null): boolean {
  return cause !== null && cause.verdict !== "unknown";
}
