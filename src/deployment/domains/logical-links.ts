/**
 * The graph of logical routers and switches across all zones, from which routing domains are resolved.
 *
 * In a zone that was read, NB alone defines the links: a switch port of type `router`, and the `peer` column of
 * a router port or of a switch port of type `switch`. In any other zone, the IC-SB ports with the same
 * `external_ids:router-id` link their transit switches. Every link is found from both of its ends, even if only
 * one end names the other. A withdrawn port is not a link, because it belongs to a switch that no longer exists.
 */

import { defineIndexes } from "#core/model/index";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import { findPeerRouterPort, hasLocalnetPort } from "#core/model/workloads/switch-ports";
import type { PortBinding } from "#core/schema/ic-sb";
import {
  PORT_ROUTER_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState, LoadedZone } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";

interface RouterNode {
  readonly kind: "router";
  readonly zone: string;
  readonly uuid: string;
  /** null if the zone was not read. */
  readonly row: LogicalRouter | null;
}

interface SwitchNode {
  readonly kind: "switch";
  readonly zone: string;
  readonly uuid: string;
  readonly row: LogicalSwitch;
}

/** A transit switch or router. One node stands for its copies in all zones. */
interface TransitNode {
  readonly kind: "transit-switch" | "transit-router";
  readonly name: string;
}

/** A node of the graph. The switch of an external network is not a node. */
export type LinkNode = RouterNode | SwitchNode | TransitNode;

const getIndexes = defineIndexes(({ nb }) => ({
  anySwitchByPort: nb.Logical_Switch.index("ports"),
  routerPortByPeer: nb.Logical_Router_Port.index("peer"),
  switchPortByPeer: nb.Logical_Switch_Port.indexBy("peer", ({ peer }) => peer ?? undefined),
}));

/** Looks up the nodes and links of one deployment. */
export class LogicalLinks {
  readonly #deployment: DeploymentState;
  readonly #readZones = new Map<string, LoadedZone>();
  /** The names of the zones that were not read. */
  readonly #unreadZones = new Set<string>();
  /**
   * The results of `listUnreadZones` for transit switches. They are cached, because the lookup is repeated
   * for each tenant of a shared switch.
   */
  readonly #unreadZonesBySwitch = new Map<string, readonly string[]>();

  constructor(deployment: DeploymentState) {
    this.#deployment = deployment;
    for (const zone of deployment.zones.values()) {
      if (isLoaded(zone)) this.#readZones.set(zone.name, zone);
      else if (zone.kind !== "ignored") this.#unreadZones.add(zone.name);
    }
  }

