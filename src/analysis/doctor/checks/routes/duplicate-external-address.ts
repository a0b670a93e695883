import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import type { RowRef } from "#core/model/index";
import { listLoadBalancers, loadBalancerRef, networkKey } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import { formatCountedNoun } from "#core/util/counted-noun";
import { getOrCreate } from "#core/util/maps";
import type { DomainRows } from "#deployment/domains/domain-rows";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { listTenantViews } from "#deployment/domains/tenant-views";

interface AddressClaim {
  readonly zone: string;
  readonly router: string;
  /** Description of the NAT rule or load balancer. */
  readonly by: string;
  readonly row: RowRef;
}

/** Two zones and the addresses that are in use in both zones. */
interface ClaimConflict {
  readonly claims: readonly [AddressClaim, AddressClaim];
  readonly addresses: string[];
}

export const duplicateExternalAddress = defineCheck({
  code: "IC0621",
  name: "duplicate-external-address",
  subject: "tenant",
  severity: "note",
  title: "two zones use the same NAT address or load balancer VIP",
  requires: [],
  find: (deployment) => listTenantViews(deployment).flatMap((domain) => [...findConflicts(domain)]),
});

function* findConflicts(domain: DomainRows): Generator<Finding> {
  const first = new Map<string, AddressClaim>();
  const pairs = new Map<string, ClaimConflict>();
  for (const router of domain.listRouters())
    for (const [address, claim] of listAddressClaims(router)) {
      const { zone } = claim;
      const known = getOrCreate(first, address, () => claim);
      if (known.zone === zone) continue;
      const key = `${known.zone} ${zone}`;
      const pair = getOrCreate(pairs, key, () => ({ claims: [known, claim] as const, addresses: [] }));
      if (!pair.addresses.includes(address)) pair.addresses.push(address);
    }
  for (const { claims: answers, addresses } of pairs.values()) {
    const [answer, other] = answers;
    const more =
      addresses.length === 1
        ? ""
        : ` (and ${formatCountedNoun(addresses.length - 1, "more address", "more addresses")})`;
    yield {
      zone: null,
      text:
        `zones ${answer.zone} (${answer.by}) and ${other.zone} (${other.by}) both use ${addresses[0]?.replace(/\/(32|128)$/, "")}${more}: ` +
        "on a shared network, traffic may reach either zone",
      rows: answers.map(({ row }) => row),
      key: [...answers.flatMap(({ zone, router }) => [zone, router]), ...addresses.toSorted()],
      fix: [],
    };
  }
}

function* listAddressClaims({
  zone,
  view,
  router,
}: ZoneRouter): Generator<readonly [address: string, answer: AddressClaim]> {
  for (const { _uuid: uuid, external_ip: address, type } of view.nb.NAT.follow(router.nat)) {
    const row: RowRef = { database: "nb", table: "NAT", uuid, name: address };
    yield [networkKey(address), { zone, router: router.name, by: `${type} of router ${router.name}`, row }];
  }
  for (const loadBalancer of listLoadBalancers(view, router))
    for (const key of loadBalancer.vips.keys()) {
      const vip = parseVip(key);
      const by = `load balancer ${loadBalancer.name} of router ${router.name}`;
      if (vip !== null)
        yield [
          networkKey(formatPrefix(vip)),
          { zone, router: router.name, by, row: loadBalancerRef(loadBalancer) },
        ];
    }
}
