/**
 * Selects the packets that test an assertion, and decides from their arrivals whether they contradict it. The judge
 * uses the generated layout and the routes in IC-SB, but nothing from the analysis.
 */
import { BlockList } from "node:net";
import { isDeepStrictEqual } from "node:util";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PacketHeader } from "#test/harness/packets/frames";
import { reverseHeader } from "#test/harness/packets/frames";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { hostAddress } from "#test/harness/packets/topology";
import type { Probe, ProbeOutcome } from "./probes.ts";
import { SERVICES, USUAL_SERVICES } from "./probes.ts";
import { getTransitAddress } from "./rules.ts";
import type { GeneratedAssertion, TenantGroup } from "./tenant-group.ts";
import type { TenantRouter } from "./tenants.ts";
import { getFamily } from "./tenants.ts";

/** A network that no tenant has. Only a shorter prefix routes it. */
const UNUSED_NETWORK = 99;
const FIRST_CLIENT_PORT = 20_000;

/** Lists a request of each service from each address of a tenant to each address that is not its own. */
export function listProbes({ tenants, families, virtualAddresses }: TenantGroup): Probe[] {
  const unused = tenants.flatMap(({ block }) =>
    families.map((family) => hostAddress(family, block, UNUSED_NETWORK, 10)),
  );
  const virtual = virtualAddresses.map(({ address }) => address);
  let clientPort = FIRST_CLIENT_PORT;
  return tenants.flatMap((tenant, i) => {
    const others = tenants
      .filter((otherTenant) => otherTenant !== tenant)
      .flatMap(({ vms }) => vms.flatMap((vm) => vm.addresses));
    const destinations = [...new Set([...others, ...unused, ...virtual])];
    return tenant.vms.flatMap((sender) =>
      sender.addresses.flatMap((source) =>
        destinations
          .filter((destination) => getFamily(destination) === getFamily(source))
          .flatMap((destination) =>
            SERVICES.map((service) => {
              const sourcePort = service.sourcePort ?? clientPort++;
              const header = { source, sourcePort, destination, destinationPort: service.port ?? sourcePort };
              // Without its own source port, a translated request would collide with a direct one.
              const round = 2 * i + (virtual.includes(destination) ? 1 : 0);
              return { sender, service, header, round };
            }),
          ),
      ),
    );
  });
}

export class AssertionJudge {
  readonly #group: TenantGroup;
  readonly #subject: GeneratedAssertion;
  readonly #coversSource: (address: string) => boolean;
  readonly #coversDestination: (address: string) => boolean;

  constructor(state: DeploymentState, group: TenantGroup, subject: GeneratedAssertion) {
    const { assertion, from, to } = subject;
    this.#group = group;
    this.#subject = subject;
    this.#coversSource = createAddressTest(listCoveredPrefixes(state, from, assertion.from_prefix));
    this.#coversDestination = createAddressTest(listCoveredPrefixes(state, to, assertion.to_prefix));
  }

  /** Checks whether a probe can contradict the assertion. */
  isRelevant({ sender, service, header }: Probe): boolean {
    const { assertion, from, to } = this.#subject;
    if (!hasHost(from, sender) || (assertion.protocol ?? service.protocol) !== service.protocol) return false;
    if (!this.#coversSource(header.source)) return false;
    const virtual = this.#group.virtualAddresses.find(({ address }) => address === header.destination);
    if (assertion.expect === "unreachable") return virtual !== undefined || this.#coversRequest(header);
    if (!USUAL_SERVICES.includes(service) || !this.#coversRequest(header)) return false;
    // Only an address that exists can reply.
    if (virtual === undefined) return to.vms.some(({ addresses }) => addresses.includes(header.destination));
    const { protocol, port } = virtual.service ?? service;
    return (
      virtual.owner === to &&
      !virtual.isLocal &&
      assertion.to_prefix === virtual.address &&
      protocol === service.protocol &&
      port === service.port
    );
  }

  /** Checks whether the outcome of a relevant probe shows that the assertion is false. */
  isContradictedBy(outcome: ProbeOutcome): boolean {
    const { assertion, to } = this.#subject;
    if (assertion.expect === "reachable") return !this.#isAnswered(outcome);
    return outcome.arrivals.some(
      ({ host, header }) =>
        hasHost(to, host) && [outcome.header, header].some((candidate) => this.#coversRequest(candidate)),
    );
  }

  /** A path ends at a next hop, so any host at or behind the router can receive a request or a reply. */
  #isAnswered({ header, arrivals: [request], replies }: ProbeOutcome): boolean {
    const { from, to } = this.#subject;
    if (request === undefined) return false;
    // The backend of a virtual address can belong to any tenant.
    const isVirtual = this.#group.virtualAddresses.some(({ address }) => address === header.destination);
    if (!isVirtual && !hasHost(to, request.host)) return false;
    if (!request.host.addresses.includes(request.header.destination)) return hasHost(to, request.host);
    return (replies ?? []).some(
      (reply) => hasHost(from, reply.host) && isDeepStrictEqual(reply.header, reverseHeader(header)),
    );
  }

  #coversRequest({ destination, destinationPort }: PacketHeader): boolean {
    const { port = destinationPort } = this.#subject.assertion;
    return port === destinationPort && this.#coversDestination(destination);
  }
}

function hasHost({ vms }: TenantRouter, host: PacketHost): boolean {
  return vms.some(({ name }) => name === host.name);
}

/** An end covers its prefix, or else the router's connected and advertised networks, except default routes. */
function listCoveredPrefixes(
  { ic }: DeploymentState,
  router: TenantRouter,
  prefix: string | undefined,
): string[] {
  if (prefix !== undefined) return [prefix];
  const advertised = [...ic.icSb.Route].filter(({ transit_switch, nexthop }) =>
    router.transitLinks.some(
      (link) =>
        link.switch === transit_switch && getTransitAddress(getFamily(nexthop), link.networks) === nexthop,
    ),
  );
  return [...router.networks, ...advertised.map(({ ip_prefix }) => ip_prefix)].filter(
    (network) => !network.endsWith("/0"),
  );
}

function createAddressTest(prefixes: readonly string[]): (address: string) => boolean {
  const list = new BlockList();
  for (const [address = "", length] of prefixes.map((prefix) => prefix.split("/"))) {
    const type = `ipv${getFamily(address)}` as const;
    if (length === undefined) list.addAddress(address, type);
    else list.addSubnet(address, Number(length), type);
  }
  const results = new Map<string, boolean>();
  return (address) => {
    const result = results.get(address) ?? list.check(address, `ipv${getFamily(address)}`);
    results.set(address, result);
    return result;
  };
}
