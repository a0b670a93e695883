/** Describes a change that retires zones in the form in which its two states can share their traces. */

import type { ComparedStates, ZoneChange } from "#analysis/reachability/index";
import { selectChangedDomains } from "#analysis/reachability/index";
import type { ForwardingDiff, ForwardingKind } from "#core/sync/impact/forwarding-state";

const PORT_KINDS: readonly ForwardingKind[] = ["port", "gateway", "remote-port"];

/**
 * Describes the removal of zones that were read.
 *
 * @param diff the only difference between the states, so the controllers must have no other work
 */
export function describeRemoval(zones: readonly string[], { added, removed }: ForwardingDiff): ZoneChange {
  const entries = [
    ...added.values(),
    ...[...removed.values()].filter(({ kind }) => !PORT_KINDS.includes(kind)),
  ];
  const rerouted = new Set(entries.map(({ transitSwitch }) => transitSwitch));
  return {
    zones,
    index: 0,
    isChanged: ({ domain }) => domain.transitSwitches.some((name) => rerouted.has(name)),
  };
}

/** Describes the adoption of zones. Returns null unless a loaded zone takes over the row of each retired zone. */
export function describeAdoption(
  [before, after]: ComparedStates,
  retired: readonly string[],
): ZoneChange | null {
  const adopting = retired
    .flatMap((name) => before.zones.get(name)?.row ?? [])
    .flatMap(({ _uuid }) => after.ic.icSb.Availability_Zone.get(_uuid)?.name ?? [])
    .filter((name) => before.loadedZones.has(name) && after.loadedZones.has(name));
  if (adopting.length === 0 || adopting.length < retired.length) return null;
  const isChanged = selectChangedDomains(before, after, "Availability_Zone");
  return { zones: [...retired, ...adopting], index: 1, isChanged };
}
