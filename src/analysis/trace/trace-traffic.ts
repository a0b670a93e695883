import { isLinkLocalNexthop, parseAddress } from "#core/net/prefix";
import { is } from "#core/util/arguments";
import { splitCommandError } from "#core/util/command-errors";
import { groupByKeys } from "#core/util/group-by";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import { listRowDomains } from "#deployment/domains/row-domains";
import { includesTenant, listRowTenantDomains, listRowTenantPorts } from "#deployment/domains/tenant-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listPeerZones, listUnavailableDatabases, withMemoization } from "#deployment/state/deployment-state";
import type { TraceService } from "../routing/packet.ts";
import type { TraceEndpoint } from "./endpoints/endpoints.ts";
import { findTraceEndpoints } from "./endpoints/endpoints.ts";
import { requireTargetZone } from "./endpoints/target-zone.ts";
import { locateInPeer } from "./peers.ts";
import type { TraceResult } from "./trace.ts";
import { tracePacket } from "./trace.ts";

/** The traffic to trace. */
export interface TraceQuery {
  /** A port, a router or an IP address, optionally prefixed with `ZONE/`. */
  readonly source: string;
  /** The destination, in the same form as `source`. An address is resolved in the routing domain of the source. */
  readonly target: string;
  /** The TCP or UDP port. Default: an ICMP echo request. */
  readonly service?: TraceService | null;
  /** The address family. Default: each one that both ends have. */
  readonly family?: 4 | 6 | undefined;
}

const SERVICE = is.object<TraceService>({
  protocol: is.required(is.oneOf("tcp", "udp")),
  port: is.required(is.number),
});
export const TRACE_QUERY = is.object<TraceQuery>({
  source: is.name,
  target: is.name,
  service: is.nullable(SERVICE),
  family: is.matching("4 or 6", (value) => value === 4 || value === 6),
});

/**
 * Simulates a request and its reply in one address family, by default the first that both ends have.
 *
 * @throws ProblemError if an endpoint is unknown or ambiguous, or if the endpoints have no common address family
 */
export function traceFamily(state: DeploymentState, query: TraceQuery): TraceResult {
  const { source, target, service = null, family } = query;
  const deployment = state.withOptionalIc();
  const sources = findTraceEndpoints(deployment, source);
  const targets = findTraceEndpoints(deployment, target);
  // Several tenants can have the source address, in which case a unique target determines the domain.
  const near =
    sources.length > 1 && targets.length === 1 ? selectInDomainOf(deployment, sources, targets[0]) : [];
  const from = selectFamily(
    source,
    requireTraceEndpoint(deployment, source, near.length > 0 ? near : sources),
    family,
  );
  const to = selectFamily(
    target,
    requireTraceEndpoint(deployment, target, resolveTarget(deployment, target, targets, from)),
    family,
  );
  const found = withMemoization(deployment, () =>
    tracePacket(deployment, locateInPeer(deployment, from, to), locateInPeer(deployment, to, from), service),
  );
  if (found === null)
    throw new ProblemError(
      `${toPrintable(source)} and ${toPrintable(target)} have no address family in common`,
      { code: "invalid-argument" },
    );
  requireTargetZone(target, to, found.forward.paths);
  return found;
}

/**
 * Restricts an endpoint to one family. Its link-local addresses come last, because no router forwards them.
 *
 * @throws ProblemError if the endpoint has no address of that family
 */
function selectFamily(text: string, endpoint: TraceEndpoint, family: 4 | 6 | undefined): TraceEndpoint {
  if (family === undefined) return endpoint;
  const addresses = endpoint.addresses
    .filter((address) => address.family === family)
    .sort((a, b) => Number(isLinkLocalNexthop(a)) - Number(isLinkLocalNexthop(b)));
  if (addresses.length > 0) return { ...endpoint, addresses };
  throw new ProblemError(`${toPrintable(text)} has no IPv${family} address`, { code: "failed-precondition" });
}

