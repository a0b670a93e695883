/**
 * Determines the effect of moving gateway ports from the chassis dependencies that the traces have recorded.
 *
 * A failover or a gateway drain changes only the chassis of some ports. The dependencies of a trace include
 * the tunnels that it uses, and which of its ports share a chassis. If a move preserves all of them, the path
 * is not traced again.
 */

import type { PathCrossing } from "#analysis/paths/paths";
import type {
  ChassisDependency,
  ChassisLocation,
  DomainLayout,
  TunnelDependency,
} from "#analysis/trace/index";
import { predictChassisDependencies } from "#analysis/trace/index";
import { findRedirectChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { joinKey, listRouterPorts } from "#core/model/index";
import { isExternalPort } from "#core/model/routing/next-hops";
import type { LogicalRouter } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import { getOrCreate } from "#core/util/maps";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { canCarryDatapathKey, getTunnelKeys, resolveTunnelBetween } from "#deployment/gateways/tunnels";
import { listFailedComponents } from "#deployment/liveness/zone-components";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { DomainState } from "../ends/domains.ts";
import { getCrossingKey } from "../probes/crossings.ts";
import type { ProbeResult } from "../probes/probes.ts";
import { isIntended } from "../probes/probes.ts";

/** A row in the SB of a zone, with its new chassis. */
export interface Rebinding {
  readonly zone: LoadedZone;
  readonly binding: PortBinding;
  /** undefined if the binding has no chassis afterwards. */
  readonly chassis: string | undefined;
}

/** A change of a deployment that only binds ports to other chassis. */
export class GatewayMove {
  readonly #targets: ReadonlyMap<PortBinding | undefined, string | undefined>;
  /** A trace also depends on whether a port has a working gateway, which no dependency records. */
  readonly #isBetweenWorkingGateways: boolean;
  /** The encapsulation type between two chassis; null if they have no usable tunnel. */
  readonly #tunnelTypes = new Map<string, string | null>();

  constructor(deployment: DeploymentState, rebindings: readonly Rebinding[]) {
    this.#targets = new Map(rebindings.map(({ binding, chassis }) => [binding, chassis]));
    this.#isBetweenWorkingGateways = isBetweenWorkingGateways(deployment, rebindings);
  }

  /** Checks whether traces with these dependencies take the same logical path afterwards, and have the same result. */
  preserves(dependencies: Iterable<ChassisDependency>): boolean {
    for (const dependency of dependencies) if (!this.#preservesDependency(dependency)) return false;
    return this.#isBetweenWorkingGateways;
  }

  /** Checks whether the move preserves every dependency that a trace in a domain can record. */
  preservesDomain(layout: DomainLayout): boolean {
    return this.preserves(predictChassisDependencies(layout, (binding) => this.#targets.has(binding)));
  }

  /** Returns the result that a probe has after the move, or null if it must be traced again. */
  relocate(result: ProbeResult, dependencies: readonly ChassisDependency[]): ProbeResult | null {
    // The text and the fix of a fault can name a gateway.
    if (!result.causes.every(isIntended) || !this.preserves(dependencies)) return null;
    const crossings = new Map<string, PathCrossing>();
    for (const crossing of result.crossings.values()) {
      const moved = this.#relocateCrossing(crossing, dependencies);
      if (moved === null) return null;
      crossings.set(getCrossingKey(moved), moved);
    }
    return { ...result, crossings };
  }

  /** Returns null if the packets that share the crossing's tunnel use several tunnels afterwards. */
  #relocateCrossing(crossing: PathCrossing, dependencies: readonly ChassisDependency[]): PathCrossing | null {
    const { from, to } = crossing;
    if (from.zone === to.zone) return crossing;
    const tunnels = dependencies.filter(
      (dependency): dependency is TunnelDependency =>
        dependency.on === "tunnel" &&
        dependency.zone.name === from.zone &&
        dependency.to.binding?.logical_port === to.port &&
        dependency.from.chassis?.name === from.gateway,
    );
    const [tunnel] = tunnels;
    if (tunnel === undefined) return null;
    const gateway = this.#locate(tunnel.from);
    if (tunnels.some((tunnel) => this.#locate(tunnel.from) !== gateway)) return null;
    return { ...crossing, from: { ...from, gateway }, to: { ...to, gateway: this.#locate(tunnel.to) } };
  }

  #preservesDependency(dependency: ChassisDependency): boolean {
    if (dependency.on === "settings") return false;
    const { from, to } = dependency;
    if (!this.#targets.has(from.binding) && !this.#targets.has(to.binding)) return true;
    const sender = this.#locate(from);
    const receiver = this.#locate(to);
    if (dependency.on === "colocation")
      return (from.chassis?.name === to.chassis?.name) === (sender === receiver);
    if (from.chassis === null || to.chassis === null || sender === null || receiver === null) return false;
    const before = this.#findTransport(dependency, from.chassis.name, to.chassis.name);
    const after = this.#findTransport(dependency, sender, receiver);
    // The ACLs of the receiving zone see the ingress port only with some types of encapsulation.
    return before !== null && after !== null && (dependency.zone === dependency.receiver || before === after);
  }

  /** Returns the type of the tunnel between two chassis, `local` if they need none, or null if the packet is lost. */
  #findTransport(
    { zone, receiver, to: { binding } }: TunnelDependency,
    from: string,
    to: string,
  ): string | null {
    if (from === to) return "local";
    const type = getOrCreate(this.#tunnelTypes, joinKey(zone.name, receiver.name, from, to), () => {
      const result = resolveTunnelBetween(zone.view, receiver, { zone: zone.name, from, to });
      return result.state === "usable" ? result.tunnel.type : null;
    });
    return type !== null && canCarryDatapathKey(type, getTunnelKeys(zone.view, binding).datapathKey ?? 0)
      ? type
      : null;
  }

  /** Returns the name of a location's chassis after the move. */
  #locate({ chassis, binding }: ChassisLocation): string | null {
    return this.#targets.get(binding) ?? chassis?.name ?? null;
  }
}

/** Returns the move between two states that differ only in the gateways of their ports. */
export function findGatewayMove(before: DeploymentState, after: DeploymentState): GatewayMove {
  const rebindings = [...before.loadedZones.values()].flatMap((zone) => {
    const sb = after.loadedZones.get(zone.name)?.view.sb;
    return [...zone.view.sb.Port_Binding].flatMap((binding) => {
      const chassis = sb?.Port_Binding.get(binding._uuid)?.chassis;
      return chassis === binding.chassis ? [] : { zone, binding, chassis: sb?.Chassis.follow(chassis)?.name };
    });
  });
  return new GatewayMove(before, rebindings);
}

/** Checks whether the paths of a domain can pass a gateway port that is on another chassis in `after`. */
export function dependsOnMovedPort({ routers }: DomainState, after: DeploymentState): boolean {
  return routers.some(({ zone, view, router }) => {
    const later = after.loadedZones.get(zone)?.view;
    if (!later || hasExternalPort(view, router)) return true;
    return listRouterPorts(view, router).some(
      ({ name }) => findRedirectChassis(view, name)?.name !== findRedirectChassis(later, name)?.name,
    );
  });
}

/**
 * Checks whether a router has a port on an external network, which can lead to the routers of other domains.
 */
function hasExternalPort(view: ZoneView, router: LogicalRouter): boolean {
  return listRouterPorts(view, router).some((port) => isExternalPort(view, port));
}

/** Checks whether the old and the new chassis of each port are gateways that have not failed. */
function isBetweenWorkingGateways(deployment: DeploymentState, rebindings: readonly Rebinding[]): boolean {
  const probed = [...deployment.zones.values()].flatMap(listFailedComponents);
  const failed = new Set([...probed, ...listDownGateways(deployment)].map(({ chassis }) => chassis));
  return rebindings.every(({ zone: { view }, binding, chassis }) =>
    [view.sb.Chassis.follow(binding.chassis), view.sbIndexes.chassisByName.get(chassis)].every(
      (chassisRow) =>
        chassisRow && !failed.has(chassisRow.name) && (binding.type === "remote" || isIcGateway(chassisRow)),
    ),
  );
}