  /** Returns the node of a router, transit switch or transit router, or null if it is known not to exist. */
  resolve(member: Omit<RouterNode, "row"> | TransitNode): LinkNode | null {
    if (member.kind !== "router") return this.#mayExist(member) ? member : null;
    if (this.#unreadZones.has(member.zone)) return { ...member, row: null };
    const zone = this.#readZones.get(member.zone);
    const row = zone?.view.nb.Logical_Router.get(member.uuid);
    return zone === undefined || row === undefined ? null : toRouterNode(zone, row);
  }

  /** Lists all transit switches, then all transit routers, then the routers of the zones that were read. */
  listMembers(): LinkNode[] {
    const { icNb, icSb } = this.#deployment.ic;
    const zones = [...this.#readZones.values()];
    const routers = zones.flatMap((zone) =>
      sortByName([...zone.view.nb.Logical_Router]).map((row) => toRouterNode(zone, row)),
    );
    const transits = sortByName<TransitNode>([
      ...[...icNb.Transit_Switch].map(({ name }) => ({ kind: "transit-switch", name }) as const),
      ...[...icNb.Transit_Router].map(({ name }) => ({ kind: "transit-router", name }) as const),
      ...[...icSb.Port_Binding].map(toTransitNode),
      ...zones
        .flatMap(({ view }) => [...view.nbIndexes.switchByTransitSwitch.keys()])
        .map((name) => ({ kind: "transit-switch", name: String(name) }) as const),
      ...routers.filter((node) => node.kind !== "router"),
    ]);
    return [
      ...transits.filter(({ kind }) => kind === "transit-switch"),
      ...transits.filter(({ kind }) => kind === "transit-router"),
      ...routers,
    ];
  }

  /** Lists the nodes that are directly linked to a node. The result may contain duplicates. */
  listNeighbors(node: LinkNode): LinkNode[] {
    if (node.kind === "router" || node.kind === "switch") {
      const zone = this.#readZones.get(node.zone);
      if (zone === undefined || node.row === null)
        return this.#deployment.ic.icSbIndexes.portByRouter
          .find(node.uuid)
          .filter((port) => this.#findUnreadZone(port) === node.zone)
          .map(toTransitNode);
      return node.kind === "router"
        ? listRouterNeighbors(zone, node.row)
        : listSwitchNeighbors(zone, node.row);
    }
    const inReadZones = [...this.#readZones.values()].flatMap((zone) => {
      const { switchByTransitSwitch, routerByTransitRouter } = zone.view.nbIndexes;
      return node.kind === "transit-switch"
        ? switchByTransitSwitch.find(node.name).flatMap((row) => listSwitchNeighbors(zone, row))
        : routerByTransitRouter.find(node.name).flatMap((row) => listRouterNeighbors(zone, row));
    });
    const inUnreadZones = this.#listIcPorts(node).flatMap((port): RouterNode[] => {
      const [zone, uuid] = [this.#findUnreadZone(port), PORT_ROUTER_KEY.get(port)];
      return zone === undefined || uuid === undefined ? [] : [{ kind: "router", zone, uuid, row: null }];
    });
    return [...inReadZones, ...inUnreadZones];
  }

  /** Lists the zones that were not read and may contain further links of a node. */
  listUnreadZones(node: LinkNode): readonly string[] {
    if (node.kind === "router" || node.kind === "switch") return node.row === null ? [node.zone] : [];
    // Every zone has a copy of a transit router, and IC-SB does not record the links of the copies.
    if (node.kind === "transit-router" || !this.#deployment.isAvailable("icSb"))
      return [...this.#unreadZones];
    return getOrCreate(this.#unreadZonesBySwitch, node.name, () => [
      ...new Set(this.#listIcPorts(node).flatMap((port) => this.#findUnreadZone(port) ?? [])),
    ]);
  }

  /** Whether a database has the transit switch or router, or IC-NB was not read. */
  #mayExist(node: TransitNode): boolean {
    const { transitSwitchByName, transitRouterByName } = this.#deployment.ic.icNbIndexes;
    const isSwitch = node.kind === "transit-switch";
    return (
      !this.#deployment.isAvailable("icNb") ||
      (isSwitch ? transitSwitchByName : transitRouterByName).has(node.name) ||
      this.#listIcPorts(node).length > 0 ||
      [...this.#readZones.values()].some(({ view: { nbIndexes } }) =>
        (isSwitch ? nbIndexes.switchByTransitSwitch : nbIndexes.routerByTransitRouter).has(node.name),
      )
    );
  }

  #listIcPorts({ kind, name }: TransitNode): PortBinding[] {
    return this.#deployment.ic.icSbIndexes.portBySwitch
      .find(name)
      .filter((binding) => toTransitNode(binding).kind === kind);
  }

  /** Returns the name of a port's zone, unless that zone was read. */
  #findUnreadZone(port: PortBinding): string | undefined {
    const zone = findZoneByUuid(this.#deployment, port.availability_zone);
    return isLoaded(zone) ? undefined : zone?.name;
  }
}

function sortByName<R extends { readonly name: string }>(rows: R[]): R[] {
  return rows.sort((a, b) => compareNatural(a.name, b.name));
}

/** Returns the parent of an IC-SB port. The column `transit_switch` also holds the names of transit routers. */
function toTransitNode({ type, transit_switch: name }: PortBinding): TransitNode {
  return { kind: isRouterPortType(type) ? "transit-router" : "transit-switch", name };
}

function toRouterNode({ name: zone }: LoadedZone, row: LogicalRouter): RouterNode | TransitNode {
  const name = TRANSIT_ROUTER_OPTION.get(row);
  return name === undefined
    ? { kind: "router", zone, uuid: row._uuid, row }
    : { kind: "transit-router", name };
}

function listRouterNeighbors(zone: LoadedZone, router: LogicalRouter): LinkNode[] {
  const { nb, nbIndexes } = zone.view;
  return router.ports.flatMap((uuid) => {
    const port = nb.Logical_Router_Port.get(uuid);
    if (port === undefined) return [];
    const peers = [
      ...(port.peer === null ? [] : nbIndexes.routerPortByName.find(port.peer)),
      ...getIndexes(zone.view).routerPortByPeer.find(port.name),
    ];
    const switchPorts = nbIndexes.switchPortByRouterPort
      .find(port.name)
      .filter(({ type }) => type === "router");
    return [...listRouterNodes(zone, peers), ...listSwitchNodes(zone, switchPorts)];
  });
}

function listSwitchNeighbors(zone: LoadedZone, ls: LogicalSwitch): LinkNode[] {
  const { nb, nbIndexes } = zone.view;
  return ls.ports.flatMap((uuid) => {
    const port = nb.Logical_Switch_Port.get(uuid);
    if (port === undefined || WITHDRAWN_KEY.has(port)) return [];
    const routerPort = findPeerRouterPort(zone.view, port);
    if (routerPort !== undefined) return listRouterNodes(zone, [routerPort]);
    if (port.type !== "switch") return [];
    const peers = [
      ...(port.peer === null ? [] : nbIndexes.switchPortByName.find(port.peer)),
      ...getIndexes(zone.view).switchPortByPeer.find(port.name),
    ];
    return listSwitchNodes(
      zone,
      peers.filter(({ type }) => type === "switch"),
    );
  });
}

/** Lists the nodes that own the given router ports. */
function listRouterNodes(zone: LoadedZone, ports: readonly LogicalRouterPort[]): LinkNode[] {
  return ports
    .flatMap(({ _uuid }) => zone.view.nbIndexes.routerByPort.find(_uuid))
    .map((row) => toRouterNode(zone, row));
}

/** Lists the nodes that own the given switch ports. */
function listSwitchNodes({ name: zone, view }: LoadedZone, ports: readonly LogicalSwitchPort[]): LinkNode[] {
  return ports
    .filter((port) => !WITHDRAWN_KEY.has(port))
    .flatMap(({ _uuid }) => getIndexes(view).anySwitchByPort.find(_uuid))
    .flatMap((row): LinkNode[] => {
      const name = TRANSIT_SWITCH_KEY.get(row);
      if (name !== undefined) return [{ kind: "transit-switch", name }];
      // Tenants share an external network through NAT, so it does not make their prefixes comparable.
      return hasLocalnetPort(view, row) ? [] : [{ kind: "switch", zone, uuid: row._uuid, row }];
    });
}
