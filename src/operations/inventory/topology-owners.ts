/** Adds the owners to a topology. It is not an analysis, because `apply` defines the marks of ownership. */

import type { ObjectOwner, Topology, TopologyPort, TransitDatapath } from "#analysis/topology/index";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { findPlatform, getCreator } from "../manifest/ownership.ts";

type Row = Readonly<Record<string, unknown>>;

/** Sets the `owner` of each transit switch, transit router and port. `topology` must be built from `deployment`. */
export function addOwners(deployment: DeploymentState, topology: Topology): Topology {
  const { transitSwitchByName, transitRouterByName } = deployment.ic.icNbIndexes;
  const addToTransit = (transit: TransitDatapath): TransitDatapath => {
    const [table, row] =
      transit.kind === "switch"
        ? ["Transit_Switch", transitSwitchByName.get(transit.name)]
        : ["Transit_Router", transitRouterByName.get(transit.name)];
    return {
      ...transit,
      owner: deployment.isAvailable("icNb") ? findOwner(table, row) : { kind: "unknown" },
      ports: transit.ports.map((port) => ({ ...port, owner: findPortOwner(deployment, port, row) })),
    };
  };
  return { ...topology, transits: topology.transits.map(addToTransit) };
}

/** @param transit the IC-NB row of the port's switch or router. Incus and kube-ovn mark only that row. */
function findPortOwner(
  deployment: DeploymentState,
  { name }: TopologyPort,
  transit: Row | undefined,
): ObjectOwner {
  const binding = deployment.ic.icSbIndexes.portByName.get(name);
  if (binding === undefined) return { kind: "unknown" };
  const { kind, zone, declaration, switchPort, routerPort } = resolveRegisteredPort(deployment, binding);
  if (declaration !== undefined) return findOwner(kind, declaration, [transit]);
  // The mark of a manifest is in the zone's NB, and takes precedence over that of a platform.
  return isLoaded(zone)
    ? findOwner("Logical_Switch_Port", switchPort, [routerPort, transit])
    : { kind: "unknown" };
}

/** @param related further rows whose platform also manages `row` */
function findOwner(
  table: string,
  row: Row | undefined,
  related: readonly (Row | undefined)[] = [],
): ObjectOwner {
  const manifest = row && getCreator(table, row);
  if (manifest !== undefined) return { kind: "manifest", name: manifest };
  const [platform] = [row, ...related].flatMap((other) => findPlatform(other ?? {}) ?? []);
  return platform === undefined ? { kind: "none" } : { kind: "platform", name: platform };
}
