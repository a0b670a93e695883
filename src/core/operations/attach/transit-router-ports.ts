// Finds the transit router port that is connected to a zone's router or switch.

import { PreconditionError } from "#core/model/database-edit";
import type { TransitRouterPort } from "#core/schema/ic-nb";
import type { AttachmentContext } from "./attachment-context.ts";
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
  throw new PreconditionError(
    isRouter
      ? `${name} is both a router and a switch in zone ${zone}; rename one of them`
      : `zone ${zone} has no router or switch named ${name}`,
  );
}

export function listTransitRouterPorts({ icNb }: AttachmentContext, tr: string): TransitRouterPort[] {
  const router = icNb.table("Transit_Router").index(["name"]).get(tr);
  return (router?.ports ?? []).flatMap((uuid) => icNb.table("Transit_Router_Port").get(uuid) ?? []);
}

/**
 * Returns the name of the transit router port that is connected to a switch. If there is no such port,
 * returns a globally unique name for a new port.
 */
export function choosePortForSwitch(
  context: AttachmentContext,
  tr: string,
  { routerPort }: RouterLink,
): string {
  const { zone, router: name, nb } = context;
  const ports = listTransitRouterPorts(context, tr).map((port) => port.name);
  const known = (nb.table("Logical_Switch").index(["name"]).find(name)[0]?.ports ?? [])
    .map((uuid) => nb.table("Logical_Switch_Port").get(uuid)?.options.get("router-port"))
    .find((port) => port !== undefined && ports.includes(port));
  return routerPort ?? known ?? `trp-${tr}-${zone}-${name}`;
}

/**
 * Returns the name of the transit router port that is connected to a router as its peer. If there is no such
 * port, returns the name for a new port.
 */
export function choosePeerPortName(context: AttachmentContext, tr: string): string {
  const { zone, router: name } = context;
  return findPeeredRouterPort(context, tr)?.peer ?? `trp-${tr}-${zone}-${name}`;
}

export function findPeeredRouterPort(context: AttachmentContext, tr: string) {
  const { router: name, nb } = context;
  const peers = new Set<string | null>(listTransitRouterPorts(context, tr).map((port) => port.name));
  return (nb.table("Logical_Router").index(["name"]).get(name)?.ports ?? [])
    .flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid) ?? [])
    .find(({ peer }) => peers.has(peer));
}
