/** Decides whether a plan's impact report predicted that a flow would break. */
import { BlockList, isIP } from "node:net";
import type { PathSet } from "#analysis/paths/paths";
import type { Impact } from "#core/sync/impact/impact";
import type { PathImpact } from "#operations/pipeline/index";
import type { Flow, FlowPath, Leg } from "./flows.ts";

/** A flow that worked before a command, but fails or has a different source address afterwards. */
export interface BrokenFlow {
  readonly flow: Flow;
  readonly before: readonly FlowPath[];
  readonly after: readonly FlowPath[];
}

/**
 * Returns the impact entry that predicts a broken flow, if there is one. The entry must belong to a zone on
 * the flow's path, and must be one of the following:
 *
 * - a removed route or policy that covers the destination or source, if the flow crossed its transit switch
 * - an added route or policy that covers the destination, if the flow is now diverted to its transit switch
 * - a removed NAT rule that translated the flow, or an added NAT rule that now translates the flow
 * - the gateway of a transit port that the flow crossed, if no other gateway takes over the port
 *
 * @param impact the entries, with zone IDs instead of zone names
 */
export function findNamingImpact(
  impact: readonly Impact[],
  { flow, before, after }: BrokenFlow,
): Impact | undefined {
  const { source, destination } = flow.packet;
  const [oldLegs, newLegs] = [before.flatMap(({ legs }) => legs), after.flatMap(({ legs }) => legs)];
  const isRebound = (port: string) =>
    impact.some(
      ({ kind, effect, items }) => kind === "gateway" && effect === "added" && items.includes(port),
    );

  return impact.find(({ kind, effect, zone, transitSwitch, items }) => {
    const isLoss = effect === "removed";
    const legs = (isLoss ? oldLegs : newLegs).filter((leg) => leg.zone === zone);
    const leavesOverSwitch = ({ exit }: Leg) => exit?.transitSwitch === transitSwitch;
    const covers = (address: string) => items.some((item) => mentionsPrefixOf(item, address));
    switch (kind) {
      case "learned-route":
      case "static-route":
      case "policy":
        if (isLoss)
          return legs.length > 0 && oldLegs.some(leavesOverSwitch) && (covers(destination) || covers(source));
        return (
          covers(destination) &&
          legs.some(
            (leg) =>
              leavesOverSwitch(leg) &&
              !oldLegs.some((old) => old.zone === zone && old.outport === leg.outport),
          )
        );
      case "nat":
        // An item has the form "snat EXTERNAL for LOGICAL".
        return items.some((item) =>
          legs.some(({ translated }) => translated.includes(item.split(" ")[1] ?? "")),
        );
      case "gateway":
        return (
          effect === "removed" &&
          items.some(
            (port) =>
              !isRebound(port) &&
              oldLegs.some(({ exit, outport }) => exit !== null && [exit.port, outport].includes(port)),
          )
        );
      default:
        return false;
    }
  });
}

type PacketAddresses = Pick<Flow["packet"], "source" | "destination">;

/** Checks whether a plan lists the path of a flow as lost or unknown. */
export function isNamedByPaths(paths: readonly PathImpact[], packet: PacketAddresses): boolean {
  const sets = paths.flatMap(({ effect, sets }) => (effect === "lost" || effect === "unknown" ? sets : []));
  return containsPath(sets, packet);
}

/** Checks whether the path of a packet belongs to one of `sets`. */
export function containsPath(sets: readonly PathSet[], packet: PacketAddresses): boolean {
  const contains = (networks: readonly { readonly prefix: string }[], address: string) =>
    networks.some(({ prefix }) => mentionsPrefixOf(prefix, address));
  return sets.some(
    (set) => contains(set.sources, packet.source) && contains(set.destinations, packet.destination),
  );
}

/** Checks whether any prefix in `text` covers an address. `text` is a single prefix or a match expression. */
export function mentionsPrefixOf(text: string, address: string): boolean {
  const family = isIP(address) === 6 ? "ipv6" : "ipv4";
  return text.split(/[\s(){},]+/).some((word) => {
    const [network = "", length = family === "ipv6" ? 128 : 32] = word.split("/");
    if (isIP(network) !== isIP(address)) return false;
    const prefix = new BlockList();
    prefix.addSubnet(network, Number(length), family);
    return prefix.check(address, family);
  });
}
