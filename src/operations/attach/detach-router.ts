import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import type { LogicalRouterPort } from "#core/schema/nb";
import { is, requireArguments } from "#core/util/arguments";
import type { Hint } from "#core/util/problem";
import { findFormerSwitch, isDisconnectedGatewayPort } from "#deployment/domains/former-switches";
import { describeDeniedReservations, isReservationDenied } from "../ipam/denied-reservations.ts";
import type { ChangeOptions, ChangeRequest, ChangeSession } from "../pipeline/index.ts";
import { applyChange, CHANGE_OPTIONS, SESSION } from "../pipeline/index.ts";
import { removeAttachment } from "./attach.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { readAttachment, resolveAttachmentContext, toLocalNames } from "./attachment-context.ts";
import { findFormerZone, planLeftoverRemoval } from "./deleted-router.ts";
import { isMissingSwitch, planMissingSwitchDetach } from "./deleted-switch.ts";
import { hasRouterOrSwitch } from "./name-lookup.ts";
import { getDefaultTransitRouterPortName } from "./port-names.ts";
import { buildReservationEdit } from "./reservation-edit.ts";
import type { RouterChangeResult, RouterLink } from "./router-spec.ts";
import { ROUTER_LINK } from "./router-spec.ts";
import { disconnectRouter, disconnectSwitch, removeTransitRouterPort } from "./transit-router.ts";
import {
  isLogicalRouter,
  isTransitRouter,
  listOwnTransitRouterPorts,
  listPeerPorts,
  listTransitRouterPorts,
} from "./transit-router-ports.ts";

/**
 * Detaches a router from a transit switch or transit router, like `ovn-icctl detach`. Deletes its ports there, or
 * only `link.routerPort`, and releases their addresses. If the router or the transit switch no longer exists, removes
 * the ports and reservations that it has left behind, and adds a warning to the plan. Also deletes the routes
 * of these ports that OVN's controller leaves behind.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the zone is unknown or cannot be read, or if `link.routerPort` is not on an existing `link.transit`
 * @example await detachRouter(session, { zone: "az1", router: "lr1", transit: "ts1" });
 */
export async function detachRouter(
  session: ChangeSession,
  link: RouterLink,
  options: ChangeOptions = {},
): Promise<RouterChangeResult> {
  requireArguments(arguments, { session: SESSION, link: is.required(ROUTER_LINK), options: CHANGE_OPTIONS });
  return session.live.runOperation(async () => {
    const context = await resolveAttachmentContext(session, link, () => findFormerZone(session, link));
    const local = toLocalNames(context, link);
    const scopes = [{ zone: context.zone, transit: link.transit }];
    const detachments = [{ zone: context.zone, transit: link.transit, router: context.router }];
    const result = await applyChange(
      session,
      async () => ({
        ...planDetach(context, local, await isReservationDenied(session)),
        scopes,
        detachments,
      }),
      options,
    );
    return { ...result, zone: context.zone, router: context.router };
  });
}

function planDetach(context: AttachmentContext, link: RouterLink, isDenied: boolean): ChangeRequest {
  const { session, zone, router } = context;
  const { transit } = link;
  // `openZone` throws if the zone has become unreadable, because outdated rows do not prove a deletion.
  if (!hasRouterOrSwitch(session.openZone("nb", zone), router)) return planLeftoverRemoval(context, link);
  if (isTransitRouter(context, transit)) return { edits: planTransitRouterDetach(context, transit, link) };
  if (isMissingSwitch(context, transit)) return planMissingSwitchDetach(context, link);
  const [removal, release] = planSwitchDetach(context, transit, link);
  if (!isDenied) return { edits: [removal, release] };
  const planned = session.icNb.draft();
  release.fill(planned);
  return { edits: [removal], warnings: describeDeniedReservations(session, planned, () => false) };
}

