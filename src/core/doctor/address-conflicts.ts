/** IC0621 and IC0622: addresses that a zone answers for by NAT or a load balancer, and others have, too. */

import type { Finding, LoadedZone } from "../diagnostics/check.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import { isLearnedRoute, listLoadBalancers, networkKey, STATIC_ROUTES_BY_NETWORK } from "../model/index.ts";
import { clearHostBits, formatPrefix } from "../net/prefix.ts";
import { parseVip } from "../net/vips.ts";
import type { LoadBalancer, LogicalRouter } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";

interface AddressClaim {
  readonly zone: string;
  /** For people. */
  readonly by: string;
  readonly row: RowRef;
}

/** Two zones, and what both answer for. */
interface ClaimConflict {
  readonly claims: readonly [AddressClaim, AddressClaim];
  readonly addresses: string[];
}

export function* findDuplicateExternalAddresses({ zones }: FleetState): Generator<Finding> {
  const first = new Map<string, AddressClaim>();
  const pairs = new Map<string, ClaimConflict>();
  for (const { name: zone, view } of zones.values())
    for (const [address, claim] of view === null ? [] : listAddressClaims(zone, view)) {
      const known = first.get(address) ?? claim;
      first.set(address, known);
      if (known.zone === zone) continue;
      const key = `${known.zone} ${zone}`;
      const pair = pairs.get(key) ?? { claims: [known, claim], addresses: [] };
      pairs.set(key, pair);
      if (!pair.addresses.includes(address)) pair.addresses.push(address);
    }
  for (const [key, { claims: answers, addresses }] of pairs) {
    const [one, other] = answers;
    const more =
      addresses.length === 1
        ? ""
        : ` (and ${formatCountedNoun(addresses.length - 1, "more address", "more addresses")})`;
    yield {
      zone: null,
      text:
        `zones ${one.zone} (${one.by}) and ${other.zone} (${other.by}) both answer for ${addresses[0]?.replace(/\/(32|128)$/, "")}${more}: ` +
        `where both are on one network, what is sent there ends in either`,
      rows: answers.map(({ row }) => row),
      key,
      fix: [],
    };
  }
}

function* listAddressClaims(
  zone: string,
  view: ZoneView,
): Generator<readonly [address: string, answer: AddressClaim]> {
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.nat) {
      const nat = view.nb.NAT.get(uuid);
      if (nat === undefined) continue;
      const { external_ip: address, type } = nat;
      const row: RowRef = { database: "nb", table: "NAT", uuid, name: address };
      yield [networkKey(address), { zone, by: `${type} of router ${router.name}`, row }];
    }
    for (const loadBalancer of listLoadBalancers(view, router))
      for (const key of loadBalancer.vips.keys()) {
        const vip = parseVip(key);
        const by = `load balancer ${loadBalancer.name} of router ${router.name}`;
        if (vip !== null)
          yield [networkKey(formatPrefix(vip)), { zone, by, row: loadBalancerRef(loadBalancer) }];
      }
  }
}

function loadBalancerRef({ _uuid: uuid, name }: LoadBalancer): RowRef {
  return { database: "nb", table: "Load_Balancer", uuid, name };
}

/** A load balancer is asked before any route is. */
export function* findVipsInLearnedNetworks({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router)
    for (const loadBalancer of listLoadBalancers(view, router))
      for (const key of loadBalancer.vips.keys()) {
        const learned = findCoveringLearnedNetwork(view, router, key);
        if (learned === undefined) continue;
        yield {
          zone,
          text: `load balancer ${loadBalancer.name} of router ${router.name} takes packets for ${key}, which is in ${learned} of another zone: they never get there`,
          rows: [loadBalancerRef(loadBalancer)],
          key: `${loadBalancer._uuid} ${router._uuid}`,
          fix: [],
        };
      }
}

/** The learned network that has an address. One of this address alone is the same load balancer elsewhere. */
function findCoveringLearnedNetwork(view: ZoneView, router: LogicalRouter, key: string): string | undefined {
  const vip = parseVip(key);
  for (let length = (vip?.length ?? 0) - 1; vip !== null && length > 0; length--) {
    const network = formatPrefix(clearHostBits({ ...vip, length }));
    const found = STATIC_ROUTES_BY_NETWORK.find(view, router, network);
    if (found.some(isLearnedRoute)) return network;
  }
  return undefined;
}
