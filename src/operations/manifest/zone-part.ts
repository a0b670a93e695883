/** Limits manifests that several zones share to the part of some zones. */

import { listAssertedZones } from "#analysis/reachability/index";
import { listReservations } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { listStoredAssertions } from "#core/model/transit/assertions";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { parseAssertionOwner } from "./ownership.ts";

/** The zones on whose behalf manifests are applied. */
export interface ZoneSelection {
  readonly zones: readonly string[];
  /** Whether no zone is configured. */
  readonly isCentral: boolean;
  /** Checks whether the caller is responsible for any of the given zones. */
  includesAny(zones: readonly string[]): boolean;
}

/**
 * Selects the zones on whose behalf manifests are applied.
 *
 * @param requested default: the readable zones. With the default, `includesAny` also returns true if none of
 * the given zones exists, so that the assertions about deleted zones can be removed.
 */
export function selectZones(deployment: DeploymentState, requested?: readonly string[]): ZoneSelection {
  const zones = requested ?? [...deployment.loadedZones.keys()];
  const isAbandoned = (names: readonly string[]) =>
    requested === undefined && !names.some((name) => deployment.zones.has(name));
  return {
    zones,
    isCentral: deployment.dumps.zones.length === 0,
    includesAny: (names) => names.some((name) => zones.includes(name)) || isAbandoned(names),
  };
}

/** Checks whether the caller may remove an assertion that is stored under `owner`. */
export function canRemoveAssertion(selection: ZoneSelection, owner: string, assertion: Assertion): boolean {
  const { zone } = parseAssertionOwner(owner);
  if (zone !== undefined && !selection.includesAny([zone])) return false;
  // A caller that has only the IC databases does not act for a zone, and must be able to remove its own assertions.
  return selection.isCentral || selection.includesAny(listAssertedZones(assertion));
}

/**
 * Protects a transit switch from pruning if it has an assertion that the caller may not remove. Returns
 * `manifests` with an additional manifest that lists those switches. Use the result only to decide what to
 * prune, and never apply it.
 */
export function retainAssertedSwitches(
  { ic }: DeploymentState,
  manifests: readonly Manifest[],
  selection: ZoneSelection,
): Manifest[] {
  const asserted = [...ic.icNb.Transit_Switch].filter(({ external_ids }) =>
    listStoredAssertions(external_ids).some(({ manifest, assertions }) =>
      assertions.some((assertion) => !canRemoveAssertion(selection, manifest, assertion)),
    ),
  );
  return addRetained(manifests, {
    transit_switches: Object.fromEntries(asserted.map(({ name }) => [name, null])),
  });
}

function addRetained(manifests: readonly Manifest[], sections: Omit<Manifest, "version">): Manifest[] {
  const [first] = manifests;
  return first === undefined ? [] : [...manifests, { version: 1, name: getManifestName(first), ...sections }];
}

export function omitOtherZones(manifest: Manifest, zones: readonly string[]): Manifest {
  if (manifest.zones === undefined) return manifest;
  const selected = Object.entries(manifest.zones).filter(([zone]) => zones.includes(zone));
  return { ...manifest, zones: Object.fromEntries(selected) };
}

/**
 * Protects the IC-NB rows that other zones use from pruning. A transit switch or transit router is therefore
 * pruned only by the last zone that leaves it.
 *
 * Returns `manifests` with an additional manifest that lists those rows. Use the result only to decide what
 * to prune, and never apply it.
 */
export function retainSharedRows(
  { ic }: DeploymentState,
  manifests: readonly Manifest[],
  zones: readonly string[],
): Manifest[] {
  const isForeign = ({ availability_zone }: { readonly availability_zone: string }) =>
    !zones.includes(ic.icSb.Availability_Zone.follow(availability_zone)?.name ?? "");
  const gateways = new Set([...ic.icSb.Gateway].filter(isForeign).map(({ name }) => name));
  const others = [...ic.icSb.Availability_Zone].filter(({ name }) => !zones.includes(name));
  const used = [...ic.icNb.Transit_Switch, ...ic.icNb.Transit_Router].flatMap(
    ({ name, ports, external_ids }) => {
      const registered = ic.icSbIndexes.portBySwitch.find(name).filter(isForeign);
      const declared = ports
        .flatMap(
          (uuid) => ic.icNb.Transit_Switch_Port.get(uuid) ?? ic.icNb.Transit_Router_Port.get(uuid) ?? [],
        )
        .filter(({ chassis }) => gateways.has(chassis));
      const names = [...registered.map((port) => port.logical_port), ...declared.map((port) => port.name)];
      // A port is not in IC-SB until its zone's controller has run.
      const isReserved = listReservations(external_ids).some(({ owner }) =>
        others.some((zone) => owner.startsWith(`${zone.name}/`)),
      );
      return names.length === 0 && !isReserved
        ? []
        : [[name, { ports: Object.fromEntries(names.map((port) => [port, null])) }] as const];
    },
  );
  const transits = Object.fromEntries(used);
  return addRetained(manifests, { transit_switches: transits, transit_routers: transits });
}