function planSwitchDetach(
  context: AttachmentContext,
  ts: string,
  { routerPort }: RouterLink,
): [removal: DatabaseEdit<"nb">, release: DatabaseEdit<"icNb">] {
  const { zone, router } = context;
  const attachment = readAttachment(context, ts);
  const ports = attachment.ports.map((pair) => pair.router);
  const leftover = findLeftoverPort(context, ts, attachment.router.ports, routerPort);
  if (leftover === undefined)
    requirePort(
      context,
      ts,
      routerPort,
      ports.map(({ name }) => name),
    );
  const kept = ports.flatMap(({ name, networks }) => (name === (routerPort ?? name) ? [] : networks));
  const removal: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => {
      if (leftover === undefined) removeAttachment(txn, router, ts, routerPort);
      else txn.mutate("Logical_Router", attachment.router._uuid, "ports", "delete", [leftover._uuid]);
    },
  };
  return [removal, buildReservationEdit(context, ts, { wanted: [], kept })];
}

/** Returns the named port of a router if it has lost its connection to the switch `ts`. */
function findLeftoverPort(
  { session, zone }: AttachmentContext,
  ts: string,
  ownPorts: readonly string[],
  name: string | undefined,
): LogicalRouterPort | undefined {
  const view = session.deployment().loadedZones.get(zone)?.view;
  const port = view?.nbIndexes.routerPortByName.get(name);
  if (view === undefined || port === undefined || !ownPorts.includes(port._uuid)) return undefined;
  return isDisconnectedGatewayPort(view, port) && findFormerSwitch(view, port) === ts ? port : undefined;
}

function planTransitRouterDetach(
  context: AttachmentContext,
  tr: string,
  { routerPort }: RouterLink,
): DatabaseEdit[] {
  const { zone, router: name, nb } = context;
  const isRouter = isLogicalRouter(context);
  const row = isRouter
    ? nb.table("Logical_Router").index(["name"]).get(name)
    : nb.table("Logical_Switch").index(["name"]).get(name);
  const ownPorts = new Set<string>(row?.ports);
  const links = listTransitRouterPorts(context, tr).flatMap(({ name: port }) =>
    listPeerPorts(nb, port).flatMap((own) => (ownPorts.has(own._uuid) ? { port, own: own.name } : [])),
  );
  const removable = listRemovablePorts(context, tr, ownPorts);
  requirePort(context, tr, routerPort, isRouter ? links.map(({ own }) => own) : removable);
  const ports = links
    .filter(({ port, own }) => routerPort === undefined || routerPort === (isRouter ? own : port))
    .map(({ port }) => port);
  // An interrupted command can leave only one end of the connection.
  if (ports.length === 0) ports.push(routerPort ?? getDefaultTransitRouterPortName(zone, name, tr));
  const disconnect = isRouter ? disconnectRouter : disconnectSwitch;
  const zoneEdit: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => {
      for (const port of ports) disconnect(txn, name, port);
    },
  };
  const removed = removable.filter((port) => ports.includes(port));
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => {
      for (const port of removed) removeTransitRouterPort(txn, tr, port);
    },
  };
  return removed.length > 0 ? [zoneEdit, icEdit] : [zoneEdit];
}

/**
 * Lists the zone's transit router ports that are connected only to the ports with the UUIDs `ownPorts`. This includes
 * unconnected ports, which an interrupted command can leave.
 */
function listRemovablePorts(context: AttachmentContext, tr: string, ownPorts: ReadonlySet<string>): string[] {
  return listOwnTransitRouterPorts(context, tr).filter((port) =>
    listPeerPorts(context.nb, port).every(({ _uuid }) => ownPorts.has(_uuid)),
  );
}

/** @throws PreconditionError if `port` is given and is not one of `names` */
function requirePort(
  { router }: AttachmentContext,
  transit: string,
  port: string | undefined,
  names: readonly string[],
): void {
  if (port === undefined || names.includes(port)) return;
  const hint: Hint =
    names.length > 0
      ? `its ports on ${transit} are ${[...new Set(names)].sort().join(", ")}`
      : { parts: ["omit ", { option: "routerPort" }, " to clean up after an interrupted command"] };
  throw new PreconditionError(`${router} has no port ${port} on ${transit}`, {
    code: "not-found",
    hints: [hint],
  });
}
