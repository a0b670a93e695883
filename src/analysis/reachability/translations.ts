/** Finds the NAT addresses and VIPs through which a request can reach a host without naming its address. */

import type { Assertion } from "#core/model/assertions";
import { listLoadBalancers, memoizeByIdentity } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { isSameAddress } from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import { splitBackends } from "../trace/load-balancers.ts";
import type { DomainState } from "./domains.ts";

type Service = Pick<Assertion, "protocol" | "port">;

/** Requests to `address` that a rule, or a chain of rules, can send to `host`. */
export interface Translation extends Service {
  readonly address: Prefix;
  readonly host: Prefix;
}

/** Lists the translations to a service of the selected hosts, whether or not their addresses are advertised. */
export function listTranslations(
  domain: DomainState,
  isSelected: (host: Prefix) => boolean,
  service: Service,
): Translation[] {
  const rules = listRules(domain);
  const prepend = (isNext: typeof isSelected, { protocol, port }: Service) =>
    rules
      .filter((rule) => isNext(rule.host) && agree(rule.protocol, protocol) && agree(rule.hostPort, port))
      .map((rule) => ({ ...rule, protocol: rule.protocol ?? protocol, port: rule.port ?? port }));
  return prepend(isSelected, service).flatMap((last) => [
    last,
    // A floating IP can lead to a VIP.
    ...prepend((host) => isSameAddress(host, last.address), last).map((one) => ({ ...one, host: last.host })),
  ]);
}

function agree<T>(a: T | undefined, b: T | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

const listRules = memoizeByIdentity(({ deployment, domain, routers }: DomainState) => {
  const loadBalancers = [...domain.routers, ...domain.switches].flatMap(({ zone, uuid }) => {
    const view = deployment.loadedZones.get(zone)?.view;
    const owner = view?.nb.Logical_Router.get(uuid) ?? view?.nb.Logical_Switch.get(uuid);
    return view && owner ? listLoadBalancers(view, owner) : [];
  });
  const backends = [...new Set(loadBalancers)].flatMap(({ vips, protocol }) =>
    [...vips].flatMap(([vip, text]) => splitBackends(text).flatMap((one) => parseRule(vip, one, protocol))),
  );
  return routers
    .flatMap(({ view, router }) => view.nb.NAT.follow(router.nat))
    .flatMap((nat) => (nat.type === "snat" ? [] : parseRule(nat.external_ip, nat.logical_ip, null)))
    .concat(backends);
});

function parseRule(
  from: string,
  to: string,
  protocol: string | null,
): (Translation & { hostPort?: number })[] {
  const [address, host, port] = [parseVip(from), parseVip(to), parseVipPort(from)];
  if (address === null || host?.family !== address.family) return [];
  if (port === null) return [{ address, host }];
  return [
    { address, host, port, hostPort: parseVipPort(to) ?? port, protocol: protocol === "udp" ? "udp" : "tcp" },
  ];
}
