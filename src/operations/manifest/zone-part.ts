/** Limits manifests that several zones share to the part of some zones. */

import { listReservations } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";

export function omitOtherZones(manifest: Manifest, zones: readonly string[]): Manifest {
  if (manifest.zones === undefined) return manifest;
  const selected = Object.entries(manifest.zones).filter(([zone]) => zones.includes(zone));
  return { ...manifest, zones: Object.fromEntries(selected) };
}

/**
 * Adds a manifest that lists the IC-NB rows that other zones use, so that these rows are not obsolete. The last zone
 * that leaves a transit switch or transit router therefore prunes it. The result must not be applied.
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
  const retained = { version: 1, transit_switches: transits, transit_routers: transits } as const;
  return [
    ...manifests,
    ...manifests.slice(0, 1).map((first) => ({ ...retained, name: getManifestName(first) })),
  ];
}