/** Restricts the matches of a target address to the source's routing domain. A name can select any domain. */
function resolveTarget(
  deployment: DeploymentState,
  text: string,
  matches: readonly TraceEndpoint[],
  source: TraceEndpoint,
): readonly TraceEndpoint[] {
  const address = parseAddress(text.slice(text.lastIndexOf("/") + 1));
  if (address === null || matches.every(({ at }) => at === null)) return matches;
  const own = selectInDomainOf(deployment, matches, source);
  if (own.length > 0) return own;
  const namedZone = text.includes("/") ? matches[0]?.at?.zone : undefined;
  return [{ at: null, addresses: [address], foreignMatches: matches.length, namedZone }];
}

/**
 * Selects the endpoints of the tenant of `other`, or else of its tenant domain, or else those that are in no domain,
 * such as a VM whose switch has lost its router. Returns all endpoints if `other` is in no domain.
 */
function selectInDomainOf(
  deployment: DeploymentState,
  endpoints: readonly TraceEndpoint[],
  other: TraceEndpoint | undefined,
): readonly TraceEndpoint[] {
  const listDomains = (endpoint: TraceEndpoint | undefined) =>
    endpoint?.at ? listRowDomains(deployment, endpoint.at.row) : [];
  const domains = new Set(listDomains(other));
  if (!other?.at || domains.size === 0) return endpoints;
  const tenantDomains = listRowTenantDomains(deployment, other.at.row);
  const isOfRelatedTenant = ({ at }: TraceEndpoint) => {
    const ports = at === null ? [] : listRowTenantPorts(deployment, at.row);
    return (
      ports.length === 0 || ports.some((port) => tenantDomains.some((domain) => includesTenant(domain, port)))
    );
  };
  const own = endpoints.filter(
    (endpoint) => listDomains(endpoint).some((domain) => domains.has(domain)) && isOfRelatedTenant(endpoint),
  );
  const tenants = new Set(listRowTenantPorts(deployment, other.at.row).map(({ tenant }) => tenant));
  const nearest = own.filter(
    ({ at }) =>
      at !== null && listRowTenantPorts(deployment, at.row).some(({ tenant }) => tenants.has(tenant)),
  );
  if (nearest.length > 0) return nearest;
  return own.length > 0 ? own : endpoints.filter((endpoint) => listDomains(endpoint).length === 0);
}

/** @throws ProblemError unless `text` has exactly one match */
function requireTraceEndpoint(
  deployment: DeploymentState,
  text: string,
  matches: readonly TraceEndpoint[],
): TraceEndpoint {
  const [first, ...others] = matches;
  if (first === undefined) {
    // Digits alone after the slash are a prefix length.
    const zone = /^([^/]+)\/\d*\D/.exec(text)?.[1];
    if (zone !== undefined && deployment.isAvailable("icSb"))
      requireKnownNames("zone", [zone], deployment.zones.keys());
    const byError = groupByKeys(listUnavailableDatabases(deployment), ({ reason }) => [
      splitCommandError(reason).error,
    ]);
    const unavailable = [...byError].map(
      ([error, databases]) =>
        `${[...new Set(databases.map(({ zone }) => zone ?? "IC databases"))].join(", ")} (${error})`,
    );
    throw new ProblemError(
      toPrintable(
        unavailable.length === 0
          ? `unknown port or router "${text}"`
          : `cannot locate ${text}: cannot read ${unavailable.join(", ")}`,
      ),
      {
        code: unavailable.length === 0 ? "not-found" : "unreachable",
        hints:
          listPeerZones(deployment).length === 0
            ? []
            : ["the names in a peer are not visible; use an IP address"],
      },
    );
  }
  if (others.length > 0) {
    const names = [first, ...others].map(({ at }) => `${at?.zone}/${at?.row.name} (${at?.row.table})`);
    throw new ProblemError(toPrintable(`${text} is ambiguous: it matches ${names.join(", ")}`), {
      code: "invalid-argument",
    });
  }
  if (first.addresses.length === 0)
    throw new ProblemError(`${toPrintable(text)} has no IP address`, { code: "failed-precondition" });
  return first;
}
