/** Determines whether paths survive when transit ports move to their standby gateways. */

import { findRedirectBinding } from "#core/model/gateways/chassis";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { copyDatabase } from "#core/sync/simulation/index";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { keepDownGateways } from "#deployment/gateways/bypassed-gateways";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { DeploymentState, withMemoizationInSteps } from "#deployment/state/deployment-state";
import type { PathCause } from "../paths/paths.ts";
import { countPaths, isLocalPath } from "../paths/paths.ts";
import { getDomainLayout } from "../trace/index.ts";
import type { DomainState } from "./ends/domains.ts";
import { comparePairWith, getProbedPairs, traceInStates } from "./probed-paths.ts";
import type { ProbedPair, ProbedPaths } from "./probes/pair-results.ts";
import type { ProbeResult } from "./probes/probes.ts";
import { isUnknown } from "./probes/probes.ts";
import { listNewFaults } from "./reachability.ts";
import type { Rebinding } from "./sharing/gateway-moves.ts";
import { GatewayMove } from "./sharing/gateway-moves.ts";

/** The move of a transit port's router port from its active gateway to a standby. */
export interface PortFailover {
  readonly port: ResolvedTransitPort;
  readonly active: string;
  readonly standby: string;
}

/** The paths that become broken in a failover. If no path breaks, the paths that become unknown. */
export interface FailoverLoss {
  readonly pathCount: number;
  /** The cause for the first of the paths. */
  readonly cause: PathCause;
}

/**
 * Simulates the loss of each active gateway, which moves all of its ports at once. A domain is evaluated only if
 * the move can change a chassis dependency that its traces can record. The paths that use the moved ports are then
 * traced again if the move changes a dependency that they have recorded.
 * The result omits the failovers that all paths survive.
 */
export function findFailoverLosses(
  deployment: DeploymentState,
  failovers: readonly PortFailover[],
): Steps<Map<PortFailover, FailoverLoss>> {
  // Each probe locates its endpoints in the current state, also when it is traced again.
  return withMemoizationInSteps(deployment, simulateFailovers(deployment, failovers));
}

function* simulateFailovers(
  deployment: DeploymentState,
  failovers: readonly PortFailover[],
): Steps<Map<PortFailover, FailoverLoss>> {
  const losses = new Map<PortFailover, FailoverLoss>();
  const getLayout = memoizeByIdentity(({ domain }: DomainState) => getDomainLayout(deployment, domain));
  const byGateway = groupByKeys(failovers, ({ port, active }) => [joinKey(port.zone?.name ?? "", active)]);
  for (const moves of byGateway.values()) {
    yield;
    const gatewayMove = new GatewayMove(deployment, listRebindings(deployment, moves));
    const pairs = yield* getProbedPairs(
      deployment,
      (domain) => !gatewayMove.preservesDomain(getLayout(domain)),
    );
    const movedKeys = new Set(moves.flatMap(listPortKeys));
    const used = pairs
      .filter(({ dependencies }) => !gatewayMove.preserves(dependencies))
      .filter(({ paths }) => paths.flatMap(listUsageKeys).some((key) => movedKeys.has(key)));
    if (used.length === 0) continue;
    const moved = bindToStandbys(deployment, moves);
    const lost = yield* withMemoizationInSteps(moved, findFailedPaths(used, deployment, moved));
    // The paths of one pair can use different ports.
    const lostByKey = groupByKeys(lost, ({ paths }) => listUsageKeys(paths));
    for (const move of moves) {
      const affected = [...new Set(listPortKeys(move).flatMap((key) => lostByKey.get(key) ?? []))];
      const broken = affected.filter(({ cause }) => cause.verdict === "broken");
      const worst = broken.length > 0 ? broken : affected;
      const pathCount = worst.reduce((sum, { paths }) => sum + countPaths(paths), 0);
      if (worst[0] !== undefined) losses.set(move, { pathCount, cause: worst[0].cause });
    }
  }
  return losses;
}

/**
 * Lists the transit ports that a set of paths between zones uses. The ports of an unknown path are represented by its
 * routers. Local paths do not count, because their ports are free to have different standbys.
 */
export function listUsageKeys({ sources, destinations, results: [results] }: ProbedPaths): string[] {
  if (isLocalPath({ sources, destinations })) return [];
  const routers = [sources[0], destinations[0]].map((end) => joinKey(end?.zone ?? "", end?.router ?? ""));
  const keys = (results ?? []).flatMap((result) => [
    ...[...result.crossings.values()].flatMap(({ from, to }) => [from.port, to.port]),
    ...(isUnknown(result) ? routers : []),
  ]);
  return [...new Set(keys)];
}

