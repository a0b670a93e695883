/** Finds the traffic that an `unreachable` assertion forbids, so that its end does not count as a loss. */

import type { PathNetwork, PathSet, TransportProtocol } from "#analysis/paths/paths";
import type { Assertion } from "#core/model/transit/assertions";
import { parseNetwork, prefixContains } from "#core/net/prefix";
import { listAttachedRouters } from "#deployment/domains/local-parts";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { isMeantToReach, listAssertionsBetween } from "#deployment/domains/tenant-intent";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { EndGroup } from "../ends/end-groups.ts";
import { encodePrefix, selectServices } from "../packets/encoding.ts";
import type { PacketField, PacketSet, PacketSpace } from "../packets/packet-space.ts";
import { NO_PACKETS } from "../packets/packet-space.ts";
import type { StateResults } from "../probes/pair-results.ts";
import type { TrafficClass } from "../probes/traffic-classes.ts";
import { mayRemain } from "./extent.ts";

type Classes = readonly TrafficClass<StateResults>[];

/**
 * Divides each class that has lost its traffic, and sets `isForbidden` in the earlier result of the forbidden part.
 * @param after the later state, whose assertions apply
 */
export function markForbiddenTraffic(
  after: DeploymentState,
  space: PacketSpace,
  [from, to]: readonly [EndGroup, EndGroup],
  classes: Classes,
): Classes {
  const isLost = ({ result }: Classes[number]) => result[0]?.works === true && !mayRemain(result);
  const assertions = classes.some(isLost) ? listProhibitions(after, from, to) : [];
  if (assertions.length === 0) return classes;
  const selectRequests = (assertion?: Assertion) =>
    [
      selectAddresses(space, "client", from, assertion),
      selectAddresses(space, "server", to, assertion),
      selectServices(space, assertion ?? {}),
    ].reduce((a, b) => space.intersect(a, b));
  const all = selectRequests();
  const forbidden = assertions.map(selectRequests).reduce((a, b) => space.unite(a, b));
  return classes.flatMap((own) => {
    const [old, ...later] = own.result;
    if (!old || !isLost(own)) return own;
    const packets = space.intersect(own.packets, all);
    const result = [{ ...old, isForbidden: true }, ...later];
    return [
      { ...own, packets: space.subtract(packets, forbidden) },
      { ...own, packets: space.intersect(packets, forbidden), result },
    ].filter((part) => part.packets !== NO_PACKETS);
  });
}

/**
 * Selects the paths between two groups on which assertions forbid all requests of some protocols.
 * @param protocols if it is empty, only an assertion about all protocols counts
 */
export function selectForbiddenPaths(
  after: DeploymentState,
  [from, to]: readonly [EndGroup, EndGroup],
  { sources, destinations }: PathSet,
  protocols: readonly TransportProtocol[],
): PathSet[] {
  const assertions = listProhibitions(after, from, to).filter(({ port }) => port === undefined);
  const select = (networks: readonly PathNetwork[], text: string | undefined) => {
    const covered = parseNetwork(text ?? "");
    return networks.filter(({ prefix }) => {
      const own = parseNetwork(prefix);
      return own !== null && (covered === null ? own.length > 0 : prefixContains(covered, own));
    });
  };
  const coversProtocols = ({ protocol, from_prefix, to_prefix }: Assertion) => {
    const alike = assertions.filter(
      (other) => other.from_prefix === from_prefix && other.to_prefix === to_prefix,
    );
    const isCovered = (lost: TransportProtocol) => alike.some((other) => other.protocol === lost);
    return protocol === undefined || (protocols.length > 0 && protocols.every(isCovered));
  };
  return assertions.filter(coversProtocols).map(({ from_prefix, to_prefix }) => ({
    sources: select(sources, from_prefix),
    destinations: select(destinations, to_prefix),
  }));
}

/**
 * Lists the assertions that forbid the requests between two groups. A filter cannot stop one direction without the
 * replies of the other. An assertion about the reverse direction therefore counts too, unless this one is intended.
 */
function listProhibitions(after: DeploymentState, from: EndGroup, to: EndGroup): Assertion[] {
  const [source, target] = [from.router, to.router];
  if (source === null || target === null) return [];
  const getNetworks = () => [...from.networks, ...to.networks];
  // An assertion about an attached router covers the routers behind it.
  const listNames = (router: RouterMember): RouterMember[] => [
    router,
    ...listAttachedRouters(after, router)
      .map(({ router: { _uuid: uuid } }) => ({ ...router, uuid }))
      .filter(({ uuid }) => uuid !== router.uuid),
  ];
  const list = (a: RouterMember, b: RouterMember) =>
    listNames(a)
      .flatMap((near) => listNames(b).flatMap((far) => listAssertionsBetween(after, near, far, getNetworks)))
      .filter(({ expect }) => expect === "unreachable");
  const reverse = list(target, source)
    .filter(({ protocol }) => protocol === undefined && !isMeantToReach(after, source, target, getNetworks))
    .map((assertion) => ({
      ...assertion,
      from_prefix: assertion.to_prefix,
      to_prefix: assertion.from_prefix,
    }));
  return [...list(source, target), ...reverse];
}

/** Selects the addresses of a group that an assertion covers. Without a prefix, it omits a default route. */
function selectAddresses(
  space: PacketSpace,
  field: Exclude<PacketField, "service">,
  { addresses, ends, family }: EndGroup,
  assertion: Assertion | undefined,
): PacketSet {
  if (assertion === undefined) return space.fromIntervals(field, addresses);
  const prefix = parseNetwork(assertion[field === "client" ? "from_prefix" : "to_prefix"] ?? "");
  if (prefix !== null)
    return space.fromIntervals(field, prefix.family === family ? [encodePrefix(prefix)] : []);
  const specific = ends.filter(({ network }) => !network.prefix.endsWith("/0"));
  return space.fromIntervals(
    field,
    specific.flatMap((end) => end.addresses),
  );
}
