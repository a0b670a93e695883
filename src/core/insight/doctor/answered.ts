/** IC0621 and IC0622: addresses that a zone answers for by NAT or a load balancer, and others have, too. */
import type { Subject, View } from "../../model/index.ts";
import { balancersOf, isLearned, networkKey, STATIC_ROUTES_BY_NETWORK } from "../../model/index.ts";
import { formatPrefix, networkOf } from "../../net/prefix.ts";
import { parseVip } from "../../net/vips.ts";
import type { LoadBalancer, LogicalRouter } from "../../schema/nb.ts";
import { count } from "../status.ts";
import type { World } from "../world.ts";
import type { Finding, ReadZone } from "./check.ts";

interface Answer {
  readonly zone: string;
  /** For people. */
  readonly by: string;
  readonly row: Subject;
}

/** Two zones, and what both answer for. */
interface Pair {
  readonly answers: readonly [Answer, Answer];
  readonly addresses: string[];
}

export function* findAnsweredTwice({ zones }: World): Generator<Finding> {
  const first = new Map<string, Answer>();
  const pairs = new Map<string, Pair>();
  for (const { name: zone, view } of zones.values())
    for (const [address, answer] of view === null ? [] : answersOf(zone, view)) {
      const known = first.get(address) ?? answer;
      first.set(address, known);
      if (known.zone === zone) continue;
      const key = `${known.zone} ${zone}`;
      const pair = pairs.get(key) ?? { answers: [known, answer], addresses: [] };
      pairs.set(key, pair);
      if (!pair.addresses.includes(address)) pair.addresses.push(address);
    }
  for (const [key, { answers, addresses }] of pairs) {
    const [one, other] = answers;
    const more =
      addresses.length === 1 ? "" : ` (and ${count(addresses.length - 1, "more address", "more addresses")})`;
    yield {
      zone: null,
      text:
        `zones ${one.zone} (${one.by}) and ${other.zone} (${other.by}) both answer for ${addresses[0]?.replace(/\/(32|128)$/, "")}${more}: ` +
        `where both are on one network, what is sent there ends in either`,
      rows: answers.map(({ row }) => row),
      key,
      remedy: [],
    };
  }
}

function* answersOf(zone: string, view: View): Generator<readonly [address: string, answer: Answer]> {
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.nat) {
      const nat = view.nb.NAT.get(uuid);
      if (nat === undefined) continue;
      const { external_ip: address, type } = nat;
      const row: Subject = { database: "nb", table: "NAT", uuid, name: address };
      yield [networkKey(address), { zone, by: `${type} of router ${router.name}`, row }];
    }
    for (const balancer of balancersOf(view, router))
      for (const key of balancer.vips.keys()) {
        const vip = parseVip(key);
        const by = `load balancer ${balancer.name} of router ${router.name}`;
        if (vip !== null) yield [networkKey(formatPrefix(vip)), { zone, by, row: balancerSubject(balancer) }];
      }
  }
}

function balancerSubject({ _uuid: uuid, name }: LoadBalancer): Subject {
  return { database: "nb", table: "Load_Balancer", uuid, name };
}

/** A load balancer is asked before any route is. */
export function* findTakenBefore({ name: zone, view }: ReadZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router)
    for (const balancer of balancersOf(view, router))
      for (const key of balancer.vips.keys()) {
        const learned = learnedAround(view, router, key);
        if (learned === undefined) continue;
        yield {
          zone,
          text: `load balancer ${balancer.name} of router ${router.name} takes packets for ${key}, which is in ${learned} of another zone: they never get there`,
          rows: [balancerSubject(balancer)],
          key: `${balancer._uuid} ${router._uuid}`,
          remedy: [],
        };
      }
}

/** The learned network that has an address. One of this address alone is the same load balancer elsewhere. */
function learnedAround(view: View, router: LogicalRouter, key: string): string | undefined {
  const vip = parseVip(key);
  for (let length = (vip?.length ?? 0) - 1; vip !== null && length > 0; length--) {
    const network = formatPrefix(networkOf({ ...vip, length }));
    const found = STATIC_ROUTES_BY_NETWORK.of(view, router, network);
    if (found.some(isLearned)) return network;
  }
  return undefined;
}
