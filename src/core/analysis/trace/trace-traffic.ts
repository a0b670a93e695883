import type { FleetState } from "#core/deployment/state/fleet-state";
import { listUnavailableDatabases } from "#core/deployment/state/fleet-state";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { TraceService } from "../routing/packet.ts";
import type { TraceEndpoint } from "./endpoints.ts";
import { findTraceEndpoints } from "./endpoints.ts";
import type { TraceResult } from "./trace.ts";
import { tracePacket } from "./trace.ts";

/** The traffic to trace. */
export interface TraceQuery {
  /** A port, a router or an IP address, optionally prefixed with `ZONE/`. */
  readonly source: string;
  /** The destination, in the same form as `source`. */
  readonly target: string;
  /** The TCP or UDP port. Default: an ICMP echo request. */
  readonly service?: TraceService | null;
}

/**
 * Simulates a request and its reply across zones, like `ovn-icctl trace`. No packets are sent.
 *
 * @throws ProblemError if an endpoint is unknown or ambiguous, or if the endpoints have no common address family
 * @example const { verdict } = traceTraffic(fleet, { source: "az1/vm1", target: "10.0.2.5" });
 */
export function traceTraffic(state: FleetState, { source, target, service = null }: TraceQuery): TraceResult {
  const fleet = state.withOptionalIc();
  const [from, to] = [requireTraceEndpoint(fleet, source), requireTraceEndpoint(fleet, target)];
  const found = tracePacket(fleet, from, to, service);
  if (found === null)
    throw new ProblemError(
      `${toPrintable(source)} and ${toPrintable(target)} have no address family in common`,
    );
  return found;
}

/** @throws ProblemError unless the text identifies exactly one endpoint */
function requireTraceEndpoint(fleet: FleetState, text: string): TraceEndpoint {
  const [first, ...others] = findTraceEndpoints(fleet, text);
  if (first === undefined) {
    const zone = /^([^/]+)\/\D/.exec(text)?.[1];
    if (zone !== undefined && fleet.isAvailable("icSb"))
      requireKnownNames("zone", [zone], fleet.zones.keys());
    const unavailable = listUnavailableDatabases(fleet).map(
      ({ zone, reason }) => `${zone ?? "IC databases"} (${reason})`,
    );
    throw new ProblemError(
      toPrintable(
        unavailable.length === 0
          ? `unknown port or router "${text}"`
          : `cannot locate ${text}: cannot read ${unavailable.join(", ")}`,
      ),
    );
  }
  if (others.length > 0) {
    const names = [first, ...others].map(({ at }) => `${at?.zone}/${at?.row.name} (${at?.row.table})`);
    throw new ProblemError(toPrintable(`${text} is ambiguous: it matches ${names.join(", ")}`));
  }
  if (first.addresses.length === 0) throw new ProblemError(`${toPrintable(text)} has no IP address`);
  return first;
}