/** Lists the keys that `listUsageKeys` returns for the paths that use a port. */
function listPortKeys({ port: { name, zone, router } }: PortFailover): string[] {
  return [name, joinKey(zone?.name ?? "", router?.name ?? "")];
}

interface FailedPaths {
  readonly paths: ProbedPaths;
  readonly cause: PathCause;
}

function* findFailedPaths(
  pairs: Iterable<ProbedPair>,
  deployment: DeploymentState,
  moved: DeploymentState,
): Steps<FailedPaths[]> {
  const lost: FailedPaths[] = [];
  for (const pair of pairs) {
    for (const loss of listLosses(pair, deployment, moved)) lost.push(loss);
    yield;
  }
  return lost;
}

function listLosses(pair: ProbedPair, deployment: DeploymentState, moved: DeploymentState): FailedPaths[] {
  // Nearly all paths survive, which the known requests show without another classification.
  const isAffected = pair.classes.some(({ result, probes }) =>
    probes.some((probe) => findNewCause(result, traceInStates(probe, [[0, moved]]).result)),
  );
  return (isAffected ? comparePairWith(pair, deployment, moved) : []).flatMap((paths) => {
    const cause = findNewCause(paths.results[0] ?? [], paths.results[1] ?? []);
    return cause === undefined ? [] : { paths, cause };
  });
}

/** Returns the most severe cause that a failover adds to the results of a set of paths. */
export function findNewCause(
  before: readonly (ProbeResult | null)[],
  after: readonly (ProbeResult | null)[],
): PathCause | undefined {
  const causes = after.flatMap((now, i) => {
    const old = before[i];
    if (old == null || now === null) return [];
    const unknown = isUnknown(old) ? [] : now.causes.filter(({ verdict }) => verdict === "unknown");
    return [...listNewFaults(old, now), ...unknown];
  });
  return causes.find(({ verdict }) => verdict === "broken") ?? causes[0];
}

/**
 * Checks whether other zones follow the failover of a port. They bind a transit router port to its own
 * chassis, whichever gateway its peer uses.
 */
function isPublished({ port }: PortFailover): boolean {
  return port.kind !== "Transit_Router_Port";
}

/** Lists the rows that a failover changes in the SB of each zone. */
function listRebindings({ loadedZones }: DeploymentState, moves: readonly PortFailover[]): Rebinding[] {
  return [...loadedZones.values()].flatMap((zone) =>
    moves.flatMap((move) => {
      const { port, standby } = move;
      const remote = isPublished(move) ? zone.view.sbIndexes.portByName.get(port.name) : undefined;
      const binding =
        port.zone === zone ? findRedirectBinding(zone.view, port.routerPort?.name ?? "") : remote;
      return binding === undefined ? [] : { zone, binding, chassis: standby };
    }),
  );
}

/** Returns a copy of a state in which all databases bind the ports to their standbys. */
export function bindToStandbys(deployment: DeploymentState, moves: readonly PortFailover[]): DeploymentState {
  const icSb = copyDatabase("icSb", deployment.rows.icSb);
  icSb.change(
    moves
      .filter(isPublished)
      .flatMap(({ port: { binding }, standby }) =>
        binding === undefined
          ? []
          : { table: "Port_Binding", uuid: binding._uuid, row: { ...binding, gateway: standby } },
      ),
  );
  const zones = [...deployment.rows.zones];
  for (const [{ name, view, rows }, own] of groupByKeys(listRebindings(deployment, moves), ({ zone }) => [
    zone,
  ])) {
    const sb = copyDatabase("sb", rows.sb);
    sb.change(
      own.map(({ binding, chassis: standby }) => {
        const chassis = view.sbIndexes.chassisByName.get(standby)?._uuid ?? null;
        return { table: "Port_Binding", uuid: binding._uuid, row: { ...binding, chassis, encap: null } };
      }),
    );
    zones[deployment.getConfigIndex(name)] = { nb: rows.nb, sb };
  }
  // A standby records nothing, so the state of its tunnels cannot be predicted.
  const dumps = { ...keepDownGateways(deployment), observedFaults: [] };
  return new DeploymentState(dumps, { icNb: deployment.rows.icNb, icSb, zones });
}
