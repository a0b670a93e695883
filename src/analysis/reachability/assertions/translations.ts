/** Finds the NAT addresses and VIPs through which a request can reach a host without naming its address. */

import { joinKey, listLoadBalancers, memoizeByIdentity } from "#core/model/index";
import { getTracedProtocol, translatesOnlySource } from "#core/model/tables/enumerations";
import type { Assertion } from "#core/model/transit/assertions";
import type { Prefix } from "#core/net/prefix";
import { formatPrefix } from "#core/net/prefix";
import { parseVip, parseVipPort, splitBackends } from "#core/net/vips";
import type { LoadBalancer } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { ALL_ADDRESSES } from "../ends/address-space.ts";
import type { DomainRouter, DomainState } from "../ends/domains.ts";

type Service = Pick<Assertion, "protocol" | "port">;

/** Requests to `address` that a rule can send to `host`. */
export interface Translation extends Service {
  /** For a template, all addresses. */
  readonly address: Prefix;
  /** null for a template, which can stand for any host. */
  readonly host: Prefix | null;
  /** The router that has the rule; null for a load balancer of a switch. */
  readonly owner: DomainRouter | null;
}

interface TranslationRule extends Translation {
  readonly hostPort?: number;
}

/** Lists the rules, and the chains of rules, that lead to a service of the selected hosts. They need not be advertised. */
export function listTranslations(
  domains: readonly DomainState[],
  isSelected: (host: Prefix) => boolean,
  service: Service,
): Translation[] {
  const indexes = [...new Set(domains)].map(indexRules);
  const found = new Map<string, Translation>();
  const prepend = (rules: readonly TranslationRule[], { protocol, port }: Service) => {
    for (const rule of rules.filter(
      (candidate) => agree(candidate.protocol, protocol) && agree(candidate.hostPort, port),
    )) {
      const own = { ...rule, protocol: rule.protocol ?? protocol, port: rule.port ?? port };
      const owner = rule.owner?.router._uuid ?? "";
      found.set(joinKey(formatPrefix(own.address), owner, `${own.protocol} ${own.port}`), own);
    }
  };
  for (const { rules } of indexes)
    prepend(
      rules.filter(({ host }) => host === null || isSelected(host)),
      service,
    );
  // The loop also visits the translations that it adds, such as a floating IP that leads to a VIP.
  for (const next of found.values())
    for (const { byHost } of indexes) prepend(byHost.get(formatPrefix(next.address)) ?? [], next);
  return [...found.values()];
}

function agree<T>(a: T | undefined, b: T | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

const indexRules = memoizeByIdentity(({ deployment, domain, routers }: DomainState) => {
  const ofSwitches = domain.switches.flatMap(({ zone, uuid }) => {
    const view = deployment.loadedZones.get(zone)?.view;
    const ls = view?.nb.Logical_Switch.get(uuid);
    return view && ls ? listLoadBalancers(view, ls) : [];
  });
  const ofRouters = routers.flatMap((owner) => [
    ...listLoadBalancers(owner.view, owner.router).flatMap((loadBalancer) =>
      listBackendRules(loadBalancer, owner),
    ),
    ...owner.view.nb.NAT.follow(owner.router.nat).flatMap((nat) =>
      translatesOnlySource(nat.type) ? [] : parseRule(nat.external_ip, nat.logical_ip, null, owner),
    ),
  ]);
  const rules = [...new Set(ofSwitches)]
    .flatMap((loadBalancer) => listBackendRules(loadBalancer, null))
    .concat(ofRouters);
  return { rules, byHost: groupByKeys(rules, ({ host }) => (host === null ? [] : [formatPrefix(host)])) };
});

function listBackendRules({ vips, protocol }: LoadBalancer, owner: DomainRouter | null): TranslationRule[] {
  return [...vips].flatMap(([vip, text]) =>
    splitBackends(text).flatMap((backend) => parseRule(vip, backend, protocol, owner)),
  );
}

function parseRule(
  from: string,
  to: string,
  protocol: LoadBalancer["protocol"],
  owner: DomainRouter | null,
): TranslationRule[] {
  const address = parseVip(from);
  const host = parseVip(to);
  const port = parseVipPort(from);
  if (`${from}${to}`.includes("^"))
    return (address ? [address] : ALL_ADDRESSES).map((prefix) => ({ address: prefix, host, owner }));
  if (address === null || host?.family !== address.family) return [];
  if (port === null) return [{ address, host, owner }];
  // The analysis distinguishes only TCP, UDP and all other protocols. `icmp` stands for the last group, which
  // includes SCTP.
  const traced = getTracedProtocol(protocol);
  if (traced === null) return [{ address, host, owner, protocol: "icmp" }];
  const hostPort = parseVipPort(to) ?? port;
  return [{ address, host, owner, port, hostPort, protocol: traced }];
}
