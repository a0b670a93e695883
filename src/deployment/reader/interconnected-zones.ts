/** Predicts whether a search for the interconnection will select most rows of a zone. This affects only the cost. */

import type { ZoneSources } from "#core/model/index";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { findMatchingRows } from "../state/row-lookups.ts";

/** A smaller number of attached routers does not predict how the zone's other rows are used. */
const MIN_ATTACHED_ROUTERS = 32;

/**
 * Checks whether most routers of a zone have a transit port, and most switch ports are behind those routers.
 * `nb` must have all switches and routers, but needs none of their ports.
 */
export function isMostlyInterconnected({ nb, icSb }: Pick<ZoneSources, "nb" | "icSb">): boolean {
  const hasTransitPort = (router: LogicalRouter) => {
    const lookup = { column: "external_ids", key: PORT_ROUTER_KEY.name, value: router._uuid };
    return findMatchingRows(icSb.table("Port_Binding"), lookup).length > 0;
  };
  const routers = nb.table("Logical_Router");
  const attached = [...routers].filter(hasTransitPort);
  if (attached.length < Math.max(MIN_ATTACHED_ROUTERS, routers.size / 2)) return false;
  // The switch behind each router port is still unknown. Assume the smallest switches, so that a large provider
  // network without a router does not count.
  const switches = [...nb.table("Logical_Switch")].sort(
    (left, right) => left.ports.length - right.ports.length,
  );
  return countPorts(switches.slice(0, countPorts(attached))) >= countPorts(switches) / 2;
}

function countPorts(owners: readonly { readonly ports: readonly string[] }[]): number {
  return owners.reduce((sum, { ports }) => sum + ports.length, 0);
}
