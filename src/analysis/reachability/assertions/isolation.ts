/** Decides whether any request of a class can be delivered, whatever its other header fields are. */

import type { MatchTerm } from "#analysis/routing/match-parser";
import { listTerms } from "#analysis/routing/match-parser";
import type { HeaderValues } from "#analysis/routing/packet";
import { IP_PROTOCOLS } from "#analysis/routing/packet";
import type { Lookup, TraceObstacle } from "#analysis/trace/index";
import type { Assertion } from "#core/model/transit/assertions";
import type { Probe } from "../probes/traffic-classes.ts";
import type { AssertionOutcome } from "./assertion-outcome.ts";

/** The outcome of a set of requests, and the obstacles of all of their branches. */
export interface IsolationResult {
  readonly outcome: AssertionOutcome;
  readonly obstacles: readonly TraceObstacle[];
}

/** The first dynamic port (RFC 6335). */
const TYPICAL_SOURCE_PORT = 49_152;
/** Limits the traces for one class, because a rule can list thousands of ports. */
const MAX_EXAMPLES = 16;

/**
 * Traces all requests with the addresses and the service of a probe at once. The outcome is `satisfied` only if
 * none of them arrives. If a rule may let some pass, single requests are traced to find one that arrives.
 *
 * @param protocol the protocol of the assertion. Without one, a probe without a service covers all but TCP and UDP.
 * @param lookups receives the lookups on which a `satisfied` outcome depends
 * @param run traces and judges the requests that a probe stands for
 */
export function probeIsolation(
  probe: Probe,
  protocol: Assertion["protocol"],
  lookups: Lookup[],
  run: (probe: Probe, lookups: Lookup[]) => IsolationResult,
): AssertionOutcome {
  const icmp = IP_PROTOCOLS[`icmp${probe.source.family}`];
  const all = run({ ...probe, header: protocol === "icmp" ? { ipProtocol: icmp } : {} }, lookups);
  if (all.outcome.state !== "unknown") return all.outcome;
  const { service } = probe;
  const typical = service === null ? { ipProtocol: icmp, isEcho: true } : { sourcePort: TYPICAL_SOURCE_PORT };
  const first = run({ ...probe, header: typical }, []).outcome;
  if (first.state === "violated") return first;
  const examples = protocol === "icmp" ? [] : listExamples(probe, listUndecidedTerms(all, lookups));
  for (const [example, header] of examples.slice(0, MAX_EXAMPLES)) {
    // `trace` simulates only typical requests.
    if (run({ ...probe, header }, []).outcome.state === "violated")
      return { state: "violated", reason: `requests ${example} are delivered`, trace: null };
  }
  return all.outcome;
}

/** Lists the terms of the rules that make a result unknown. */
function listUndecidedTerms({ obstacles }: IsolationResult, lookups: readonly Lookup[]): MatchTerm[] {
  const uuids = new Set(obstacles.map(({ row }) => row?.uuid));
  return lookups
    .flatMap(({ table }) => (table.kind === "rules" ? table.rules : []))
    .filter(({ row }) => uuids.has(row.uuid))
    .flatMap(({ parsed }) => listTerms(parsed.root));
}

/** Lists the source ports or the protocols at which the result of some terms can change, with their descriptions. */
function listExamples({ service }: Probe, terms: readonly MatchTerm[]): [string, HeaderValues][] {
  if (terms.length === 0) return [];
  const listConstants = (name: string) =>
    terms.flatMap(({ field, constants }) => (field === name ? constants.map(Number) : []));
  if (service === null) {
    const protocols = new Set([...listConstants("ip.proto"), IP_PROTOCOLS.sctp, IP_PROTOCOLS.gre]);
    return [...protocols]
      .filter(
        (protocolNumber) =>
          Number.isInteger(protocolNumber) &&
          protocolNumber !== IP_PROTOCOLS.tcp &&
          protocolNumber !== IP_PROTOCOLS.udp,
      )
      .map((ipProtocol) => [`of IP protocol ${ipProtocol}`, { ipProtocol }]);
  }
  const ports = new Set(
    listConstants(`${service.protocol}.src`).flatMap((port) => [port, port - 1, port + 1]),
  );
  return [...ports]
    .filter((port) => port >= 1 && port <= 0xffff)
    .map((sourcePort) => [`from ${service.protocol.toUpperCase()} port ${sourcePort}`, { sourcePort }]);
}
