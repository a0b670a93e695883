/**
 * A model of the routes of a transit port, independent of the controller's code.
 *
 * Each zone has 2^14 IPv4 slots (/26 each) followed by 2^14 IPv6 slots (/48 each). A prefix is a node of the
 * binary tree over the slots: node 1 is the root, and the children of node N are 2N and 2N + 1.
 */
import { pickRandom } from "../random.ts";

/** A node of the tree. Nodes 2 and 3 are the zone's IPv4 and IPv6 ranges. */
export type PrefixNode = number;

const FAMILY_BITS = 14;
const FAMILY_SLOTS = 2 ** FAMILY_BITS;
export const SLOT_COUNT = 2 * FAMILY_SLOTS;

/** The static routes and the value of `ic-route-aggregate` for one transit port. */
export interface PortConfig {
  readonly routes: ReadonlySet<PrefixNode>;
  readonly aggregates: readonly PrefixNode[];
}

/** Returns the number of levels between a node and its slots. */
function getHeight(node: PrefixNode): number {
  return Math.clz32(node) - Math.clz32(SLOT_COUNT);
}

/** Returns the slots of a prefix. `end` is exclusive. */
export function getSlots(node: PrefixNode): { start: number; end: number } {
  const height = getHeight(node);
  return { start: (node << height) - SLOT_COUNT, end: ((node + 1) << height) - SLOT_COUNT };
}

export function isIpv6(node: PrefixNode): boolean {
  return getSlots(node).start >= FAMILY_SLOTS;
}

/** Formats a prefix of zone azN, which uses 10.(16N).0.0/12 and fd1N:1:4000::/34. */
export function formatNode(zoneNumber: number, node: PrefixNode): string {
  const slot = getSlots(node).start % FAMILY_SLOTS;
  const height = getHeight(node);
  if (isIpv6(node)) return `fd1${zoneNumber}:1:${(0x4000 + slot).toString(16)}::/${48 - height}`;
  return `10.${16 * zoneNumber + (slot >> 10)}.${(slot >> 2) & 255}.${(slot & 3) << 6}/${26 - height}`;
}

/** Returns the prefixes that a port advertises: each route, or the shortest aggregate that covers it. */
export function listAdvertised({ routes, aggregates }: PortConfig): Set<PrefixNode> {
  const shortestFirst = aggregates.toSorted((left, right) => left - right);
  const covers = (outer: PrefixNode, inner: PrefixNode) =>
    outer <= inner && inner >> (getHeight(outer) - getHeight(inner)) === outer;
  return new Set(
    [...routes].map((route) => shortestFirst.find((aggregate) => covers(aggregate, route)) ?? route),
  );
}

/** Returns 1 for each slot that the advertised prefixes cover, and 0 for the other slots. */
export function computeCoverage(config: PortConfig): Uint8Array {
  const covered = new Uint8Array(SLOT_COUNT);
  for (const { start, end } of [...listAdvertised(config)].map(getSlots)) covered.fill(1, start, end);
  return covered;
}

/** Returns a random number from 0 to `limit` - 1. */
export function pickBelow(random: () => number, limit: number): number {
  return Math.floor(random() * limit);
}

/** Returns a random prefix of 64 slots. */
export function pickWindow(random: () => number): PrefixNode {
  return (SLOT_COUNT + pickBelow(random, SLOT_COUNT)) >> 6;
}

/** Returns up to 30 routes inside a prefix of 64 slots, which may overlap, and up to three aggregates. */
export function createConfig(random: () => number, window: PrefixNode): PortConfig {
  const pickRoute = () => ((window << 6) + pickBelow(random, 64)) >> pickRandom(random, [0, 0, 0, 1, 2]);
  const routes = new Set(Array.from({ length: 1 + pickBelow(random, 30) }, pickRoute));
  return { routes, aggregates: pickAggregates(random, routes) };
}

/** Returns up to three aggregates, which may be nested or equal to a route. */
function pickAggregates(random: () => number, routes: ReadonlySet<PrefixNode>): PrefixNode[] {
  const pick = () => shorten(pickRandom(random, [...routes]), pickBelow(random, 8));
  return routes.size === 0 ? [] : Array.from({ length: pickBelow(random, 4) }, pick);
}

/** Shortens a prefix, but not beyond the range of its family. */
function shorten(node: PrefixNode, bits: number): PrefixNode {
  return node >> Math.min(bits, FAMILY_BITS - getHeight(node));
}

function split(node: PrefixNode): PrefixNode[] {
  return getHeight(node) === 0 ? [node] : [2 * node, 2 * node + 1];
}

/** Applies a random change to the aggregates, to the routes, or to both. */
export function changeConfig(random: () => number, { routes, aggregates }: PortConfig): PortConfig {
  const changeSome = (change: (route: PrefixNode) => PrefixNode[]) =>
    new Set([...routes].flatMap((route) => (random() < 0.3 ? change(route) : [route])));
  return pickRandom<() => PortConfig>(random, [
    () => ({ routes, aggregates: aggregates.length === 0 ? pickAggregates(random, routes) : [] }),
    () => ({ routes, aggregates: pickAggregates(random, routes) }),
    () => ({ routes, aggregates: aggregates.flatMap(split) }),
    () => ({ routes, aggregates: aggregates.map((aggregate) => shorten(aggregate, 1)) }),
    () => ({ routes: changeSome(split), aggregates }),
    () => ({ routes: changeSome((route) => [shorten(route, 2)]), aggregates }),
    () => ({ routes: changeSome(() => []), aggregates: pickAggregates(random, routes) }),
  ])();
}
