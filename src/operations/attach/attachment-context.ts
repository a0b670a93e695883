/** Opens the databases in which `attachRouter` and `detachRouter` change a router's attachment. */

import { PreconditionError } from "#core/model/tables/database-edit";
import { buildCreationHint } from "#core/util/known-names";
import { listLocalNames } from "#core/util/local-names";
import { resolveRouterName } from "#deployment/names/neutron-names";
import type { ChangeSession, OpenDatabase } from "../pipeline/index.ts";
import type { RouterAttachment } from "./attach.ts";
import { ensureLocalSwitch, findAttachment } from "./attach.ts";
import { inferZone } from "./infer-zone.ts";
import { rejectSwitchAsRouter } from "./name-hints.ts";
import { hasSwitch, hasTransitRouter } from "./name-lookup.ts";
import type { AttachRouterSpec, RouterLink } from "./router-spec.ts";

/** A router or switch in a zone, together with the databases that store its attachments. */
export interface AttachmentContext {
  readonly session: ChangeSession;
  readonly zone: string;
  readonly router: string;
  readonly nb: OpenDatabase<"nb">;
  readonly sb: OpenDatabase<"sb"> | null;
  readonly icNb: OpenDatabase<"icNb">;
  readonly icSb: OpenDatabase<"icSb">;
}

/**
 * Finds a router's zone and its name in NB. If `link` names no zone, `inferZone` selects it.
 *
 * @param selectZone called if `inferZone` searches several zones and finds the router in none of them, as for
 * a deleted router. Without this function, that case is an error.
 * @throws ProblemError if the zone is unknown, ambiguous or unreadable, or if a switch is given for a router
 */
export async function resolveAttachmentContext(
  session: ChangeSession,
  link: RouterLink,
  selectZone?: () => string,
): Promise<AttachmentContext> {
  requireName("router", link.router);
  requireName("transit switch or transit router", link.transit);
  if (link.routerPort !== undefined) requireName("router port", link.routerPort);
  // The names and networks of transit router ports are chosen among those of all routing domains.
  const isTransitRouter = hasTransitRouter(session, link.transit);
  await session.refresh({
    routers: [link.zone === undefined ? link.router : `${link.zone}/${link.router}`],
    switches: [link.transit],
    names: [link.router],
    isInterconnection: isTransitRouter,
  });
  rejectSwitchAsRouter(session, link);
  const { router, zone = inferZone(session, link, selectZone) } = link;
  const nb = session.openZone("nb", zone);
  const sb = session.deployment().loadedZones.has(zone) ? session.openZone("sb", zone) : null;
  return {
    session,
    zone,
    router: hasSwitch(nb, router) ? router : resolveRouterName(nb.table("Logical_Router"), router),
    nb,
    sb,
    icNb: session.icNb,
    icSb: session.icSb,
  };
}

/**
 * Removes the prefix `ZONE/` from the names of ports and gateways. For example, `az1/gw1` becomes `gw1` in
 * zone az1. A name is left unchanged if a port has exactly that name, including the prefix.
 */
export function toLocalNames({ zone, nb }: AttachmentContext, spec: AttachRouterSpec): AttachRouterSpec {
  const isPort = (name: string) =>
    nb.table("Logical_Router_Port").index(["name"]).count(name) > 0 ||
    nb.table("Logical_Switch_Port").index(["name"]).count(name) > 0;
  const resolve = (text: string) => (isPort(text) ? text : (listLocalNames(zone, text)[0] ?? text));
  const gateways = spec.gateways?.map((gateway) => ({ ...gateway, chassis: resolve(gateway.chassis) }));
  const [routerPort, switchPort] = [spec.routerPort, spec.switchPort].map((name) => name && resolve(name));
  return { ...spec, routerPort, switchPort, gateways };
}

/** Lists the addresses of all ports of the router. */
export function listRouterAddresses({ nb, router }: AttachmentContext): string[] {
  return nb
    .table("Logical_Router")
    .index(["name"])
    .find(router)
    .flatMap(({ ports }) =>
      ports.flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid)?.networks ?? []),
    );
}

/** @throws PreconditionError if the name is empty */
export function requireName(subject: string, name: string): void {
  if (name === "")
    throw new PreconditionError(`the name of the ${subject} must not be empty`, { code: "invalid-argument" });
}

/**
 * Finds the router's ports on a transit switch, even if the controller has not created the switch yet.
 *
 * @throws PreconditionError if the router does not exist
 */
export function readAttachment({ nb, zone, router }: AttachmentContext, ts: string): RouterAttachment {
  const known = [...nb.table("Logical_Router")].map(({ name }) => name);
  if (!known.includes(router)) {
    const hint = buildCreationHint(router, known, { zone, argv: ["ovn-nbctl", "lr-add", router] });
    throw new PreconditionError(`unknown router "${router}" in zone ${zone}`, {
      code: "unknown-router",
      hints: [hint],
    });
  }
  const txn = nb.draft();
  ensureLocalSwitch(txn, ts);
  return findAttachment(txn, router, ts);
}
