// Finds the transit router port that is connected to a zone's router or switch.

import { isLocalChassis } from "#core/model/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import type { TransitRouterPort } from "#core/schema/ic-nb";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { Hint } from "#core/util/problem";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { OpenDatabase } from "../pipeline/index.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { suggestClosestName } from "./name-hints.ts";
import { getDefaultTransitRouterPortName } from "./port-names.ts";
import type { RouterLink } from "./router-spec.ts";

export function isTransitRouter({ icNb }: AttachmentContext, name: string): boolean {
  return (
    icNb.table("Transit_Switch").index(["name"]).get(name) === undefined &&
    icNb.table("Transit_Router").index(["name"]).get(name) !== undefined
  );
}

/**
 * Returns true if the name refers to a logical router, and false for a logical switch.
 *
 * @throws PreconditionError if it refers to both or neither
 */
export function isLogicalRouter({ zone, router: name, nb }: AttachmentContext): boolean {
  const [isRouter, isSwitch] = [
    nb.table("Logical_Router").index(["name"]).count(name) > 0,
    nb.table("Logical_Switch").index(["name"]).count(name) > 0,
  ];
  if (isRouter !== isSwitch) return isRouter;
  if (isRouter)
    throw new PreconditionError(`${name} is both a router and a switch in zone ${zone}; rename one of them`, {
      code: "failed-precondition",
    });
  throw new PreconditionError(`zone ${zone} has no router or switch named ${name}`, {
    code: "unknown-router",
    hints: suggestClosestName(name, [...nb.table("Logical_Router"), ...nb.table("Logical_Switch")]),
  });
}

export function listTransitRouterPorts({ icNb }: AttachmentContext, tr: string): TransitRouterPort[] {
  const router = icNb.table("Transit_Router").index(["name"]).get(tr);
  return (router?.ports ?? []).flatMap((uuid) => icNb.table("Transit_Router_Port").get(uuid) ?? []);
}

/** Lists the switch ports and router ports that are connected to the router port with this name. */
export function listPeerPorts(nb: Pick<OpenDatabase<"nb">, "table">, port: string) {
  return [
    ...[...nb.table("Logical_Switch_Port")].filter((row) => ROUTER_PORT_OPTION.get(row) === port),
    ...[...nb.table("Logical_Router_Port")].filter(({ peer }) => peer === port),
  ];
}

/**
 * Returns the zones to which a transit router port belongs. The first rule that finds a zone applies:
 * 1. The zones that have the port's chassis.
 * 2. The zones in whose NB another port is connected to this port.
 * 3. The zones that were not read, if the port's name starts like a default port name of that zone.
 */
function listPortZones(
  context: AttachmentContext,
  tr: string,
  { name, chassis }: TransitRouterPort,
): string[] {
  const deployment = context.session.deployment();
  const zones = [...deployment.zones.values()];
  const gateway = deployment.ic.icSbIndexes.gatewayByName.get(chassis);
  const hosting = zones.filter((zone) =>
    isLoaded(zone)
      ? isLocalChassis(zone.view, chassis)
      : zone.row !== undefined && gateway?.availability_zone === zone.row._uuid,
  );
  if (hosting.length > 0) return hosting.map((zone) => zone.name);
  const connected = zones.filter((zone) => !isPeer(zone) && listPeerPorts(zone.rows.nb, name).length > 0);
  if (connected.length > 0) return connected.map((zone) => zone.name);
  return zones
    .flatMap((zone) => (isLoaded(zone) ? [] : zone.name))
    .filter((zone) => name.startsWith(getDefaultTransitRouterPortName(zone, "", tr)));
}

/**
 * Lists the names of the transit router ports that belong only to `context.zone`. If `listPortZones` finds no
 * zone for a port, the port is listed only if it has the default name for `context.router`.
 */
export function listOwnTransitRouterPorts(context: AttachmentContext, tr: string): string[] {
  const defaultName = getDefaultTransitRouterPortName(context.zone, context.router, tr);
  return listTransitRouterPorts(context, tr)
    .filter((port) => {
      const zones = listPortZones(context, tr, port);
      return zones.length === 0 ? port.name === defaultName : zones.every((zone) => zone === context.zone);
    })
    .map(({ name }) => name);
}

/** @throws PreconditionError with `hint` if the transit router has a port with this name in another zone */
export function rejectForeignPort(context: AttachmentContext, tr: string, name: string, hint: Hint): void {
  const port = listTransitRouterPorts(context, tr).find((candidate) => candidate.name === name);
  const other = port && listPortZones(context, tr, port).find((zone) => zone !== context.zone);
  if (other !== undefined)
    throw new PreconditionError(`port ${name} on ${tr} belongs to zone ${other}`, {
      code: "already-exists",
      hints: [hint],
    });
}

/**
 * Returns the name of the transit router port that is connected to a switch. If there is no such port,
 * returns the name for a new port.
 */
export function choosePortForSwitch(
  context: AttachmentContext,
  tr: string,
  { routerPort }: RouterLink,
): string {
  const { zone, router: name, nb } = context;
  const ports = listTransitRouterPorts(context, tr).map((port) => port.name);
  const known = (nb.table("Logical_Switch").index(["name"]).find(name)[0]?.ports ?? [])
    .map((uuid) => ROUTER_PORT_OPTION.get(nb.table("Logical_Switch_Port").get(uuid)))
    .find((port) => port !== undefined && ports.includes(port));
  return routerPort ?? known ?? getDefaultTransitRouterPortName(zone, name, tr);
}

/**
 * Returns the name of the transit router port that is connected to a router as its peer. If there is no such
 * port, returns the name for a new port.
 */
export function choosePeerPortName(context: AttachmentContext, tr: string): string {
  const { zone, router: name } = context;
  return findPeeredRouterPort(context, tr)?.peer ?? getDefaultTransitRouterPortName(zone, name, tr);
}

export function findPeeredRouterPort(context: AttachmentContext, tr: string) {
  const { router: name, nb } = context;
  const peers = new Set<string | null>(listTransitRouterPorts(context, tr).map((port) => port.name));
  return (nb.table("Logical_Router").index(["name"]).get(name)?.ports ?? [])
    .flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid) ?? [])
    .find(({ peer }) => peers.has(peer));
}
