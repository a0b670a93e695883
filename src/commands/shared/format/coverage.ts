// The lines in which `status` and `doctor` state the evidence for their verdict.

import type { PathCounts } from "#core/analysis/reachability/index";
import { PATH_VERDICTS } from "#core/analysis/reachability/index";
import type { ZoneStatus } from "#core/analysis/status/status";
import type { ActiveController, ComponentLiveness } from "#core/deployment/liveness/liveness";
import type { SelectionOptions } from "./selection.ts";
import { formatFollowUp } from "./selection.ts";

/**
 * Returns a sentence with the number of paths that have each verdict.
 *
 * @example describePathCounts(counts); // "Paths between zones: 2 unknown, 4 reachable; see ovn-icctl reachability."
 */
export function describePathCounts(counts: PathCounts | null, selection: SelectionOptions = {}): string {
  if (counts === null) return "Paths between zones: unknown.";
  const parts = PATH_VERDICTS.filter((verdict) => counts[verdict] > 0).map(
    (verdict) => `${counts[verdict]} ${verdict.replace("-", " ")}`,
  );
  const needsAttention = counts.broken + counts["partly-broken"] + counts.unknown > 0;
  return `Paths between zones: ${parts.join(", ") || "none"}${needsAttention ? `; see ${formatFollowUp(["reachability"], selection)}` : ""}.`;
}

/**
 * Returns a sentence that lists the components that could have failed without affecting the verdict, or null if
 * all components were tested.
 */
export function describeUntested(zones: readonly Pick<ZoneStatus, "liveness">[]): string | null {
  const all = zones.map(({ liveness }) => liveness);
  const gateways = all.flatMap((zone) => zone.gateways.map(({ liveness }) => liveness));
  const names = [
    ...(all.some(({ controller }) => isPassive(controller)) ? [nameController("ovn")] : []),
    ...(all.some(({ northd }) => isPassive(northd)) ? ["ovn-northd"] : []),
  ];
  const canProbe = names.length > 0 || gateways.some(isPassive);
  if (gateways.some((gateway) => isPassive(gateway) || gateway.state === "unknown")) names.push("gateways");
  if (names.length === 0) return null;
  return `Not tested: ${names.join(", ")}; ${canProbe ? "run ovn-icctl status --probe" : "see ovn-icctl status -v"}.`;
}

/** Returns the name of a zone's active controller. */
export function nameController(active: ActiveController): string {
  return active === "ovn" ? "OVN's ovn-ic" : "controller";
}

/** Checks whether a component counts as working although it did not have to respond. */
export function isPassive(liveness: ComponentLiveness): boolean {
  return liveness.state === "working" && liveness.evidence === "passive";
}
