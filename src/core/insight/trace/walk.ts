/** Follows a packet on all its ways, from switch to router to switch, until each way ends. */
import type { Subject } from "../../model/index.ts";
import { switchPortSubject } from "../../model/index.ts";
import type { Address } from "../../net/prefix.ts";
import type { LogicalSwitch, LogicalSwitchPort } from "../../schema/nb.ts";
import { addressTowards, isOnNetwork } from "../routes/outputs.ts";
import type { World } from "../world.ts";
import { macOf } from "./hops/passages.ts";
import { portsOf, portWith, routerPortOf, switchOfPort } from "./hops/ports.ts";
import { passRouter, route } from "./hops/routers.ts";
import { filter, notBound, passSwitch } from "./hops/switches.ts";
import { chassisOf } from "./hops/tunnels.ts";
import { opposite } from "./packet.ts";
import { takeBack } from "./rewriting/rewrite.ts";
import type { Onward, Trail } from "./trail.ts";
import { end, enterZone, leaveZone, obstruct, pass } from "./trail.ts";

/** So many ways are followed: several routers that each have several routes make a lot of them. */
const MOST_WAYS = 500;

/** @param row the port or router that sends it, in the zone of the trail */
export function walk(world: World, trail: Trail, row: Subject): Trail[] {
  const ended: Trail[] = [];
  const open = begin(world, trail, row).reverse();
  for (let one = open.pop(); one !== undefined; one = open.pop()) {
    if (one.to === "end") ended.push(leaveZone(one.trail, arrivalPort(one.trail)));
    else if (ended.length === MOST_WAYS) {
      const text = `there are more than ${MOST_WAYS} ways: the others were not followed`;
      return [...ended, obstruct(one.trail, { cause: "too-many-ways", text, certain: false })];
    } else {
      const ways = one.to === "switch" ? passSwitch(world, one) : passRouter(world, one);
      for (const way of ways.reverse()) open.push(way);
    }
  }
  return ended;
}

/** null: a router answers itself, and ovn-trace(8) follows that answer. */
function arrivalPort({ arrival }: Trail): string | null {
  return arrival?.table === "Logical_Switch_Port" ? arrival.name : null;
}

function begin(world: World, trail: Trail, { table, uuid }: Subject): Onward[] {
  const { nb, nbIndexes } = trail.zone.view;
  const port = table === "Logical_Switch_Port" ? nb.Logical_Switch_Port.get(uuid) : undefined;
  if (port !== undefined) return fromHost(world, trail, port);
  const router = nb.Logical_Router.get(uuid) ?? nbIndexes.routerByPort.get(uuid);
  return router === undefined ? [] : route(world, takeBack(trail, router._uuid), router, null);
}

function fromHost(world: World, trail: Trail, port: LogicalSwitchPort): Onward[] {
  const { view, name: zone } = trail.zone;
  const ls = switchOfPort(view, port);
  if (ls === undefined) return [];
  const chassis = chassisOf(view, view.sbIndexes.portByName.get(port.name)) ?? null;
  const row = switchPortSubject(port);
  const step = { kind: "port", zone, row, switch: ls.name, chassis: chassis?.name ?? null } as const;
  const begun = pass({ ...trail, chassis }, step);
  const ready = chassis === null ? notBound(begun, port) : begun;
  const hops = firstHops(world, ready, ls);
  if (hops.length > 0)
    return hops.map((nexthop) => {
      const receiver = portWith(world, view, ls, nexthop);
      const mac = receiver && macOf(view, receiver);
      const entered = enterZone(ready, port.name, macOf(view, port), mac);
      return { to: "switch", trail: checkQuestion(entered, ls, port), ls, port, nexthop };
    });
  const text = `no router on switch ${ls.name} has a port in the network of ${port.name}`;
  return end(obstruct(ready, { cause: "no-router", text, row }));
}

/** A host has to ask for the MAC of whoever it sends to, and to get an answer. Those of IPv6 always pass. */
function checkQuestion(trail: Trail, ls: LogicalSwitch, port: LogicalSwitchPort): Trail {
  const { packet } = trail;
  if (packet.source.family === 6) return trail;
  const question = { ...packet, isQuestion: true };
  const asked = filter({ ...trail, packet: question }, ls, "from-lport", port);
  const answered = filter({ ...asked, packet: opposite(question) }, ls, "to-lport", port);
  return { ...answered, packet };
}

/** Where a host sends it first: straight to its destination, or to a router of its own network. */
function firstHops(world: World, { zone: { view }, packet }: Trail, ls: LogicalSwitch): Address[] {
  const { source, destination } = packet;
  const near = portsOf(view, ls)
    .flatMap((port) => routerPortOf(view, port) ?? [])
    .filter((port) => isOnNetwork(port, source));
  const isNear = near.length === 0 ? portWith(world, view, ls, destination) !== undefined : false;
  if (isNear || near.some((port) => isOnNetwork(port, destination))) return [destination];
  return near.flatMap((port) => addressTowards(port, source) ?? []);
}
