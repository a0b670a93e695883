// Finds and removes the router ports that remain if a transit switch is deleted before its routers are detached.

import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { ChangeRequest } from "../pipeline/index.ts";
import type { AttachmentContext } from "./attachment-context.ts";
import { readAttachment } from "./attachment-context.ts";
import { formatRemovalHint } from "./deleted-router.ts";
import { suggestClosestName } from "./name-hints.ts";
import { getDefaultPortNames } from "./port-names.ts";
import type { RouterLink } from "./router-spec.ts";
import { listPeerPorts } from "./transit-router-ports.ts";

/**
 * Checks that a name refers to neither a transit switch nor an ordinary switch of the zone.
 *
 * @throws ProblemError if IC-NB is unreadable
 */
export function isMissingSwitch({ session, nb }: AttachmentContext, name: string): boolean {
  const local = nb.table("Logical_Switch").index(["name"]).find(name);
  return (
    session.icNb.table("Transit_Switch").index(["name"]).count(name) === 0 &&
    local.every((ls) => TRANSIT_SWITCH_KEY.has(ls))
  );
}

/**
 * Plans the removal of a router's ports on a transit switch or transit router that does not exist in IC-NB.
 * Two kinds of ports are removed:
 * - a port that is still connected to the zone's copy of the transit switch or transit router
 * - an unconnected port that has the expected name: `link.routerPort`, or else the default name
 *
 * If `link.routerPort` is set, no other port is removed. Each remaining unconnected port gets a warning.
 */
export function planMissingSwitchDetach(context: AttachmentContext, link: RouterLink): ChangeRequest {
  const { zone, nb, icNb } = context;
  const { transit, routerPort } = link;
  const { router, localSwitch, ports } = readAttachment(context, transit);
  const attached = ports.filter(({ router: { name } }) => name === (routerPort ?? name));
  const routerPorts = nb.table("Logical_Router_Port");
  const candidates = router.ports.flatMap((uuid) => routerPorts.get(uuid) ?? []);
  const copiedPorts = listCopiedRouterPorts(context, transit);
  const peered = candidates.filter(
    ({ name, peer }) => name === (routerPort ?? name) && peer !== null && copiedPorts.includes(peer),
  );
  const unconnected = candidates
    .filter(({ peer }) => peer === null || routerPorts.index(["name"]).count(peer) === 0)
    .filter(({ name }) => listPeerPorts(nb, name).length === 0);
  const ownName = routerPort ?? getDefaultPortNames(zone, router, transit).routerPort;
  const own = [
    ...attached.map((pair) => pair.router),
    ...peered,
    ...unconnected.filter(({ name }) => name === ownName),
  ];
  const removal: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => {
      if (txn.get("Logical_Router", router._uuid) !== undefined)
        for (const { _uuid } of own) txn.mutate("Logical_Router", router._uuid, "ports", "delete", [_uuid]);
      // The controller can delete its copy of the switch at any time.
      if (txn.get("Logical_Switch", localSwitch._uuid) === undefined) return;
      for (const pair of attached)
        txn.mutate("Logical_Switch", localSwitch._uuid, "ports", "delete", [pair.switch._uuid]);
    },
  };
  const transits = [...icNb.table("Transit_Switch"), ...icNb.table("Transit_Router")];
  const warnings = [
    {
      zone,
      text: `transit ${copiedPorts.length > 0 ? "router" : "switch"} "${transit}" does not exist`,
      hints: own.length > 0 ? [] : suggestClosestName(transit, transits),
    },
    ...unconnected
      .filter((port) => !own.includes(port))
      .map(({ name }) => ({
        zone,
        text: `unconnected port ${name} of router ${router.name} is not removed`,
        hints: [formatRemovalHint(context, link, name, transit)],
      })),
  ];
  return { edits: [removal], warnings };
}

/** Lists the port names of the zone's copy of a transit router, which forwards traffic until the controller deletes it. */
function listCopiedRouterPorts({ nb }: AttachmentContext, transit: string): string[] {
  return [...nb.table("Logical_Router")]
    .filter((row) => TRANSIT_ROUTER_OPTION.get(row) === transit)
    .flatMap(({ ports }) => ports)
    .flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid)?.name ?? []);
}
