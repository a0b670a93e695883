// Finds and removes the rows that remain if a router is deleted without being detached.

import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import { ROUTER_PORT_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { requireAddressPool } from "../ipam/reservations.ts";
import type { ChangeRequest, ChangeSession } from "../pipeline/index.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { describeUnknownRouter } from "./name-hints.ts";
import { getDefaultPortNames } from "./port-names.ts";
import { buildReservationEdit, getReservationOwner } from "./reservation-edit.ts";
import type { RouterLink } from "./router-spec.ts";
import { removeTransitRouterPort } from "./transit-router.ts";
import {
  choosePeerPortName,
  isTransitRouter,
  listOwnTransitRouterPorts,
  listPeerPorts,
} from "./transit-router-ports.ts";

interface Leftovers {
  /** The edits that remove the router's rows. Empty if there are no such rows. */
  readonly edits: ChangeRequest["edits"];
  /** The unconnected ports that cannot be attributed to the router, named as for `--router-port`. */
  readonly otherPorts: readonly string[];
}

/** Plans the removal of the ports and reservations of a router that does not exist. */
export function planLeftoverRemoval(context: AttachmentContext, link: RouterLink): ChangeRequest {
  const { session, zone, router } = context;
  const { edits, otherPorts } = findLeftovers(context, link);
  // Without rows to remove, no fact shows the zone of a router that was named without one.
  const isZoneKnown = link.zone !== undefined || edits.length > 0;
  const { noun, hints } = describeUnknownRouter(session, link, isZoneKnown ? [zone] : undefined);
  const warnings: Problem[] = [
    {
      zone: isZoneKnown ? zone : null,
      text: `${noun} "${router}" does not exist`,
      hints: edits.length > 0 ? [] : hints,
    },
    ...otherPorts.map((port) => ({
      zone,
      text: `the unused connection to ${link.transit} through router port ${port} is not removed`,
      hints: [formatRemovalHint(context, link, port, router)],
    })),
  ];
  return { edits, warnings };
}

/** Formats the hint for a port that may have belonged to the router or switch named `deleted`. */
export function formatRemovalHint(
  { zone, router }: AttachmentContext,
  { transit }: RouterLink,
  port: string,
  deleted: string,
) {
  return {
    text: `if it belonged to ${deleted}`,
    argv: suggestArgv("detach", `${zone}/${router}`, transit, "--router-port", port),
  };
}

/**
 * Returns the zone in which a deleted router has left rows behind, or else the first zone.
 *
 * @throws ProblemError if several zones have such rows, or if any zone is unreadable or not configured
 */
export function findFormerZone(session: ChangeSession, link: RouterLink): string {
  const { icNb, icSb } = session;
  const { router } = link;
  const zones = [...session.deployment().zones.keys()];
  const found = zones.filter((zone) => {
    const context = { session, zone, router, nb: session.openZone("nb", zone), sb: null, icNb, icSb };
    return findLeftovers(context, link).edits.length > 0;
  });
  if (found.length > 1)
    throw new PreconditionError(`router ${router} existed in several zones: ${found.join(", ")}`, {
      code: "invalid-argument",
      hints: ["use ZONE/ROUTER"],
    });
  return found[0] ?? zones[0] ?? "";
}

function findLeftovers(context: AttachmentContext, link: RouterLink): Leftovers {
  // If the remotes were mixed up, the router is missing only because this is the NB of another zone.
  context.session.openTarget({ database: "nb", zone: context.zone });
  if (isTransitRouter(context, link.transit)) return findTransitRouterLeftovers(context, link);
  // A teardown may have deleted the transit switch too, together with its ports and reservations.
  const exists = context.icNb.table("Transit_Switch").index(["name"]).count(link.transit) > 0;
  return exists ? findSwitchLeftovers(context, link) : { edits: [], otherPorts: [] };
}

function findSwitchLeftovers(context: AttachmentContext, { transit, routerPort }: RouterLink): Leftovers {
  const { zone, router, nb } = context;
  const defaults = getDefaultPortNames(zone, { name: router, external_ids: new Map() }, transit);
  const local = [...nb.table("Logical_Switch")].find((row) => TRANSIT_SWITCH_KEY.get(row) === transit);
  const ports = (local?.ports ?? []).flatMap((uuid) => {
    const port = nb.table("Logical_Switch_Port").get(uuid);
    const peerName = ROUTER_PORT_OPTION.get(port);
    if (port?.type !== "router" || peerName === undefined) return [];
    return {
      uuid,
      name: port.name,
      peerName,
      peer: nb.table("Logical_Router_Port").index(["name"]).get(peerName),
    };
  });
  const unconnected = ports.filter(({ peer }) => peer === undefined);
  const own = unconnected.filter(({ name, peerName }) =>
    routerPort === undefined
      ? name === defaults.switchPort || peerName === defaults.routerPort
      : peerName === routerPort,
  );
  const removal: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => {
      if (local !== undefined && txn.get("Logical_Switch", local._uuid) !== undefined)
        txn.mutate(
          "Logical_Switch",
          local._uuid,
          "ports",
          "delete",
          own.map(({ uuid }) => uuid),
        );
    },
  };
  // A renamed router still uses the addresses that it has reserved under its former name.
  const kept = ports.flatMap(({ peer }) => peer?.networks ?? []);
  const reserved = requireAddressPool(context, transit).pool.reservedBy(getReservationOwner(context));
  return {
    edits: [
      ...(own.length > 0 ? [removal] : []),
      ...(reserved.length > 0 ? [buildReservationEdit(context, transit, { wanted: [], kept })] : []),
    ],
    otherPorts: unconnected.filter((port) => !own.includes(port)).map(({ peerName }) => peerName),
  };
}

function findTransitRouterLeftovers(
  context: AttachmentContext,
  { transit, routerPort }: RouterLink,
): Leftovers {
  const { session, zone, nb } = context;
  // Only SB shows which ports are in this zone.
  session.openZone("sb", zone);
  const defaultName = choosePeerPortName(context, transit);
  const unconnected = listOwnTransitRouterPorts(context, transit).filter(
    (name) => listPeerPorts(nb, name).length === 0,
  );
  // Try both names. If a router was deleted, `routerPort` names that router's own port, and the transit
  // router port that remains has the default name.
  const own = [routerPort, defaultName].find((name) => name !== undefined && unconnected.includes(name));
  if (own === undefined) return { edits: [], otherPorts: unconnected };
  const removal: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => removeTransitRouterPort(txn, transit, own),
  };
  return { edits: [removal], otherPorts: unconnected.filter((name) => name !== own) };
}
