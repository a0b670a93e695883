/** Finds the ports through which a path crossed a transit, and checks whether they still exist. */

import type { PathCrossing } from "#analysis/paths/paths";
import type { RowRef, ZoneView } from "#core/model/index";
import { joinKey, routerPortRef, switchPortRef } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { ComparedStates } from "./compared-states.ts";

/** The ports that connect a zone to a transit switch or transit router. */
export interface UsedAttachment {
  readonly zone: string;
  readonly transit: string;
  /** The name of the attached router, if there is one. */
  readonly router: string | undefined;
  /** The port on the transit switch or transit router, followed by the port that it is connected to. */
  readonly ports: readonly RowRef[];
}

/** Lists the attachments that some crossings use. `deployment` is the state in which the paths work. */
export function listUsedAttachments(
  deployment: DeploymentState,
  crossings: readonly PathCrossing[],
): UsedAttachment[] {
  // Both ends of a transit router's crossing name the port of the receiving zone.
  const ends = crossings.flatMap(({ from, to, transit }) =>
    (from.port === to.port ? [to] : [from, to]).map((end) => ({ ...end, transit })),
  );
  const distinct = new Map(ends.map((end) => [joinKey(end.zone, end.port), end]));
  return [...distinct.values()].flatMap(({ zone, port, transit }) => {
    const view = findView(deployment.zones.get(zone));
    if (view === undefined) return [];
    const ports = [port, ...listConnectedPorts(view, port)].flatMap((name) => findPort(view, name) ?? []);
    const router = view.nbIndexes.routerByPort.get(ports.at(-1)?.uuid)?.name;
    return ports.length === 0 ? [] : { zone, transit, router, ports };
  });
}

function listConnectedPorts(view: ZoneView, name: string): string[] {
  const { switchPortByName, routerPortByName, switchPortByRouterPort } = view.nbIndexes;
  const switchPort = switchPortByName.get(name);
  const ports = switchPort
    ? [findPeerRouterPort(view, switchPort)]
    : [routerPortByName.get(routerPortByName.get(name)?.peer), ...switchPortByRouterPort.find(name)];
  return ports.flatMap((port) => port?.name ?? []);
}

/** Finds the switch port or the router port with a name. */
export function findPort({ nbIndexes }: ZoneView, name: string): RowRef | undefined {
  const switchPort = nbIndexes.switchPortByName.get(name);
  const routerPort = nbIndexes.routerPortByName.get(name);
  return switchPort ? switchPortRef(switchPort) : routerPort && routerPortRef(routerPort);
}

/** Returns the row of an attachment's transit switch or transit router, if the later state shows that it was deleted. */
export function findDeletedTransit(
  [before, after]: ComparedStates,
  { transit: name }: UsedAttachment,
): RowRef | undefined {
  const find = ({ ic: { icNbIndexes } }: DeploymentState): RowRef | undefined => {
    const transitSwitch = icNbIndexes.transitSwitchByName.get(name);
    const row = transitSwitch ?? icNbIndexes.transitRouterByName.get(name);
    const table = transitSwitch ? "Transit_Switch" : "Transit_Router";
    return row && { database: "icNb", table, uuid: row._uuid, name };
  };
  return after.isAvailable("icNb") && find(after) === undefined ? find(before) : undefined;
}

/** Lists the ports of an attachment that a state lacks. The list is empty if their zone was not read. */
export function listMissingPorts(
  { loadedZones }: DeploymentState,
  { zone, ports }: UsedAttachment,
): RowRef[] {
  const view = loadedZones.get(zone)?.view;
  return view === undefined ? [] : ports.filter(({ name }) => findPort(view, name) === undefined);
}
