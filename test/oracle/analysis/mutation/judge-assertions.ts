/** Generates assertions about the flows of a mutation, and compares their results with the real packets. */
import type { AssertionResult } from "#analysis/reachability/index";
import { evaluateAssertions } from "#analysis/reachability/index";
import { createNetworkEndpoint, traceFamily } from "#analysis/trace/index";
import { listRouterPorts, SCHEMAS, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { ASSERTIONS_KEY_PREFIX, describeAssertion } from "#core/model/transit/assertions";
import { formatPrefix, parseAddress } from "#core/net/prefix";
import { ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import type { LimitName } from "./limits.ts";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";

/** The states before and after a mutation, and the flows that it has kept and lost. */
interface Observation {
  readonly before: DeploymentState;
  readonly after: DeploymentState;
  readonly hosts: readonly PacketHost[];
  readonly working: readonly WorkingFlow[];
  readonly lost: readonly WorkingFlow[];
}

export interface AssertionJudgement {
  /** The results that a real packet refutes. */
  readonly wrong: readonly string[];
  readonly excuses: readonly LimitName[];
  /** The number of generated assertions. */
  readonly count: number;
}

interface AssertionCase {
  readonly transitSwitch: string;
  readonly assertion: Assertion;
  readonly refutedState: "satisfied" | "violated";
  /** The excuse that applies if the assertion has the refuted state. */
  readonly excuse?: LimitName;
}

export function judgeAssertions(observation: Observation): AssertionJudgement {
  const { after, working, lost } = observation;
  const cases = [...working, ...lost].flatMap((flow) => generateCases(observation, flow));
  const casesByText = groupByKeys(cases, ({ assertion }) => [describeAssertion(assertion)]);
  const unique = [...casesByText.values()].flatMap((same) => same.slice(-1));
  const results = evaluateAssertions(storeAssertions(after, unique));
  const wrong: string[] = [];
  const excuses: LimitName[] = [];
  for (const result of results) {
    const { assertion, key, reason } = result;
    const state = result.state === "obsolete" ? "satisfied" : result.state;
    if (state !== "satisfied" && state !== "violated") excuses.push("assertion-undecided");
    const refuting =
      casesByText
        .get(describeAssertion(assertion))
        ?.filter((assertionCase) => assertionCase.refutedState === state) ?? [];
    if (refuting.length === 0) continue;
    if (refuting.every(({ excuse }) => excuse))
      excuses.push(...new Set(refuting.flatMap(({ excuse }) => excuse ?? [])));
    else if (hasFailingBranch(after, result)) excuses.push("assertion-ecmp");
    else wrong.push(`${key} is wrongly ${state}${reason ? `: ${reason}` : ""}`);
  }
  return { wrong, excuses, count: unique.length };
}

function generateCases(observation: Observation, workingFlow: WorkingFlow): AssertionCase[] {
  const { flow, client, server } = workingFlow;
  const [source, target] = [findRouter(observation, client), findRouter(observation, server)];
  if (source === null || target === null) return [];
  const create = (assertion: Assertion, refutedState: AssertionCase["refutedState"]) => ({
    transitSwitch: source.transitSwitch,
    assertion,
    refutedState,
  });
  const routers = { from: source.end, to: target.end, protocol: flow.protocol };
  const hosts = { ...routers, from_prefix: client.addresses[0], to_prefix: server.addresses[0] };
  // NAT or a load balancer can also change the port, and shows nothing about requests to the host's own address.
  const isDirect = flow.to === hosts.to_prefix;
  const port = isDirect ? flow.port : undefined;
  const expectBoth = (expect: Assertion["expect"]) =>
    [routers, hosts].map((ends) => create({ ...ends, port, expect }, "satisfied"));
  if (observation.lost.includes(workingFlow)) {
    if (!isDirect) return [];
    // An end without a prefix covers only the networks that its router still has.
    const isRemoved = (end: string, address = "") =>
      hasNetwork(observation.before, end, address) && !hasNetwork(observation.after, end, address);
    const isWithdrawn = isRemoved(target.end, flow.to) || isRemoved(source.end, hosts.from_prefix);
    return isWithdrawn
      ? [
          {
            ...create({ ...routers, port, expect: "reachable" }, "satisfied"),
            excuse: "assertion-withdrawn",
          },
          create({ ...hosts, port, expect: "reachable" }, "satisfied"),
        ]
      : expectBoth("reachable");
  }
  return [
    ...expectBoth("unreachable"),
    ...(isDirect ? [create({ ...hosts, port, expect: "reachable" }, "violated")] : []),
  ];
}

/**
 * Checks whether a router has a connected or routed network with an address, other than a default route. A route in a
 * table that no port uses is neither advertised nor applied to any packet, like a deleted one.
 */
function hasNetwork({ loadedZones }: DeploymentState, end: string, text: string): boolean {
  const [zone = "", name] = end.split("/");
  const [view, address] = [loadedZones.get(zone)?.view, parseAddress(text)];
  const router = view && [...view.nb.Logical_Router].find((candidate) => candidate.name === name);
  if (!view || !router || address === null) return false;
  const { network } = createNetworkEndpoint(zone, view, router, address).target;
  if (network === null || network.prefix.length === 0) return false;
  const tables = ["", ...listRouterPorts(view, router).flatMap((port) => ROUTE_TABLE_OPTION.get(port) ?? [])];
  const routes = STATIC_ROUTES_BY_NETWORK.find(view, router, formatPrefix(network.prefix));
  const isUnused = routes.length > 0 && routes.every(({ route_table }) => !tables.includes(route_table));
  return network.kind === "connected" || !isUnused;
}

/** Finds the default gateway of a VM, and a transit switch of its domain. */
function findRouter({ before, hosts }: Observation, { zone, addresses: [address = ""] }: FlowEnd) {
  const host = hosts.find((candidate) => candidate.zone === zone && candidate.addresses.includes(address));
  const view = before.loadedZones.get(zone)?.view;
  if (!view || !host?.chassis) return null;
  const router = [...view.nb.Logical_Router].find((candidate) =>
    listRouterPorts(view, candidate).some(({ mac }) => mac === host.gatewayMac),
  );
  const domain = router && findRoutingDomain(before, { kind: "router", zone, uuid: router._uuid });
  const transitSwitch = domain?.transitSwitches[0];
  return transitSwitch === undefined ? null : { end: `${zone}/${router?.name}`, transitSwitch };
}

/** A flow takes only one ECMP route, so it does not refute a violation on another one. */
function hasFailingBranch(deployment: DeploymentState, { assertion, trace }: AssertionResult): boolean {
  const [source, target] = trace ?? [];
  if (source === undefined || target === undefined) return false;
  const { protocol = "icmp", port = 0 } = assertion;
  const service = protocol === "icmp" ? null : { protocol, port };
  const traced = traceFamily(deployment, { source, target, service });
  return [traced.forward, traced.return].some(
    ({ paths }) => traced.verdict !== "unreachable" && paths.some(({ verdict }) => verdict === "unreachable"),
  );
}

/** Returns a copy of a state with the assertions in IC-NB. They do not affect forwarding. */
function storeAssertions({ dumps, rows }: DeploymentState, cases: readonly AssertionCase[]): DeploymentState {
  const listIds = (name: unknown) =>
    cases
      .filter(({ transitSwitch }) => transitSwitch === name)
      .map(({ assertion }, i) => [`${ASSERTIONS_KEY_PREFIX}${i}`, JSON.stringify([assertion])] as const);
  const tables = Object.keys(SCHEMAS.icNb.tables)
    .map((name) => getTable(rows.icNb, name))
    .filter(({ exists }) => exists)
    .map((table) => [
      table.name,
      Array.from(table, (row) =>
        table.encode(
          table.name === "Transit_Switch" ? { ...row, external_ids: new Map(listIds(row.name)) } : row,
        ),
      ),
    ]);
  const changed = new DeploymentState({
    ...dumps,
    icNb: { ...dumps.icNb, tables: Object.fromEntries(tables) },
  });
  return new DeploymentState(dumps, { ...rows, icNb: changed.rows.icNb });
}
