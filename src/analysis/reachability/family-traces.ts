/** Traces the traffic between two names in each address family that both have. */

import type { TraceLeak, TraceQuery, TraceResult, TraceVerdict } from "#analysis/trace/index";
import {
  applyUnknownColumns,
  findLeak,
  findTraceEndpoints,
  TRACE_QUERY,
  traceFamily,
} from "#analysis/trace/index";
import type { RowRef } from "#core/model/index";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { parseAddress } from "#core/net/prefix";
import { is, requireArguments } from "#core/util/arguments";
import { listRowDomains } from "#deployment/domains/row-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DEPLOYMENT, withMemoization } from "#deployment/state/deployment-state";
import { getDomainState } from "./ends/domains.ts";
import { createNetworkLookup } from "./ends/network-lookup.ts";
import { listNetworkEnds } from "./ends/networks.ts";
import { runProbe } from "./probes/probes.ts";

/** The trace of the address family that a `TrafficResult` does not describe itself. */
export interface OtherFamilyTrace extends TraceResult {
  readonly family: 4 | 6;
  /** Set if the deployment is not configured to route this family between the ends, while the other one works. */
  readonly isNotConnected?: true;
}

/** The trace of the family that fails, or of the first family if both work. */
export interface TrafficResult extends TraceResult {
  /** Null unless both ends have addresses of both families, and the query selects none. */
  readonly otherFamily: OtherFamilyTrace | null;
  /** Present if a request of either family arrives at a router that it is not meant to reach. */
  readonly leak?: TraceLeak;
}

/** A known loss outranks an unknown result. */
const VERDICTS_BY_SEVERITY: readonly TraceVerdict[] = ["unreachable", "ambiguous", "unknown", "external"];

/**
 * Simulates a request and its reply across zones, like `ovn-icctl trace`. No packets are sent. If both ends are
 * dual-stack, the verdict covers both families.
 *
 * @throws ProblemError if an endpoint is unknown or ambiguous, or if the endpoints have no common address family
 * @example const { verdict } = traceTraffic(deployment, { source: "az1/vm1", target: "10.0.2.5" });
 */
export function traceTraffic(deployment: DeploymentState, query: TraceQuery): TrafficResult {
  requireArguments(arguments, { deployment: DEPLOYMENT, query: is.required(TRACE_QUERY) });
  const found = traceFamilies(deployment, query);
  const paths = [found, found.otherFamily].flatMap((trace) => trace?.forward.paths ?? []);
  const state = deployment.withOptionalIc();
  const leak = withMemoization(state, () => findLeak(state, paths));
  const otherFamily = found.otherFamily && applyUnknownColumns(found.otherFamily);
  return { ...applyUnknownColumns(found), otherFamily, ...(leak && { leak }) };
}

function traceFamilies(deployment: DeploymentState, query: TraceQuery): TrafficResult {
  const first = traceFamily(deployment, query);
  const state = deployment.withOptionalIc();
  const family = getFamily(first) === 4 ? 6 : 4;
  const [from, to] = [locate(state, query.source, first.from), locate(state, query.target, first.to)];
  const isShared = [from, to].every((end) => end?.addresses.some((address) => address.family === family));
  if (query.family !== undefined || !from || !to || !isShared) return { ...first, otherFamily: null };
  const second = traceFamily(deployment, { ...query, family });
  const [worse, better] = getSeverity(second) > getSeverity(first) ? [second, first] : [first, second];
  const isNotConnected =
    getSeverity(better) === 0 &&
    getSeverity(worse) > 0 &&
    isRouted(better) &&
    withMemoization(state, () => !isConnected(state, from, to, worse, query));
  const [shown, other] = isNotConnected ? [better, worse] : [worse, better];
  return {
    ...shown,
    otherFamily: { family: getFamily(other), ...(isNotConnected && { isNotConnected }), ...other },
  };
}

function getFamily({ forward }: TraceResult): 4 | 6 {
  return forward.source.includes(":") ? 6 : 4;
}

/** Returns 0 for a trace that works. */
function getSeverity({ verdict }: TraceResult): number {
  return VERDICTS_BY_SEVERITY.toReversed().indexOf(verdict) + 1;
}

/** Ends that reach each other without a router share a layer 2 network, which connects both families. */
function isRouted({ forward }: TraceResult): boolean {
  return forward.paths.some(({ steps }) => steps.some(({ kind }) => kind === "router"));
}

interface LocatedEnd {
  readonly zone: string;
  readonly row: RowRef;
  readonly addresses: readonly Address[];
}

function locate(deployment: DeploymentState, text: string, row: RowRef | null): LocatedEnd | undefined {
  const endpoint = findTraceEndpoints(deployment, text).find(({ at }) => at?.row.uuid === row?.uuid);
  return endpoint?.at ? { ...endpoint.at, addresses: endpoint.addresses } : undefined;
}

/** Checks whether `reachability` would judge the path of a failed trace as anything but `not-connected`. */
function isConnected(
  deployment: DeploymentState,
  from: LocatedEnd,
  to: LocatedEnd,
  { forward }: TraceResult,
  { service = null }: TraceQuery,
): boolean {
  const [ownSwitch, otherSwitch] = [from, to].map(({ zone, row }) => {
    const view = deployment.loadedZones.get(zone)?.view;
    const port = view?.nb.Logical_Switch_Port.get(row.uuid);
    return view && port && findPortSwitch(view, port);
  });
  // The VMs of one switch need no router.
  if (ownSwitch !== undefined && ownSwitch === otherSwitch) return true;
  const [source, destination] = [parseAddress(forward.source), parseAddress(forward.destination)];
  if (source === null || destination === null) return true;
  return listRowDomains(deployment, from.row).some((domain) => {
    const networks = listNetworkEnds([getDomainState(deployment, domain)]).flatMap((end) =>
      end.states.flatMap((network) => (network ? { ...network, end } : [])),
    );
    // A default route or an aggregate does not make an address that no router has a part of the interconnection.
    const find = ({ zone }: LocatedEnd, address: Address) =>
      createNetworkLookup(networks.filter((network) => network.zone === zone && network.kind !== "routed"))(
        address,
      );
    return find(from, source).some((client) =>
      find(to, destination).some((server) => {
        const probe = { from: client.end, to: server.end, source, destination, service };
        const { causes } = runProbe(deployment, client, server, probe);
        return causes.length === 0 || causes.some(({ verdict }) => verdict !== "not-connected");
      }),
    );
  });
}
